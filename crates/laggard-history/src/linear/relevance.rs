//! Finds operations of unknown outcome that no answer can depend on, so that a search may ignore
//! them. An operation is left out only if every valid order that contains it stays valid without
//! it.

use std::collections::{BTreeMap, BTreeSet};

use super::problem::{EncodedAction, EncodedOperation, ObjectEncoding};

/// The maximum number of bytes of text to compare. Above this limit, every operation on a text is
/// kept.
const MAX_COMPARED: usize = 1 << 22;

/// For each operation: true if the search needs it.
pub(super) fn relevant(kind: &ObjectEncoding, ops: &[EncodedOperation]) -> Vec<bool> {
    let mut stays: Vec<bool> = ops.iter().map(|op| op.returned.is_some()).collect();
    match kind {
        ObjectEncoding::Register { .. } => mark_register(ops, &mut stays),
        ObjectEncoding::Text { texts, .. } => mark_text(ops, texts, &mut stays),
        ObjectEncoding::Set { reads, initial } => mark_set(ops, reads, initial, &mut stays),
        ObjectEncoding::Counter { .. } | ObjectEncoding::AnyInitial(_) => {
            for (stays, op) in stays.iter_mut().zip(ops) {
                *stays |= !op.action.is_read();
            }
        }
    }
    stays
}

/// Marks the writes whose value was read; any other write of unknown outcome can be left out. If
/// the result of a `cas` was read, its expected value counts as read too.
fn mark_register(ops: &[EncodedOperation], stays: &mut [bool]) {
    let values = ops
        .iter()
        .flat_map(|op| [op.action.observed_value(), op.action.written_value()]);
    let mut seen = vec![false; values.flatten().max().map_or(0, |max| max as usize + 1)];
    for op in ops.iter().filter(|op| op.returned.is_some()) {
        if let Some(value) = op.action.observed_value() {
            seen[value as usize] = true;
        }
    }
    let mut open: Vec<usize> = (0..ops.len())
        .filter(|n| ops[*n].returned.is_none())
        .collect();
    loop {
        let before = open.len();
        open.retain(|n| {
            let action = ops[*n].action;
            let is_needed = action
                .written_value()
                .is_some_and(|value| seen[value as usize]);
            if is_needed {
                stays[*n] = true;
                if let Some(value) = action.observed_value() {
                    seen[value as usize] = true;
                }
            }
            !is_needed
        });
        if open.len() == before {
            return;
        }
    }
}

/// Marks the writes and appends whose string is part of a string that was read. No read can depend
/// on any other.
fn mark_text(ops: &[EncodedOperation], texts: &[String], stays: &mut [bool]) {
    let returned = ops.iter().filter(|op| op.returned.is_some());
    let seen: BTreeSet<&str> = returned
        .filter_map(|op| op.action.observed_value())
        .map(|value| &*texts[value as usize])
        .collect();
    let open = || {
        ops.iter()
            .enumerate()
            .filter(|(_, op)| op.returned.is_none())
    };
    let piece = |op: &EncodedOperation| match op.action {
        EncodedAction::Append(text) | EncodedAction::Write(text) => {
            Some(texts[text as usize].as_bytes())
        }
        _ => None,
    };
    let lengths: BTreeSet<usize> = open()
        .filter_map(|(_, op)| piece(op))
        .map(<[u8]>::len)
        .collect();
    let total_length: usize = seen.iter().map(|text| text.len()).sum();
    if total_length.saturating_mul(lengths.len()) > MAX_COMPARED {
        for (n, op) in open() {
            stays[n] = !op.action.is_read();
        }
        return;
    }
    // For each length of a written text: all parts of that length of the texts that were read.
    let parts: BTreeMap<usize, Vec<&[u8]>> = lengths
        .into_iter()
        .map(|length| (length, parts_of_length(&seen, length)))
        .collect();
    for (n, op) in open() {
        stays[n] = match piece(op) {
            Some([]) => matches!(op.action, EncodedAction::Write(_)),
            Some(piece) => parts[&piece.len()].binary_search(&piece).is_ok(),
            None => matches!(op.action, EncodedAction::Cas(..)),
        };
    }
}

/// Returns all parts of `texts` that have this length, sorted and without repetitions.
fn parts_of_length<'a>(texts: &BTreeSet<&'a str>, length: usize) -> Vec<&'a [u8]> {
    let mut parts: Vec<&[u8]> = texts
        .iter()
        .flat_map(|text| text.as_bytes().windows(length.max(1)))
        .collect();
    parts.sort_unstable();
    parts.dedup();
    parts
}

/// Marks the operations on a set that the search needs. It needs neither the addition of a member
/// that no read returned, nor the removal of a member that every read returned.
fn mark_set(ops: &[EncodedOperation], reads: &[Vec<u32>], initial: &[u32], stays: &mut [bool]) {
    let returned = ops.iter().filter(|op| op.returned.is_some());
    let observed: Vec<&[u32]> = returned
        .filter_map(|op| op.action.observed_value())
        .map(|read| &*reads[read as usize])
        .collect();
    let present: BTreeSet<u32> = observed.iter().copied().flatten().copied().collect();
    let mut added: BTreeSet<u32> = initial.iter().copied().collect();
    added.extend(ops.iter().filter_map(|op| match op.action {
        EncodedAction::Add(member) => Some(member),
        _ => None,
    }));
    for (n, op) in ops
        .iter()
        .enumerate()
        .filter(|(_, op)| op.returned.is_none())
    {
        stays[n] = match op.action {
            EncodedAction::Add(member) => present.contains(&member),
            EncodedAction::Remove(member) => {
                added.contains(&member)
                    && observed
                        .iter()
                        .any(|read| read.binary_search(&member).is_err())
            }
            _ => false,
        };
    }
}
