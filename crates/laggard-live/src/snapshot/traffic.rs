//! How much traffic a run has, and what has become of it.

use laggard_run::check::Score;
use laggard_sim::SimDuration;

use super::Snapshot;

/// A run is busy if this many operations began within the last [`BUSY_WINDOW`].
const BUSY_OPERATIONS: usize = 12;
const BUSY_WINDOW: SimDuration = SimDuration::secs(2);
/// Operations that follow each other more quickly than this cannot be followed by eye.
const MIN_FOLLOWED_INTERVAL: SimDuration = SimDuration::millis(500);

impl Snapshot {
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
    pub(crate) fn has_recent_burst(&self) -> bool {
        let now = self.run.position().time;
        let mut newest_first = self.operations.operations.iter().rev();
        newest_first
            .nth(BUSY_OPERATIONS - 1)
            .is_some_and(|operation| now.since(operation.invoked.time()) <= BUSY_WINDOW)
    }

    /// Returns true if a workload is running whose operations come too quickly to follow by eye.
    pub fn has_fast_workload(&self) -> bool {
        let interval = self.run.simulation().workload_interval();
        interval.is_some_and(|interval| interval < MIN_FOLLOWED_INTERVAL)
    }

    /// Returns the results of all operations up to the playhead.
    pub fn score(&self) -> Score {
        self.run.ledger().score(self.run.simulation())
    }
}
