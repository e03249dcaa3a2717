//! A write that a replica lacks. The rules of `absence` explain it.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{NodeId, data::KeyState};

use super::{
    faults::{Episode, obstacles},
    words::{RunWords, Write},
};

/// A write that a replica lacks at the playhead of `run`.
#[derive(Debug, Clone, Copy)]
pub(super) struct MissingWrite<'a> {
    pub(super) run: RunWords<'a>,
    pub(super) write: &'a Write<'a>,
    pub(super) replica: NodeId,
    /// What the replica showed instead.
    pub(super) shown: &'a KeyState,
    /// The read that has just missed the write, if there is one.
    pub(super) read: Option<&'a RunOperation>,
}

impl MissingWrite<'_> {
    /// Returns the partitions and outages that lay in the write's way between its acceptance and
    /// the playhead.
    pub(super) fn obstacles(self) -> Vec<Episode> {
        let from = self.write.coordinator.unwrap_or(self.replica);
        let period = self.write.accepted..=self.run.now();
        obstacles(self.run, from, self.replica, &period)
    }
}
