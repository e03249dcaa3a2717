//! The replicas of a snapshot, by their ids.

use crate::{
    base::NodeId,
    sim::{NodeStatus, ReplicaView},
};

use super::Snapshot;

impl Snapshot {
    pub fn node_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        self.run.simulation().node_ids()
    }

    pub fn replica(&self, node: NodeId) -> &ReplicaView {
        &self.view.replicas[node.index()]
    }

    pub fn is_up(&self, node: NodeId) -> bool {
        self.replica(node).status == NodeStatus::Up
    }

    /// True if a partition drops the messages from one replica to the other.
    pub fn blocks(&self, from: NodeId, to: NodeId) -> bool {
        self.view
            .partitions
            .iter()
            .any(|partition| partition.shape.blocks(from, to))
    }
}
