//! The log of one member: the writes of the stream in order, as far back as the member keeps them.
//!
//! ```text
//! dropped   │ start ── entry ── entry ── … ── entry ── end
//!                        └ with the version that it replaced, so that it can be undone
//! ```
//!
//! An offset counts the bytes of the stream before it. In a real stream entries differ in length.
//! Here each counts [`ENTRY_BYTES`], so that an offset of 1,200 is easily read as the twelfth
//! write.

use std::{collections::VecDeque, sync::Arc};

use super::LogPosition;
use crate::{base::WriteId, data::Version};

/// The length of every entry in bytes, as offsets and the backlog count it.
pub(super) const ENTRY_BYTES: u64 = 100;

/// The number of entries in a chunk. Clones of a log share chunks.
const CHUNK: usize = 64;

/// One write of the stream.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct LogEntry {
    pub(super) version: Arc<Version>,
    /// The version that this write replaced, if the key had one.
    pub(super) replaced: Option<Arc<Version>>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct ReplicationLog {
    chunks: VecDeque<Arc<Vec<LogEntry>>>,
    start: u64,
    end: u64,
}

impl ReplicationLog {
    /// Returns the offset before the oldest entry.
    pub(super) fn start(&self) -> u64 {
        self.start
    }

    pub(super) fn end(&self) -> u64 {
        self.end
    }

    /// Appends an entry, and drops the oldest chunks beyond `keep` bytes.
    pub(super) fn push(&mut self, entry: LogEntry, keep: u64) {
        match self.chunks.back_mut() {
            Some(chunk) if chunk.len() < CHUNK => Arc::make_mut(chunk).push(entry),
            Some(_) | None => self.chunks.push_back(Arc::new(vec![entry])),
        }
        self.end += ENTRY_BYTES;
        while let Some(oldest) = self.chunks.front() {
            let bytes = oldest.len() as u64 * ENTRY_BYTES;
            if self.end - self.start < keep + bytes || self.chunks.len() == 1 {
                break;
            }
            self.start += bytes;
            self.chunks.pop_front();
        }
    }

    /// Removes the newest entry.
    pub(super) fn pop(&mut self) -> Option<LogEntry> {
        let chunk = self.chunks.back_mut()?;
        let entry = Arc::make_mut(chunk).pop();
        if chunk.is_empty() {
            self.chunks.pop_back();
        }
        if entry.is_some() {
            self.end -= ENTRY_BYTES;
        }
        entry
    }

    /// Drops all entries. The next one will follow `offset`.
    pub(super) fn reset_to(&mut self, offset: u64) {
        *self = Self {
            chunks: VecDeque::new(),
            start: offset,
            end: offset,
        };
    }

    /// Returns the writes after `offset`, oldest first, or `None` if the log has dropped some of
    /// them.
    pub(super) fn since(&self, offset: u64) -> Option<Arc<[Arc<Version>]>> {
        let entries = self.entries_after(offset)?;
        Some(entries.map(|entry| Arc::clone(&entry.version)).collect())
    }

    /// Returns the entries after `offset`, oldest first, or `None` if the log has dropped some of
    /// them.
    pub(super) fn entries_after(&self, offset: u64) -> Option<impl Iterator<Item = &LogEntry>> {
        if offset < self.start || offset > self.end {
            return None;
        }
        let skip = usize::try_from((offset - self.start) / ENTRY_BYTES).ok()?;
        Some(self.entries().skip(skip))
    }

    /// Returns the position at `offset`, or `None` if the log does not contain it.
    pub(super) fn position_at(&self, offset: u64) -> Option<LogPosition> {
        let write = if offset == 0 && self.start == 0 {
            None
        } else {
            Some(self.version_at(offset)?.id)
        };
        Some(LogPosition { offset, write })
    }

    /// Returns the position at `offset`, without the id of its write if the log has dropped that.
    pub(super) fn position_or_offset(&self, offset: u64) -> LogPosition {
        self.position_at(offset).unwrap_or(LogPosition {
            offset,
            write: None,
        })
    }

    /// Returns the write that ends at `offset`, or `None` if the log does not contain it.
    pub(super) fn version_at(&self, offset: u64) -> Option<&Arc<Version>> {
        if offset <= self.start || offset > self.end {
            return None;
        }
        let index = usize::try_from((offset - self.start) / ENTRY_BYTES)
            .ok()?
            .checked_sub(1)?;
        // Only the last chunk is ever short.
        let entry = self.chunks.get(index / CHUNK)?.get(index % CHUNK)?;
        Some(&entry.version)
    }

    /// Returns the offset at which `write` ends, or `None` if the log does not contain it.
    pub(super) fn end_of(&self, write: WriteId) -> Option<u64> {
        let mut offset = self.end;
        while self.version_at(offset)?.id != write {
            offset -= ENTRY_BYTES;
        }
        Some(offset)
    }

    /// Returns the entries, oldest first.
    pub(super) fn entries(&self) -> impl Iterator<Item = &LogEntry> {
        self.chunks.iter().flat_map(|chunk| chunk.iter())
    }

    /// Returns the cost of a clone, in chunks.
    pub(super) fn weight(&self) -> usize {
        self.chunks.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        base::{KeyId, WriteId},
        data::{Dot, Timestamp, Value, VersionVector},
    };
    use laggard_testkit_core::proptest_config;
    use proptest::prelude::*;

    fn entry(id: u32) -> LogEntry {
        let dot = Dot {
            counter: id,
            ..Dot::INITIAL
        };
        let key = KeyId(0);
        let value = Value::Number(1);
        let stamp = Timestamp::at(0);
        let version = Version {
            id: WriteId(id),
            number: id + 1,
            key,
            value,
            stamp,
            dot,
            context: VersionVector::EMPTY,
            revisions: crate::data::RevisionPath::NONE,
            dependencies: None,
            expires: None,
        };
        LogEntry {
            version: Arc::new(version),
            replaced: None,
        }
    }

    proptest! {
        #![proptest_config(proptest_config(256))]

        /// After any sequence of pushes and pops, the log holds the end of a plain list, within its
        /// bound on memory.
        #[test]
        fn keeps_what_a_plain_list_would(
            pushes in prop::collection::vec(any::<bool>(), 0..400),
            keep in 0..200_u64,
        ) {
            let mut log = ReplicationLog::default();
            let mut plain = Vec::new();
            for (id, push) in (0..).zip(pushes) {
                if push {
                    log.push(entry(id), keep * ENTRY_BYTES);
                    plain.push(id);
                } else if log.pop().is_some() {
                    plain.pop();
                }
            }

            prop_assert_eq!(log.end(), plain.len() as u64 * ENTRY_BYTES);
            let kept = usize::try_from((log.end() - log.start()) / ENTRY_BYTES).unwrap();
            let ids: Vec<u32> = log.entries().map(|entry| entry.version.id.0).collect();
            prop_assert_eq!(&ids, &plain[plain.len() - kept..]);
            prop_assert!(kept <= usize::try_from(keep).unwrap() + CHUNK);

            prop_assert!(log.since(log.end()).is_some_and(|writes| writes.is_empty()));
            prop_assert!(log.since(log.end() + ENTRY_BYTES).is_none());
            prop_assert_eq!(log.since(log.start()).unwrap().len(), kept);
            for (number, id) in (1..).zip(&ids) {
                let offset = log.start() + number * ENTRY_BYTES;
                let expected = LogPosition { offset, write: Some(WriteId(*id)) };
                prop_assert_eq!(log.position_at(offset), Some(expected));
            }
        }
    }
}
