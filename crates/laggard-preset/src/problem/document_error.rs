//! A problem, its place and its help.

use laggard_sim::{SharedSort, units::nearest};

use super::correction::Corrections;
use crate::document::DocumentPath;

/// After this many problems a file is not looked at any further.
pub const MAX_PROBLEMS: usize = 100;

/// A stretch of a file. Lines and columns count from one, columns in characters; offsets are bytes from the start
/// of [`SourceFile::text`], `end` exclusive.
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
    /// The place of the bytes from `start` to `end`, which are moved down to the nearest character boundaries and
    /// into the text.
    pub fn range(&self, (start, end): (usize, usize)) -> SourceRange {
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

/// One mistake.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DocumentError {
    /// The value or setting concerned.
    pub path: DocumentPath,
    /// One line without a full stop.
    pub message: String,
    /// The expected value, or a thing to try.
    pub help: Option<String>,
    /// Where; `None` when the file as a whole is the problem.
    pub range: Option<SourceRange>,
    /// Another place that matters, and why: "first set here".
    pub related: Option<(SourceRange, String)>,
    /// The changes that `help` chooses from, until they have been tried.
    pub corrections: Option<Box<Corrections>>,
}

impl DocumentError {
    /// A problem without place or help.
    pub fn new(path: DocumentPath, message: impl Into<String>) -> Self {
        Self {
            path,
            message: message.into(),
            help: None,
            range: None,
            related: None,
            corrections: None,
        }
    }

    /// A problem of no particular setting.
    pub fn general(message: impl Into<String>) -> Self {
        Self::new(DocumentPath::root(), message)
    }

    /// Helps with the likeliest of the `corrections`, and keeps all for a trial.
    pub fn offer(&mut self, corrections: Corrections) {
        self.help = corrections.help(|_| None);
        self.corrections = Some(Box::new(corrections));
    }

    /// The same, at a place.
    #[must_use]
    pub fn at(self, place: SourceRange) -> Self {
        Self {
            range: Some(place),
            ..self
        }
    }

    /// The same, with what to try.
    #[must_use]
    pub fn help(self, help: impl Into<String>) -> Self {
        Self {
            help: Some(help.into()),
            ..self
        }
    }

    /// The same; helps with the nearest of the `valid` names, or with all of them if none is near.
    #[must_use]
    pub fn did_you_mean<'a>(
        self,
        written: &str,
        valid: impl IntoIterator<Item = &'a str> + Clone,
    ) -> Self {
        let help = suggestion(written, valid);
        Self {
            help: help.or(self.help),
            ..self
        }
    }
}

/// Everything that is wrong with one file: at least one problem, in the order of their places.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DocumentErrors {
    pub(super) source: SourceFile,
    pub(crate) list: Vec<DocumentError>,
}

impl DocumentErrors {
    /// `None` if there is no problem.
    pub fn new(source: SourceFile, mut list: Vec<DocumentError>) -> Option<Self> {
        list.shared_sort_by_key(|problem| problem.range.map(|place| place.start));
        (!list.is_empty()).then_some(Self { source, list })
    }

    /// A single problem.
    pub fn one(source: SourceFile, problem: DocumentError) -> Self {
        Self {
            source,
            list: vec![problem],
        }
    }

    /// A single problem of the file `name`, which has no text to show.
    pub fn unreadable(name: &str, problem: DocumentError) -> Self {
        Self::one(
            SourceFile {
                name: name.to_owned(),
                text: String::new(),
            },
            problem,
        )
    }

    /// The problems; never empty.
    pub fn list(&self) -> &[DocumentError] {
        &self.list
    }

    /// The file concerned.
    pub const fn source(&self) -> &SourceFile {
        &self.source
    }
}

/// A list of valid names longer than this is no help.
const MAX_NAMES: usize = 24;

/// Names longer than this are cut when quoted.
const MAX_QUOTED_LENGTH: usize = 40;

/// "did you mean `latency`?", or the whole list if no name is near and the list is short.
pub(crate) fn suggestion<'a>(
    written: &str,
    valid: impl IntoIterator<Item = &'a str> + Clone,
) -> Option<String> {
    if let Some(near) = nearest(written, valid.clone()) {
        return Some(format!("did you mean `{near}`?"));
    }
    let names: Vec<String> = valid.into_iter().take(MAX_NAMES + 1).map(quoted).collect();
    match names.as_slice() {
        [] => None,
        [only] => Some(format!("the only choice here is {only}")),
        names if names.len() > MAX_NAMES => None,
        names => Some(format!("the choices here are {}", names.join(", "))),
    }
}

/// A name from the file between backquotes, cut if very long, with anything unprintable escaped.
pub fn quoted(name: &str) -> String {
    let mut shown: String = name.chars().take(MAX_QUOTED_LENGTH).collect();
    if shown.len() < name.len() {
        shown.push('\u{2026}');
    }
    let escaped = |c: char| {
        if c.is_control() {
            c.escape_default().to_string()
        } else {
            c.to_string()
        }
    };
    format!("`{}`", shown.chars().map(escaped).collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slip_of_the_finger_finds_its_name() {
        let valid = ["latency", "loss", "duplicate", "reorder", "read", "at"];
        let found = [
            "latncy", "lost", "Latency", "dup", "re-order", "reorderd", "raed", "xyz", "a", "t", "",
        ]
        .map(|written| nearest(written, valid).unwrap_or("-"));
        assert_eq!(
            found,
            [
                "latency",
                "loss",
                "latency",
                "duplicate",
                "reorder",
                "reorder",
                "read",
                "-",
                "at",
                "at",
                "-"
            ]
        );
    }

    #[test]
    fn a_quoted_name_cannot_move_the_cursor() {
        assert_eq!(quoted("a\u{1b}[2Jb\n"), r"`a\u{1b}[2Jb\n`");
        assert_eq!(quoted(&"x".repeat(500)).chars().count(), 43);
    }
}
