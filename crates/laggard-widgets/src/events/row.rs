//! One operation or event as a row of a table, and the source of such rows.

use std::{
    fmt::{self, Write as _},
    ops::RangeInclusive,
};

use laggard_support::text::is_unsafe_to_show;
use laggard_term::theme::ColourRole;

/// Longer texts are cut, so that a huge value from a hostile file cannot delay a frame.
const MAX_CHARS: usize = 120;

/// A list of operations and events, in the order in which they began.
pub trait RowSource {
    /// Returns the number of rows.
    fn count(&self) -> usize;
    /// Returns the row at `index`, which must be below `count`.
    fn row(&self, index: usize) -> TableRow;
    /// Returns the ID of a row. IDs increase with the index, and do not change when older
    /// rows are forgotten.
    fn id(&self, index: usize) -> u64;
}

#[derive(Debug, Clone)]
pub(crate) struct TableColumn {
    pub(crate) title: &'static str,
    pub(crate) min_width: u16,
    pub(crate) max_width: u16,
    /// In a narrow table, the column with the highest priority is left out first. A column without
    /// one always stays.
    pub(crate) drop_priority: Option<u8>,
}

impl TableColumn {
    pub(crate) fn new(title: &'static str, widths: RangeInclusive<u16>) -> Self {
        Self {
            title,
            min_width: *widths.start(),
            max_width: *widths.end(),
            drop_priority: None,
        }
    }

    pub(crate) fn drop_priority(self, priority: u8) -> Self {
        Self {
            drop_priority: Some(priority),
            ..self
        }
    }
}

/// One operation or event, with the fields that filters look at.
#[derive(Debug, Clone, Default)]
pub struct TableRow {
    /// One cell for each column. An event has only two: its time and its sentence.
    pub(crate) cells: Vec<TableCell>,
    /// Filters such as `client:bob` look at this field and the next three.
    pub(crate) client: String,
    pub(crate) key: String,
    pub(crate) kind: String,
    pub(crate) outcome: &'static str,
    /// True for a stale read, which the filter `stale` finds even if its verdict has another word.
    pub(crate) is_stale: bool,
    pub(crate) interval: Interval,
    /// True for a stale read, a broken guarantee or a lost write.
    pub(crate) is_anomaly: bool,
}

/// The pieces of text in one cell, each with its style.
pub(crate) type TableCell = Vec<(String, CellStyle)>;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum CellStyle {
    Plain(ColourRole),
    /// A chip in the colour of this value.
    Value(String),
}

/// The time that an operation took, in nanoseconds, including both ends. `to` is `None` while it is
/// open.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Interval {
    pub(crate) from: u64,
    pub(crate) to: Option<u64>,
}

/// Formats at most [`MAX_CHARS`] characters and stops there. Control characters are escaped.
pub(crate) fn truncated(thing: &dyn fmt::Display) -> String {
    let mut brief = TruncatingWriter {
        text: String::new(),
        letters: 0,
    };
    if write!(brief, "{thing}").is_err() {
        brief.text.push('…');
    }
    brief.text
}

struct TruncatingWriter {
    text: String,
    letters: usize,
}

impl fmt::Write for TruncatingWriter {
    fn write_str(&mut self, piece: &str) -> fmt::Result {
        for letter in piece.chars() {
            if self.letters >= MAX_CHARS {
                return Err(fmt::Error);
            }
            self.letters += 1;
            if is_unsafe_to_show(letter) {
                self.text.extend(letter.escape_default());
            } else {
                self.text.push(letter);
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formatting_stops_at_the_limit() {
        struct Endless;
        impl fmt::Display for Endless {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                loop {
                    f.write_str("ab\u{7}")?;
                }
            }
        }
        let text = truncated(&Endless);
        assert!(
            text.starts_with("ab\\u{7}ab") && text.ends_with('…'),
            "{text}"
        );
        assert_eq!(text.matches('a').count(), 40);
    }

    #[test]
    fn control_characters_are_escaped() {
        assert_eq!(truncated(&"a\tb\r\u{1b}[2J"), "a\\tb\\r\\u{1b}[2J");
    }
}
