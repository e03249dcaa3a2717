//! A summary of the writes of one key whose records are gone.
//!
//! A key's history forgets a record once every replica reflects the write, no replica holds it, its
//! client has an answer, no loss is suspected, and 16 newer such records exist. Two things can
//! still happen to a forgotten write. First, a replica that loses its disk lacks the write again.
//! Second, in a log, a counter or a set, the write is lost when the last copy of the writes built
//! on it is lost.

use std::sync::Arc;

use laggard_sim::{
    ActorId, SimTime,
    data::{Version, VersionVector},
};

use crate::check::{WriteOutcome, WriteOutcomeCounts};

#[derive(Debug, Clone, Default)]
pub(super) struct ForgottenWrites {
    /// The number of forgotten writes, including unacknowledged ones.
    pub(super) count: u64,
    pub(super) outcomes: WriteOutcomeCounts,
    pub(super) survivors: Option<Survivors>,
    /// The dots of the forgotten writes that are acknowledged and not lost, if they could still be
    /// lost later.
    dots: Vec<DotRange>,
}

/// The forgotten writes that were acknowledged and are not lost.
#[derive(Debug, Clone)]
pub(super) struct Survivors {
    /// When the first of these writes was acknowledged.
    pub(super) since: SimTime,
    /// The number of these writes, with concurrent writes counted as one.
    pub(super) versions: u64,
    pub(super) last: Arc<Version>,
}

/// Consecutive dots of one actor, from `first` to `last` inclusive.
#[derive(Debug, Clone)]
struct DotRange {
    actor: ActorId,
    first: u32,
    last: u32,
}

/// The maximum number of ranges of dots. Beyond it, the oldest range is dropped.
const MAX_RANGES: usize = 64;

impl ForgottenWrites {
    /// Adds an acknowledged write that is not lost.
    pub(super) fn add_survivor(&mut self, version: Arc<Version>, acked: SimTime) {
        let Some(survivors) = &mut self.survivors else {
            self.survivors = Some(Survivors {
                since: acked,
                versions: 1,
                last: version,
            });
            return;
        };
        if version.context.covers(survivors.last.dot) {
            survivors.versions += 1;
        }
        survivors.last = version;
    }

    /// Adds the dot of a surviving write whose effect is now contained in later writes.
    pub(super) fn add_dot(&mut self, version: &Version) {
        let actor = version.dot.actor;
        let counter = version.dot.counter;
        let continues = |range: &&mut DotRange| range.actor == actor && range.last + 1 == counter;
        if let Some(range) = self.dots.iter_mut().rfind(continues) {
            range.last = counter;
            return;
        }
        if self.dots.len() == MAX_RANGES {
            self.dots.remove(0);
        }
        self.dots.push(DotRange {
            actor,
            first: counter,
            last: counter,
        });
    }

    /// Returns true if `kept` lacks any of the dots.
    pub(super) fn exceeds(&self, kept: &VersionVector) -> bool {
        self.dots
            .iter()
            .any(|range| kept.get(range.actor) < range.last)
    }

    /// Changes the outcome of the writes that `kept` lacks from `before` to `after`.
    pub(super) fn lose_beyond(
        &mut self,
        kept: &VersionVector,
        before: WriteOutcome,
        after: WriteOutcome,
    ) {
        for range in &mut self.dots {
            let last_kept = kept.get(range.actor).clamp(range.first - 1, range.last);
            self.outcomes
                .change(u64::from(range.last - last_kept), before, after);
            range.last = last_kept;
        }
        self.dots.retain(|range| range.first <= range.last);
        self.survivors = None;
    }
}
