//! Replica sets seen from outside: the state of each member, and the data that a message would bring it.

use super::{
    ConnectionState, MemberRole, RegionMessage, ReplicaSetMember, ReplicaSetMessage as Message,
    ReplicationId, link::Follower,
};
use crate::{
    action::{NonPrimaryWrites, OperationKind, ReadPreference},
    base::{KeyId, NodeId, SimDuration, WriteId},
    data::KeyState,
    protocol::{ProtocolMessage, sql::SqlServer},
    sim::{NetworkMessage, Simulation},
};

mod elections;
mod logs;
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
    message: &Message,
    _: impl Fn(NodeId, KeyId, &KeyState) -> bool,
) -> bool {
    let Some(member) = run.member(to) else {
        return false;
    };
    let is_connected = match message {
        Message::Forward(request) => return !request.is_read(),
        Message::Resync { session, .. } | Message::Data { session, .. } => {
            member.upstream.has_session(*session)
        }
        Message::Region(message) => {
            let RegionMessage::Writes { session, .. } = **message else {
                return false;
            };
            let region = run
                .settings()
                .primary()
                .map_or(0, |policy| policy.group_index(from));
            member.regional.upstreams[region].link.has_session(session)
        }
        _ => false,
    };
    is_connected
        && message
            .versions()
            .iter()
            .any(|version| !run.reflects(to, version))
}

impl Simulation {
    pub(crate) fn member_view(&self, node: NodeId) -> Option<MemberView> {
        let member = self.member(node)?;
        let primary = self.follows(node);
        let follower = primary.and_then(|primary| self.follower(primary, node));
        Some(MemberView {
            role: member.role,
            term: member.term,
            replid: member.identity.replid,
            offset: member.log.end(),
            link: member.upstream,
            behind: primary.and_then(|primary| self.behind(node, primary)),
            lag: follower.map(|follower| self.position().at.since(follower.last_heard)),
            rolled_back: (member.rolled_back_count, member.rolled_back.clone()),
            saved: member.disk.as_ref().map(|disk| disk.data.offset),
            region: self.region_view(node),
        })
    }

    pub(crate) fn member(&self, node: NodeId) -> Option<&ReplicaSetMember> {
        self.replica_at(node).member()
    }

    /// The primary that a member follows; `None` for a primary, and for a member that knows none.
    pub fn follows(&self, node: NodeId) -> Option<NodeId> {
        if let MemberRole::Replica { of } = self.member(node)?.role {
            of
        } else {
            None
        }
    }

    /// What `primary` knows of `node`.
    fn follower(&self, primary: NodeId, node: NodeId) -> Option<&Follower> {
        self.member(primary)?
            .followers
            .iter()
            .find(|follower| follower.node == node)
    }

    /// Bytes that the log of `node` lacks of that of `primary`; `None` if it has other writes instead.
    pub fn behind(&self, node: NodeId, primary: NodeId) -> Option<u64> {
        let own = self.member(node)?;
        let leading = self.member(primary)?;
        let common = own
            .lineage
            .common_offset(own.log.end(), &leading.lineage, leading.log.end());
        (common == own.log.end()).then(|| leading.log.end() - common)
    }

    /// The members that are up and believe that they are primary.
    pub fn primaries(&self) -> impl Iterator<Item = NodeId> {
        self.node_ids().filter(|node| self.is_primary(*node))
    }

    pub fn is_primary(&self, node: NodeId) -> bool {
        let is_member = || self.member(node).is_some_and(ReplicaSetMember::is_primary);
        self.is_up(node)
            && (is_member() || self.sql_server(node).is_some_and(SqlServer::takes_writes))
    }

    /// The primary in the eyes of this member, if other members refuse an operation of this kind.
    pub(crate) fn required_primary(&self, node: NodeId, kind: OperationKind) -> Option<NodeId> {
        let policy = self
            .settings()
            .primary()
            .filter(|policy| policy.regions.is_none())?;
        let needs_primary =
            kind == OperationKind::Write || policy.reads_from == ReadPreference::Primary;
        let primary = self.member(node)?.role.primary(node);
        primary.filter(|_| needs_primary && policy.writes_elsewhere == NonPrimaryWrites::Refuse)
    }

    /// Another primary of the same set, with a later term.
    pub fn promoted_after(&self, node: NodeId) -> Option<NodeId> {
        let promoted_at = |node| self.sql_server(node).map(SqlServer::promoted_at);
        let term = |node| self.member(node).map(|member| member.term);
        let is_later = |other| self.group(node).contains(&other) && term(other) > term(node);
        self.primaries()
            .find(|other| is_later(*other) || promoted_at(*other) > promoted_at(node))
    }

    /// True if this acknowledgement brings its receiver an offset that it does not know.
    pub(crate) fn is_awaited(&self, message: &NetworkMessage) -> bool {
        let ProtocolMessage::Primary(body) = &message.body else {
            return false;
        };
        let Message::Ack { offset, .. } = **body else {
            return false;
        };
        self.follower(message.to, message.from)
            .is_some_and(|follower| follower.acked < offset)
    }
}
