//! The read model: one instant of the cluster as plain data, for drawing and judging.

use std::sync::Arc;

use super::{
    DisplayNames, MemberView, NetworkMessage, Simulation, SqlServerView,
    clients::state::ClientState,
};
use crate::{
    action::{ClientPolicy, ClusterSettings, NodeStatus},
    base::{
        ClientId, KeyId, MessageId, NodeId, OperationId, Probability, RunPosition, SimDuration,
        SimTime, WriteId, ZoneId,
    },
    data::{KeyState, Timestamp},
    net::{DeliveryOrder, LinkProfile, MessageSeedKey, Partition},
    protocol::{MessageKind, ReplicaRole},
};

/// The cluster at one instant.
#[derive(Debug, Clone)]
pub struct ClusterView {
    pub position: RunPosition,
    pub names: DisplayNames,
    pub keys: Vec<Arc<str>>,
    pub replicas: Vec<ReplicaView>,
    /// Messages on their way, by id, without idle gossip (which brings nothing new).
    pub messages: Vec<MessageView>,
    pub partitions: Vec<Partition>,
    /// Groups of replicas that still reach each other in both directions; one group without partitions.
    pub sides: Vec<Vec<NodeId>>,
    /// By replica.
    pub zones: Vec<Option<ZoneId>>,
    pub settings: ClusterSettings,
    pub latency_percent: u32,
    pub links: LinksView,
    /// Operations that clients still wait for, with their coordinators.
    pub open: Vec<(OperationId, NodeId)>,
    pub next_write: WriteId,
    /// By client.
    pub clients: Vec<ClientView>,
}

impl ClusterView {
    pub fn active_clients(&self) -> impl Iterator<Item = (ClientId, &ClientView)> {
        let all = self
            .clients
            .iter()
            .enumerate()
            .map(|(index, client)| (ClientId::at(index), client));
        all.filter(|(_, client)| !client.has_left)
    }
}

#[derive(Debug, Clone)]
pub struct ClientView {
    pub name: Arc<str>,
    /// Another client may use the name by now.
    pub has_left: bool,
    /// The replica beside it.
    pub node: NodeId,
    /// The replica of its sticky session.
    pub bound_to: NodeId,
    pub policy: ClientPolicy,
    /// Its session token: by key, the versions that it must see. Its own writes come first.
    pub required_versions: Vec<(KeyId, Vec<WriteId>)>,
}

/// A version that a replica has received but hides until its dependencies arrive.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeldBackView {
    pub write: WriteId,
    /// The missing dependencies.
    pub waits_for: Vec<(KeyId, WriteId)>,
}

/// The properties of all links; `None` where links differ.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LinksView {
    /// The typical delay with the current settings.
    pub delay: Option<SimDuration>,
    pub loss: Option<Probability>,
    pub duplicate: Option<Probability>,
    pub order: Option<DeliveryOrder>,
}

/// A write that a replica keeps for another one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HintView {
    pub target: NodeId,
    /// The newest write that it keeps.
    pub write: WriteId,
}

#[derive(Debug, Clone)]
pub struct ReplicaView {
    pub name: Arc<str>,
    pub zone: Option<Arc<str>>,
    pub status: NodeStatus,
    /// By key.
    pub held: Vec<KeyState>,
    /// By key: whether this is one of its replicas.
    pub owns: Vec<bool>,
    /// Messages that wait until it thaws.
    pub inbox: usize,
    /// Messages that were dropped because it was down.
    pub dropped: u64,
    /// Nanoseconds by which its clock is ahead, drift included.
    pub skew: i64,
    /// The last stamp issued, sent or received; with physical clocks, issued.
    pub last_timestamp: Timestamp,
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
    /// Its state as a server of PostgreSQL or MariaDB; `None` under other protocols.
    pub sql: Option<SqlServerView>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MessageView {
    pub id: MessageId,
    pub from: NodeId,
    pub to: NodeId,
    pub kind: MessageKind,
    pub carries: Option<WriteId>,
    pub sent: SimTime,
    pub arrives: SimTime,
    /// The obstacle that will stop it, as things are now.
    pub blocked_by: Option<BlockedBy>,
}

/// An obstacle that stops a message before it arrives.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BlockedBy {
    /// The link will lose it.
    Loss,
    Partition,
    /// A partition dropped it, and TCP sends it again when it is due.
    AwaitingRetry,
    /// The user holds it back since this time. `arrives` is the time at which it would have arrived.
    Held(SimTime),
}

impl MessageView {
    pub fn is_lost(&self) -> bool {
        self.blocked_by == Some(BlockedBy::Loss)
    }

    pub fn is_blocked(&self) -> bool {
        matches!(
            self.blocked_by,
            Some(BlockedBy::Partition | BlockedBy::AwaitingRetry)
        )
    }

    /// The time since which the user holds it back.
    pub fn held_since(&self) -> Option<SimTime> {
        if let Some(BlockedBy::Held(since)) = self.blocked_by {
            Some(since)
        } else {
            None
        }
    }
}

impl Simulation {
    fn blocked_by(&self, message: &NetworkMessage, arrives: SimTime) -> Option<BlockedBy> {
        if message.lost {
            return Some(BlockedBy::Loss);
        }
        // A replica that is down promises no further attempt.
        let again = self.stalled_connections.will_retry(message, arrives)
            && self.status(message.from) != NodeStatus::Crashed;
        let blocked_by = if again {
            BlockedBy::AwaitingRetry
        } else {
            BlockedBy::Partition
        };
        self.partitions
            .blocks(message.from, message.to)
            .then_some(blocked_by)
    }

    pub fn view(&self) -> ClusterView {
        let mut messages: Vec<MessageView> = self.messages().collect();
        messages.sort_unstable_by_key(|message| message.id);
        ClusterView {
            position: self.position(),
            names: self.names(),
            keys: self.keys.to_vec(),
            replicas: self
                .node_ids()
                .map(|node| self.replica_view(node))
                .collect(),
            messages,
            partitions: self.partitions.active().to_vec(),
            sides: self.partitions.sides(),
            zones: self
                .node_ids()
                .map(|node| self.topology.zone_of(node))
                .collect(),
            settings: self.settings.clone(),
            latency_percent: self.network.latency_percent,
            links: self.links_view(),
            open: self.open.iter().map(|(op, open)| (op, open.node)).collect(),
            next_write: self.next_write,
            clients: self
                .clients
                .iter()
                .zip(self.clients())
                .map(client_view)
                .collect(),
        }
    }

    fn links_view(&self) -> LinksView {
        let profiles = self.network.profiles();
        let delay =
            |profile: &LinkProfile| profile.delay.typical().scaled(self.network.latency_percent);
        LinksView {
            delay: common(&profiles, delay),
            loss: common(&profiles, |profile| profile.loss),
            duplicate: common(&profiles, |profile| profile.duplicate),
            order: common(&profiles, |profile| profile.order),
        }
    }

    fn replica_view(&self, id: NodeId) -> ReplicaView {
        let node = &self.nodes[id.index()];
        let spec = &self.scenario.replicas[id.index()];
        let mut role = node.replica.current_role(&self.settings, &self.master);
        if let Some(role) = &mut role {
            role.is_running &= node.status != NodeStatus::Crashed;
        }
        ReplicaView {
            name: Arc::clone(&spec.name),
            zone: spec.zone.clone(),
            status: node.status,
            held: self
                .key_ids()
                .map(|key| node.replica.held(key).clone())
                .collect(),
            owns: self
                .key_ids()
                .map(|key| self.placement().is_owner(id, key))
                .collect(),
            inbox: node.inbox.len(),
            dropped: node.dropped,
            skew: self.skew(id),
            last_timestamp: node.replica.last_timestamp(),
            held_back: self.held_back(id).collect(),
            hints: self.hints(id).collect(),
            believes_down: self
                .node_ids()
                .filter(|about| !self.believes_up(id, *about))
                .collect(),
            role,
            member: self.member_view(id),
            sql: self.sql_view(id),
        }
    }

    /// The writes that `node` keeps for others.
    pub fn hints(&self, node: NodeId) -> impl Iterator<Item = HintView> {
        let hints = self.replica_at(node).leaderless().hints();
        hints.filter_map(|hint| {
            Some(HintView {
                target: hint.target,
                write: hint.held.newest()?,
            })
        })
    }

    /// Versions at `node` that wait for their dependencies.
    pub fn held_back(&self, node: NodeId) -> impl Iterator<Item = HeldBackView> {
        self.replica_at(node)
            .leaderless()
            .held_back()
            .filter_map(move |(_, held)| {
                let blocked = self.dependency_check(node).blocked_by(held);
                let waits_for = blocked
                    .map(|dependency| (dependency.key, dependency.id))
                    .collect();
                Some(HeldBackView {
                    write: held.newest()?,
                    waits_for,
                })
            })
    }

    /// The identity of each message on its way for its random draws, apart from its link. A duplicate has its
    /// original's.
    pub fn message_seed_keys(&self) -> impl Iterator<Item = (MessageId, MessageSeedKey)> {
        let all = self
            .arrivals()
            .map(|(_, message)| message)
            .chain(self.held_messages());
        all.map(|message| (message.id, message.seed_key()))
    }

    /// Messages on their way, in no order. Gossip without news is left out, unless the user holds it back.
    pub fn messages(&self) -> impl Iterator<Item = MessageView> {
        let moving = self
            .arrivals()
            .map(|(at, message)| (at, message, self.blocked_by(message, at)));
        let held = self.held_messages.iter();
        let held = held.map(|it| (it.due, &it.message, Some(BlockedBy::Held(it.since))));
        moving
            .chain(held)
            .filter_map(|(arrives, message, blocked_by)| {
                let kind = message.label.kind;
                let idle = kind.is_gossip()
                    && !matches!(blocked_by, Some(BlockedBy::Held(_)))
                    && !self.carries_new_data(message)
                    && !self.is_awaited(message)
                    && !self.confirms_commit(message);
                (!idle).then_some(MessageView {
                    id: message.id,
                    from: message.from,
                    to: message.to,
                    kind,
                    carries: message.label.carries,
                    sent: message.sent,
                    arrives,
                    blocked_by,
                })
            })
    }
}

fn client_view((client, spec): (&ClientState, &crate::action::ClientSpec)) -> ClientView {
    let required = client.session.required_versions();
    ClientView {
        name: Arc::clone(&spec.name),
        has_left: client.has_left,
        node: client.node,
        bound_to: client.bound_to,
        policy: client.policy.clone(),
        required_versions: required
            .map(|(key, it)| (key, it.map(|v| v.id).collect()))
            .collect(),
    }
}

/// The value that all profiles share; `None` without links.
fn common<T: PartialEq>(profiles: &[&LinkProfile], of: impl Fn(&LinkProfile) -> T) -> Option<T> {
    let first = of(profiles.first()?);
    profiles
        .iter()
        .all(|profile| of(profile) == first)
        .then_some(first)
}
