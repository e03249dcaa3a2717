//! What a member knows of the other regions.

use std::sync::Arc;

use crate::{
    action::{PrimaryPolicy, ReadConsistency},
    base::{NodeId, OperationId, OperationTable, SimTime},
    data::{KeyState, Version},
    protocol::{ClientRequest, EventKind},
};

use super::{ConnectionId, LogPosition, link::ConnectionState, member_context::MemberContext};

/// Only the leader of a region is connected to other regions.
#[derive(Debug, Clone, Default)]
pub(super) struct RegionalState {
    /// The region of this member.
    pub(super) home: usize,
    /// By region: the connection over which its writes come.
    pub(super) upstreams: Vec<UpstreamRegion>,
    /// By region: the connection over which it takes this region's writes.
    pub(super) downstreams: Vec<Option<DownstreamRegion>>,
    /// By region: the offset up to which a majority of it has the one log.
    pub(super) region_offsets: Vec<u64>,
    /// The offset up to which a majority of the own region has its log. Only the leader knows it.
    pub(super) committed: u64,
    /// The offset up to which every region is known to have the one log.
    pub(super) global_offset: u64,
    /// Where staleness is bounded: the ends of entries that some region may lack, and since when.
    pub(super) unreplicated: Vec<(u64, SimTime)>,
    /// Reads of the member's own clients.
    pub(super) pending_reads: OperationTable<RegionalRead>,
    /// Strong reads that wait until a majority confirms that this member still leads.
    pub(super) unconfirmed_reads: OperationTable<StrongRead>,
}

#[derive(Debug, Clone, Default)]
pub(super) struct UpstreamRegion {
    /// The member that is asked, by index in that region.
    pub(super) contact: usize,
    pub(super) link: ConnectionState,
    /// The position up to which this region has the other's log; `None`: unknown.
    pub(super) position: Option<LogPosition>,
    /// The offset that was acknowledged last.
    pub(super) acknowledged: u64,
    pub(super) last_heard: SimTime,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct DownstreamRegion {
    pub(super) node: NodeId,
    pub(super) session: ConnectionId,
    /// The offset up to which the log was searched for writes to send.
    pub(super) scanned: u64,
    /// The offset that was sent last.
    pub(super) announced: u64,
}

impl RegionalState {
    /// At the start of a run the leaders of all regions are connected to each other, and all members hold the
    /// same.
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
            let mut upstream = UpstreamRegion::default();
            upstream.contact = group
                .members
                .iter()
                .position(|member| *member == node)
                .unwrap_or(0);
            upstream.position = leads.then(LogPosition::default);
            if leads && regions.feeds(region, state.home) {
                upstream.link = ConnectionState::Up { session: 1 };
            }
            state.upstreams.push(upstream);
            let downstream = DownstreamRegion {
                node,
                session: 1,
                scanned: 0,
                announced: 0,
            };
            state
                .downstreams
                .push((leads && regions.feeds(state.home, region)).then_some(downstream));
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
#[derive(Debug, Clone)]
pub(super) struct RegionalRead {
    pub(super) request: Arc<ClientRequest>,
    pub(super) level: ReadConsistency,
    /// The members to ask next, the last one first.
    pub(super) candidates: Vec<NodeId>,
    pub(super) answered: Vec<NodeId>,
    /// How many members must answer.
    pub(super) required: usize,
    pub(super) attempt: u32,
    /// The best answer so far, by the length of the member's log: the end of that log, and the data.
    pub(super) best: Option<(u64, KeyState)>,
}

/// A strong read at a leader.
#[derive(Debug, Clone)]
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
        let (node, winner, relation) = (ctx.me, winner.id, version.relation(winner));
        ctx.report(EventKind::Rejected {
            node,
            key: version.key,
            write: version.id,
            winner,
            relation,
        });
    }
    is_outdated
}
