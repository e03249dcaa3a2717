//! Positions in a file, the errors there, and a cursor that knows its position.

use std::fmt::Display;

/// A position in a file, counted from 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct LineColumn {
    pub(super) line: usize,
    pub(super) column: usize,
}

impl LineColumn {
    pub(super) fn error(self, message: impl Into<String>, help: &str) -> HistoryParseError {
        let Self { line, column } = self;
        HistoryParseError {
            line,
            column,
            message: message.into(),
            help: help.to_owned(),
        }
    }
}

pub(super) type ParseResult<T> = Result<T, HistoryParseError>;

/// The first error in a file.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("line {line}, column {column}: {message}\n{help}")]
pub struct HistoryParseError {
    /// The line, counted from 1.
    pub line: usize,
    /// The column in characters, counted from 1.
    pub column: usize,
    /// What is wrong.
    pub message: String,
    /// What to try.
    pub help: String,
}

/// Formats a piece of a file for a message: shortened, escaped and in backticks.
pub(super) fn quoted(text: &(impl Display + ?Sized)) -> String {
    const MAX_CHARS: usize = 40;
    let text = text.to_string();
    let mut shown: String = text
        .chars()
        .take(MAX_CHARS)
        .map(|c| match c {
            '"' | '\'' => c.to_string(),
            _ => c.escape_debug().to_string(),
        })
        .collect();
    if text.chars().nth(MAX_CHARS).is_some() {
        shown.push('…');
    }
    format!("`{shown}`")
}

/// A position in a text that only moves forward. It counts lines and characters as it passes them, so that asking for the
/// position is free, however long a line is.
#[derive(Debug)]
pub(super) struct Cursor<'a> {
    text: &'a str,
    offset: usize,
    pub(super) position: LineColumn,
}

impl<'a> Cursor<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        Self::in_line(text, 0, 1)
    }

    /// Creates a cursor at byte offset `at` of `text`, where `text` is line number `line` of the
    /// file.
    pub(super) fn in_line(text: &'a str, at: usize, line: usize) -> Self {
        let mut cursor = Self {
            text,
            offset: 0,
            position: LineColumn { line, column: 1 },
        };
        cursor.advance(at);
        cursor
    }

    /// The text from the cursor on.
    pub(super) fn rest(&self) -> &'a str {
        &self.text[self.offset..]
    }

    pub(super) fn is_at_end(&self) -> bool {
        self.offset >= self.text.len()
    }

    pub(super) fn peek(&self) -> Option<char> {
        self.rest().chars().next()
    }

    /// Skips `wanted` if it is the next character.
    pub(super) fn skip_char(&mut self, wanted: char) -> bool {
        let is_next = self.peek() == Some(wanted);
        if is_next {
            self.advance(wanted.len_utf8());
        }
        is_next
    }

    /// Skips this number of bytes and returns them.
    pub(super) fn advance(&mut self, bytes: usize) -> &'a str {
        let passed = &self.rest()[..bytes];
        for c in passed.chars() {
            if c == '\n' {
                self.position = LineColumn {
                    line: self.position.line + 1,
                    column: 1,
                };
            } else {
                self.position.column += 1;
            }
        }
        self.offset += bytes;
        passed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn places_are_counted_in_letters_from_the_last_line_on() {
        let mut cursor = Cursor::new("é{}\r\n\u{1f4a1} x");
        let mut places = Vec::new();
        while let Some(c) = cursor.peek() {
            places.push((cursor.position.line, cursor.position.column));
            assert_eq!(cursor.advance(c.len_utf8()), c.to_string());
        }
        assert_eq!(
            places,
            [
                (1, 1),
                (1, 2),
                (1, 3),
                (1, 4),
                (1, 5),
                (2, 1),
                (2, 2),
                (2, 3)
            ]
        );
        assert!(cursor.is_at_end());
        let within = Cursor::in_line("é 0 :ok", 3, 7);
        assert_eq!(
            (within.position, within.rest()),
            (LineColumn { line: 7, column: 3 }, "0 :ok")
        );
    }
}
