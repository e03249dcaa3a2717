//! The values that a history says were written, read or compared. Equal by content, printed as EDN.

use std::fmt::{self, Write as _};

use laggard_support::text::is_unsafe_to_show;

/// A value in a history. Its reader limits the nesting.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum HistoryValue {
    /// No value.
    #[default]
    Nil,
    /// A boolean.
    Bool(bool),
    /// An integer that fits 64 bits.
    Integer(i64),
    /// A number beyond 64 bits, a fraction, a decimal, or digits with a leading 0: as text, so that
    /// nothing is lost.
    Number(String),
    /// A string.
    Text(String),
    /// A keyword, symbol or character, including a leading `:` or `\`.
    Symbol(String),
    /// A vector or a list.
    List(Vec<Self>),
    /// Sorted, each member once: build it with [`HistoryValue::set`].
    Set(Vec<Self>),
    /// Sorted by key: build it with [`HistoryValue::map`].
    Map(Vec<(Self, Self)>),
    /// A value with an EDN tag.
    Tagged(String, Box<Self>),
}

impl HistoryValue {
    /// Creates a set, sorted and without duplicates.
    pub fn set(mut members: Vec<Self>) -> Self {
        members.sort();
        members.dedup();
        Self::Set(members)
    }

    /// Creates a map, sorted by key.
    pub fn map(mut pairs: Vec<(Self, Self)>) -> Self {
        pairs.sort();
        Self::Map(pairs)
    }

    /// Creates a string.
    pub fn text(text: &str) -> Self {
        Self::Text(text.to_owned())
    }

    /// The name of a keyword, symbol or text.
    pub fn name(&self) -> Option<&str> {
        match self {
            Self::Symbol(word) | Self::Text(word) => Some(word.trim_start_matches(':')),
            _ => None,
        }
    }

    /// Returns the value as escaped text, shortened to fit into a message.
    pub fn short(&self) -> String {
        shortened(&self.to_string())
    }

    /// True for `[key nil]`, with which Jepsen invokes the read of a key.
    pub(crate) fn is_key_without_value(&self) -> bool {
        matches!(self, Self::List(tuple) if matches!(tuple[..], [_, Self::Nil]))
    }

    /// True for two unequal values that look like one number: `1` and `"1"`, `1` and `1.0`, `1` and `01`.
    pub(crate) fn is_same_number(&self, other: &Self) -> bool {
        self != other && self.digits().is_some_and(|own| other.digits() == Some(own))
    }

    /// Returns a value that is equal for all spellings of a number, also within a set.
    pub(crate) fn with_numbers_alike(&self) -> Self {
        match self {
            Self::Set(members) => Self::set(members.iter().map(Self::with_numbers_alike).collect()),
            _ => self.digits().map_or_else(|| self.clone(), Self::Number),
        }
    }

    /// Returns the value as a number without a suffix or trailing zeros, if it looks like one.
    fn digits(&self) -> Option<String> {
        match self {
            Self::Integer(number) => Some(number.to_string().trim_start_matches('0').to_owned()),
            Self::Number(text) | Self::Text(text) => {
                let text = text.trim_end_matches(['M', 'N']);
                let is_fraction = text.contains('.');
                let whole = if is_fraction {
                    text.trim_end_matches('0').trim_end_matches('.')
                } else {
                    text
                };
                let is_number = whole
                    .trim_start_matches('-')
                    .starts_with(|c: char| c.is_ascii_digit());
                let significant = whole.trim_start_matches('0');
                is_number.then(|| significant.to_owned())
            }
            _ => None,
        }
    }
}

/// A text short enough for a message.
pub fn shortened(text: &str) -> String {
    shortened_to(text, 65)
}

/// Shortens a text of more than `max` characters. It cuts out the middle, because values mostly
/// differ at an end.
pub fn shortened_to(text: &str, max: usize) -> String {
    let side = max / 2 - 2;
    let letters: Vec<char> = text.chars().collect();
    if letters.len() <= max {
        return text.to_owned();
    }
    let head = &letters[..side];
    let tail = &letters[letters.len() - side..];
    format!(
        "{} ... {}",
        String::from_iter(head),
        String::from_iter(tail)
    )
}

impl fmt::Display for HistoryValue {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Self::Nil => f.write_str("nil"),
            Self::Bool(value) => write!(f, "{value}"),
            Self::Integer(value) => write!(f, "{value}"),
            Self::Number(text) | Self::Symbol(text) => f.write_str(text),
            Self::Text(text) => write_text(f, text),
            Self::List(members) => write!(f, "[{}]", list(members)),
            Self::Set(members) => write!(f, "#{{{}}}", list(members)),
            Self::Map(pairs) => {
                let pairs: Vec<String> = pairs
                    .iter()
                    .map(|(key, value)| format!("{key} {value}"))
                    .collect();
                write!(f, "{{{}}}", pairs.join(", "))
            }
            Self::Tagged(tag, value) => write!(f, "#{tag} {value}"),
        }
    }
}

fn write_text(f: &mut fmt::Formatter, text: &str) -> fmt::Result {
    f.write_char('"')?;
    for c in text.chars() {
        match c {
            '"' | '\\' => write!(f, "\\{c}")?,
            '\n' => f.write_str("\\n")?,
            '\r' => f.write_str("\\r")?,
            '\t' => f.write_str("\\t")?,
            c if is_unsafe_to_show(c) => write!(f, "\\u{:04x}", u32::from(c))?,
            c => f.write_char(c)?,
        }
    }
    f.write_char('"')
}

fn list(members: &[HistoryValue]) -> String {
    members
        .iter()
        .map(ToString::to_string)
        .collect::<Vec<_>>()
        .join(" ")
}

#[cfg(test)]
mod tests {
    use super::HistoryValue;

    #[test]
    fn sets_and_maps_are_equal_whatever_their_order() {
        let numbers =
            |numbers: [i64; 3]| HistoryValue::set(numbers.map(HistoryValue::Integer).to_vec());
        assert_eq!(numbers([3, 1, 2]), numbers([2, 3, 1]));
        assert_eq!(
            HistoryValue::set(vec![HistoryValue::Nil, HistoryValue::Nil]).to_string(),
            "#{nil}"
        );
        let pair = |a: &str, b| (HistoryValue::text(a), HistoryValue::Integer(b));
        assert_eq!(
            HistoryValue::map(vec![pair("b", 1), pair("a", 2)]).to_string(),
            r#"{"a" 2, "b" 1}"#
        );
    }

    #[test]
    fn a_number_and_its_text_are_two_things() {
        let one = HistoryValue::Integer(1);
        let text = HistoryValue::text;
        assert_ne!(one, text("1"));
        assert!(one.is_same_number(&text("1")) && text("1.0").is_same_number(&one));
        assert!(!one.is_same_number(&one) && !one.is_same_number(&text("11")));
        assert!(!one.is_same_number(&HistoryValue::Nil) && !text("10").is_same_number(&one));
        assert!(!text("v1").is_same_number(&text("v1.0")));
        assert!(!HistoryValue::text("tea").is_same_number(&HistoryValue::Symbol("tea".to_owned())));
    }
}
