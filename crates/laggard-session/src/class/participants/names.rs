//! The names of participants. A name is one visible word that cannot be mistaken for another name.

use std::{collections::BTreeSet, iter};

use laggard_view::NAME_PREFIX;
use unicode_normalization::{UnicodeNormalization as _, char::is_combining_mark};
use unicode_security::skeleton;
use unicode_width::UnicodeWidthChar;

/// The maximum length of a name in characters, without the prefix.
const MAX_NAME_LENGTH: usize = 16;

/// The appearances of the names in use.
#[derive(Debug)]
pub(super) struct TakenNames(BTreeSet<String>);

impl TakenNames {
    pub(super) fn new<'a>(names: impl Iterator<Item = &'a str>) -> Self {
        Self(names.flat_map(appearances).collect())
    }

    /// True if a name in use looks like this one.
    pub(super) fn contains(&self, name: &str) -> bool {
        appearances(name)
            .iter()
            .any(|appearance| self.0.contains(appearance))
    }

    /// Returns `name` with the lowest number appended that makes it free.
    pub(super) fn free_variant(&self, name: &str) -> String {
        let numbered = |number: usize| {
            let number = number.to_string();
            name.chars()
                .take(1 + MAX_NAME_LENGTH - number.len())
                .chain(number.chars())
                .collect::<String>()
        };
        // The first variant of `@ann` is `@ann2`. The range has more numbers than names are taken.
        (2..=self.0.len() + 2)
            .map(numbered)
            .find(|name| !self.contains(name))
            .unwrap_or_default()
    }
}

/// Returns true for the characters of names: letters with their combining marks, digits, `-` and
/// `_`.
pub fn is_name_char(c: char) -> bool {
    // Zero-width characters between the soft hyphen and the block of punctuation are combining marks.
    let is_combining = c > '\u{ad}' && c < '\u{2000}' && c.width() == Some(0);
    c.is_alphanumeric() || matches!(c, '-' | '_') || is_combining
}

/// Returns true if `text` begins like the name of a participant, apart from characters that nobody
/// sees.
pub fn looks_like_name(text: &str) -> bool {
    let is_visible = |c: &char| !c.is_whitespace() && !is_combining_mark(*c) && !is_blank(*c);
    text.nfkc().find(is_visible) == Some(NAME_PREFIX)
}

/// Returns the participant's number if `name` is an alias, such as `@3`.
pub fn alias_number(name: &str) -> Option<u32> {
    name.strip_prefix(NAME_PREFIX)?.parse().ok()
}

/// Normalizes the words of a typed name (NFKC), removes other characters and joins the words with
/// `-`. Returns `None` if no visible letter remains, because numbers stand for hidden names.
pub(super) fn normalize_name(name: &str) -> Option<String> {
    let has_width = |c: char| !is_combining_mark(c) && c.width().is_some_and(|width| width > 0);
    let clean = |word: &str| {
        let visible = word.nfkc().filter(|c| is_name_char(*c) && !is_blank(*c));
        visible.skip_while(|c| !has_width(*c)).collect::<String>()
    };
    let words: Vec<String> = name
        .split_whitespace()
        .map(clean)
        .filter(|word| !word.is_empty())
        .collect();
    let name: String = iter::once(NAME_PREFIX)
        .chain(words.join("-").chars().take(MAX_NAME_LENGTH))
        .collect();
    name.contains(|c: char| c.is_alphabetic() && has_width(c))
        .then_some(name)
}

/// Returns true for characters that a font draws as nothing. Their skeleton (Unicode TS 39) is
/// empty, except for two blank hieroglyphs.
fn is_blank(c: char) -> bool {
    matches!(c, '\u{13441}' | '\u{13442}') || skeleton(c.encode_utf8(&mut [0; 4])).next().is_none()
}

/// Returns the skeletons (Unicode TS 39) of a name and of its lowercase form, in lowercase and
/// without accents. Two names look alike if they share one. Both are needed because `I` is the
/// capital of `i` but looks like `l`.
fn appearances(name: &str) -> [String; 2] {
    [name, &name.to_lowercase()].map(|name| {
        let small = skeleton(name).collect::<String>().to_lowercase();
        let mut appearance = String::new();
        for c in skeleton(&small) {
            // In scripts such as Devanagari, a combining mark can be a vowel, so it distinguishes
            // one name from another.
            let is_accent = |base: char| {
                base < FIRST_SCRIPT_WITH_VOWEL_MARKS
                    || base == c
                    || c < FIRST_SCRIPT_WITH_VOWEL_MARKS
            };
            let previous = appearance.chars().next_back();
            let is_ignored = is_combining_mark(c) && previous.is_none_or(is_accent);
            if !is_ignored {
                appearance.push(c);
            }
        }
        appearance
    })
}

/// Latin, Greek, Cyrillic, Hebrew and Arabic come before Devanagari.
const FIRST_SCRIPT_WITH_VOWEL_MARKS: char = '\u{900}';

#[cfg(test)]
mod tests {
    use super::*;

    fn name(typed: &str) -> String {
        normalize_name(typed).expect("a name")
    }

    #[test]
    fn different_names_stay_different() {
        let names = [
            "ada",
            "adam",
            "Ida",
            "Ада-2",
            "राम",
            "रमा",
            "रम",
            "李雷",
            "李",
            "かな",
            "がな",
            "민수",
            "민서",
            "علي",
            "p1",
            "p2",
        ];
        let names = names.map(name);
        for (index, name) in names.iter().enumerate() {
            assert!(
                !TakenNames::new(names[..index].iter().map(String::as_str)).contains(name),
                "{name}"
            );
        }
    }

    #[test]
    fn the_suggested_name_is_free_and_short_enough() {
        let long = name(&"x".repeat(99));
        let taken = TakenNames::new([&*long].into_iter());
        assert_eq!(long.len(), 1 + MAX_NAME_LENGTH);
        assert!(!taken.contains(&name(&taken.free_variant(&long))));
    }
}
