//! The remembered records of one key's writes.

use std::{borrow::Cow, collections::VecDeque, ops::ControlFlow, sync::Arc};

use crate::{
    base::{KeyId, NodeId, NodeSet, RunPosition, SimTime, WriteId},
    data::{CausalOrder, KeyState, Version},
};

use super::{
    super::{LossReason, write_outcomes::WriteOutcomeCounts},
    closed::Closed,
    record::Record,
};

/// An acknowledged write that nobody holds any more, though nothing was written on top of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Loss {
    pub key: KeyId,
    pub write: WriteId,
    pub value: String,
    pub coordinator: NodeId,
    /// What survived instead, how the survivor stands to the lost write, and where the first replica
    /// dropped it.
    pub dropped_for: Option<(WriteId, CausalOrder, RunPosition)>,
    pub reason: LossReason,
    /// The same in a few words; a clock that errs is named.
    pub why: Cow<'static, str>,
}

/// How far behind a value is (SEMANTICS §1).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Staleness {
    /// Steps of acknowledged writes that are newer; concurrent ones count as one step.
    pub versions: u64,
    /// When the first newer write was acknowledged.
    pub since: SimTime,
    /// The newer writes, by order of acknowledgement; the initial value comes first.
    pub missing: Vec<WriteId>,
}

/// Open writes are followed one by one up to here; past it the oldest are forgotten.
pub(super) const MAX_OPEN: usize = 512;
/// The limit for remembered writes that every replica reflects.
pub(super) const MAX_CLOSED: usize = 16;
/// As [`MAX_CLOSED`], while reads are under way, which may still return what those writes replaced.
pub(super) const MAX_CLOSED_WHILE_READ: usize = 128;
/// The limit for remembered dropped copies of one write.
pub(super) const MAX_DEATHS: usize = 64;

#[derive(Debug, Clone)]
pub(in crate::check) struct KeyLedger {
    pub(in crate::check) key: KeyId,
    /// The value at the beginning. It counts as acknowledged before the run began.
    pub(in crate::check) initial: Option<Arc<Version>>,
    pub(super) open: VecDeque<Record>,
    pub(super) closed: Closed,
    pub(super) acks: u64,
    /// How many reads are under way.
    pub(super) reading: usize,
    pub(super) owners: Arc<[NodeId]>,
    pub(super) owns: NodeSet,
    /// How often its replicas became others.
    pub(super) moves: u32,
    /// Whether the latest stamp has always won.
    pub(super) by_stamps: bool,
    pub(super) nodes: usize,
    /// By node: the name of its contents.
    pub(super) holding: Vec<u64>,
    /// What some of the owners hold, and how many of them.
    pub(super) common: (u64, usize),
    /// The newest tombstone that a replica has forgotten.
    pub(super) forgotten: Option<Arc<Version>>,
    /// Replicas that lost their disks, and so come to reflect closed writes once more.
    pub(super) wiped: Vec<NodeId>,
    /// Losses among writes that are no longer remembered.
    pub(in crate::check) forgotten_losses: u64,
    /// What became of acknowledged writes that are no longer remembered.
    pub(in crate::check) forgotten_outcomes: WriteOutcomeCounts,
    /// Whether every write of the key is remembered.
    pub(super) memory: Memory,
    pub(in crate::check) atomicity: Atomicity,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Memory {
    Whole,
    Partial,
}

/// What the reads of one key need of k. A history is k-atomic if its writes have an order, true to real time, in
/// which every read returns one of the last k values (Golab et al. 2011). A read that returns a write after
/// which n others began and were over before the read began, needs k > n: no order helps it. That is all that
/// is said here: all reads together may need a larger k.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Atomicity {
    /// Reads that tell.
    pub judged: u64,
    /// Reads of forgotten writes, of siblings, of counters and sets.
    pub unjudged: u64,
    /// The least k that no judged read rules out; 0 where none was judged.
    pub k: u64,
    /// Where the first read that needs this k was answered.
    pub at: RunPosition,
}

impl KeyLedger {
    /// What a clone costs, in things of about fifty bytes.
    pub(in crate::check) fn weight(&self) -> usize {
        4 * (MAX_CLOSED + self.open.len())
    }

    pub(in crate::check) fn new(key: KeyId, nodes: usize, owners: Vec<NodeId>, held: &KeyState) -> Self {
        let content = held.digest();
        Self {
            common: (content, owners.len()),
            key,
            initial: held.versions().first().cloned(),
            reading: 0,
            open: VecDeque::new(),
            closed: Closed::default(),
            acks: 0,
            holding: vec![content; nodes],
            owns: owners.iter().copied().collect(),
            moves: 0,
            by_stamps: true,
            owners: owners.into(),
            nodes,
            forgotten: None,
            wiped: Vec::new(),
            forgotten_losses: 0,
            forgotten_outcomes: WriteOutcomeCounts::default(),
            memory: Memory::Whole,
            atomicity: Atomicity::default(),
        }
    }

    /// Whether the replicas of the key hold different things.
    pub(in crate::check) fn differs(&self) -> bool {
        self.common.1 < self.owners.len()
    }

    pub(in crate::check) fn acks(&self) -> u64 {
        self.acks
    }

    pub(in crate::check) fn records(&self) -> impl DoubleEndedIterator<Item = &Record> {
        self.closed.iter().chain(&self.open)
    }

    pub(in crate::check) fn record(&self, write: WriteId) -> Option<&Record> {
        self.spreading(write).or_else(|| self.closed.find(write))
    }

    /// The record of a write that some replica does not reflect yet.
    pub(in crate::check) fn spreading(&self, write: WriteId) -> Option<&Record> {
        self.open.iter().rev().find(|record| record.write == write)
    }

    /// The record of a write that `node`, one of its replicas, never reflected. All replicas reflected the forgotten ones.
    pub(in crate::check) fn lacking(&self, node: NodeId, write: WriteId) -> Option<&Record> {
        let record = if self.wiped.is_empty() { self.spreading(write) } else { self.record(write) };
        record.filter(|record| record.reflected(node).is_none())
    }

    /// Changes the record of a write, while it is remembered.
    pub(super) fn change(&mut self, write: WriteId, mut change: impl FnMut(&mut Record)) {
        if let Some(open) = self.open.iter_mut().rev().find(|record| record.write == write) {
            change(open);
        } else {
            let mut found = false;
            let is_it = |record: &Record| {
                if found {
                    return ControlFlow::Break(());
                }
                found = record.write == write;
                ControlFlow::Continue(found)
            };
            self.closed.change(is_it, change);
        }
    }
}
