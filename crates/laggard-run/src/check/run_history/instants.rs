//! The order of operations that touch: one ends at the instant at which the other begins.
//!
//! ```text
//! the later one is    it comes after                    so it agrees with
//! a read              every operation that has ended    "stale": it must return each acknowledged write
//! a write             those of its own client only      "newer": writes at the same instant are concurrent
//! ```
//!
//! In a preset without clients, the user's writes at different replicas count as those of different clients.

use std::collections::BTreeMap;

use laggard_sim::{NodeId, SimTime, Simulation};

use super::{RunHistory, RunOperation};

/// For each instant: the number of the first return at it.
pub(in crate::check) struct FirstReturns(BTreeMap<SimTime, u64>);

impl FirstReturns {
    pub(in crate::check) fn of(history: &RunHistory) -> Self {
        Self::among(history.operations.iter())
    }

    fn among<'a>(operations: impl Iterator<Item = &'a RunOperation>) -> Self {
        let mut first = BTreeMap::new();
        for returned in operations.filter_map(|operation| operation.returned) {
            let known = first.entry(returned.time()).or_insert(returned.order);
            *known = returned.order.min(*known);
        }
        Self(first)
    }

    /// Returns the earliest point in the history at which `operation` counts as invoked. It follows
    /// every operation, of any client, that returned before that point.
    pub(in crate::check) fn earliest(&self, operation: &RunOperation) -> u64 {
        let invoked = operation.invoked;
        if !operation.act.writes_value() {
            return invoked.order;
        }
        let first = self.0.get(&invoked.time());
        first.map_or(invoked.order, |first| invoked.order.min(*first))
    }
}

impl RunOperation {
    /// Returns the number of the point just before which this operation begins, in a picture of
    /// `operations`. As in the checkers, a write overlaps what other clients finished at the instant
    /// of its request. It still begins after the earlier operations of its own client.
    pub fn start_among(&self, operations: &[&Self]) -> u64 {
        let earliest = FirstReturns::among(operations.iter().copied()).earliest(self);
        let own = operations
            .iter()
            .filter(|operation| operation.client == self.client);
        own.filter_map(|operation| operation.returned)
            .filter(|returned| *returned < self.invoked)
            .map(|returned| returned.order + 1)
            .fold(earliest, u64::max)
    }
}

/// Returns the replica at which a client wrote, if the client counts as a different writer at each
/// replica.
pub(in crate::check) fn writer_at(
    operation: &RunOperation,
    simulation: &Simulation,
) -> Option<NodeId> {
    if operation.act.writes_value() && simulation.is_keyboard(operation.client) {
        operation.contacts.last().copied()
    } else {
        None
    }
}
