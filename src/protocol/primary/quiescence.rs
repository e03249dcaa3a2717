//! Replica sets seen from outside: the state of each member, and the data that a message would bring it.

use std::sync::Arc;

use super::policy::NonPrimaryWrites;
use crate::{
    action::{OperationKind, ReadPreference},
    base::{KeyId, NodeId, SimDuration, WriteId},
    data::{KeyState, Version},
    protocol::{
        ProtocolMessage,
        primary::{
            ConnectionState, FollowerState, MemberRole, MemberState, MessagePayload, ReplicaSetMember,
            ReplicaSetMessage, ReplicationId,
        },
        sql::SqlServer,
    },
    sim::{NetworkMessage, Simulation},
};

mod elections;
mod regions;

pub use regions::{RegionView, UpstreamView};

/// One member of a replica set at one instant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MemberView {
    pub role: MemberRole,
    pub term: u64,
    /// The id of its data set.
    pub replid: ReplicationId,
    /// The end of its log, in bytes.
    pub offset: u64,
    pub link: ConnectionState,
    /// Bytes that its log lacks of its primary's; `None` if it follows none, or if their logs have parted.
    pub behind: Option<u64>,
    /// The time since the primary last received its offset; `None` if the primary does not know it.
    pub lag: Option<SimDuration>,
    /// The number of writes that it has rolled back, and the ids of the newest.
    pub rolled_back: (u64, Vec<WriteId>),
    /// The offset of its last snapshot; `None` with a journal.
    pub saved: Option<u64>,
    /// `None` where there are no regions.
    pub region: Option<RegionView>,
}

/// True if `to` would store data from this message, or if the message asks for a write.
pub(crate) fn brings_new_data(
    run: &Simulation,
    (from, to): (NodeId, NodeId),
    message: &ReplicaSetMessage,
    _: impl Fn(NodeId, KeyId, &KeyState) -> bool,
) -> bool {
    match message.payload() {
        MessagePayload::Writes(session, writes) => {
            run.member(to).is_some_and(|member| member.is_connected(session)) && run.lacks_any(to, writes)
        }
        MessagePayload::Request(request) => !request.is_read(),
        MessagePayload::Region(message) => run.region_message_brings_new_data(from, to, message),
        MessagePayload::Answer(_) | MessagePayload::Nothing => false,
    }
}

impl Simulation {
    fn lacks_any(&self, node: NodeId, writes: &[Arc<Version>]) -> bool {
        let reflects = |version: &Version| {
            self.held(node, version.key).reflects(version, self.settings().conflict_resolution(version.key))
        };
        writes.iter().any(|version| !reflects(version))
    }

    pub(crate) fn member_view(&self, node: NodeId) -> Option<MemberView> {
        let MemberState { role, term, replid, offset, link, rolled_back, saved, .. } =
            self.member_state(node)?;
        let primary = self.follows(node);
        let follower = primary.and_then(|primary| self.follower(primary, node));
        Some(MemberView {
            role,
            term,
            replid,
            offset,
            link,
            behind: primary.and_then(|primary| self.behind(node, primary)),
            lag: follower.map(|follower| self.position().at.since(follower.last_heard)),
            rolled_back: (rolled_back.0, rolled_back.1.to_vec()),
            saved,
            region: self.region_view(node),
        })
    }

    pub(crate) fn member(&self, node: NodeId) -> Option<&ReplicaSetMember> {
        self.replica_at(node).member()
    }

    /// `None` under another protocol.
    pub(crate) fn member_state(&self, node: NodeId) -> Option<MemberState<'_>> {
        self.member(node).map(ReplicaSetMember::state)
    }

    /// The primary that a member follows; `None` for a primary, and for a member that knows none.
    pub fn follows(&self, node: NodeId) -> Option<NodeId> {
        if let MemberRole::Replica { of } = self.member_state(node)?.role { of } else { None }
    }

    /// What `primary` knows of `node`.
    fn follower(&self, primary: NodeId, node: NodeId) -> Option<FollowerState> {
        self.member(primary)?.followers().find(|follower| follower.node == node)
    }

    /// Bytes that the log of `node` lacks of that of `primary`; `None` if it has other writes instead.
    pub fn behind(&self, node: NodeId, primary: NodeId) -> Option<u64> {
        let (own, leading) = (self.member_state(node)?, self.member_state(primary)?);
        let common = own.lineage.common_offset(own.offset, leading.lineage, leading.offset);
        (common == own.offset).then(|| leading.offset - own.offset)
    }

    /// The members that are up and believe that they are primary.
    pub fn primaries(&self) -> impl Iterator<Item = NodeId> {
        self.node_ids().filter(|node| self.is_primary(*node))
    }

    pub(crate) fn is_primary(&self, node: NodeId) -> bool {
        let is_member = || self.member_state(node).is_some_and(|it| it.role == MemberRole::Primary);
        self.is_up(node) && (is_member() || self.sql_server(node).is_some_and(SqlServer::takes_writes))
    }

    /// The primary in the eyes of this member, if other members refuse an operation of this kind.
    pub(crate) fn required_primary(&self, node: NodeId, kind: OperationKind) -> Option<NodeId> {
        let policy = self.settings().primary().filter(|policy| policy.regions.is_none())?;
        let needs_primary = kind == OperationKind::Write || policy.reads_from == ReadPreference::Primary;
        let primary =
            if let MemberRole::Replica { of } = self.member_state(node)?.role { of } else { Some(node) };
        primary.filter(|_| needs_primary && policy.writes_elsewhere == NonPrimaryWrites::Refuse)
    }

    fn term(&self, node: NodeId) -> u64 {
        self.member_state(node).map_or(0, |state| state.term)
    }

    /// Another primary of the same set, with a later term.
    pub fn promoted_after(&self, node: NodeId) -> Option<NodeId> {
        if let Some(since) = self.sql_server(node).map(SqlServer::promoted_at) {
            return self
                .primaries()
                .find(|other| self.sql_server(*other).is_some_and(|it| it.promoted_at() > since));
        }
        let group = self.member(node)?.group();
        self.primaries().find(|other| group.contains(other) && self.term(*other) > self.term(node))
    }

    /// True if this acknowledgement brings its receiver an offset that it does not know.
    pub(crate) fn is_awaited(&self, message: &NetworkMessage) -> bool {
        let ProtocolMessage::Primary(body) = &message.body else { return false };
        let ReplicaSetMessage::Ack { offset, .. } = **body else { return false };
        self.follower(message.to, message.from).is_some_and(|follower| follower.acked < offset)
    }
}
