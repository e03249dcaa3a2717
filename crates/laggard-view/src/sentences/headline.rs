//! A text in two parts, of which a screen shows the first in bold.

use std::fmt;

/// A first sentence, and the text that follows it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Headline {
    /// The first sentence.
    pub lead: String,
    /// The other sentences. It may be empty.
    pub rest: String,
}

impl Headline {
    /// Returns the text with these two parts.
    pub fn new(lead: impl Into<String>, rest: impl Into<String>) -> Self {
        Self {
            lead: lead.into(),
            rest: rest.into(),
        }
    }
}

impl fmt::Display for Headline {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let space = if self.rest.is_empty() { "" } else { " " };
        write!(f, "{}{space}{}", self.lead, self.rest)
    }
}

/// Splits a text from a preset after its first sentence.
pub fn split_first_sentence(text: &str) -> Headline {
    let ends = text
        .match_indices(['.', '!', '?'])
        .map(|(index, _)| index + 1);
    let mut ends = ends.map(|end| {
        if text[end..].starts_with('"') {
            end + 1
        } else {
            end
        }
    });
    let end = ends.find(|end| text[*end..].starts_with(char::is_whitespace));
    let (lead, rest) = text.split_at(end.unwrap_or(text.len()));
    Headline {
        lead: lead.to_owned(),
        rest: rest.trim_start().to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::split_first_sentence;

    #[test]
    fn the_first_sentence_of_a_lesson_ends_at_a_full_stop_and_not_in_a_number() {
        let split = |text| {
            let headline = split_first_sentence(text);
            [headline.lead, headline.rest]
        };
        assert_eq!(
            split("It takes 1.5 s. Then read."),
            ["It takes 1.5 s.", "Then read."]
        );
        assert_eq!(split("It says \"no.\" Why?"), ["It says \"no.\"", "Why?"]);
        assert_eq!(split("One sentence"), ["One sentence", ""]);
    }
}
