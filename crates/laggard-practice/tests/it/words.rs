//! Reads the facts of a question from its words.

use regex_lite::Regex;

/// The text of a question or of a choice. A method panics if the text lacks what it looks for.
#[derive(Clone, Copy)]
pub(crate) struct Words<'a>(pub(crate) &'a str);

impl<'a> Words<'a> {
    pub(crate) fn has(self, phrase: &str) -> bool {
        self.0.contains(phrase)
    }

    /// Returns whether the text has the first phrase. Otherwise it must have the second.
    pub(crate) fn either(self, first: &str, second: &str) -> bool {
        assert_ne!(self.has(first), self.has(second), "{first}: {}", self.0);
        self.has(first)
    }

    pub(crate) fn is_before(self, first: &str, second: &str) -> bool {
        self.0.find(first).expect(self.0) < self.0.find(second).expect(self.0)
    }

    /// Returns the first group of each match of `pattern`. There must be `COUNT` matches.
    pub(crate) fn all<const COUNT: usize>(self, pattern: &str) -> [&'a str; COUNT] {
        let regex = Regex::new(pattern).unwrap();
        let matches = regex.captures_iter(self.0);
        let groups: Vec<_> = matches
            .map(|captures| captures.get(1).unwrap().as_str())
            .collect();
        groups.try_into().expect(self.0)
    }

    pub(crate) fn one(self, pattern: &str) -> &'a str {
        self.all::<1>(pattern)[0]
    }

    pub(crate) fn number(self, pattern: &str) -> i32 {
        self.one(pattern).parse().unwrap()
    }

    /// Returns all numbers that are not part of a name.
    pub(crate) fn numbers<const COUNT: usize>(self) -> [i32; COUNT] {
        self.all(r"\b(\d+)\b").map(|digits| digits.parse().unwrap())
    }

    /// Returns the length of a list such as "Oslo, Lima and Rome".
    pub(crate) fn count_names(self, pattern: &str) -> i32 {
        let names = self.one(pattern).split(' ').filter(|word| *word != "and");
        names.count().try_into().unwrap()
    }

    /// Returns the number of replicas on the side of the partition where `client` is.
    pub(crate) fn side_of(self, client: &str) -> i32 {
        let city = self.one(&format!(r"{client} [a-z ]*?in ([A-Z]\w+)"));
        let sides = [r"separates (.+?) from", r"separates .+? from (.+?)\."];
        let side = sides.iter().find(|side| self.one(side).contains(city));
        self.count_names(side.expect(self.0))
    }

    /// Returns how many of `n` replicas must confirm a write.
    pub(crate) fn write_quorum(self, n: i32) -> i32 {
        match self.one(r"(?:level|W =) (\w+)") {
            "ONE" => 1,
            "QUORUM" => majority(n),
            "ALL" => n,
            number => number.parse().unwrap(),
        }
    }
}

pub(crate) fn majority(n: i32) -> i32 {
    n / 2 + 1
}

/// Returns the choice that names those of the two for which something is true.
pub(crate) fn which(first: (&str, bool), second: (&str, bool)) -> String {
    match (first, second) {
        ((_, true), (_, true)) => "both".into(),
        ((name, true), _) | (_, (name, true)) => format!("only {name}"),
        _ => "neither".into(),
    }
}

/// Formats a fraction with one decimal place. A half is rounded up, as at school.
pub(crate) fn percent(part: i64, whole: i64) -> String {
    let tenths = (2000 * part + whole) / (2 * whole);
    format!("{}.{} %", tenths / 10, tenths % 10)
}

/// Returns whether `first` is the earlier time. A tie would leave a question without an answer.
pub(crate) fn is_earlier(first: i32, second: i32) -> bool {
    assert_ne!(first, second, "two events race");
    first < second
}
