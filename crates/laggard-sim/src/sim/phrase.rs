//! Text that knows where it names writes, so that a screen can draw them in their colours.

use std::{fmt, ops::Range};

use crate::{KeyId, data::Value};

/// Joins strings and [`Phrase`]s into one phrase.
#[macro_export]
macro_rules! phrase {
    ($($part:expr),+ $(,)?) => { $crate::Phrase::default()$(.then($part))+ };
}

/// A sentence or a part of one, with the writes that it names.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Phrase {
    /// The words.
    pub text: String,
    /// The writes that `text` names by value and version, from left to right.
    pub writes: Vec<WriteMention>,
}

/// The words of a text that name a write, such as `jam (v2)` or `cart=jam (v2)`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WriteMention {
    /// The bytes that the words take in the text.
    pub range: Range<usize>,
    /// The key, if the words name it before the value.
    pub key: Option<KeyId>,
    /// The whole value, even if the words shorten it.
    pub value: String,
    /// The name of the version, such as `v2` or `cart:v2`.
    pub version: String,
}

impl Phrase {
    /// Returns `words (version)` as the mention of a write. `words` show `value`, after `key` if
    /// one is given.
    pub fn write(
        words: impl fmt::Display,
        key: Option<KeyId>,
        value: &Value,
        version: String,
    ) -> Self {
        let text = format!("{words} ({version})");
        let mention = WriteMention {
            range: 0..text.len(),
            key,
            value: value.to_string(),
            version,
        };
        Self {
            text,
            writes: vec![mention],
        }
    }

    /// Appends `next`.
    #[must_use]
    pub fn then(mut self, next: impl Into<Self>) -> Self {
        let next = next.into();
        let offset = self.text.len();
        self.text.push_str(&next.text);
        for mut mention in next.writes {
            mention.range = offset + mention.range.start..offset + mention.range.end;
            self.writes.push(mention);
        }
        self
    }

    /// Joins `parts` with `between`. Returns `None` if there are none.
    pub fn join(parts: impl Iterator<Item = Self>, between: &str) -> Option<Self> {
        parts.reduce(|joined, part| joined.then(between).then(part))
    }
}

impl From<String> for Phrase {
    fn from(text: String) -> Self {
        Self {
            text,
            writes: Vec::new(),
        }
    }
}

impl From<&str> for Phrase {
    fn from(text: &str) -> Self {
        text.to_owned().into()
    }
}

impl fmt::Display for Phrase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

#[cfg(test)]
mod tests {
    use super::{Phrase, Value};

    #[test]
    fn only_the_words_that_name_a_write_are_mentions() {
        let write = |value| Phrase::write(value, None, &Value::text(value), "v2".to_owned());
        let phrase = phrase!["ams (v2) → ", phrase![write("ams"), ", ", write("fig")]];
        let mentions = phrase.writes.iter();
        let found: Vec<_> = mentions.map(|mention| mention.range.clone()).collect();
        assert_eq!(phrase.text, "ams (v2) → ams (v2), fig (v2)");
        assert_eq!(found, [13..21, 23..31]);
    }
}
