//! An index from writes to the messages in flight that carry them. The index is built at the first
//! query and dropped when queries stop, so runs without such queries do not pay for it.

use std::{
    fmt,
    sync::{
        OnceLock,
        atomic::{AtomicBool, Ordering},
    },
};

use crate::{
    base::{MessageId, WriteId},
    sim::NetworkMessage,
};

/// The index, if it is built. A clone starts without one, because it may never be queried.
#[derive(Default)]
pub(in crate::sim) struct LazyMessageIndex(OnceLock<MessageIndex>);

struct MessageIndex {
    /// Entries are only added, never removed. Readers skip the entries whose messages have arrived.
    entries: Vec<IndexEntry>,
    /// For each value of the low bits of a write id, the number of the newest entry, counted from
    /// 1. The length is also the capacity for entries.
    buckets: Vec<u32>,
    was_queried: AtomicBool,
}

/// A message's slot in the event queue.
#[derive(Clone, Copy)]
pub(in crate::sim) struct IndexEntry {
    write: WriteId,
    pub(in crate::sim) message: MessageId,
    pub(in crate::sim) slot: u32,
    /// The next older entry in the same bucket.
    previous: u32,
}

/// The placeholder that is used as the write id of a message that carries several writes.
const MULTIPLE_WRITES: WriteId = WriteId(u32::MAX);

impl Clone for LazyMessageIndex {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl fmt::Debug for LazyMessageIndex {
    /// Prints the same whether the index is built or not.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Carriers")
    }
}

impl MessageIndex {
    fn new<'a>(all: impl Iterator<Item = (u32, &'a NetworkMessage)>) -> Self {
        let all: Vec<IndexEntry> = all
            .filter_map(|(slot, message)| IndexEntry::of(slot, message))
            .collect();
        let capacity = (2 * all.len()).max(64).next_power_of_two();
        let entries = Vec::with_capacity(capacity);
        let buckets = vec![0; capacity];
        let mut index = Self {
            entries,
            buckets,
            was_queried: AtomicBool::new(false),
        };
        for entry in all {
            index.add(entry);
        }
        index
    }

    fn bucket(&self, write: WriteId) -> usize {
        write.index() & (self.buckets.len() - 1)
    }

    fn add(&mut self, entry: IndexEntry) {
        let bucket = self.bucket(entry.write);
        self.entries.push(IndexEntry {
            previous: self.buckets[bucket],
            ..entry
        });
        self.buckets[bucket] = u32::try_from(self.entries.len()).unwrap_or(0);
    }

    fn of(&self, write: WriteId) -> impl Iterator<Item = IndexEntry> {
        // The number 0 ends a chain: it wraps around to an index that does not exist.
        let entry = |number: u32| self.entries.get((number as usize).wrapping_sub(1)).copied();
        let newest = entry(self.buckets[self.bucket(write)]);
        std::iter::successors(newest, move |newer| entry(newer.previous))
            .filter(move |found| found.write == write)
    }
}

impl IndexEntry {
    /// Returns the entry of a message, or `None` if it carries no write.
    fn of(slot: u32, message: &NetworkMessage) -> Option<Self> {
        let newest = message.label.carries?;
        let write = if message.body.carries_single_version() {
            newest
        } else {
            MULTIPLE_WRITES
        };
        Some(Self {
            write,
            message: message.id,
            slot,
            previous: 0,
        })
    }
}

impl LazyMessageIndex {
    pub(super) fn is_built(&self) -> bool {
        self.0.get().is_some()
    }

    /// Adds a message that was just sent; `all` are the messages in flight.
    pub(super) fn add<'a>(
        &mut self,
        slot: u32,
        message: &NetworkMessage,
        all: impl Iterator<Item = (u32, &'a NetworkMessage)>,
    ) {
        let (Some(index), Some(entry)) = (self.0.get_mut(), IndexEntry::of(slot, message)) else {
            return;
        };
        if index.entries.len() < index.buckets.len() {
            index.add(entry);
        } else if *index.was_queried.get_mut() {
            *index = MessageIndex::new(all);
        } else {
            *self = Self::default();
        }
    }

    /// Returns the entries of messages that may carry `write`. `all` lists the messages in flight,
    /// in case the index must be built.
    pub(in crate::sim) fn of<'a, M>(
        &self,
        write: WriteId,
        all: impl Fn() -> M,
    ) -> impl Iterator<Item = IndexEntry>
    where
        M: Iterator<Item = (u32, &'a NetworkMessage)>,
    {
        let index = self.0.get_or_init(|| MessageIndex::new(all()));
        index.was_queried.store(true, Ordering::Relaxed);
        index.of(write).chain(index.of(MULTIPLE_WRITES))
    }
}
