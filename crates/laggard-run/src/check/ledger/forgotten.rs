//! A summary of the writes of one key whose records are gone.
//!
//! A key forgets a record once every replica reflects the write, no replica holds it, its client has an answer, no loss is
//! suspected, and 16 newer such records exist. Two things can still change for it. A replica that loses its disk is behind it
//! again. And where writes build on each other, in a log, a counter or a set, it is lost with the last copy of them.

use std::sync::Arc;

use laggard_sim::{
    NodeId, SimTime,
    data::{Version, VersionVector},
};

use crate::check::{WriteOutcome, WriteOutcomeCounts};

#[derive(Debug, Clone, Default)]
pub(super) struct ForgottenWrites {
    /// Also those without an acknowledgement.
    pub(super) count: u64,
    pub(super) outcomes: WriteOutcomeCounts,
    /// The acknowledged ones that are not lost: the first acknowledgement, the steps of versions since then, and the last one.
    pub(super) survivors: Option<(SimTime, u64, Arc<Version>)>,
    /// Their dots, if a later loss can take them: the actor, and its first and last counter.
    dots: Vec<(NodeId, u32, u32)>,
}

/// Older ranges of dots are dropped.
const MAX_RANGES: usize = 64;

impl ForgottenWrites {
    /// Adds an acknowledged write that is not lost.
    pub(super) fn add_survivor(&mut self, version: Arc<Version>, acked: SimTime) {
        let (since, steps) = self
            .survivors
            .take()
            .map_or((acked, 1), |(since, steps, last)| {
                (since, steps + u64::from(version.context.covers(last.dot)))
            });
        self.survivors = Some((since, steps, version));
    }

    /// Adds the dot of a survivor that lives on in later writes.
    pub(super) fn add_dot(&mut self, version: &Version) {
        let actor = version.dot.node;
        let counter = version.dot.counter;
        if let Some((.., last)) = self
            .dots
            .iter_mut()
            .rfind(|range| (range.0, range.2 + 1) == (actor, counter))
        {
            *last = counter;
            return;
        }
        if self.dots.len() == MAX_RANGES {
            self.dots.remove(0);
        }
        self.dots.push((actor, counter, counter));
    }

    /// True if `kept` lacks any of the dots.
    pub(super) fn exceeds(&self, kept: &VersionVector) -> bool {
        self.dots
            .iter()
            .any(|(actor, _, last)| kept.get(*actor) < *last)
    }

    /// The writes that `kept` lacks had the outcome `before`, and now have the outcome `after`.
    pub(super) fn lose_beyond(
        &mut self,
        kept: &VersionVector,
        (before, after): (WriteOutcome, WriteOutcome),
    ) {
        for (actor, first, last) in &mut self.dots {
            let last_kept = kept.get(*actor).clamp(*first - 1, *last);
            self.outcomes
                .change(u64::from(*last - last_kept), before, after);
            *last = last_kept;
        }
        self.dots.retain(|(_, first, last)| first <= last);
        self.survivors = None;
    }
}
