//! Finds the one word that keeps a text from being read.
//!
//! A reader may take an unknown word for a name, or for the sign of another notation, and then fail
//! somewhere else. So the word is found by experiment, in the same way for every notation.

use std::ops::Range;

use laggard_preset::problem::{DocumentError, SourceFile};
use laggard_sim::SharedSort as _;

use super::{operation::is_in_name, rows::PROCESS_WORDS};

/// Each experiment reads the whole text, so only this many words around the error are tried.
const MAX_WORDS: usize = 64;
/// These words are understood, although a text may become readable without one of them.
const KNOWN_WORDS: [&str; 5] = ["columns", "time", "ms", "us", "ns"];

/// Returns an error at a word without which the text is readable. Returns `None` if there is no such
/// word, or if the reader's own error, which has the bytes `marked`, already begins at it.
pub(super) fn find(
    source: &SourceFile,
    marked: &Range<usize>,
    is_readable: impl Fn(&str) -> bool,
) -> Option<DocumentError> {
    let text = &source.text;
    let mut words = words(text);
    words.shared_sort_by_key(|word| word.start.abs_diff(marked.start));
    let word = words.into_iter().take(MAX_WORDS).find(|word| {
        let rest = &text[word.end..];
        is_readable(&[&text[..word.start], rest.strip_prefix(' ').unwrap_or(rest)].concat())
    })?;
    if word.start == marked.start {
        return None;
    }
    let message = format!("`{}` is not understood here", &text[word.clone()]);
    let help = "the rest can be read without this word\n\
        if it is a remark, move it to the end of its line, after `#`";
    let place = source.range(word.start, word.end);
    Some(DocumentError::general(message).help(help).at(place))
}

/// Returns the bytes of each unknown word that begins after a space. A single letter is a name.
fn words(text: &str) -> Vec<Range<usize>> {
    let after_spaces = text
        .match_indices(char::is_whitespace)
        .map(|(at, space)| at + space.len());
    let word_at = |start: usize| {
        let word = text[start..].split(|c| !is_in_name(c)).next()?;
        let mut known = KNOWN_WORDS.iter().chain(&PROCESS_WORDS);
        let is_unknown = word.chars().count() > 1
            && word.chars().all(char::is_alphabetic)
            && !known.any(|it| it.eq_ignore_ascii_case(word));
        is_unknown.then_some(start..start + word.len())
    };
    std::iter::once(0)
        .chain(after_spaces)
        .filter_map(word_at)
        .collect()
}
