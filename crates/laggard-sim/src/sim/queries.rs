//! Questions about the present state of a simulation. None of them changes it.

use std::sync::Arc;

use super::{DisplayNames, PeerKnowledge, Simulation};
use crate::{
    action::{ClientSpec, ClusterSettings, NodeStatus},
    base::{ClientId, KeyId, NodeId, OperationId, Probability, SimTime, WriteId},
    data::{KeyState, Version},
    net::{ActivePartitions, Network},
    protocol::{LogView, Placement, Replica, Topology},
    scenario::Scenario,
};

/// Larger clusters do not track knowledge.
const MAX_TRACKED_REPLICAS: usize = 64;

/// The scenario and the present settings.
impl Simulation {
    pub fn scenario(&self) -> &Arc<Scenario> {
        &self.scenario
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

    pub fn topology(&self) -> &Topology {
        &self.topology
    }

    pub(crate) fn placement(&self) -> Placement<'_> {
        Placement::new(&self.topology, &self.settings)
    }

    pub fn names(&self) -> DisplayNames {
        self.names.clone()
    }

    pub fn keys(&self) -> &[Arc<str>] {
        &self.keys
    }

    pub fn key_ids(&self) -> impl Iterator<Item = KeyId> + use<> {
        (0..self.keys.len()).map(KeyId::at)
    }

    pub fn node_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.nodes.len()).map(NodeId::at)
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

/// The data, and where it is placed.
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

    /// Replaces an empty state by the deletion that left it, if its tombstone was purged.
    pub fn with_purged_tombstone(&self, key: KeyId, held: &KeyState) -> KeyState {
        let forgotten = self
            .nodes
            .iter()
            .filter_map(|node| node.replica.store().purged_tombstone(key));
        match forgotten
            .filter(|_| held.is_empty())
            .max_by(|a, b| a.last_write_order(b))
        {
            Some(deletion) => KeyState::One(Arc::clone(deletion)),
            None => held.clone(),
        }
    }

    /// True if the two replicas hold different data.
    pub(crate) fn differ(&self, a: NodeId, b: NodeId) -> bool {
        self.replica_at(a).digest() != self.replica_at(b).digest()
    }

    /// Returns how many versions `key` has had, its initial value included.
    pub fn version_count(&self, key: KeyId) -> u32 {
        self.version_counts.of(key)
    }

    /// Returns true if `write` is an initial value or has been accepted.
    pub fn has_issued(&self, write: WriteId) -> bool {
        write < self.next_write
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

    /// Returns the end of a replica's log, or `None` if its protocol keeps no log.
    pub fn log_view(&self, node: NodeId) -> Option<LogView> {
        self.member_log(node).or_else(|| self.sql_log(node))
    }
}

/// The replicas, and what they know of each other.
impl Simulation {
    pub fn status(&self, node: NodeId) -> NodeStatus {
        self.nodes[node.index()].status
    }

    pub(crate) fn is_up(&self, node: NodeId) -> bool {
        self.status(node) == NodeStatus::Up
    }

    pub(crate) fn replica_at(&self, node: NodeId) -> &Replica {
        &self.nodes[node.index()].replica
    }

    /// True if both processes run, and messages from `from` can arrive at `to`, sooner or later.
    pub fn can_reach(&self, from: NodeId, to: NodeId) -> bool {
        let profile = self.network.profile(from, to);
        // A lost message may have a copy that arrives.
        let carries =
            profile.loss != Probability::ALWAYS || profile.duplicate != Probability::NEVER;
        self.is_up(from) && self.is_up(to) && !self.partitions.blocks(from, to) && carries
    }

    /// The nanoseconds by which a replica's own clock is ahead.
    pub fn skew(&self, node: NodeId) -> i64 {
        self.clock(node)
            .0
            .saturating_sub(i64::try_from(self.now.0).unwrap_or(i64::MAX))
    }

    pub fn believes_up(&self, by: NodeId, about: NodeId) -> bool {
        let liveness = self.nodes[by.index()]
            .liveness
            .as_deref()
            .unwrap_or(&self.shared_liveness);
        by == about || liveness.up[about.index()]
    }

    /// An error if the simulation cannot track knowledge, with the reason.
    pub fn check_knowledge_tracking(&self) -> Result<(), &'static str> {
        if !self.settings.protocol.has_no_leader() {
            Err("replicas that follow a log know only positions in it, not what the others hold")
        } else if self.nodes.len() > MAX_TRACKED_REPLICAS {
            Err("there are too many replicas to track what each knows of the others")
        } else {
            Ok(())
        }
    }

    /// The last state that `by` heard from `of`; `None` if it never did, or if knowledge is not tracked.
    pub fn peer_knowledge(&self, by: NodeId, of: NodeId) -> Option<&PeerKnowledge> {
        self.nodes.get(by.index())?.knowledge.peer(of)
    }
}

/// The clients and their operations.
impl Simulation {
    /// Every client that ever took part, by id.
    pub fn clients(&self) -> &[ClientSpec] {
        &self.client_specs
    }

    /// The client with this name, unless it has left.
    pub fn client_named(&self, name: &str) -> Option<ClientId> {
        let mut all = self.client_specs.iter().zip(&self.clients);
        all.position(|(spec, client)| &*spec.name == name && !client.has_left)
            .map(ClientId::at)
    }

    /// True if this client exists and has not left.
    pub fn has_client(&self, client: ClientId) -> bool {
        self.clients
            .get(client.index())
            .is_some_and(|client| !client.has_left)
    }

    /// True for the user of a preset without clients, who writes as another client at each replica. A participant who
    /// joins is one client at every replica.
    pub fn is_keyboard(&self, client: ClientId) -> bool {
        client == ClientId(0) && self.scenario.has_no_clients()
    }

    pub fn is_waiting(&self, client: ClientId) -> bool {
        self.open.iter().any(|(_, open)| open.client == client)
    }

    /// The id of the next operation.
    pub fn next_op(&self) -> OperationId {
        self.next_op
    }

    /// Operations that clients still wait for.
    pub fn open_operations(&self) -> usize {
        self.open.len()
    }

    /// Operations with a deadline; WAIT with a timeout of 0 has none.
    pub fn operations_with_timeout(&self) -> usize {
        self.open
            .iter()
            .filter(|(_, open)| open.has_deadline())
            .count()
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

    /// The time at which a running workload stops by itself.
    pub fn workload_stops(&self) -> Option<SimTime> {
        self.scenario
            .workload
            .as_ref()
            .filter(|_| self.workload.running)?
            .stop_at
    }
}
