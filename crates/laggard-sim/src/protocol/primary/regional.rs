//! What a member knows of the other regions.

use std::sync::Arc;

use crate::{
    action::{PrimaryPolicy, ReadConsistency},
    base::{NodeId, OperationId, OperationTable, SimTime},
    data::{KeyState, Version},
    protocol::{ClientRequest, EventKind},
};

use super::{ConnectionId, LogPosition, link::ConnectionState, member_context::MemberContext};

/// A member's state in a table with several regions. Only the leader of a region is connected to
/// other regions.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct RegionalState {
    /// The region of this member.
    pub(super) home: usize,
    /// For each region, the connection over which its writes arrive.
    pub(super) upstreams: Vec<UpstreamRegion>,
    /// For each region, the connection over which it receives this region's writes.
    pub(super) downstreams: Vec<Option<DownstreamRegion>>,
    /// For each region, the offset up to which a majority of its members has the shared log.
    pub(super) region_offsets: Vec<u64>,
    /// The offset up to which a majority of this region has the log. Only the leader knows it.
    pub(super) committed: u64,
    /// The commit point that this member last announced to its followers as their leader.
    pub(super) announced_commit: Option<u64>,
    /// The offset up to which every region is known to have the shared log.
    pub(super) global_offset: u64,
    /// The writes that some region may lack, oldest first. Kept only under bounded staleness.
    pub(super) unreplicated: Vec<UnreplicatedWrite>,
    /// Reads of the member's own clients.
    pub(super) pending_reads: OperationTable<RegionalRead>,
    /// Strong reads that wait until a majority confirms that this member still leads.
    pub(super) unconfirmed_reads: OperationTable<StrongRead>,
}

/// A write that another region may still lack.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct UnreplicatedWrite {
    /// The offset at which its entry ends.
    pub(super) end: u64,
    pub(super) written_at: SimTime,
}

/// A leader's connection to a region from which it receives writes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct UpstreamRegion {
    /// The index, within that region, of the member that is presumed to lead it.
    pub(super) contact: usize,
    pub(super) link: ConnectionState,
    /// The position up to which this region has the other's log, if that is known.
    pub(super) position: Option<LogPosition>,
    /// The offset that was acknowledged last.
    pub(super) acknowledged: u64,
    pub(super) last_heard: SimTime,
}

/// A leader's connection to a region to which it sends writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct DownstreamRegion {
    pub(super) node: NodeId,
    pub(super) connection: ConnectionId,
    /// The offset up to which the log was searched for writes to send.
    pub(super) scanned: u64,
    /// The offset that was sent last.
    pub(super) announced: u64,
}

impl RegionalState {
    /// Creates the state at the start of a run, when the leaders of all regions are connected and
    /// all members hold the same data.
    pub(super) fn new(me: NodeId, policy: &PrimaryPolicy) -> Self {
        let Some(regions) = &policy.regions else {
            return Self::default();
        };
        let mut state = Self {
            home: policy.group_index(me),
            ..Self::default()
        };
        let leads = policy.groups[state.home].initial_primary == me;
        for (region, group) in policy.groups.iter().enumerate() {
            let node = group.initial_primary;
            let contact = group.members.iter().position(|member| *member == node);
            let link = if leads && regions.feeds(region, state.home) {
                ConnectionState::Up { connection: 1 }
            } else {
                ConnectionState::Down
            };
            state.upstreams.push(UpstreamRegion {
                contact: contact.unwrap_or(0),
                link,
                position: leads.then(LogPosition::default),
                ..UpstreamRegion::default()
            });

            let sends_writes = leads && regions.feeds(state.home, region);
            let downstream = DownstreamRegion {
                node,
                connection: 1,
                scanned: 0,
                announced: 0,
            };
            state.downstreams.push(sends_writes.then_some(downstream));
            state.region_offsets.push(0);
        }
        state
    }

    pub(super) fn reset_connections(&mut self) {
        for upstream in &mut self.upstreams {
            upstream.link = ConnectionState::Down;
            upstream.position = None;
            upstream.acknowledged = 0;
        }
        self.downstreams.fill(None);
        self.region_offsets.fill(0);
    }

    pub(super) fn crash(&mut self) {
        self.reset_connections();
        self.pending_reads = OperationTable::default();
        self.unconfirmed_reads = OperationTable::default();
    }

    pub(super) fn abandon(&mut self, op: OperationId) {
        self.pending_reads.remove(op);
        self.unconfirmed_reads.remove(op);
    }
}

/// A read of a client that asked this member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct RegionalRead {
    pub(super) request: Arc<ClientRequest>,
    pub(super) level: ReadConsistency,
    /// The members to ask next, the last one first.
    pub(super) candidates: Vec<NodeId>,
    pub(super) answered: Vec<NodeId>,
    /// How many members must answer.
    pub(super) required: usize,
    pub(super) attempt: u32,
    /// The answer from the member with the longest log so far.
    pub(super) best: Option<MemberData>,
}

/// A member's answer to a read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct MemberData {
    pub(super) member: NodeId,
    pub(super) held: KeyState,
    /// The end of the member's log.
    pub(super) offset: u64,
}

/// A strong read at a leader.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct StrongRead {
    pub(super) request: Arc<ClientRequest>,
    pub(super) held: KeyState,
    /// The end of the log when the read began.
    pub(super) offset: u64,
    pub(super) confirmed_by: Vec<NodeId>,
}

/// Reports `version` as rejected if the stored one is newer. Returns true in that case.
pub(super) fn reject_outdated(version: &Version, ctx: &mut MemberContext) -> bool {
    let Some(winner) = ctx.store.held(version.key).versions().first() else {
        return false;
    };
    let is_outdated = version.last_write_order(winner).is_le();
    if is_outdated {
        let event = EventKind::Rejected {
            node: ctx.me,
            key: version.key,
            write: version.id,
            winner: winner.id,
            relation: version.relation(winner),
        };
        ctx.report(event);
    }
    is_outdated
}
