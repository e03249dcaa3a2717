//! Queries about replica sets for the simulation: the state of each member, and whether a message
//! brings new data.

use std::sync::Arc;

use super::{
    ConnectionState, ENTRY_BYTES, MemberRole, MemberState, RegionMessage, ReplicaSetMember,
    ReplicaSetMessage as Message, ReplicationId, link::Follower, monitor::Monitor,
};
use crate::{
    action::{NonPrimaryWrites, OperationKind, ReadPreference},
    base::{KeyId, NodeId, SimDuration, WriteId},
    data::KeyState,
    protocol::{
        Divergence, LogEntryView, LogView, MAX_SHOWN_ENTRIES, MonitorView, ProtocolMessage,
        sql::SqlServer,
    },
    sim::{NetworkMessage, Simulation},
};

mod elections;

/// One member of a replica set at one instant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MemberView {
    /// The role that the member believes it has.
    pub role: MemberRole,
    /// Whether it has data that it may serve.
    pub state: MemberState,
    /// The member from which it copies the log. Under MongoDB's rules that may be a secondary.
    pub source: Option<NodeId>,
    /// The newest term that it knows.
    pub term: u64,
    /// The id of its data set.
    pub replid: ReplicationId,
    /// The end of its log, in bytes.
    pub offset: u64,
    /// The state of its connection to the primary.
    pub link: ConnectionState,
    /// The number of bytes by which the member's log is behind its primary's log. `None` if the
    /// member follows no primary, or if the logs have diverged.
    pub behind: Option<u64>,
    /// The time since the primary last received this member's offset. `None` if the primary has no
    /// record of this member.
    pub lag: Option<SimDuration>,
    /// The replicas that are connected to it.
    pub connected: ConnectedReplicas,
    /// The number of writes that it has rolled back.
    pub rolled_back_count: u64,
    /// The newest of the writes that it has rolled back, oldest first.
    pub rolled_back: Vec<WriteId>,
    /// The offset of its last snapshot; `None` if it has none, as with a journal.
    pub saved: Option<u64>,
    /// Its region, or `None` if there are no regions.
    pub region: Option<RegionView>,
}

/// The replicas that a member counts as connected, each list in the order of their ids
/// (`docs/members.md#under-a-primary`).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConnectedReplicas {
    /// Those that receive its log. Only they can acknowledge a write.
    pub online: Vec<NodeId>,
    /// Those that wait for a copy of all data.
    pub syncing: Vec<NodeId>,
}

impl ConnectedReplicas {
    /// Returns the number of both kinds (Redis: `connected_slaves`).
    pub fn count(&self) -> usize {
        self.online.len() + self.syncing.len()
    }
}

/// A member's region at one instant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RegionView {
    /// The name of the region.
    pub name: Arc<str>,
    /// The connections to other regions, if the member leads its region.
    pub upstreams: Vec<UpstreamView>,
}

/// A region's connection to another region, from which it receives writes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UpstreamView {
    /// The name of the region that sends the writes.
    pub from: Arc<str>,
    /// The state of the connection.
    pub link: ConnectionState,
    /// The number of bytes of the other leader's log that this region lacks. It is `None` if that
    /// region has no leader, or if the position in its log is unknown.
    pub behind: Option<u64>,
}

/// Returns true if `to` would store data from this message, or if the message asks for a write.
pub(crate) fn brings_new_data(
    run: &Simulation,
    from: NodeId,
    to: NodeId,
    message: &Message,
    _: impl Fn(NodeId, KeyId, &KeyState) -> bool,
) -> bool {
    let Some(member) = run.member(to) else {
        return false;
    };
    let is_connected = match message {
        Message::Forward(request) => return !request.is_read(),
        Message::Resync { connection, .. } | Message::Data { connection, .. } => {
            member.upstream.has_connection(*connection)
        }
        Message::Region(message) => {
            let RegionMessage::Writes { connection, .. } = **message else {
                return false;
            };
            let region = run
                .settings()
                .primary()
                .map_or(0, |policy| policy.group_index(from));
            // An index accepts writes over any connection.
            run.settings().is_index(to)
                || member.regional.upstreams[region]
                    .link
                    .has_connection(connection)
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
    /// Returns the state of `node` in its replica set, or `None` under another protocol.
    pub fn member_view(&self, node: NodeId) -> Option<MemberView> {
        let member = self.member(node)?;
        let primary = self.follows(node);
        let follower = primary.and_then(|primary| self.follower(primary, node));
        Some(MemberView {
            role: member.role,
            state: member.state,
            source: member.source(),
            term: member.term,
            replid: member.identity.replid,
            offset: member.log.end(),
            link: member.upstream,
            behind: primary.and_then(|primary| self.behind(node, primary)),
            lag: follower.map(|follower| self.position().time.since(follower.last_heard)),
            connected: self.connected_replicas(member),
            rolled_back_count: member.rolled_back_count,
            rolled_back: member.rolled_back.clone(),
            saved: member.disk.as_ref().map(|disk| disk.data.offset),
            region: self.region_view(node),
        })
    }

    fn connected_replicas(&self, member: &ReplicaSetMember) -> ConnectedReplicas {
        let running = member.running_resyncs.iter().map(|resync| &resync.link);
        let mut syncing: Vec<NodeId> = running
            .chain(&member.awaiting_full_resync)
            .map(|link| link.node)
            .collect();
        syncing.sort_unstable();
        syncing.dedup();
        let followers = member.followers.iter().filter(|follower| {
            let silence = self.position().time.since(follower.last_heard);
            let timeout = self.settings().protocol.connection_timeout();
            follower.connection.is_some() && timeout.is_none_or(|timeout| silence <= timeout)
        });
        let online = followers
            .map(|follower| follower.node)
            .filter(|node| !syncing.contains(node));
        ConnectedReplicas {
            online: online.collect(),
            syncing,
        }
    }

    pub(crate) fn member(&self, node: NodeId) -> Option<&ReplicaSetMember> {
        self.replica_at(node).member()
    }

    /// Returns the primary that a member follows. The result is `None` if the member is primary
    /// itself or knows none.
    pub fn follows(&self, node: NodeId) -> Option<NodeId> {
        if let MemberRole::Replica { of } = self.member(node)?.role {
            of
        } else {
            None
        }
    }

    /// Returns the record that `primary` keeps of its follower `node`.
    fn follower(&self, primary: NodeId, node: NodeId) -> Option<&Follower> {
        self.member(primary)?.follower(node)
    }

    /// Returns the number of bytes by which the log of `node` is behind that of `primary`, or
    /// `None` if the logs have diverged or one of the two has none.
    pub fn behind(&self, node: NodeId, primary: NodeId) -> Option<u64> {
        let own = self.member(node)?;
        let leading = self.member(primary)?;
        let has_no_log = |state| matches!(state, MemberState::Arbiter | MemberState::InitialSync);
        if has_no_log(own.state) || has_no_log(leading.state) {
            return None;
        }
        let common = own
            .lineage
            .common_offset(own.log.end(), &leading.lineage, leading.log.end());
        (common == own.log.end()).then(|| leading.log.end() - common)
    }

    /// Returns the members that are up and believe that they are primary.
    pub fn primaries(&self) -> impl Iterator<Item = NodeId> {
        self.node_ids().filter(|node| self.is_primary(*node))
    }

    /// Returns true if `node` is up and believes that it is the primary of a replica set or of SQL
    /// servers.
    pub fn is_primary(&self, node: NodeId) -> bool {
        // An index leads a region of its own, but takes no writes.
        let is_member = || {
            self.member(node).is_some_and(ReplicaSetMember::is_primary)
                && !self.settings().is_index(node)
        };
        self.is_up(node)
            && !self.topology().has_left(node)
            && (is_member() || self.sql_server(node).is_some_and(SqlServer::takes_writes))
    }

    /// Returns the primary that `node` knows, if only the primary serves this kind of operation and
    /// other members refuse it.
    pub(crate) fn required_primary(&self, node: NodeId, kind: OperationKind) -> Option<NodeId> {
        if !self.only_primary_accepts(kind) {
            return None;
        }
        self.member(node)?.role.primary(node)
    }

    /// Returns true if all members of a replica set except its primary refuse this kind of
    /// operation.
    pub(crate) fn only_primary_accepts(&self, kind: OperationKind) -> bool {
        let Some(policy) = self.settings().primary() else {
            return false;
        };
        let needs_primary =
            kind == OperationKind::Write || policy.reads_from == ReadPreference::Primary;
        needs_primary
            && policy.regions.is_none()
            && policy.writes_elsewhere == NonPrimaryWrites::Refuse
    }

    /// Returns the primary of a replica set that was promoted most recently, if it is running.
    pub(crate) fn last_promoted_member(&self) -> Option<NodeId> {
        let members = self
            .member_ids()
            .filter_map(|node| Some((node, self.member(node)?)));
        let (node, _) = members
            .filter(|(_, member)| member.is_primary())
            .max_by_key(|(_, member)| member.promoted_at)?;
        self.is_up(node).then_some(node)
    }

    /// Returns another primary of the same set that was promoted after `node`.
    pub fn promoted_after(&self, node: NodeId) -> Option<NodeId> {
        if self.settings().needs_replicaof() {
            let promoted_at = |node| self.member(node)?.promoted_at;
            return self.primaries().find(|other| {
                self.group(node).contains(other) && promoted_at(*other) > promoted_at(node)
            });
        }
        let promoted_at = |node| self.sql_server(node).map(SqlServer::promoted_at);
        let term = |node| self.member(node).map(|member| member.term);
        let is_later = |other| self.group(node).contains(&other) && term(other) > term(node);
        self.primaries()
            .find(|other| is_later(*other) || promoted_at(*other) > promoted_at(node))
    }

    /// Returns true if `message` is an acknowledgement of a higher offset than its receiver has
    /// recorded for the sender.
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

    /// Returns the region of `node`, or `None` if there are no regions.
    fn region_view(&self, node: NodeId) -> Option<RegionView> {
        let policy = self.settings().primary()?;
        let member = self.member(node)?;
        let regions = policy.regions.as_ref()?;
        let home = member.regional.home;

        let mut upstreams = Vec::new();
        for (region, upstream) in member.regional.upstreams.iter().enumerate() {
            if !member.is_primary() || !regions.feeds(region, home) {
                continue;
            }
            let leader = self
                .primaries()
                .find(|leader| policy.group_index(*leader) == region)
                .and_then(|leader| self.member(leader));
            let behind = match (leader, upstream.position) {
                (Some(leader), Some(received)) => {
                    Some(leader.log.end().saturating_sub(received.offset))
                }
                _ => None,
            };
            upstreams.push(UpstreamView {
                from: Arc::clone(&regions.names[region]),
                link: upstream.link,
                behind,
            });
        }
        Some(RegionView {
            name: Arc::clone(&regions.names[home]),
            upstreams,
        })
    }

    /// Returns the followers that have acknowledged `write` to the member `node`, or `None` if its
    /// log does not have the write.
    pub(crate) fn member_acknowledgements(
        &self,
        node: NodeId,
        write: WriteId,
    ) -> Option<Vec<NodeId>> {
        let member = self.member(node)?;
        let offset = member.log.end_of(write)?;
        let followers = member.followers.iter();
        let acknowledged = followers.filter(|follower| follower.acked >= offset);
        Some(acknowledged.map(|follower| follower.node).collect())
    }

    /// Returns the end of a member's log, or `None` under another protocol.
    pub(crate) fn member_log(&self, node: NodeId) -> Option<LogView> {
        let member = self.member(node)?;
        let length = member.log.end() / ENTRY_BYTES;
        let mut entries: Vec<LogEntryView> = (1..=length)
            .rev()
            .take(MAX_SHOWN_ENTRIES)
            .map_while(|number| self.member_entry(member, number))
            .collect();
        entries.reverse();
        let diverged_from = self.promoted_after(node).and_then(|primary| {
            let shared = shared_entries(member, self.member(primary)?);
            (shared < length).then_some(Divergence { primary, shared })
        });
        Some(LogView {
            length,
            entries,
            applied: length,
            committed: self.commit_offset(member).map(|end| end / ENTRY_BYTES),
            applies_next_at: None,
            diverged_from,
            discarded: member.discarded.clone(),
        })
    }

    /// Returns the offset up to which a member knows that its log is committed, or `None` if it
    /// does not know, or if the cluster has no commit point.
    pub(super) fn commit_offset(&self, member: &ReplicaSetMember) -> Option<u64> {
        let policy = self.settings().primary()?;
        if !policy.has_commit_point() {
            return None;
        }
        let end = member.log.end();
        // A primary that is a majority by itself advances its commit point only when it is read.
        if member.is_primary() && policy.write_majority(&member.group) == 1 {
            return Some(end);
        }
        member.commit_point.map(|offset| offset.min(end))
    }

    /// Returns an entry of a member's log. A full resync brings the data without its log entries,
    /// so this function also searches the logs of other members that share the entry.
    fn member_entry(&self, member: &ReplicaSetMember, number: u64) -> Option<LogEntryView> {
        let offset = number * ENTRY_BYTES;
        let version = member.log.version_at(offset).or_else(|| {
            self.node_ids()
                .filter_map(|node| self.member(node))
                .filter(|other| shared_entries(member, other) >= number)
                .find_map(|other| other.log.version_at(offset))
        })?;
        Some(LogEntryView {
            number,
            version: Arc::clone(version),
        })
    }

    /// Returns the beliefs of the monitor that runs on `node`, or `None` if there is no monitor.
    pub fn monitor_view(&self, node: NodeId) -> Option<MonitorView> {
        self.member(node)?.monitor.as_ref().map(Monitor::view)
    }
}

/// Returns the number of entries that two logs share.
fn shared_entries(one: &ReplicaSetMember, other: &ReplicaSetMember) -> u64 {
    let offset = one
        .lineage
        .common_offset(one.log.end(), &other.lineage, other.log.end());
    offset / ENTRY_BYTES
}
