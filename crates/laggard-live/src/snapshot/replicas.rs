//! The replicas of a snapshot, by their ids.

use laggard_explain::sentences::client_name;
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    ClientId, KeyId, NodeId, NodeStatus, OperationOutcome, ReplicaView, WriteId,
    action::{Membership, Protocol, SessionGuarantee, SessionMechanism},
    protocol::ReplicaRole,
};

use crate::snapshot::Snapshot;

impl Snapshot {
    /// Returns the number of a write among the versions of its key. The initial value is version 1.
    ///
    /// Code that has the version itself reads [`Version::number`](laggard_sim::data::Version::number).
    pub fn version_number(&self, write: WriteId) -> Option<u32> {
        let name = self
            .run
            .ledger()
            .version_name(write, self.run.simulation())?;
        Some(name.number)
    }

    /// Returns the name of a write, such as `v2`, or `cart:v2` if the run has several keys.
    pub fn version_text(&self, write: WriteId) -> String {
        self.run.ledger().version_text(write, self.run.simulation())
    }

    /// Returns the newest version of a key that a client's session token demands of a read.
    pub fn token_version(&self, client: ClientId, key: KeyId) -> Option<WriteId> {
        let view = self.view.clients.get(client.index())?;
        if view.policy.mechanism != SessionMechanism::Token {
            return None;
        }
        let has_guarantee = |guarantee| view.policy.guarantees.contains(&guarantee);
        let demands = |operation: &RunOperation, write: WriteId| match &operation.answer {
            Some(OperationOutcome::Found(found)) => {
                has_guarantee(SessionGuarantee::MonotonicReads) && found.contains_id(write)
            }
            _ => {
                has_guarantee(SessionGuarantee::ReadYourWrites) && operation.write() == Some(write)
            }
        };
        let is_demanded = |write: &WriteId| {
            let mut operations = self.operations.operations.iter().rev();
            operations.any(|operation| operation.client == client && demands(operation, *write))
        };
        let (_, writes) = view
            .required_versions
            .iter()
            .find(|(known, _)| *known == key)?;
        writes.iter().copied().filter(is_demanded).max()
    }

    /// Returns the name of a client as sentences write it: `Ann`.
    pub fn client_name(&self, client: ClientId) -> String {
        // The workload of a preset without clients shares this client with the user.
        if self.scenario.workload.is_some() && self.run.simulation().is_keyboard(client) {
            return "Client".to_owned();
        }
        let client = self.view.clients.get(client.index());
        client.map_or_else(String::new, |client| client_name(&client.name))
    }

    /// Returns the ids of all replicas.
    pub fn node_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        self.run.simulation().node_ids()
    }

    /// Returns the state of a replica.
    pub fn replica(&self, node: NodeId) -> &ReplicaView {
        &self.view.replicas[node.index()]
    }

    /// Returns true if the replica handles messages.
    pub fn is_up(&self, node: NodeId) -> bool {
        self.replica(node).status == NodeStatus::Up
    }

    /// Returns the running replicas that each believe to be the primary of the same replicas, which
    /// is called split brain. The list is empty, or has at least two entries.
    pub fn rival_primaries(&self) -> Vec<NodeId> {
        let protocol = &self.view.settings.protocol;
        let is_member = |node: &NodeId| self.replica(*node).membership == Membership::Member;
        let are_rivals = |one: NodeId, other: NodeId| match protocol {
            Protocol::Primary(policy) => policy.group_of(one) == policy.group_of(other),
            Protocol::Sql(_) => true,
            Protocol::Leaderless(_) | Protocol::Chain(_) | Protocol::Program(_) => false,
        };
        if protocol.has_no_leader() {
            return Vec::new();
        }
        let members: Vec<NodeId> = self.node_ids().filter(is_member).collect();
        let leaders = self.leaders_among(&members);
        let has_rival = |one: &NodeId| {
            let mut others = leaders.iter().filter(|other| *other != one);
            others.any(|other| are_rivals(*one, *other))
        };
        leaders.iter().copied().filter(has_rival).collect()
    }

    /// Returns the rival primaries that can split the data. Under consensus there are none, because
    /// the leader of an older term can commit nothing.
    pub fn split_brain_primaries(&self) -> Vec<NodeId> {
        match self.view.settings.regions() {
            Some(_) => Vec::new(),
            None => self.rival_primaries(),
        }
    }

    pub(super) fn leaders_among(&self, nodes: &[NodeId]) -> Vec<NodeId> {
        let leads = |node: &NodeId| self.replica(*node).role.is_some_and(ReplicaRole::is_leader);
        nodes.iter().copied().filter(leads).collect()
    }

    /// Returns true if a partition stops the messages from one replica to the other. With some
    /// protocols, a cut in the opposite direction does that too.
    pub fn blocks(&self, from: NodeId, to: NodeId) -> bool {
        self.run.simulation().partitions().blocks(from, to)
    }

    /// Returns true if a message from `from` to `to` is in flight, and no partition will stop it.
    pub(crate) fn has_passing_message(&self, from: NodeId, to: NodeId) -> bool {
        self.view
            .messages
            .iter()
            .any(|message| message.from == from && message.to == to && message.blocked_by.is_none())
    }
}
