//! Measures, shortens and wraps text for the cells of a terminal.

use laggard_lab::text::fitting_bytes;
use unicode_width::UnicodeWidthStr;

/// A count as a number of cells. No screen is wider than `u16::MAX`.
pub(crate) fn cells(count: usize) -> u16 {
    u16::try_from(count).unwrap_or(u16::MAX)
}

/// Splits text at blanks into lines of at most `width` columns. A longer word is not split.
pub(crate) fn wrap(text: &str, width: u16) -> Vec<String> {
    let width = usize::from(width.max(1));
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.width() + 1 + word.width() <= width => line.extend([" ", word]),
            _ => lines.push(word.to_owned()),
        }
    }
    if lines.is_empty() {
        vec![String::new()]
    } else {
        lines
    }
}

/// Splits text into at most `rows` lines, the first of `first` columns and the others of `rest`. An ellipsis replaces
/// the words that do not fit. Only a word longer than a line is split.
pub(crate) fn wrap_words(
    text: &str,
    (first, rest): (u16, u16),
    rows: usize,
    ellipsis: &str,
) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    let mut left = text;
    while !left.is_empty() && lines.len() < rows {
        let width = usize::from(if lines.is_empty() { first } else { rest });
        if left.width() <= width {
            lines.push(left.to_owned());
            break;
        }
        let last = lines.len() + 1 == rows;
        let room = if last { width.saturating_sub(1) } else { width };
        let end = break_index(left, room);
        let (line, more) = left.split_at(end);
        lines.push(if last {
            format!("{}{ellipsis}", line.trim_end())
        } else {
            line.trim_end().to_owned()
        });
        left = more.trim_start();
    }
    lines
}

/// The byte at which to break `text` so that its first part has at most `width` columns.
fn break_index(text: &str, width: usize) -> usize {
    let end = fitting_bytes(text, width);
    if text[end..].starts_with(char::is_whitespace) || end == text.len() {
        return end;
    }
    match text[..end]
        .rfind(char::is_whitespace)
        .filter(|at| !text[..*at].trim().is_empty())
    {
        Some(space) => space,
        // One long word. At least one character, so that the caller's loop ends.
        None => end.max(text.chars().next().map_or(0, char::len_utf8)),
    }
}
