//! The beliefs of replicas about which of the others are up.

use crate::{
    base::{NodeId, SimDuration},
    protocol::Liveness,
};

/// The beliefs of one replica, or of all, about the others.
#[derive(Debug, Clone)]
pub(in crate::sim) struct PeerLiveness {
    /// Whether each replica is believed to be up.
    pub(in crate::sim) up: Vec<bool>,
    /// Since when each replica is believed to be down. Meaningless while it is believed up.
    pub(super) down_since: Vec<SimDuration>,
}

impl PeerLiveness {
    pub(in crate::sim) fn all_up(count: usize) -> Self {
        Self {
            up: vec![true; count],
            down_since: vec![SimDuration::ZERO; count],
        }
    }

    /// Adds a node that is believed to be up.
    pub(in crate::sim) fn add_node(&mut self) {
        self.up.push(true);
        self.down_since.push(SimDuration::ZERO);
    }

    /// Sets the belief about `node`. If the node is already believed to be down, `down_since` keeps
    /// its earlier time.
    pub(in crate::sim) fn set(&mut self, node: NodeId, belief: Liveness, now: SimDuration) {
        let was_up = std::mem::replace(&mut self.up[node.index()], belief == Liveness::Up);
        if was_up && belief == Liveness::Down {
            self.down_since[node.index()] = now;
        }
    }
}
