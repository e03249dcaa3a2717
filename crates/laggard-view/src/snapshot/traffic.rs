//! How much traffic a run has, and what has become of it.

use laggard_run::check::{Divergence, Phase, Score, ScoreColumns, TimeToConsistency};
use laggard_sim::SimDuration;

use super::MaskedSnapshot;

/// A run is busy if this many operations began within the last [`BUSY_WINDOW`].
const BUSY_OPERATIONS: usize = 12;
const BUSY_WINDOW: SimDuration = SimDuration::secs(2);
/// Operations that follow each other more quickly than this cannot be followed by eye.
const MIN_FOLLOWED_INTERVAL: SimDuration = SimDuration::millis(500);

/// How a run has gone over time, up to the playhead.
#[derive(Clone, Copy)]
pub struct Measurements<'a>(&'a MaskedSnapshot);

impl<'a> Measurements<'a> {
    /// Returns the periods with the same levels and faults, the oldest first.
    pub fn phases(self) -> &'a [Phase] {
        self.0.run.ledger().phases()
    }

    /// Divides the run into at most `count` periods of at least `min_length`.
    pub fn periods(self, count: usize, min_length: SimDuration) -> ScoreColumns {
        let MaskedSnapshot { run, clock, .. } = self.0;
        run.ledger()
            .score_columns(count, min_length, clock.shown_time)
    }

    /// Returns how long the writes took to reach all replicas.
    pub fn time_to_consistency(self) -> TimeToConsistency {
        let run = &self.0.run;
        run.ledger().time_to_consistency(run.simulation())
    }

    /// Returns how long the replicas have differed.
    pub fn divergence(self) -> Divergence {
        self.0.run.ledger().divergence
    }
}

impl MaskedSnapshot {
    /// Returns `None` while a question hides a value, because the lag would tell that value.
    pub fn measurements(&self) -> Option<Measurements<'_>> {
        self.hidden_actor().is_none().then_some(Measurements(self))
    }

    /// Returns true if a workload is running or has run.
    pub fn has_had_workload(&self) -> bool {
        self.run.simulation().has_had_workload()
    }

    /// Returns true while a workload is running.
    pub fn has_workload(&self) -> bool {
        self.run.simulation().workload_running()
    }

    /// Returns the mean time between two operations of the running workload.
    pub fn workload_interval(&self) -> Option<SimDuration> {
        self.run.simulation().workload_interval()
    }

    /// Returns true while the clock runs and too much happens to report each event.
    pub fn is_busy(&self) -> bool {
        if !self.clock.is_running() {
            return false;
        }
        if self.run.simulation().workload_running() {
            return self.has_fast_workload();
        }
        self.has_recent_burst()
    }

    /// Returns true if the latest operations came too quickly to follow by eye, and only just now.
    pub fn has_recent_burst(&self) -> bool {
        let now = self.run.position().time;
        let mut newest_first = self.operations.operations.iter().rev();
        newest_first
            .nth(BUSY_OPERATIONS - 1)
            .is_some_and(|operation| now.since(operation.invoked.time()) <= BUSY_WINDOW)
    }

    /// Returns true if a workload is running whose operations come too quickly to follow by eye.
    pub fn has_fast_workload(&self) -> bool {
        let interval = self.workload_interval();
        interval.is_some_and(|interval| interval < MIN_FOLLOWED_INTERVAL)
    }

    /// Returns the results of all operations up to the playhead.
    pub fn score(&self) -> Score {
        self.run.ledger().score(self.run.simulation())
    }
}
