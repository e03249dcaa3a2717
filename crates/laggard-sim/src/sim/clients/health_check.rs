//! The balancer's opinion of one server in one pool.

use crate::base::SimTime;

/// The number of passed checks in a row that put a server into a pool (HAProxy: `rise 2`).
const RISE: u8 = 2;
/// The number of failed checks in a row that take a server out of a pool (HAProxy: `fall 3`).
const FALL: u8 = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::sim) struct HealthCheck {
    /// `None` while the balancer does not offer the server.
    pub(super) offered_since: Option<SimTime>,
    /// The number of checks in a row, up to the latest, whose result contradicts `offered_since`.
    contradictions: u8,
}

impl HealthCheck {
    pub(in crate::sim) fn new(offered_since: Option<SimTime>) -> Self {
        Self {
            offered_since,
            contradictions: 0,
        }
    }

    /// Counts one check. `passed_at` is the time of the check if the server passed, and `None` if
    /// it failed. Returns true if the server has now entered or left the pool.
    pub(in crate::sim) fn count(&mut self, passed_at: Option<SimTime>) -> bool {
        let agrees = passed_at.is_some() == self.offered_since.is_some();
        self.contradictions = if agrees { 0 } else { self.contradictions + 1 };
        let needed = if passed_at.is_some() { RISE } else { FALL };
        let changes = self.contradictions >= needed;
        if changes {
            *self = Self::new(passed_at);
        }
        changes
    }
}
