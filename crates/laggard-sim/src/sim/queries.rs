//! Questions about the present state of a simulation. None of them changes it.

use std::sync::Arc;

use super::{
    ClusterView, DisplayNames, HeldBackView, HintView, MessageView, Simulation,
    clients::balancer::Balancer, clients::state::OperationSource, view,
};
use crate::{
    action::{ClientPolicy, ClientSpec, ClusterSettings, NodeStatus, Traffic},
    base::{
        ClientId, KeyId, MessageId, NodeId, OperationId, Probability, SimDuration, SimTime, WriteId,
    },
    data::{KeyState, Version},
    net::{ActivePartitions, MessageSeedKey, Network},
    protocol::{
        LogView, Placement, ProtocolMessage, Replica, Topology,
        leaderless::{ExchangeMessage, is_past_grace},
        sql::ServerPool,
    },
    scenario::{ReplicaSpec, Scenario},
};

/// The whole cluster, its scenario and its current settings.
impl Simulation {
    /// Returns a copy of the whole cluster's state as plain data.
    pub fn view(&self) -> ClusterView {
        ClusterView::of(self)
    }

    /// Returns the scenario from which the run started.
    pub fn scenario(&self) -> &Arc<Scenario> {
        &self.scenario
    }

    /// Returns the current settings, which commands may have changed.
    pub fn settings(&self) -> &ClusterSettings {
        &self.settings
    }

    /// Returns the links with their current profiles.
    pub fn network(&self) -> &Network {
        &self.network
    }

    /// Returns the partitions that exist now.
    pub fn partitions(&self) -> &ActivePartitions {
        &self.partitions
    }

    /// Returns the replicas' zones.
    pub fn topology(&self) -> &Topology {
        &self.topology
    }

    pub(crate) fn placement(&self) -> Placement<'_> {
        Placement::new(&self.topology, &self.settings)
    }

    /// Returns the current names of replicas, clients and keys.
    pub fn names(&self) -> DisplayNames {
        self.names.clone()
    }

    /// Returns every replica that has ever taken part, indexed by [`NodeId`].
    pub fn replicas(&self) -> &[ReplicaSpec] {
        self.names.replicas()
    }

    /// Returns the names of the keys, indexed by [`KeyId`].
    pub fn keys(&self) -> &[Arc<str>] {
        &self.keys
    }

    /// Returns the key with this name.
    pub fn key_named(&self, name: &str) -> Option<KeyId> {
        self.keys.find(name)
    }

    /// Returns the ids of all keys.
    pub fn key_ids(&self) -> impl Iterator<Item = KeyId> + use<> {
        (0..self.keys.len()).map(KeyId::at)
    }

    /// Returns the ids of all replicas.
    pub fn node_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.nodes.len()).map(NodeId::at)
    }

    /// Returns the messages in flight, in no particular order. Gossip without new data is left out,
    /// unless a program has sent it or the user holds it back.
    pub fn messages(&self) -> impl Iterator<Item = MessageView> {
        view::messages(self)
    }

    /// Returns the contents of a message of anti-entropy that is in flight.
    pub fn exchange_message(&self, id: MessageId) -> Option<ExchangeMessage> {
        let (_, message) = self.arrivals().find(|(_, message)| message.id == id)?;
        match &message.body {
            ProtocolMessage::Leaderless(body) => body.in_exchange(),
            _ => None,
        }
    }

    /// Returns the state of `key` that a message of leaderless replication carries, while the
    /// message is in flight or held back.
    pub fn carried_state(&self, id: MessageId, key: KeyId) -> Option<&KeyState> {
        let in_flight = self.arrivals().map(|(_, message)| message);
        let mut messages = in_flight.chain(self.held_messages());
        match &messages.find(|message| message.id == id)?.body {
            ProtocolMessage::Leaderless(body) => body.state_of(key),
            _ => None,
        }
    }

    /// Returns the key for the random draws of each message in flight. A duplicate has the key of
    /// its original.
    pub fn message_seed_keys(&self) -> impl Iterator<Item = (MessageId, MessageSeedKey)> {
        self.arrivals()
            .map(|(_, message)| message)
            .chain(self.held_messages())
            .map(|message| (message.id, message.seed_key()))
    }

    /// Returns a rough size of a clone, counted in events, stored keys, log entries and sessions.
    pub fn weight(&self) -> u64 {
        let logs: usize = self.nodes.iter().map(|node| node.replica.weight()).sum();
        let clients: usize = self
            .clients
            .iter()
            .map(|client| 3 + client.session.weight())
            .sum();
        let slots = self.nodes.len() * self.keys.len();
        let cache = self.cache.as_ref().map_or(0, |cache| cache.weight());
        self.queue.len() + (self.held_messages.len() + slots + logs + clients + cache) as u64
    }
}

/// The data, and where it is placed.
impl Simulation {
    /// Returns the state of `key` at `node`. The state is empty if `node` is not a replica of the
    /// key.
    #[inline]
    pub fn held(&self, node: NodeId, key: KeyId) -> &KeyState {
        self.nodes[node.index()].replica.held(key)
    }

    /// Returns true if `write` would bring `node` nothing new.
    pub(crate) fn reflects(&self, node: NodeId, write: &Version) -> bool {
        self.held(node, write.key)
            .reflects(write, self.settings.conflict_resolution(write.key))
    }

    /// Returns `held`, unless it is empty because a tombstone of `key` was purged. In that case,
    /// returns the newest purged tombstone.
    pub fn with_purged_tombstone(&self, key: KeyId, held: &KeyState) -> KeyState {
        if !held.is_empty() {
            return held.clone();
        }
        let newest_purged = self
            .nodes
            .iter()
            .filter_map(|node| node.replica.store().purged_tombstone(key))
            .max_by(|a, b| a.last_write_order(b));
        match newest_purged {
            Some(deletion) => KeyState::One(Arc::clone(deletion)),
            None => KeyState::Empty,
        }
    }

    /// Returns the delete that a read has seen if it `found` no version of `key`. That is the newest
    /// tombstone which a replica has purged, or omits from its answers because it has expired.
    #[inline]
    pub fn expired_delete(&self, key: KeyId, found: &KeyState) -> Option<&Arc<Version>> {
        if !found.is_empty() || self.settings.protocol.tombstones().is_none() {
            return None;
        }
        let tombstones = self.node_ids().flat_map(|node| {
            let expired = match self.held(node, key) {
                KeyState::One(held) if is_past_grace(held, self.clock(node), &self.settings) => {
                    Some(held)
                }
                _ => None,
            };
            let purged = self.replica_at(node).store().purged_tombstone(key);
            expired.into_iter().chain(purged)
        });
        tombstones.max_by(|a, b| a.last_write_order(b))
    }

    /// Returns true if any replica keeps `write` as a hint for `target`.
    pub fn has_hint_for(&self, target: NodeId, write: WriteId) -> bool {
        let mut hints = self.node_ids().flat_map(|holder| self.hints(holder));
        hints.any(|hint| hint.target == target && hint.write == write)
    }

    /// Returns the writes that `node` keeps for replicas that could not take them.
    pub fn hints(&self, node: NodeId) -> impl Iterator<Item = HintView> {
        let hints = self.replica_at(node).leaderless().hints();
        hints.filter_map(|hint| {
            let write = hint.held.newest()?;
            Some(HintView {
                target: hint.target,
                write,
            })
        })
    }

    /// Returns the versions at `node` that wait for their dependencies.
    pub fn held_back(&self, node: NodeId) -> impl Iterator<Item = HeldBackView> {
        let waiting = self.replica_at(node).leaderless().held_back();
        waiting.filter_map(move |(_, held)| {
            let missing = self.dependency_check(node).blocked_by(held);
            Some(HeldBackView {
                write: held.newest()?,
                waits_for: missing.map(|version| (version.key, version.id)).collect(),
            })
        })
    }

    /// Returns true if the two replicas hold different data.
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

    /// Returns the replicas of `key`, in order of preference.
    pub fn owners(&self, key: KeyId) -> impl Iterator<Item = NodeId> {
        crate::protocol::owners(self.placement(), key)
    }

    /// Returns true if `node` is one of the replicas of `key`.
    #[inline]
    pub fn is_owner(&self, node: NodeId, key: KeyId) -> bool {
        usize::from(self.settings.copies) == self.nodes.len() && self.topology.changed.is_none()
            || self.is_placed(node, key)
    }

    /// Returns true if `node` is a replica of `key`, or gets its writes because it is about to be.
    #[inline]
    pub fn stores(&self, node: NodeId, key: KeyId) -> bool {
        self.is_owner(node, key)
            || self.transfer.is_some() && self.placement().pending_owner(key) == Some(node)
    }

    #[inline(never)]
    fn is_placed(&self, node: NodeId, key: KeyId) -> bool {
        self.placement().is_owner(node, key)
    }

    /// Returns the end of a replica's log, or `None` if its protocol keeps no log.
    pub fn log_view(&self, node: NodeId) -> Option<LogView> {
        self.member_log(node).or_else(|| self.sql_log(node))
    }

    /// Returns the followers whose acknowledgement of `write` has reached `primary`. The list is
    /// empty if the protocol keeps no log, or if the log no longer has the write.
    pub fn acknowledgements(&self, primary: NodeId, write: WriteId) -> Vec<NodeId> {
        self.member_acknowledgements(primary, write)
            .or_else(|| self.sql_acknowledgements(primary, write))
            .unwrap_or_default()
    }
}

/// The replicas, and what they know of each other.
impl Simulation {
    /// Returns whether a replica is up, crashed or frozen.
    pub fn status(&self, node: NodeId) -> NodeStatus {
        self.nodes[node.index()].status
    }

    pub(crate) fn is_up(&self, node: NodeId) -> bool {
        self.status(node) == NodeStatus::Up
    }

    pub(crate) fn replica_at(&self, node: NodeId) -> &Replica {
        &self.nodes[node.index()].replica
    }

    /// Returns true if both processes run, and messages from `from` can arrive at `to`, sooner or
    /// later.
    pub fn can_reach(&self, from: NodeId, to: NodeId) -> bool {
        let profile = self.network.profile(from, to);
        // Even a link that loses every message can deliver duplicates.
        let carries =
            profile.loss != Probability::ALWAYS || profile.duplicate != Probability::NEVER;
        self.is_up(from) && self.is_up(to) && !self.partitions.blocks(from, to) && carries
    }

    /// Returns the nanoseconds by which a replica's own clock is ahead.
    pub fn skew(&self, node: NodeId) -> i64 {
        self.clock(node)
            .0
            .saturating_sub(i64::try_from(self.now.as_nanos()).unwrap_or(i64::MAX))
    }

    /// Returns true if the replica `by` believes, rightly or wrongly, that `about` is up.
    pub fn believes_up(&self, by: NodeId, about: NodeId) -> bool {
        let liveness = self.nodes[by.index()]
            .liveness
            .as_deref()
            .unwrap_or(&self.shared_liveness);
        by == about || liveness.up[about.index()]
    }

    /// Returns the SQL servers to which the load balancer sends writes (at most one) or reads.
    /// Empty under another protocol.
    pub fn offered(&self, pool: ServerPool) -> Vec<NodeId> {
        Balancer::of(self).map_or_else(Vec::new, |balancer| balancer.offered(pool))
    }
}

/// The clients and their operations.
impl Simulation {
    /// Returns every client that has ever taken part, indexed by [`ClientId`].
    pub fn clients(&self) -> &[ClientSpec] {
        &self.client_specs
    }

    /// Returns the present rules of a client, which commands may have changed since it joined.
    pub fn client_policy(&self, client: ClientId) -> &ClientPolicy {
        &self.clients[client.index()].policy
    }

    /// Returns the client with this name, unless it has left.
    pub fn client_named(&self, name: &str) -> Option<ClientId> {
        let mut all = self.client_specs.iter().zip(&self.clients);
        all.position(|(spec, client)| &*spec.name == name && !client.has_left)
            .map(ClientId::at)
    }

    /// Returns true if this client exists and has not left.
    pub fn has_client(&self, client: ClientId) -> bool {
        self.clients
            .get(client.index())
            .is_some_and(|client| !client.has_left)
    }

    /// Returns true for the default client of a scenario that names none. It stands for the user,
    /// who counts as a different client at each replica.
    pub fn is_keyboard(&self, client: ClientId) -> bool {
        client == ClientId(0) && self.scenario.has_no_clients()
    }

    /// Returns true if `client` waits for the answer to an operation that a command submitted.
    /// The operations of the workload do not count, because they overlap and may never all end.
    pub fn is_waiting(&self, client: ClientId) -> bool {
        let wanted = (client, OperationSource::Command);
        let waits_for_store = self
            .open
            .iter()
            .any(|(_, open)| (open.client, open.source) == wanted);
        let waits_for_cache =
            || self.cache.is_some() && self.cache_waiters().any(|waiter| waiter == wanted);
        waits_for_store || waits_for_cache()
    }

    /// Returns true if an open operation that a command submitted has a deadline.
    pub fn has_command_with_timeout(&self) -> bool {
        self.open
            .iter()
            .any(|(_, open)| open.source == OperationSource::Command && open.has_deadline())
            || self
                .cache_waiters()
                .any(|(_, source)| source == OperationSource::Command)
    }

    /// Returns the id of the next operation.
    pub fn next_op(&self) -> OperationId {
        self.next_op
    }

    /// Returns the number of operations that clients still wait for.
    pub fn open_operations(&self) -> usize {
        self.open.len() + self.cache_waiters().count()
    }

    /// Returns the number of open operations that have a deadline. `WAIT` with a timeout of 0 has
    /// no deadline.
    pub fn operations_with_timeout(&self) -> usize {
        self.open
            .iter()
            .filter(|(_, open)| open.has_deadline())
            .count()
            + self.cache_waiters().count()
    }

    /// Returns the number of operations that coordinators still work on, even if their clients no
    /// longer wait.
    pub fn coordinating(&self) -> usize {
        self.nodes
            .iter()
            .map(|node| node.replica.leaderless().coordinating())
            .sum()
    }

    /// Returns true if the workload is still submitting operations.
    pub fn workload_running(&self) -> bool {
        self.workload.running
    }

    /// Returns true if a workload is running or has run, be it the scenario's or traffic.
    pub fn has_had_workload(&self) -> bool {
        self.workload.era > 0
    }

    /// Returns the number of operations that the workload has drawn so far.
    pub fn workload_draws(&self) -> u64 {
        self.workload.submitted
    }

    /// Returns the traffic, if that is the running workload.
    pub fn traffic(&self) -> Option<&Traffic> {
        if !self.workload.running {
            return None;
        }
        self.workload.traffic.as_deref()
    }

    /// Returns the mean time between two operations of the running workload.
    pub fn workload_interval(&self) -> Option<SimDuration> {
        if !self.workload.running {
            return None;
        }
        match &self.workload.traffic {
            Some(traffic) => Some(traffic.level.pace()?.interval),
            None => Some(self.scenario.workload.as_ref()?.mean_interval),
        }
    }

    /// Returns the time at which a running workload stops by itself.
    pub fn workload_stops(&self) -> Option<SimTime> {
        if !self.workload.running || self.workload.traffic.is_some() {
            return None;
        }
        self.scenario.workload.as_ref()?.stop_at
    }
}
