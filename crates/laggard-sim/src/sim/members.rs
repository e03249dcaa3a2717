//! Replicas join and leave a running cluster (`docs/members.md`).
//!
//! All nodes learn of a change at the same instant, and only one change is under way at a time. A
//! replica keeps its id when it leaves, so the lists of replicas only ever grow.
//!
//! ```text
//! check           refuses a change before it begins
//! error           the reasons for a refusal
//! transfer        moves the keys of a leaderless cluster to their new replicas
//! transfer_state  how far that has come
//! view            the rings and the progress of a change, as plain data
//! ```
//!
//! Under a protocol with a leader, a new replica asks for its copy as one does that has lost its
//! disk, so this module only waits until it has it.

pub(super) mod check;
pub(super) mod error;
mod transfer;
pub(super) mod transfer_state;
pub(super) mod view;

use std::sync::Arc;

use self::{error::MemberError, transfer_state::TransferKind};
use super::{
    NetworkMessage, Simulation, clients::health_check::HealthCheck, replicas::node::SimulatedNode,
};
use crate::{
    action::{Command, MemberChange, Membership, NewReplica, NodeFault, NodeStatus, Protocol},
    base::{NodeId, ZoneId},
    net::PartitionShape,
    protocol::{
        AdminCommand, DropReason, EventKind, Liveness, Members, MembershipEvent, MessageKind,
        Reconfiguration, ReplicaEvent, Ring, primary::ReplicaSetMember, sql::SqlServer,
    },
    scenario::DatabaseSystem,
};

impl Simulation {
    /// Returns how far `node` belongs to the cluster.
    pub fn membership(&self, node: NodeId) -> Membership {
        self.topology.membership(node)
    }

    /// Returns true if `node` has left the cluster and does not run. It is on no side of a partition.
    pub fn is_gone(&self, node: NodeId) -> bool {
        self.topology.has_left(node) && self.status(node) != NodeStatus::Up
    }

    /// Returns true if `shape` has groups, and a replica that is in none of them makes a further side.
    pub fn has_unnamed_side(&self, shape: &PartitionShape) -> bool {
        let (PartitionShape::Groups(groups) | PartitionShape::GroupsWithClients { groups, .. }) =
            shape
        else {
            return false;
        };
        let mut present = self.node_ids().filter(|node| !self.is_gone(*node));
        present.any(|node| groups.iter().all(|group| !group.contains(&node)))
    }

    /// Returns the replicas that have not been removed.
    pub fn member_ids(&self) -> impl Iterator<Item = NodeId> {
        self.node_ids()
            .filter(|node| !self.topology.has_left(*node))
    }

    /// Returns a replica that can be added: it has an unused name, and is in the smallest zone if
    /// the cluster has zones.
    pub fn proposed_replica(&self) -> NewReplica {
        let has_letters = self
            .names
            .replicas()
            .iter()
            .all(|replica| replica.name.len() == 1);
        let alphabet = if has_letters { 26 } else { 0 };
        let letters = ('a'..='z').take(alphabet).map(String::from);
        let numbers = (self.nodes.len() + 1..).map(|number| format!("n{number}"));
        let name = letters
            .chain(numbers)
            .find(|name| !self.is_name_taken(name));

        let zones = self.topology.zones();
        let smallest = (0..zones.len())
            .filter(|zone| self.settings.per_zone.get(*zone) != Some(&0))
            .min_by_key(|zone| self.zone_members(ZoneId::at(*zone)).len());
        NewReplica {
            zone: smallest.map(|zone| Arc::clone(&zones[zone])),
            ..NewReplica::named(&name.unwrap_or_default())
        }
    }

    /// Returns the command that brings `node` up again, or `None` if it runs or is gone for good.
    pub fn recovery(&self, node: NodeId) -> Option<Command> {
        let fault = self.status(node).recovery()?;
        match self.check_member_fault(fault, node) {
            Ok(()) => Some(Command::Fault(fault, node)),
            Err(MemberError::NeedsReplacement) => {
                Some(Command::Members(MemberChange::Replace(node)))
            }
            Err(_) => None,
        }
    }

    fn is_name_taken(&self, name: &str) -> bool {
        self.names.node_named(name).is_some()
            || self.client_named(name).is_some()
            || self.zone_named(name).is_some()
    }

    fn zone_named(&self, name: &str) -> Option<ZoneId> {
        self.topology
            .zones()
            .iter()
            .position(|zone| &**zone == name)
            .map(ZoneId::at)
    }

    /// Returns the replicas of `zone` that have not been removed.
    pub(super) fn zone_members(&self, zone: ZoneId) -> Vec<NodeId> {
        let all = self.topology.members(zone).iter().copied();
        all.filter(|node| !self.topology.has_left(*node)).collect()
    }

    /// Returns the index of the ring for a node in `zone`.
    fn ring_of(&self, zone: Option<ZoneId>) -> usize {
        match zone {
            Some(zone) if !self.settings.per_zone.is_empty() => zone.index(),
            _ => 0,
        }
    }

    fn is_redis(&self) -> bool {
        self.scenario.system == Some(DatabaseSystem::Redis) && self.settings.primary().is_some()
    }

    /// Returns true if `node` is joining and takes no requests yet. A Redis replica takes them from
    /// the start, and a MongoDB member refuses them by itself.
    #[inline]
    pub(super) fn turns_clients_away(&self, node: NodeId) -> bool {
        self.membership(node) == Membership::Joining
            && !self.is_redis()
            && !self.settings.is_mongodb()
    }

    /// Returns true if clients that choose their replica may choose `node`.
    #[inline]
    pub(super) fn is_offered_to_clients(&self, node: NodeId) -> bool {
        match self.membership(node) {
            Membership::Member | Membership::Leaving => !self.settings.is_index(node),
            Membership::Joining => self.is_redis(),
            Membership::Left => false,
        }
    }

    /// Returns the running primary with the latest term, if the protocol has one.
    fn current_primary(&self) -> Option<NodeId> {
        if self.settings.sql().is_some() {
            return self.newest_primary();
        }
        self.primaries()
            .find(|node| self.promoted_after(*node).is_none())
    }

    /// Returns the rings with which the run started.
    fn initial_rings(&self) -> Vec<Ring> {
        let founders = self.placement().founders().into_iter();
        let Some(map) = &self.scenario.token_map else {
            return founders.map(Ring::evenly_spaced).collect();
        };
        let keys: Arc<[u32]> = self.keys.iter().map(|key| map.position_of(key)).collect();
        let rings = founders.map(|nodes| {
            let tokens = nodes.iter().map(|node| (*node, &*map.tokens[node.index()]));
            Ring::with_tokens(map.range.size(), tokens, Arc::clone(&keys))
        });
        rings.collect()
    }

    /// Puts a new key on the rings of the token map, if there is one.
    pub(super) fn place_key(&mut self, name: &str) {
        let Some(map) = &self.scenario.token_map else {
            return;
        };
        let position = map.position_of(name);
        let members = self.members_mut();
        for ring in members.present.iter_mut().chain(&mut members.future) {
            ring.add_key(position);
        }
    }

    /// Returns the positions of the tokens that a new replica gets on `ring`.
    fn tokens_for(&self, replica: &NewReplica, ring: &Ring) -> Vec<u32> {
        match &self.scenario.token_map {
            Some(map) if !replica.tokens.is_empty() => {
                let tokens = replica.tokens.iter();
                tokens
                    .filter_map(|token| map.range.offset_of(*token))
                    .collect()
            }
            _ => vec![ring.middle_of_widest_range(replica.before)],
        }
    }

    /// Returns the members for a change. The first call gives the replicas their tokens.
    pub(super) fn members_mut(&mut self) -> &mut Members {
        let members = self.topology.changed.take().unwrap_or_else(|| {
            let rings = self.initial_rings();
            let are_whole_databases = self.settings.has_separate_databases()
                && self.settings.per_zone.is_empty()
                && usize::from(self.settings.copies) == self.nodes.len();
            Arc::new(Members {
                states: vec![Membership::Member; self.nodes.len()],
                present: rings.clone(),
                future: rings,
                all_hold_everything: are_whole_databases || !self.settings.protocol.has_no_leader(),
            })
        });
        Arc::make_mut(self.topology.changed.insert(members))
    }

    fn set_membership(&mut self, node: NodeId, state: Membership) {
        self.members_mut().states[node.index()] = state;
    }

    fn announce(&mut self, node: NodeId, event: MembershipEvent) {
        self.record(EventKind::Membership { node, event });
        self.compare_all_replicas();
    }

    pub(super) fn change_members(&mut self, change: &MemberChange) {
        match *change {
            MemberChange::Add(ref replica) => self.add_replica(replica),
            MemberChange::Rejoin(node) => self.rejoin_replica(node),
            MemberChange::Remove { node, .. } => self.remove_replica(node),
            MemberChange::Replace(node) => self.replace_replica(node),
            MemberChange::Cleanup(only) => {
                for node in self.node_ids() {
                    if only.is_none_or(|only| only == node) && self.is_up(node) {
                        self.announce(node, MembershipEvent::CleanedUp);
                        self.run_replica(node, 0, ReplicaEvent::Admin(AdminCommand::Cleanup));
                    }
                }
            }
        }
    }

    fn add_replica(&mut self, replica: &NewReplica) {
        let primary = self.current_primary();
        let node = NodeId::at(self.nodes.len());
        let zone = replica.zone.as_ref().and_then(|name| self.zone_named(name));
        let ring = self.ring_of(zone);
        let is_leaderless = self.settings.protocol.has_no_leader();

        let mut future = self.members_mut().future[ring].clone();
        if is_leaderless {
            let tokens = self.tokens_for(replica, &future);
            future.insert([(node, &*tokens)]);
        } else {
            future.append(node);
        }
        let members = self.members_mut();
        members.states.push(Membership::Joining);
        members.future[ring] = future;
        match &mut self.settings.protocol {
            Protocol::Primary(policy) => policy.add_member(node),
            Protocol::Sql(policy) => policy.add_server(node),
            Protocol::Leaderless(_) | Protocol::Chain(_) | Protocol::Program(_) => {}
        }
        self.add_machine(replica, zone);
        self.reconfigure(None, primary);

        if !is_leaderless || !replica.bootstrap {
            self.switch_rings();
        }
        if replica.bootstrap {
            self.announce(node, MembershipEvent::BeganJoining);
            self.begin_transfer(node, TransferKind::Join);
        } else {
            self.set_membership(node, Membership::Member);
            self.announce(node, MembershipEvent::JoinedEmpty);
        }
        self.run_replica(node, 0, ReplicaEvent::Join { primary });
        self.start_gossip();
    }

    fn rejoin_replica(&mut self, node: NodeId) {
        let primary = self.current_primary();
        self.set_membership(node, Membership::Joining);
        self.members_mut().future[0].append(node);
        if let Protocol::Primary(policy) = &mut self.settings.protocol {
            policy.restore_member(node);
        }
        self.reconfigure(None, primary);
        self.switch_rings();
        self.announce(node, MembershipEvent::BeganRejoining);
        self.begin_transfer(node, TransferKind::Join);
        self.run_replica(node, 0, ReplicaEvent::Admin(AdminCommand::Attach(primary)));
    }

    /// Extends everything that has an entry for each node.
    fn add_machine(&mut self, replica: &NewReplica, zone: Option<ZoneId>) {
        let node = NodeId::at(self.nodes.len());
        let neighbours = zone.map_or_else(Vec::new, |zone| self.zone_members(zone));
        self.network.add_node(&neighbours);
        self.partitions.add_node();
        self.master.add_node(self.now);
        self.etcd.add_member();
        if !self.health_checks.is_empty() {
            self.health_checks.push([HealthCheck::new(None); 2]);
        }

        let epochs = self.nodes.iter().map(|node| node.replica.used_epochs());
        self.topology.actors.make_room(epochs.max().unwrap_or(0));
        self.topology.add_node(zone);
        self.names.add_replica(replica.spec(), self.topology.actors);

        self.shared_liveness.add_node();
        for other in &mut self.nodes {
            other.replica.watch_new_node(self.now);
            if let Some(liveness) = &mut other.liveness {
                liveness.add_node();
            }
        }
        let machine = SimulatedNode::added(node, self.keys.len(), &self.settings, self.seed);
        self.nodes.push(machine);
    }

    fn remove_replica(&mut self, node: NodeId) {
        let was_joining = self
            .transfer
            .take()
            .is_some_and(|transfer| transfer.kind == TransferKind::Join);
        let ring = self.ring_of(self.topology.zone_of(node));
        self.members_mut().future[ring].remove(node);
        if was_joining || !self.settings.protocol.has_no_leader() {
            return self.finish_leaving(node);
        }

        self.set_membership(node, Membership::Leaving);
        if self.status(node) == NodeStatus::Crashed {
            self.announce(node, MembershipEvent::BeganRemoval);
            self.begin_transfer(node, TransferKind::Removal);
        } else {
            self.announce(node, MembershipEvent::BeganLeaving);
            self.begin_transfer(node, TransferKind::Decommission);
        }
    }

    /// Takes a replica out of the cluster whose keys others have by now.
    fn finish_leaving(&mut self, node: NodeId) {
        let primary = self.current_primary().filter(|primary| *primary != node);
        let keeps_running = self.is_redis() && self.is_up(node);
        if !keeps_running {
            self.retire_machine(node);
        }

        self.set_membership(node, Membership::Left);
        match &mut self.settings.protocol {
            Protocol::Primary(policy) => policy.remove_member(node),
            Protocol::Sql(policy) => policy.servers.members.retain(|member| *member != node),
            Protocol::Chain(_) => self.master.remove_node(node),
            Protocol::Leaderless(_) | Protocol::Program(_) => {}
        }
        self.switch_rings();
        self.reconfigure(Some(node), primary);

        if keeps_running {
            self.announce(node, MembershipEvent::Detached);
            self.run_replica(node, 0, ReplicaEvent::Admin(AdminCommand::Detach));
        } else {
            self.announce(node, MembershipEvent::Left);
            self.update_jobs();
        }
    }

    /// Ends the process of `node`, and deletes its data.
    fn retire_machine(&mut self, node: NodeId) {
        match self.status(node) {
            NodeStatus::Up => {
                self.run_replica(node, 0, ReplicaEvent::ShutDown);
                self.end_process(node);
            }
            NodeStatus::Frozen => self.end_process(node),
            NodeStatus::Crashed => {}
        }
        self.run_replica(node, 0, ReplicaEvent::LoseDisk);
        self.nodes[node.index()].has_blank_disk = true;

        let now = self.monotonic();
        for liveness in self
            .nodes
            .iter_mut()
            .filter_map(|other| other.liveness.as_mut())
        {
            liveness.set(node, Liveness::Down, now);
        }
    }

    fn replace_replica(&mut self, node: NodeId) {
        if !self.nodes[node.index()].has_blank_disk {
            self.apply_node_fault(NodeFault::Destroy, node);
        }
        // The process sends no heartbeats until it has its copy, so the others believe it down.
        self.nodes[node.index()].status = NodeStatus::Up;
        self.set_membership(node, Membership::Joining);
        self.announce(node, MembershipEvent::BeganReplacing);
        self.begin_transfer(node, TransferKind::Replacement);
    }

    /// Gives every key to its future replicas. Except under Cassandra, N shrinks with the cluster.
    fn switch_rings(&mut self) {
        let members = self.members_mut();
        members.present.clone_from(&members.future);
        let all_hold_everything = members.all_hold_everything;
        let lengths: Vec<u16> = members
            .present
            .iter()
            .map(|ring| NodeId::at(ring.member_count()).0)
            .collect();

        if self.scenario.follows_cassandra() {
            return;
        }
        let settings = &mut self.settings;
        if all_hold_everything {
            settings.copies = lengths[0] - NodeId::at(settings.arbiters().len()).0;
        } else if settings.per_zone.is_empty() {
            settings.copies = settings.copies.min(lengths[0]);
        } else {
            for (copies, length) in settings.per_zone.iter_mut().zip(lengths) {
                *copies = length.min(*copies);
            }
            settings.copies = settings.per_zone.iter().sum();
        }
    }

    fn reconfigure(&mut self, removed: Option<NodeId>, primary: Option<NodeId>) {
        let change = Reconfiguration {
            settings: &self.settings,
            removed,
            primary,
            now: self.now,
        };
        for node in &mut self.nodes {
            node.replica.reconfigure(&change);
        }
    }

    /// Returns true if `node` replaces a lost machine and does not have its copy yet.
    #[inline]
    pub fn is_replacing(&self, node: NodeId) -> bool {
        self.transfer.as_deref().is_some_and(|transfer| {
            transfer.kind == TransferKind::Replacement && transfer.node == node
        })
    }

    /// Delivers a message in a cluster that has a token map, or whose members have changed.
    #[cold]
    pub(super) fn deliver_among_members(&mut self, message: &NetworkMessage) {
        let NetworkMessage { from, to, .. } = *message;
        let is_copy = message.label.kind == MessageKind::RangeCopy;
        let has_left = self.topology.has_left(from) || self.topology.has_left(to);

        if self.is_replacing(to) && !is_copy {
            self.record_drop(message, DropReason::Down);
        } else if has_left && !self.settings.protocol.has_no_leader() {
            // The votes and acknowledgements of a former member must not count.
            self.record_drop(message, DropReason::NoMember);
        } else {
            self.hand_to_replica(message);
            if is_copy {
                self.on_range_copied(message);
            }
        }
    }

    /// Ends a join under a protocol with a leader, if the new replica has its copy by now.
    #[cold]
    pub(super) fn finish_join_if_copied(&mut self) {
        let Some(node) = self.transfer.as_ref().map(|transfer| transfer.node) else {
            return;
        };
        let has_copy = match &self.settings.protocol {
            Protocol::Leaderless(_) | Protocol::Program(_) => false,
            Protocol::Primary(_) => self
                .member(node)
                .is_some_and(ReplicaSetMember::has_first_copy),
            Protocol::Sql(_) => self.sql_server(node).is_some_and(SqlServer::is_running),
            Protocol::Chain(_) => self.master.position(node).is_some(),
        };
        if has_copy {
            if let Protocol::Primary(policy) = &mut self.settings.protocol {
                policy.finish_join();
            }
            self.transfer = None;
            self.set_membership(node, Membership::Member);
            self.announce(node, MembershipEvent::Joined);
        }
    }
}
