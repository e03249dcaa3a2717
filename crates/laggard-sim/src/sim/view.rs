//! The read model: one instant of the cluster as plain data, for drawing and judging.

mod cache;
pub(super) mod network;
mod replicas;

use std::sync::Arc;

use super::{
    DisplayNames, MemberView, NetworkMessage, RingView, Simulation, SqlServerView, TransferView,
    clients::state::ClientState,
};
use crate::{
    action::{ClientPolicy, ClientSpec, ClusterSettings, Membership, NodeStatus},
    base::{
        ClientId, KeyId, MessageId, NodeId, OperationId, Probability, RunPosition, SimDuration,
        SimTime, WriteId, ZoneId,
    },
    cache::CacheView,
    data::{KeyState, Timestamp},
    net::{DeliveryOrder, LinkProfile, Network, Partition},
    protocol::program::{MessageContent, ProgramView, replica::ProgramReplica},
    protocol::{MessageKind, ReplicaRole},
};

/// The cluster at one instant.
#[derive(Debug, Clone)]
pub struct ClusterView {
    /// The instant.
    pub position: RunPosition,
    /// The names of replicas, clients and keys.
    pub names: DisplayNames,
    /// The names of the keys, indexed by [`KeyId`].
    pub keys: Vec<Arc<str>>,
    /// The replicas, indexed by [`NodeId`].
    pub replicas: Vec<ReplicaView>,
    /// The messages in flight, sorted by id. Gossip without new data is left out, unless a program
    /// has sent it.
    pub messages: Vec<MessageView>,
    /// The partitions that exist.
    pub partitions: Vec<Partition>,
    /// The groups of replicas that still reach each other in both directions. If there is no
    /// partition, all replicas form one group. A replica that [is gone](Simulation::is_gone) is in none.
    pub sides: Vec<Vec<NodeId>>,
    /// The zone of each replica.
    pub zones: Vec<Option<ZoneId>>,
    /// The rings of a leaderless cluster. The list is empty under other protocols.
    pub rings: Vec<RingView>,
    /// The change of members that is under way, if any.
    pub transfer: Option<TransferView>,
    /// The current settings.
    pub settings: ClusterSettings,
    /// The percentage by which all delays are multiplied.
    pub latency_percent: u32,
    /// What all links have in common.
    pub links: LinksView,
    /// Operations that clients still wait for, with their coordinators.
    pub open: Vec<(OperationId, NodeId)>,
    /// The id that the next write will get.
    pub next_write: WriteId,
    /// The clients, indexed by [`ClientId`].
    pub clients: Vec<ClientView>,
    /// The cache, if the run has one now.
    pub cache: Option<CacheView>,
}

impl ClusterView {
    pub(super) fn of(simulation: &Simulation) -> Self {
        let mut messages: Vec<MessageView> = messages(simulation).collect();
        messages.sort_unstable_by_key(|message| message.id);
        let replicas = simulation
            .node_ids()
            .map(|node| replica_view(simulation, node));
        let zones = simulation
            .node_ids()
            .map(|node| simulation.topology.zone_of(node));
        let open = simulation.open.iter().map(|(op, open)| (op, open.node));
        let clients = simulation.clients.iter().zip(simulation.clients());
        Self {
            position: simulation.position(),
            names: simulation.names(),
            keys: simulation.keys.to_vec(),
            replicas: replicas.collect(),
            messages,
            partitions: simulation.partitions.active().to_vec(),
            sides: present_sides(simulation),
            zones: zones.collect(),
            rings: simulation.rings(),
            transfer: simulation.transfer(),
            settings: simulation.settings.clone(),
            latency_percent: simulation.network.latency_percent,
            links: links_view(&simulation.network),
            open: open.collect(),
            next_write: simulation.next_write,
            cache: simulation.cache_view(),
            clients: clients
                .map(|(state, spec)| client_view(state, spec))
                .collect(),
        }
    }

    /// Returns the clients that have not left.
    pub fn active_clients(&self) -> impl Iterator<Item = (ClientId, &ClientView)> {
        self.clients
            .iter()
            .enumerate()
            .filter(|(_, client)| !client.has_left)
            .map(|(index, client)| (ClientId::at(index), client))
    }
}

/// One client at one instant.
#[derive(Debug, Clone)]
pub struct ClientView {
    /// The client's name.
    pub name: Arc<str>,
    /// True if the client has left. Another client may use its name by now.
    pub has_left: bool,
    /// The client's own replica.
    pub node: NodeId,
    /// See [`ClientSpec::has_home`].
    pub has_home: bool,
    /// The number of its next requests that will be lost.
    pub requests_to_drop: u8,
    /// The number of the next answers to it that will be lost.
    pub answers_to_drop: u8,
    /// The replica of its sticky session.
    pub bound_to: NodeId,
    /// Its current session rules.
    pub policy: ClientPolicy,
    /// Its session token: by key, the versions that it must see. Its own writes come first.
    pub required_versions: Vec<(KeyId, Vec<WriteId>)>,
}

/// A version that a replica has received but hides until its dependencies arrive.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeldBackView {
    /// The hidden write.
    pub write: WriteId,
    /// The missing dependencies.
    pub waits_for: Vec<(KeyId, WriteId)>,
}

/// The properties that all links share. A field is `None` if the links differ in that property.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LinksView {
    /// The typical delay with the current settings.
    pub delay: Option<SimDuration>,
    /// The probability of a loss.
    pub loss: Option<Probability>,
    /// The probability of a duplicate.
    pub duplicate: Option<Probability>,
    /// Whether messages may overtake each other.
    pub order: Option<DeliveryOrder>,
}

/// A write that a replica keeps for another one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HintView {
    /// The replica for which the write is kept.
    pub target: NodeId,
    /// The newest write that it keeps.
    pub write: WriteId,
}

/// One replica at one instant.
#[derive(Debug, Clone)]
pub struct ReplicaView {
    /// The replica's name.
    pub name: Arc<str>,
    /// The name of its zone, if it has one.
    pub zone: Option<Arc<str>>,
    /// Whether it is up, crashed or frozen.
    pub status: NodeStatus,
    /// Its state of each key, indexed by [`KeyId`].
    pub held: Vec<KeyState>,
    /// Whether it is a replica of each key, indexed by [`KeyId`].
    pub owns: Vec<bool>,
    /// The same, once the change of members that is under way is complete.
    pub will_own: Vec<bool>,
    /// How far it belongs to the cluster.
    pub membership: Membership,
    /// The number of messages that wait until it thaws.
    pub inbox: usize,
    /// Nanoseconds by which its clock is ahead, drift included.
    pub skew: i64,
    /// The last timestamp that the replica issued. A logical clock also counts the timestamps of
    /// messages that the replica sent or received.
    pub last_timestamp: Timestamp,
    /// The data and the output of its program, or `None` under a built-in protocol.
    pub program: Option<ProgramView>,
    /// Versions that wait for their dependencies, oldest first.
    pub held_back: Vec<HeldBackView>,
    /// Writes that it keeps for others, by target and key.
    pub hints: Vec<HintView>,
    /// The replicas that it believes down, rightly or wrongly.
    pub believes_down: Vec<NodeId>,
    /// Its role, or `None` if all replicas are equals.
    pub role: Option<ReplicaRole>,
    /// Its state as a member of a replica set; `None` under other protocols.
    pub member: Option<MemberView>,
    /// Its state as a server of PostgreSQL, MariaDB or MySQL; `None` under other protocols.
    pub sql: Option<SqlServerView>,
}

/// One message in flight.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MessageView {
    /// The message's id.
    pub id: MessageId,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// What the message is for.
    pub kind: MessageKind,
    /// The newest write that it carries, if any.
    pub carries: Option<WriteId>,
    /// The time at which it was sent.
    pub sent: SimTime,
    /// The time at which it arrives or is dropped.
    pub arrives: SimTime,
    /// The content of a program's message, or `None` under a built-in protocol.
    pub content: Option<Arc<MessageContent>>,
    /// The obstacle that will stop it, as things are now.
    pub blocked_by: Option<BlockedBy>,
}

/// An obstacle that stops a message before it arrives.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BlockedBy {
    /// The link will lose it.
    Loss,
    /// A partition will drop it.
    Partition,
    /// A partition dropped it, and TCP sends it again when it is due.
    AwaitingRetry,
    /// The user has held the message back since this time. `arrives` is the time at which the
    /// message would have arrived.
    Held(SimTime),
}

impl MessageView {
    /// Returns true if a program repeats this message unchanged.
    pub fn is_repetition(&self) -> bool {
        self.content
            .as_ref()
            .is_some_and(|content| content.is_repetition)
    }

    /// Returns true if the link will lose the message.
    pub fn is_lost(&self) -> bool {
        self.blocked_by == Some(BlockedBy::Loss)
    }

    /// Returns true if a partition stands in the message's way.
    pub fn is_blocked(&self) -> bool {
        matches!(
            self.blocked_by,
            Some(BlockedBy::Partition | BlockedBy::AwaitingRetry)
        )
    }

    /// Returns the time since which the user holds it back.
    pub fn held_since(&self) -> Option<SimTime> {
        if let Some(BlockedBy::Held(since)) = self.blocked_by {
            Some(since)
        } else {
            None
        }
    }
}

/// Returns the messages in flight, followed by those that the user holds back. The idle gossip of a
/// built-in protocol is left out.
pub(super) fn messages(simulation: &Simulation) -> impl Iterator<Item = MessageView> {
    let is_listed = |message: &NetworkMessage| {
        message.label.kind == MessageKind::Program || !is_idle_gossip(simulation, message)
    };
    let moving = simulation
        .arrivals()
        .filter(move |(_, message)| is_listed(message))
        .map(|(at, message)| message_view(message, at, blocked_by(simulation, message, at)));
    let held = simulation
        .held_messages
        .iter()
        .map(|held| message_view(&held.message, held.due, Some(BlockedBy::Held(held.since))));
    moving.chain(held)
}

fn is_idle_gossip(simulation: &Simulation, message: &NetworkMessage) -> bool {
    message.label.kind.is_gossip()
        && !simulation.carries_new_data(message)
        && !simulation.is_awaited(message)
        && !simulation.confirms_commit(message)
}

fn blocked_by(
    simulation: &Simulation,
    message: &NetworkMessage,
    arrives: SimTime,
) -> Option<BlockedBy> {
    if message.lost {
        return Some(BlockedBy::Loss);
    }
    if !simulation.partitions.blocks(message.from, message.to) {
        return None;
    }
    // A sender that has crashed makes no further attempt.
    let will_retry = simulation.stalled_connections.will_retry(message, arrives)
        && simulation.status(message.from) != NodeStatus::Crashed;
    if will_retry {
        Some(BlockedBy::AwaitingRetry)
    } else {
        Some(BlockedBy::Partition)
    }
}

fn message_view(
    message: &NetworkMessage,
    arrives: SimTime,
    blocked_by: Option<BlockedBy>,
) -> MessageView {
    MessageView {
        content: message.content(),
        id: message.id,
        from: message.from,
        to: message.to,
        kind: message.label.kind,
        carries: message.label.carries,
        sent: message.sent,
        arrives,
        blocked_by,
    }
}

fn links_view(network: &Network) -> LinksView {
    let profiles = network.profiles();
    let delay = |profile: &LinkProfile| profile.delay.typical().scaled(network.latency_percent);
    LinksView {
        delay: common(&profiles, delay),
        loss: common(&profiles, |profile| profile.loss),
        duplicate: common(&profiles, |profile| profile.duplicate),
        order: common(&profiles, |profile| profile.order),
    }
}

fn replica_view(simulation: &Simulation, id: NodeId) -> ReplicaView {
    let node = &simulation.nodes[id.index()];
    let spec = &simulation.replicas()[id.index()];
    let mut role = node
        .replica
        .current_role(&simulation.settings, &simulation.master);
    if let Some(role) = &mut role
        && node.status == NodeStatus::Crashed
    {
        role.is_running = false;
    }
    let held = simulation
        .key_ids()
        .map(|key| node.replica.held(key).clone());
    let owns = simulation
        .key_ids()
        .map(|key| simulation.placement().is_owner(id, key));
    let owns: Vec<bool> = owns.collect();
    let will_own = if simulation.transfer.is_some() {
        let keys = simulation.key_ids();
        keys.map(|key| simulation.placement().will_own(id, key))
            .collect()
    } else {
        owns.clone()
    };
    let believes_down = simulation
        .member_ids()
        .filter(|about| !simulation.believes_up(id, *about));
    ReplicaView {
        program: simulation
            .replica_at(id)
            .program()
            .map(ProgramReplica::view),
        name: Arc::clone(&spec.name),
        zone: spec.zone.clone(),
        status: node.status,
        held: held.collect(),
        owns,
        will_own,
        membership: simulation.membership(id),
        inbox: node.inbox.len(),
        skew: simulation.skew(id),
        last_timestamp: node.replica.last_timestamp(),
        held_back: simulation.held_back(id).collect(),
        hints: simulation.hints(id).collect(),
        believes_down: believes_down.collect(),
        role,
        member: simulation.member_view(id),
        sql: simulation.sql_view(id),
    }
}

fn client_view(client: &ClientState, spec: &ClientSpec) -> ClientView {
    let tokens = client.session.tokens();
    ClientView {
        name: Arc::clone(&spec.name),
        has_left: client.has_left,
        node: client.node,
        has_home: client.has_home,
        requests_to_drop: client.requests_to_drop,
        answers_to_drop: client.answers_to_drop,
        bound_to: client.bound_to,
        policy: client.policy.clone(),
        required_versions: tokens
            .map(|(key, token)| (key, token.write_ids()))
            .collect(),
    }
}

/// Returns the value that all profiles share, or `None` without links.
fn common<T: PartialEq>(profiles: &[&LinkProfile], of: impl Fn(&LinkProfile) -> T) -> Option<T> {
    let first = of(profiles.first()?);
    profiles
        .iter()
        .all(|profile| of(profile) == first)
        .then_some(first)
}

fn present_sides(simulation: &Simulation) -> Vec<Vec<NodeId>> {
    let mut sides = simulation.partitions.sides();
    for side in &mut sides {
        side.retain(|node| !simulation.is_gone(*node));
    }
    sides.retain(|side| !side.is_empty());
    sides
}
