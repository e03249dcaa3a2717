//! Read access to a simulation. `view.rs` has the data for pictures.

use std::sync::Arc;

use super::{DisplayNames, NetworkMessage, Simulation};
use crate::{
    action::{ClusterSettings, NodeStatus},
    base::{KeyId, NodeId},
    data::{KeyState, Version},
    net::{ActivePartitions, Network},
    protocol::LogView,
};

impl Simulation {
    /// The state of `key` at `node`; empty if `node` is no replica of the key.
    #[inline]
    pub fn held(&self, node: NodeId, key: KeyId) -> &KeyState {
        self.nodes[node.index()].replica.held(key)
    }

    /// True if `write` would bring `node` nothing new.
    pub(crate) fn reflects(&self, node: NodeId, write: &Version) -> bool {
        self.held(node, write.key)
            .reflects(write, self.settings.conflict_resolution(write.key))
    }

    /// The replicas of `key`, in order of preference.
    pub fn owners(&self, key: KeyId) -> impl Iterator<Item = NodeId> {
        crate::protocol::owners(self.placement(), key)
    }

    #[inline]
    pub fn is_owner(&self, node: NodeId, key: KeyId) -> bool {
        usize::from(self.settings.copies) == self.nodes.len() || self.is_placed(node, key)
    }

    #[inline(never)]
    fn is_placed(&self, node: NodeId, key: KeyId) -> bool {
        self.placement().is_owner(node, key)
    }

    /// For each ring, all replicas in the order of preference for `key`, and whether each holds it; empty if
    /// no ring places keys.
    pub fn preference_list(&self, key: KeyId) -> Vec<Vec<(NodeId, bool)>> {
        if self.settings.protocol.has_no_leader() {
            self.placement().preference_list(key).collect()
        } else {
            Vec::new()
        }
    }

    pub fn keys(&self) -> &[Arc<str>] {
        &self.keys
    }

    pub fn names(&self) -> DisplayNames {
        self.names.clone()
    }

    pub fn key_ids(&self) -> impl Iterator<Item = KeyId> + use<> {
        (0..self.keys.len()).map(KeyId::at)
    }

    pub fn node_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.nodes.len()).map(NodeId::at)
    }

    /// Messages that the user holds back.
    pub(crate) fn held_messages(&self) -> impl Iterator<Item = &NetworkMessage> {
        self.held_messages.iter().map(|held| &held.message)
    }

    /// Returns the end of a replica's log, or `None` if its protocol keeps no log.
    pub fn log_view(&self, node: NodeId) -> Option<LogView> {
        self.member_log(node).or_else(|| self.sql_log(node))
    }

    pub fn settings(&self) -> &ClusterSettings {
        &self.settings
    }

    pub fn network(&self) -> &Network {
        &self.network
    }

    pub fn partitions(&self) -> &ActivePartitions {
        &self.partitions
    }

    pub fn status(&self, node: NodeId) -> NodeStatus {
        self.nodes[node.index()].status
    }

    /// Operations that clients still wait for.
    pub fn open_operations(&self) -> usize {
        self.open.len()
    }

    /// Operations that replicas still work on, even if their clients no longer wait.
    pub fn coordinating(&self) -> usize {
        self.nodes
            .iter()
            .map(|node| node.replica.leaderless().coordinating())
            .sum()
    }

    pub fn workload_running(&self) -> bool {
        self.workload.running
    }

    /// The size of a clone: its scheduled events, the replicas' slots and the clients' sessions.
    pub fn weight(&self) -> u64 {
        let logs: usize = self.nodes.iter().map(|node| node.replica.weight()).sum();
        let clients: usize = self
            .clients
            .iter()
            .map(|client| 3 + client.session.weight())
            .sum();
        let slots = self.nodes.len() * self.keys.len();
        self.queue.len() + (self.held_messages.len() + slots + logs + clients) as u64
    }
}
