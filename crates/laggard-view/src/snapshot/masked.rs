//! What a widget may read of the private parts of a [`MaskedSnapshot`]. No method here may return
//! the value of a hidden replica or cache.

use std::sync::Arc;

use laggard_explain::MessageLabel;
use laggard_run::check::{WriteOutcome, run_history::RunOperation};
use laggard_sim::{
    ActorId, CacheId, ClientId, ClientView, DisplayNames, KeyId, LinkCut, LinksView, MemberView,
    MessageView, NodeId, NodeStatus, OperationId, ReplicaView, RingView, RunPosition, SimTime,
    SqlServerView, TransferView, WriteId, ZoneId,
    action::{ClusterSettings, Membership},
    cache::CacheEntry,
    net::{ClientCut, ClientMessage, Partition},
    protocol::ReplicaRole,
};

use super::MaskedSnapshot;
use crate::{
    maskable::Maskable,
    sides::{Sides, in_usual_order, ring_places},
};

/// What no question hides of a replica. [`MaskedSnapshot::shown_replica`] has the rest.
#[derive(Debug, Clone, Copy)]
#[expect(missing_docs, reason = "`ReplicaView` describes these fields")]
pub struct MaskedReplica<'a> {
    pub name: &'a str,
    pub zone: Option<&'a str>,
    pub status: NodeStatus,
    pub owns: &'a [bool],
    pub will_own: &'a [bool],
    pub membership: Membership,
    pub inbox: usize,
    pub skew: i64,
    pub role: Option<ReplicaRole>,
    pub member: Option<&'a MemberView>,
    pub sql: Option<&'a SqlServerView>,
}

/// Makes fields and methods of a private part into public methods of the same names.
macro_rules! expose {
    ($part:ident: $type:literal { $($field:ident: $field_type:ty,)* } $(fn $method:ident($($argument:ident: $argument_type:ty),*) -> $result:ty;)*) => {
        $(
            #[doc = concat!("See [`", $type, "::", stringify!($field), "`].")]
            pub fn $field(&self) -> &$field_type {
                &self.$part.$field
            }
        )*
        $(
            #[doc = concat!("See [`", $type, "::", stringify!($method), "`].")]
            pub fn $method(&self, $($argument: $argument_type),*) -> $result {
                self.$part.$method($($argument),*)
            }
        )*
    };
}

impl MaskedSnapshot {
    expose! {
        view: "laggard_sim::ClusterView" {
            names: DisplayNames,
            keys: [Arc<str>],
            messages: [MessageView],
            partitions: [Partition],
            zones: [Option<ZoneId>],
            rings: [RingView],
            settings: ClusterSettings,
            links: LinksView,
            open: [(OperationId, NodeId)],
            clients: [ClientView],
        }
        fn active_clients() -> impl Iterator<Item = (ClientId, &ClientView)>;
        fn actor_name(actor: ActorId) -> String;
        fn cuts_of_client(client: ClientId) -> impl Iterator<Item = ClientCut>;
        fn first_actors() -> impl Iterator<Item = ActorId>;
        fn is_cache_down(cache: CacheId) -> bool;
        fn is_up(node: NodeId) -> bool;
        fn key_name(key: KeyId) -> &str;
        fn lease_holder(cache: CacheId, key: KeyId) -> Option<ClientId>;
        fn link_cut(from: NodeId, to: NodeId) -> LinkCut;
        fn replica_name(node: NodeId) -> &str;
        fn rival_primaries() -> Vec<NodeId>;
        fn runs_program() -> bool;
        fn zone_of(node: NodeId) -> Option<ZoneId>;
    }

    expose! {
        recent: "crate::RecentView" {}
        fn has_forgotten_events() -> bool;
        fn lost_message(operation: &RunOperation) -> Option<ClientMessage>;
        fn was_read_back(operation: &RunOperation) -> bool;
    }

    /// Returns the focused key.
    pub fn key(&self) -> KeyId {
        self.focus.key
    }

    /// Returns the position of the playhead.
    pub fn position(&self) -> RunPosition {
        self.view.position
    }

    /// Returns the change of members that is under way.
    pub fn transfer(&self) -> Option<&TransferView> {
        self.view.transfer.as_ref()
    }

    /// Returns all replicas, in the order of their ids.
    pub fn replicas(&self) -> impl ExactSizeIterator<Item = MaskedReplica<'_>> + Clone {
        (0..self.view.replicas.len()).map(|index| self.replica(NodeId::at(index)))
    }

    /// Returns a replica without its data.
    pub fn replica(&self, node: NodeId) -> MaskedReplica<'_> {
        let replica = self.view.replica(node);
        MaskedReplica {
            name: &replica.name,
            zone: replica.zone.as_deref(),
            status: replica.status,
            owns: &replica.owns,
            will_own: &replica.will_own,
            membership: replica.membership,
            inbox: replica.inbox,
            skew: replica.skew,
            role: replica.role,
            member: replica.member.as_ref(),
            sql: replica.sql.as_ref(),
        }
    }

    /// Returns a replica with its data, or `None` if a question hides it.
    pub fn shown_replica(&self, node: NodeId) -> Option<&ReplicaView> {
        (self.hidden_replica() != Some(node)).then(|| self.view.replica(node))
    }

    /// Returns the entry of the focused key in `cache`, if it has one.
    pub fn cache_entry(&self, cache: CacheId) -> Option<Maskable<&CacheEntry>> {
        let entry = self.view.cache_entry(cache, self.focus.key)?;
        if self.hidden_cache() == Some(cache) {
            return Some(Maskable::Hidden);
        }
        Some(Maskable::Shown(entry))
    }

    /// Returns when that entry expires. A question that hides one cache hides this for all.
    pub fn cache_expiry(&self, cache: CacheId) -> Option<SimTime> {
        let expires = self.view.cache_entry(cache, self.focus.key)?.expires?;
        (!self.hides_cache()).then_some(expires)
    }

    /// Returns true if a replica that is not hidden lacks an acknowledged write of the focused key.
    pub fn is_stale(&self, node: NodeId) -> bool {
        !self.hides(node, self.focus.key) && self.focus.convergence.is_stale(node)
    }

    /// Returns true if a replica has accepted `write` although its client received an error.
    pub fn is_unconfirmed(&self, write: WriteId) -> bool {
        self.focus.convergence.unconfirmed.contains(&write)
    }

    /// Returns true if `write` is silently lost. A question hides that.
    pub fn shows_as_lost(&self, write: WriteId) -> bool {
        !self.script.has_question() && self.is_lost(write)
    }

    /// Returns what has become of a recent acknowledged write. A question hides that.
    pub fn write_outcome(&self, op: OperationId) -> Option<WriteOutcome> {
        if self.script.has_question() {
            return None;
        }
        self.findings.write_outcomes.get(&op).copied()
    }

    /// Returns the times of the recent events.
    pub fn event_times(&self) -> impl Iterator<Item = SimTime> {
        self.recent.events.iter().map(|event| event.position.time)
    }

    /// See [`Sides::of`].
    pub fn wall_sides(&self) -> Sides {
        Sides::of(&self.view)
    }

    /// See [`in_usual_order`].
    pub fn in_usual_order(&self, nodes: &[NodeId]) -> Vec<NodeId> {
        in_usual_order(&self.view, nodes)
    }

    /// See [`ring_places`].
    pub fn ring_places(&self) -> Vec<usize> {
        ring_places(&self.view)
    }

    /// See [`MessageLabel::find`].
    pub fn message_label(&self, text: &str) -> Option<MessageLabel> {
        MessageLabel::find(text, &self.view)
    }
}
