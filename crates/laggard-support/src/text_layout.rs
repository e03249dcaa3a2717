//! Measures, shortens and wraps text for the cells of a terminal.

use std::borrow::Cow;

use textwrap::{Options, WordSeparator, WordSplitter, WrapAlgorithm, core::Word};

use crate::text::join;

/// Converts a count to a number of cells. No screen is wider than `u16::MAX`.
pub fn cells(count: usize) -> u16 {
    u16::try_from(count).unwrap_or(u16::MAX)
}

/// Splits text at blanks into lines of at most `width` columns. A longer word is not split.
pub fn wrap(text: &str, width: u16) -> Vec<String> {
    wrap_indented(text, width, "")
}

/// Wraps like [`wrap`], and begins every line after the first with `indent`.
pub fn wrap_indented(text: &str, width: u16, indent: &str) -> Vec<String> {
    let text = join(text.split_whitespace(), " ");
    let options = at_spaces(width)
        .break_words(false)
        .subsequent_indent(indent);
    wrapped_lines(&text, options)
}

/// Splits text into at most `rows` lines of `width` columns. An ellipsis replaces the words that
/// do not fit. Only a word that is longer than a line is split.
pub fn wrap_words(text: &str, width: u16, rows: usize) -> Vec<String> {
    if text.is_empty() {
        return Vec::new();
    }
    let mut lines = wrapped_lines(text, at_spaces(width));
    let is_cut = lines.len() > rows;
    lines.truncate(rows);
    if is_cut && let Some(last) = lines.last_mut() {
        let shorter = wrapped_lines(last, at_spaces(width.saturating_sub(1)));
        *last = format!("{}…", shorter[0]);
    }
    lines
}

/// Lays out `parts` in lines of `width` columns. Short parts share a line, with semicolons between
/// them. A long part takes lines of its own, and all but the first are indented.
pub fn wrap_parts(parts: &[String], width: u16) -> Vec<String> {
    let fits = |text: &str| textwrap::core::display_width(text) <= usize::from(width);
    let mut lines: Vec<String> = Vec::new();
    let mut is_line_open = false;
    for part in parts {
        match lines.last_mut() {
            Some(last) if is_line_open && fits(&format!("{last}; {part}")) => {
                last.extend(["; ", part]);
            }
            _ if fits(part) => lines.push(part.clone()),
            _ => {
                let mut wrapped =
                    wrapped_lines(part, at_spaces(width.saturating_sub(2))).into_iter();
                lines.extend(wrapped.next());
                lines.extend(wrapped.map(|line| format!("  {line}")));
            }
        }
        is_line_open = fits(part);
    }
    lines
}

/// Splits text into the pieces between which a line may break, each with the spaces after it. A
/// number stays with its unit of time.
pub fn unbroken_words(text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut start = 0;
    for (space, _) in text.match_indices(' ') {
        let rest = &text[space + 1..];
        let next = rest.split([' ', '.', ',', ':', ';', ')', '?']).next();
        let is_unit = matches!(next, Some("µs" | "ms" | "s" | "min" | "h"));
        let is_time = is_unit && text[..space].ends_with(|last: char| last.is_ascii_digit());
        if !is_time && !rest.starts_with(' ') {
            words.push(&text[start..=space]);
            start = space + 1;
        }
    }
    if start < text.len() {
        words.push(&text[start..]);
    }
    words
}

/// Returns the options that fill one line after the other and break only at spaces, so that a name
/// such as `split-brain` stays whole.
fn at_spaces(width: u16) -> Options<'static> {
    Options::new(width.into())
        .wrap_algorithm(WrapAlgorithm::FirstFit)
        .word_separator(WordSeparator::Custom(|line| {
            Box::new(unbroken_words(line).into_iter().map(Word::from))
        }))
        .word_splitter(WordSplitter::NoHyphenation)
}

/// Returns at least one line, which is empty for an empty text.
fn wrapped_lines(text: &str, options: Options<'_>) -> Vec<String> {
    textwrap::wrap(text, options)
        .into_iter()
        .map(Cow::into_owned)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrap_keeps_long_words_and_hyphenated_names_whole() {
        assert_eq!(
            wrap("see  split-brain\nnow or never", 10),
            ["see", "split-brain", "now or", "never"]
        );
        assert_eq!(wrap("", 10), [""]);
        assert_eq!(
            wrap_indented("one two three four", 9, "  "),
            ["one two", "  three", "  four"]
        );
    }

    #[test]
    fn wrap_words_splits_long_words_and_marks_what_is_left_out() {
        assert_eq!(wrap_words("a replica", 4, 3), ["a", "repl", "ica"]);
        assert_eq!(wrap_words("a replica", 4, 2), ["a", "rep…"]);
        assert_eq!(wrap_words("one two three", 7, 1), ["one…"]);
        assert_eq!(wrap_words("東京大阪", 4, 2), ["東京", "大阪"]);
        assert!(wrap_words("one", 7, 0).is_empty());
    }
}
