//! The balancer's opinion of one server in one pool.

use crate::base::SimTime;

/// HAProxy: `rise 2 fall 3`.
const RISE: u8 = 2;
const FALL: u8 = 3;

#[derive(Debug, Clone, Copy)]
pub(in crate::sim) struct HealthCheck {
    /// `None` while the balancer does not offer the server.
    pub(super) offered_since: Option<SimTime>,
    /// The last checks in a row that contradict this.
    contradictions: u8,
}

impl HealthCheck {
    pub(in crate::sim) fn new(offered_since: Option<SimTime>) -> Self {
        Self {
            offered_since,
            contradictions: 0,
        }
    }

    /// Counts one check: its time if the server has passed it. Returns true if the opinion has changed.
    pub(in crate::sim) fn count(&mut self, passed_at: Option<SimTime>) -> bool {
        let agrees = passed_at.is_some() == self.offered_since.is_some();
        self.contradictions = if agrees { 0 } else { self.contradictions + 1 };
        let changes = self.contradictions >= if passed_at.is_some() { RISE } else { FALL };
        if changes {
            *self = Self::new(passed_at);
        }
        changes
    }
}
