//! Recognises exercises that are not histories of reads and writes, so that the first error says so
//! and does not send the author off to mend the notation. It sees only texts that were refused.

use std::ops::Range;

use super::{
    cursor::Cursor,
    error::{Mistake, ReadError},
    operation::{head, is_in_name},
    rows::{INITIAL_WORDS, assigned_key, row_ranges},
};

const COLLECTION_VERBS: [&str; 11] = [
    "enq", "enqueue", "deq", "dequeue", "push", "pop", "offer", "poll", "insert", "remove",
    "contains",
];
const MESSAGE_VERBS: [&str; 7] = [
    "send", "sends", "receive", "receives", "recv", "deliver", "delivers",
];
const ARROWS: [&str; 5] = ["-->", "->", "=>", "→", "⟶"];

/// Returns an error if `text` has a call such as `q.enq(x)` or `send(m)`.
pub(super) fn other_calls(text: &str) -> Option<ReadError> {
    let is_call = |cursor: &mut Cursor<'_>| cursor.eat(&["("]);
    let words = words(text);
    let found = |verbs: &[&str]| find_word(&words, verbs, is_call);
    let collection = found(&COLLECTION_VERBS).map(|range| Mistake::Collection.at(range));
    collection.or_else(|| found(&MESSAGE_VERBS).map(|range| Mistake::Messages.at(range)))
}

/// Returns a better error than `first` if that is at an assignment, or if `text` has no read and no
/// write but something that we know.
pub(super) fn without_operations(text: &str, first: &ReadError) -> Option<ReadError> {
    let words = words(text);
    // The `k=0` of `swap(k=0)` is an argument.
    let is_argument = |word: &Cursor<'_>| text[..word.offset].ends_with('(');
    let mut assignments = words
        .iter()
        .filter(|word| word.is_at(assigned_key) && !is_argument(word));
    let program = |word: &Cursor<'_>| Mistake::Program.at(word.next_word());
    if words.iter().any(|word| word.is_at(head)) {
        let is_unknown = first.mistake == Mistake::UnknownText;
        let here = assignments.find(|word| is_unknown && first.range.contains(&word.offset));
        return here.map(program);
    }
    if let Some(range) = find_word(&words, &COLLECTION_VERBS, |_| true) {
        return Some(Mistake::Collection.at(range));
    }
    let has_arrow = |word: &&Cursor<'_>| {
        let mut ahead = **word;
        ahead.take_while(char::is_alphanumeric);
        ahead.eat(&ARROWS)
    };
    let messages = find_word(&words, &MESSAGE_VERBS, |_| true)
        .or_else(|| words.iter().find(has_arrow).map(|word| word.next_word()));
    match messages {
        Some(range) => Some(Mistake::Messages.at(range)),
        None => assignments.next().map(program).or_else(|| {
            let has_label = text[..first.range.start].trim_end().ends_with(':');
            let lists_events =
                first.mistake == Mistake::UnknownText && has_label && !text.contains('(');
            lists_events.then(|| Mistake::NoMessages.at(first.range.clone()))
        }),
    }
}

/// Returns a cursor at the beginning of each word outside comments and rows of initial values.
fn words(text: &str) -> Vec<Cursor<'_>> {
    let mut words = Vec::new();
    for range in row_ranges(text) {
        let mut cursor = Cursor::new(text, range);
        if cursor.eat(&INITIAL_WORDS) {
            continue;
        }
        loop {
            cursor.take_while(|c| !c.is_alphanumeric());
            if cursor.peek().is_none() {
                break;
            }
            words.push(cursor);
            cursor.take_while(is_in_name);
        }
    }
    words
}

/// Returns the bytes of the first word that is one of `wanted`, and after which `follows` holds.
fn find_word(
    words: &[Cursor<'_>],
    wanted: &[&str],
    follows: impl Fn(&mut Cursor<'_>) -> bool,
) -> Option<Range<usize>> {
    words.iter().find_map(|word| {
        let mut ahead = *word;
        let is_wanted = ahead.eat(wanted);
        let range = word.offset..ahead.offset;
        (is_wanted && follows(&mut ahead)).then_some(range)
    })
}
