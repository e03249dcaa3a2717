//! A copy of a timeline for other threads. It shares the keyframes and the full chunks of
//! the fact log.

use super::command_log::Timeline;

impl Timeline {
    /// Lets copies share the state at the playhead until it next changes, which often saves a
    /// clone.
    pub fn share_state(&mut self) {
        self.live.share();
    }

    /// Returns a copy for another thread. Pass an `earlier` copy that is no longer needed to reuse
    /// its log.
    #[must_use]
    pub fn copy(&self, earlier: Option<Self>) -> Self {
        let (mut log, branches) = match earlier.filter(|earlier| self.continues(earlier)) {
            Some(earlier) => (earlier.log, earlier.branches),
            None => (Vec::new(), self.branches.clone()),
        };
        log.extend_from_slice(&self.log[log.len()..]);
        Self {
            live: self.live.clone(),
            log,
            keyframes: self.keyframes.clone(),
            fact_log: self.fact_log.clone(),
            step_facts: Vec::new(),
            undone: self.undone.clone(),
            branches,
            anomalies_at_end: self.anomalies_at_end.clone(),
            ..*self
        }
    }

    /// Returns true if the log of `earlier` is the beginning of this timeline's log.
    fn continues(&self, earlier: &Self) -> bool {
        let shared = self.log.get(..earlier.log.len());
        earlier.generation == self.generation
            && shared.is_some_and(|log| log.last() == earlier.log.last())
    }
}
