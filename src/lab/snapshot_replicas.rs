//! The replicas of a snapshot, by their ids.

use crate::{
    base::{ClientId, KeyId, NodeId, WriteId},
    sentences::capitalize,
    sim::{NodeStatus, ReplicaView},
};

use super::Snapshot;

impl Snapshot {
    /// Returns the keys that get a row of cards each.
    pub fn shown_keys(&self) -> Vec<KeyId> {
        vec![self.focus]
    }

    /// Returns the place of a write among the versions of its key. The initial value is version 1.
    pub fn version_number(&self, write: WriteId) -> Option<u32> {
        let ledger = self.run.ledger();
        let Some(record) = ledger.find(write) else {
            return Some(1);
        };
        let key = record.version.key;
        let initial = ledger.initial_version(key).map(|version| version.id);
        let writes = ledger.records(key).map(|record| record.version.id);
        let index = initial
            .into_iter()
            .chain(writes)
            .position(|id| id == write)?;
        u32::try_from(index + 1).ok()
    }

    /// Returns the name of a client as sentences write it: `Ann`.
    pub fn client_name(&self, client: ClientId) -> String {
        let client = self.view.clients.get(client.index());
        client.map_or_else(String::new, |client| capitalize(&client.name))
    }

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
