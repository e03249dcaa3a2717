//! Text that marks its writes, its client and its words for trouble, so that a screen can colour them.

use std::{fmt, ops::Range};

use crate::{base::KeyId, data::Value};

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
    /// The other words that have a special meaning, from left to right.
    pub marks: Vec<WordMark>,
}

/// Words of a text that have a special meaning.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WordMark {
    /// The bytes that the words take in the text.
    pub range: Range<usize>,
    /// What the words name.
    pub kind: WordKind,
}

/// The meaning of marked words.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WordKind {
    /// The client that is the subject of the sentence.
    Client,
    /// An anomaly or an error, such as `STALE`.
    Trouble,
}

/// The words of a text that name a write, such as `cart = "jam" (v2)`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WriteMention {
    /// The bytes that the words take in the text.
    pub range: Range<usize>,
    /// The key, if the words name it.
    pub key: Option<KeyId>,
    /// The whole value, even if the words shorten it.
    pub value: String,
    /// The name of the version, such as `v2`.
    pub version: String,
    name: WriteName,
}

/// The words for a write, without its version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum WriteName {
    /// `cart = "jam"`.
    Assignment { key: String, literal: String },
    /// `the deletion of cart`.
    Noun(String),
}

/// The parts of a [`WriteMention`] that a sentence spells out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MentionForm {
    /// Whether an assignment has its key. A deletion or an update always has it.
    pub names_key: bool,
    /// Whether the version follows.
    pub names_version: bool,
}

/// A stretch of a [`Phrase`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PhrasePart<'a> {
    /// Words that name no write.
    Words(&'a str),
    /// A write.
    Write(&'a WriteMention),
}

impl WriteMention {
    /// Returns true if the words are a key and its value, and not a deletion or an update.
    pub fn is_assignment(&self) -> bool {
        matches!(self.name, WriteName::Assignment { .. })
    }

    /// Returns the words for the write in this form.
    pub fn words(&self, form: MentionForm) -> String {
        let name: &dyn fmt::Display = match &self.name {
            WriteName::Assignment { literal, .. } if !form.names_key => literal,
            name => name,
        };
        if form.names_version {
            format!("{name} ({})", self.version)
        } else {
            name.to_string()
        }
    }
}

impl fmt::Display for WriteName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Assignment { key, literal } => write!(f, "{key} = {literal}"),
            Self::Noun(noun) => f.write_str(noun),
        }
    }
}

impl Phrase {
    /// Returns `name (version)` as the mention of a write of `value`.
    pub(super) fn write(
        name: WriteName,
        key: Option<KeyId>,
        value: &Value,
        version: String,
    ) -> Self {
        let mut mention = WriteMention {
            range: 0..0,
            key,
            value: value.to_string(),
            version,
            name,
        };
        let text = mention.words(MentionForm {
            names_key: true,
            names_version: true,
        });
        mention.range.end = text.len();
        Self {
            text,
            writes: vec![mention],
            marks: Vec::new(),
        }
    }

    /// Returns `name`, marked as the client that is the subject of a sentence.
    pub fn client(name: &str) -> Self {
        Self::marked(name, WordKind::Client)
    }

    /// Returns `words`, marked as the name of an anomaly or an error.
    pub fn trouble(words: &str) -> Self {
        Self::marked(words, WordKind::Trouble)
    }

    fn marked(words: &str, kind: WordKind) -> Self {
        let range = 0..words.len();
        Self {
            marks: vec![WordMark { range, kind }],
            ..words.into()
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
        for mut mark in next.marks {
            mark.range = offset + mark.range.start..offset + mark.range.end;
            self.marks.push(mark);
        }
        self
    }

    /// Returns the writes and the words around them, from left to right.
    pub fn parts(&self) -> Vec<PhrasePart<'_>> {
        let mut parts = Vec::new();
        let mut start = 0;
        for write in &self.writes {
            parts.push(PhrasePart::Words(&self.text[start..write.range.start]));
            parts.push(PhrasePart::Write(write));
            start = write.range.end;
        }
        parts.push(PhrasePart::Words(&self.text[start..]));
        parts
    }

    /// Returns the [parts](Self::parts) for a screen that draws each write as a box. They lack the
    /// spaces around a write and the comma or full stop after it, which would stand alone.
    pub fn parts_around_boxes(&self) -> Vec<PhrasePart<'_>> {
        let mut parts = self.parts();
        for part in &mut parts {
            if let PhrasePart::Words(words) = part {
                *words = words.trim_start_matches([',', '.']).trim();
            }
        }
        parts.retain(|part| *part != PhrasePart::Words(""));
        parts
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
            ..Self::default()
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
    use super::{MentionForm, Phrase, Value, WordKind, WriteName};

    #[test]
    fn a_key_that_looks_like_an_assignment_is_left_out_whole() {
        let name = WriteName::Assignment {
            key: "a = b".to_owned(),
            literal: "1".to_owned(),
        };
        let phrase = Phrase::write(name, None, &Value::Number(1), "v2".to_owned());
        let form = MentionForm {
            names_key: false,
            names_version: true,
        };
        assert_eq!(phrase.text, "a = b = 1 (v2)");
        assert_eq!(phrase.writes[0].words(form), "1 (v2)");
    }

    #[test]
    fn only_the_words_that_name_a_write_are_mentions() {
        let write = |value: &str| {
            let name = WriteName::Noun(value.to_owned());
            Phrase::write(name, None, &Value::text(value), "v2".to_owned())
        };
        let phrase = phrase!["ams (v2) → ", phrase![write("ams"), ", ", write("fig")]];
        let mentions = phrase.writes.iter();
        let found: Vec<_> = mentions.map(|mention| mention.range.clone()).collect();
        assert_eq!(phrase.text, "ams (v2) → ams (v2), fig (v2)");
        assert_eq!(found, [13..21, 23..31]);
    }

    #[test]
    fn only_marked_words_are_trouble_whatever_their_case() {
        let phrase = phrase![
            Phrase::client("ann"),
            " read SOLD: ",
            Phrase::trouble("STALE")
        ];
        let marks = phrase.marks.into_iter();
        let found: Vec<_> = marks
            .map(|mark| (&phrase.text[mark.range], mark.kind))
            .collect();
        assert_eq!(
            found,
            [("ann", WordKind::Client), ("STALE", WordKind::Trouble)]
        );
    }
}
