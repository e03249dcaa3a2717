//! Events that a user can run to. Unlike the conditions of presets, they are counted from the
//! moment of the request.

use laggard_sim::{KeyId, NodeId};
use thiserror::Error;

use crate::timeline::Timeline;

/// An event that a user can run to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum AwaitedEvent {
    /// A client receives the acknowledgement of a write.
    #[error("a write is acknowledged")]
    Acknowledged,
    /// An operation ends with an error, or with an outcome that its client never learns.
    #[error("an operation fails")]
    Failed,
    /// A message is dropped, because the link loses it, a partition stops it, or its receiver is
    /// down.
    #[error("a message is dropped")]
    MessageDropped,
    /// This replica misses no acknowledged write of the key (`docs/verdicts.md#stale-lost-superseded`).
    #[error("the replica is no longer stale")]
    Fresh(NodeId, KeyId),
}

impl AwaitedEvent {
    /// The number of these events so far; 0 for [`Self::Fresh`], which is a state.
    pub fn count(self, timeline: &Timeline) -> u64 {
        let tally = &timeline.ledger().tally;
        match self {
            Self::Acknowledged => tally.writes,
            Self::Failed => tally.refused + tally.timed_out,
            Self::MessageDropped => tally.lost + tally.partition + tally.down,
            Self::Fresh(..) => 0,
        }
    }

    /// True if the event has happened more than `count` times.
    pub fn is_reached(self, count: u64, timeline: &Timeline) -> bool {
        let Self::Fresh(node, key) = self else {
            return self.count(timeline) > count;
        };
        let simulation = timeline.simulation();
        timeline
            .ledger()
            .staleness(key, simulation.held(node, key), simulation)
            .is_none()
    }

    /// True if the replica holds no copy of the key.
    pub fn is_impossible(self, timeline: &Timeline) -> bool {
        let Self::Fresh(node, key) = self else {
            return false;
        };
        let simulation = timeline.simulation();
        key.index() >= simulation.keys().len() || simulation.owners(key).all(|owner| owner != node)
    }
}
