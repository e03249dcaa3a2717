//! The error types, and helpers that word their messages.

use laggard_sim::{SharedSort, units::nearest};
use laggard_support::text::quoted;

use super::{
    correction::{Corrections, TrialOutcome},
    name_list::{MAX_NAMES, list_names},
};
use crate::document::DocumentPath;

/// The number of errors after which the rest of a file is not checked.
pub(crate) const MAX_PROBLEMS: usize = 100;

/// A range in a file. Lines and columns count from 1, and columns count characters. Offsets count
/// bytes from the start of [`SourceFile::text`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SourceRange {
    /// Line of the first character.
    pub line: usize,
    /// Column of the first character.
    pub column: usize,
    /// Offset of the first byte.
    pub start: usize,
    /// Offset after the last byte.
    pub end: usize,
}

/// A file's name as shown to the user and its text (without a byte order mark).
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SourceFile {
    /// The path, or `standard input`.
    pub name: String,
    /// The whole text; empty if it could not be read.
    pub text: String,
}

impl SourceFile {
    /// Returns the range of the bytes from `start` up to `end`. Each offset is first limited to the
    /// length of the text and rounded down to a character boundary.
    pub fn range(&self, start: usize, end: usize) -> SourceRange {
        let start = floor_char_boundary(&self.text, start);
        let end = floor_char_boundary(&self.text, end).max(start);
        let before = &self.text[..start];
        let line_start = before.rfind('\n').map_or(0, |newline| newline + 1);
        SourceRange {
            line: before.bytes().filter(|byte| *byte == b'\n').count() + 1,
            column: before[line_start..].chars().count() + 1,
            start,
            end,
        }
    }
}

fn floor_char_boundary(text: &str, offset: usize) -> usize {
    (0..=offset.min(text.len()))
        .rev()
        .find(|offset| text.is_char_boundary(*offset))
        .unwrap_or(0)
}

/// A second position that helps to explain an error.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RelatedRange {
    /// The position.
    pub range: SourceRange,
    /// The label that is shown there, such as "first set here".
    pub label: String,
}

/// The further occurrences of a mistake, in other items of the same list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Repeats {
    pub(crate) paths: Vec<DocumentPath>,
    /// The line of the first of them.
    pub(crate) next_line: usize,
}

/// One mistake in a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DocumentError {
    /// The path of the wrong value or setting.
    pub path: DocumentPath,
    /// What is wrong, in one line without a full stop.
    pub message: String,
    /// The message without the path, if [`Self::message`] ends in it.
    pub(crate) message_without_path: Option<String>,
    /// The expected value, or a thing to try.
    pub help: Option<String>,
    /// The position of the mistake, or `None` if it concerns the file as a whole.
    pub range: Option<SourceRange>,
    /// Another position that matters, such as the first of two duplicate keys.
    pub related: Option<RelatedRange>,
    pub(crate) repeats: Option<Box<Repeats>>,
    /// Whether the error points at the last key of the path, and not at its value.
    pub(crate) is_at_key: bool,
    /// Whether the value names a replica or a client that the file does not declare.
    pub(crate) is_unknown_name: bool,
    /// The candidates from which `help` is chosen.
    pub(crate) corrections: Option<Box<Corrections>>,
}

impl DocumentError {
    /// Creates an error without a position or help.
    pub fn new(path: DocumentPath, message: impl Into<String>) -> Self {
        Self {
            path,
            message: message.into(),
            message_without_path: None,
            help: None,
            range: None,
            related: None,
            repeats: None,
            is_at_key: false,
            is_unknown_name: false,
            corrections: None,
        }
    }

    /// Creates an error that concerns no particular setting.
    pub fn general(message: impl Into<String>) -> Self {
        Self::new(DocumentPath::root(), message)
    }

    /// Returns what is wrong, for a reader who has never seen the file.
    pub fn reason(&self) -> &str {
        self.message_without_path.as_ref().unwrap_or(&self.message)
    }

    /// Returns the message, and how often the mistake is repeated.
    pub(super) fn title(&self) -> String {
        let message = &self.message;
        let Some(Repeats { paths, next_line }) = self.repeats.as_deref() else {
            return message.clone();
        };
        match paths.len() {
            1 => format!("{message} (and again in line {next_line})"),
            count => format!("{message} (and {count} more times, from line {next_line} on)"),
        }
    }

    /// Sets the help to the most likely of the `corrections`, and keeps them all for a later trial.
    pub(crate) fn offer(&mut self, corrections: Corrections) {
        self.help = corrections.choose(|_| TrialOutcome::Passes).0;
        self.corrections = Some(Box::new(corrections));
    }

    /// Sets a help that needs no trial, for a setting without which the rest can be checked.
    pub(crate) fn offer_only(&mut self, help: String) {
        self.offer(Corrections {
            otherwise: Some(help),
            ..Corrections::default()
        });
    }

    /// Sets the position of the error.
    #[must_use]
    pub fn at(self, place: SourceRange) -> Self {
        Self {
            range: Some(place),
            ..self
        }
    }

    /// Sets the help text.
    #[must_use]
    pub fn help(self, help: impl Into<String>) -> Self {
        Self {
            help: Some(help.into()),
            ..self
        }
    }

    /// Sets a second position that helps to explain the error.
    #[must_use]
    pub fn related_to(mut self, range: SourceRange, label: impl Into<String>) -> Self {
        self.related = Some(RelatedRange {
            range,
            label: label.into(),
        });
        self
    }

    /// Sets the help to the `valid` name that is closest to `written`, or to a list of valid
    /// names if none is close. An earlier help is kept in place of a list that would be cut short.
    #[must_use]
    pub fn did_you_mean<'a>(
        self,
        written: &str,
        valid: impl IntoIterator<Item = &'a str> + Clone,
    ) -> Self {
        let is_useful = self.help.is_none()
            || valid.clone().into_iter().count() <= MAX_NAMES
            || nearest(written, valid.clone()).is_some();
        let help = if is_useful {
            suggestion(written, valid)
        } else {
            None
        };
        Self {
            help: help.or(self.help),
            ..self
        }
    }
}

/// All errors of one file, in the order of their positions. There is at least one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DocumentErrors {
    pub(super) source: SourceFile,
    pub(crate) list: Vec<DocumentError>,
}

impl DocumentErrors {
    /// Sorts the errors by position. Returns `None` if `list` is empty.
    pub fn new(source: SourceFile, mut list: Vec<DocumentError>) -> Option<Self> {
        list.shared_sort_by_key(|problem| problem.range.map(|place| place.start));
        if list.is_empty() {
            return None;
        }
        Some(Self { source, list })
    }

    /// Wraps a single error.
    pub fn one(source: SourceFile, problem: DocumentError) -> Self {
        Self {
            source,
            list: vec![problem],
        }
    }

    /// Wraps a single error about the file `name`, whose text is not available.
    pub fn unreadable(name: &str, problem: DocumentError) -> Self {
        Self::one(
            SourceFile {
                name: name.to_owned(),
                text: String::new(),
            },
            problem,
        )
    }

    /// Returns the errors. The slice is never empty.
    pub fn list(&self) -> &[DocumentError] {
        &self.list
    }

    /// Returns the file that the errors refer to.
    pub const fn source(&self) -> &SourceFile {
        &self.source
    }
}

/// Returns a help text such as "did you mean `latency`?". If no valid name is close to `written`,
/// it lists the first few.
pub(crate) fn suggestion<'a>(
    written: &str,
    valid: impl IntoIterator<Item = &'a str> + Clone,
) -> Option<String> {
    if let Some(near) = nearest(written, valid.clone()) {
        return Some(format!("did you mean `{near}`?"));
    }
    let names: Vec<String> = valid
        .clone()
        .into_iter()
        .take(MAX_NAMES)
        .map(quoted)
        .collect();
    let list = list_names(&names, valid.into_iter().count());
    match names.as_slice() {
        [] => None,
        [only] => Some(format!("the only choice here is {only}")),
        _ => Some(format!("the choices here are {list}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_typo_finds_the_intended_name() {
        let valid = ["latency", "loss", "duplicate", "reorder", "read", "at"];
        for (written, expected) in [
            ("latncy", Some("latency")),
            ("lost", Some("loss")),
            ("Latency", Some("latency")),
            ("dup", Some("duplicate")),
            ("re-order", Some("reorder")),
            ("reorderd", Some("reorder")),
            ("raed", Some("read")),
            ("xyz", None),
            ("a", Some("at")),
            ("t", Some("at")),
            ("", None),
        ] {
            assert_eq!(nearest(written, valid), expected, "{written}");
        }
    }

    #[test]
    fn a_quoted_name_cannot_move_the_cursor() {
        assert_eq!(quoted("a\u{1b}[2Jb\n"), r"`a\u{1b}[2Jb\n`");
        assert_eq!(quoted(&"x".repeat(500)).chars().count(), 43);
    }
}
