//! Refuses a history in which one key seems to have two names. Its reads would be judged without
//! its writes, and a stale read would pass.

use std::collections::{BTreeMap, BTreeSet};

use super::place::{LineColumn, ParseResult};
use crate::history::{History, HistoryValue, ObjectHistory};

/// A key, and the line of its first operation.
type LocatedKey<'a> = (&'a HistoryValue, usize);

/// Fails if only some operations have a key, or if a key that is never written resembles another.
pub(super) fn refuse_split_key(history: &History) -> ParseResult<()> {
    let objects = &history.objects;
    let keyless = objects.iter().find(|object| object.key.is_none());
    if let Some(line) = keyless.and_then(first_line)
        && let Some((key, keyed)) = objects.iter().find_map(located_key)
    {
        let message = format!(
            "this operation has no key, but that of line {keyed} has the key {}",
            key.short()
        );
        let help = "give a key to all operations, or to none";
        return Err(LineColumn { line, column: 1 }.error(message, help));
    }

    let unwritten = unwritten_keys(history);
    if unwritten.is_empty() {
        return Ok(());
    }
    let mut spellings: BTreeMap<String, Vec<LocatedKey<'_>>> = BTreeMap::new();
    for (key, line) in objects.iter().filter_map(located_key) {
        spellings.entry(bare(key)).or_default().push((key, line));
    }
    for (key, line) in unwritten {
        let similar = &spellings[&bare(key)];
        if let Some((other, other_line)) = similar.iter().find(|(other, _)| *other != key) {
            let message = format!(
                "the key {} is read here and never written, and line {other_line} has the key {}",
                key.short(),
                other.short()
            );
            let help = "keys are compared as they are written; spell these two alike, or rename one if they are two keys";
            return Err(LineColumn { line, column: 1 }.error(message, help));
        }
    }
    Ok(())
}

/// Returns the keys that are read, and that nobody has even tried to change.
fn unwritten_keys(history: &History) -> Vec<LocatedKey<'_>> {
    let is_only_read = |object: &&ObjectHistory| {
        let mut operations = object.operations.iter();
        operations.all(|operation| operation.action.is_read())
    };
    let objects = history.objects.iter().filter(is_only_read);
    let mut keys: Vec<_> = objects.filter_map(located_key).collect();
    if !keys.is_empty() {
        let failed = history.uninformative.iter().filter(|one| !one.is_read());
        let tried: BTreeSet<_> = failed.filter_map(|one| one.key.as_ref()).collect();
        keys.retain(|(key, _)| !tried.contains(key));
    }
    keys
}

fn first_line(object: &ObjectHistory) -> Option<usize> {
    Some(object.operations.first()?.lines.invoked)
}

fn located_key(object: &ObjectHistory) -> Option<LocatedKey<'_>> {
    Some((object.key.as_ref()?, first_line(object)?))
}

/// Returns the key in lower case, without blanks and quotes.
fn bare(key: &HistoryValue) -> String {
    let mut text = key.name().map_or_else(|| key.to_string(), str::to_owned);
    text.retain(|c| !c.is_whitespace() && !"\"'`‘’“”".contains(c));
    text.to_lowercase()
}
