//! What a view says about the replicas: their states, names and roles, and their program.

use super::{ClusterView, ReplicaView};
use crate::{
    action::{Membership, NodeStatus, Protocol},
    base::{ActorId, KeyId, NodeId, ZoneId},
    protocol::ReplicaRole,
};

impl ClusterView {
    /// Returns the state of a replica.
    pub fn replica(&self, node: NodeId) -> &ReplicaView {
        &self.replicas[node.index()]
    }

    /// Returns true if the replica handles messages.
    pub fn is_up(&self, node: NodeId) -> bool {
        self.replica(node).status == NodeStatus::Up
    }

    /// Returns the zone of a replica, if the cluster has zones.
    pub fn zone_of(&self, node: NodeId) -> Option<ZoneId> {
        self.zones.get(node.index()).copied().flatten()
    }

    /// Returns the name of a replica.
    pub fn replica_name(&self, node: NodeId) -> &str {
        self.names.node(node)
    }

    /// Returns the name of a key, or `?` if the run has no such key at the playhead.
    pub fn key_name(&self, key: KeyId) -> &str {
        self.keys.get(key.index()).map_or("?", |name| name)
    }

    /// Returns the actor with which each replica began, in the order of the replicas.
    pub fn first_actors(&self) -> impl Iterator<Item = ActorId> {
        let actors = self.names.actors();
        (0..self.replicas.len()).map(move |index| actors.actor(NodeId::at(index), 0))
    }

    /// Returns the name of an entry in a version vector.
    pub fn actor_name(&self, actor: ActorId) -> String {
        self.names.actor(actor)
    }

    /// Returns the running replicas that each believe to be the primary of the same replicas, which
    /// is called split brain. The list is empty, or has at least two entries.
    pub fn rival_primaries(&self) -> Vec<NodeId> {
        let protocol = &self.settings.protocol;
        let is_member = |node: &NodeId| self.replica(*node).membership == Membership::Member;
        let are_rivals = |one: NodeId, other: NodeId| match protocol {
            Protocol::Primary(policy) => policy.group_of(one) == policy.group_of(other),
            Protocol::Sql(_) => true,
            Protocol::Leaderless(_) | Protocol::Chain(_) | Protocol::Program(_) => false,
        };
        if protocol.has_no_leader() {
            return Vec::new();
        }
        let nodes = (0..self.replicas.len()).map(NodeId::at);
        let members: Vec<NodeId> = nodes.filter(is_member).collect();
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
        match self.settings.regions() {
            Some(_) => Vec::new(),
            None => self.rival_primaries(),
        }
    }

    /// Returns those of `nodes` that act as a leader.
    pub fn leaders_among(&self, nodes: &[NodeId]) -> Vec<NodeId> {
        let leads = |node: &NodeId| self.replica(*node).role.is_some_and(ReplicaRole::is_leader);
        nodes.iter().copied().filter(leads).collect()
    }

    /// Returns the name of the program, or `None` under a built-in protocol.
    pub fn program_name(&self) -> Option<&str> {
        Some(self.settings.program()?.program.name())
    }

    /// Returns true if a user's program is the protocol.
    pub fn runs_program(&self) -> bool {
        self.program_name().is_some()
    }
}
