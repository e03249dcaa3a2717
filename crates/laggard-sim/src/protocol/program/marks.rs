//! The marks by which the writes in a program's texts are found. The value `green` reaches the
//! program as `green~2750418~`. The number is the id of the write in a cipher, because the id itself
//! would be a perfect global clock.

use std::{fmt::Write as _, ops::Range, sync::Arc};

use crate::{
    base::{OperationId, RandomPurpose, Seed, WriteId},
    data::Version,
};

const DELIMITER: char = '~';
/// The rounds of the cipher, which is a Feistel network and therefore maps no two ids to one number.
const ROUNDS: Range<u64> = 0..4;

/// Versions in the order of their ids, each once.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct VersionSet(Arc<[Arc<Version>]>);

impl VersionSet {
    pub(super) fn of<'a>(versions: impl IntoIterator<Item = &'a Arc<Version>>) -> Self {
        let mut versions: Vec<Arc<Version>> = versions.into_iter().cloned().collect();
        Version::sort_by_id(&mut versions);
        versions.dedup_by_key(|version| version.id);
        Self(versions.into())
    }

    pub(super) fn all(&self) -> &[Arc<Version>] {
        &self.0
    }

    pub(super) fn get(&self, write: WriteId) -> Option<&Arc<Version>> {
        self.0.get(self.index_of(write)?)
    }

    fn index_of(&self, write: WriteId) -> Option<usize> {
        self.0
            .binary_search_by_key(&write, |version| version.id)
            .ok()
    }

    pub(super) fn contains(&self, write: WriteId) -> bool {
        self.get(write).is_some()
    }

    pub(super) fn union(&self, other: &Self) -> Self {
        if other.0.iter().all(|version| self.contains(version.id)) {
            return self.clone();
        }
        Self::of(self.0.iter().chain(other.all()))
    }

    /// Returns the versions of this set whose marks are in `text`.
    pub(super) fn marked_in(&self, text: &str, seed: Seed) -> Self {
        let mut is_marked = vec![false; self.0.len()];
        for mark in marks(text, seed) {
            if let Some(index) = self.index_of(mark.write) {
                is_marked[index] = true;
            }
        }
        // Most calls keep all their writes.
        if !is_marked.contains(&false) {
            return self.clone();
        }
        let marked = self
            .0
            .iter()
            .zip(is_marked)
            .filter(|(_, is_marked)| *is_marked);
        Self(marked.map(|(version, _)| Arc::clone(version)).collect())
    }

    /// Returns `text` for a person to read: `green~2750418~` becomes `green v2`.
    pub(super) fn readable(&self, text: &str, seed: Seed) -> String {
        let mut readable = String::new();
        let mut copied = 0;
        for WriteMark { write, range } in marks(text, seed) {
            if range.start >= copied
                && let Some(version) = self.get(write)
            {
                readable.push_str(&text[copied..range.start]);
                let _ = write!(readable, " v{}", version.number);
                copied = range.end;
            }
        }
        readable + &text[copied..]
    }
}

/// Returns the value of `version` as the program gets it.
pub(super) fn marked_value(version: &Version, seed: Seed) -> String {
    format!("{}{}", version.value, mark(version.id, seed))
}

/// Returns the mark of `write`, with both delimiters.
pub(super) fn mark(write: WriteId, seed: Seed) -> String {
    let number = permute(write.0, seed, RandomPurpose::ProgramMark, ROUNDS);
    format!("{DELIMITER}{number}{DELIMITER}")
}

/// Splits a marked value into the client's value and its write.
pub(super) fn split_mark(marked: &str, seed: Seed) -> Option<(&str, WriteId)> {
    let (value, id) = marked.strip_suffix(DELIMITER)?.rsplit_once(DELIMITER)?;
    Some((value, parse_mark(id, seed)?))
}

/// Returns the id by which the program knows a request.
pub(super) fn request_id(op: OperationId, seed: Seed) -> u32 {
    permute(op.0, seed, RandomPurpose::ProgramRequest, ROUNDS)
}

fn parse_mark(digits: &str, seed: Seed) -> Option<WriteId> {
    let mark = digits.parse().ok()?;
    Some(WriteId(permute(
        mark,
        seed,
        RandomPurpose::ProgramMark,
        ROUNDS.rev(),
    )))
}

/// Enciphers `number`. The same rounds in reverse order decipher it.
fn permute(
    number: u32,
    seed: Seed,
    purpose: RandomPurpose,
    rounds: impl Iterator<Item = u64>,
) -> u32 {
    let mut left = number >> 16;
    let mut right = number & 0xFFFF;
    for round in rounds {
        let noise = (seed.stream(purpose, [round, right.into()]).bits() >> 48) as u32;
        (left, right) = (right, left ^ noise);
    }
    (right << 16) | left
}

struct WriteMark {
    write: WriteId,
    /// Its bytes in the text, with both delimiters.
    range: Range<usize>,
}

/// Returns everything in `text` that looks like a mark. Two marks may share a delimiter, because a
/// value may itself end in one.
fn marks(text: &str, seed: Seed) -> impl Iterator<Item = WriteMark> {
    text.match_indices(DELIMITER).filter_map(move |(start, _)| {
        let rest = &text[start + 1..];
        let length = rest.bytes().take_while(u8::is_ascii_digit).count();
        let write = parse_mark(&rest[..length], seed)?;
        let range = start..start + length + 2;
        rest[length..]
            .starts_with(DELIMITER)
            .then_some(WriteMark { write, range })
    })
}
