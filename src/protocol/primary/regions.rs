//! Several replica sets that hold one table, each in its own region: DynamoDB with global tables, and Azure
//! Cosmos DB (SEMANTICS §5, §8; Elhemali et al., "Amazon DynamoDB", USENIX ATC 2022; Microsoft, "Consistency
//! levels in Azure Cosmos DB").
//!
//! ```text
//! message   the messages between regions
//! ship      writes from region to region
//! read      how fresh a read is, and what that takes
//! ```
//!
//! Inside a region a replica set with an elected leader acknowledges a write once a majority has it. The
//! documents of the services do not say how long an election takes, or which write wins if two stamps are
//! equal. Here the election is MongoDB's, and equal stamps are decided by the value and then by the replica,
//! in every region alike.

mod message;
mod read;
mod ship;

use std::sync::Arc;

use crate::{
    action::{ReadConsistency, RegionPolicy, StalenessBound},
    base::NodeId,
    protocol::{ClientRequest, OperationOutcome},
};

use super::{
    ConnectionId, MemberRole, ReplicaSetMember, ReplicaSetMessage, UpstreamStatus, log::ENTRY_BYTES,
    member_context::MemberContext,
};
pub use message::{LogPosition, RegionMessage};

impl ReplicaSetMember {
    /// Brings a request to the leader that accepts writes for this region: its own, or that of the write
    /// region.
    pub(super) fn send_to_writer(
        &mut self,
        request: &Arc<ClientRequest>,
        regions: &RegionPolicy,
        ctx: &mut MemberContext,
    ) {
        let Some(regional) = &self.regional else { return };
        match self.role {
            MemberRole::Primary if regions.accepts_writes(regional.home) => self.execute(request, ctx),
            MemberRole::Primary => self.relay(request, ctx),
            MemberRole::Replica { of: Some(leader) } => {
                ctx.send(leader, ReplicaSetMessage::Forward(Arc::clone(request)));
            }
            MemberRole::Replica { of: None } => {
                ctx.reply(request.op, OperationOutcome::NotPrimary { primary: None });
            }
        }
    }

    /// Forwards a request to the leader of the write region.
    pub(super) fn relay(&self, request: &Arc<ClientRequest>, ctx: &mut MemberContext) {
        let (Some(regional), Some(log)) = (&self.regional, ctx.one_log()) else { return };
        let to = ctx.policy.groups[log.write_region].members[regional.upstreams[log.write_region].contact];
        ctx.send_to_region(to, RegionMessage::Relay(Arc::clone(request)));
    }

    /// True if another region accepts the writes.
    pub(super) fn must_relay(&self, ctx: &MemberContext) -> bool {
        let home = self.regional.as_ref().map(|regional| regional.home);
        home.zip(ctx.one_log()).is_some_and(|(home, log)| log.write_region != home)
    }

    pub(super) fn on_region_message(
        &mut self,
        from: NodeId,
        message: &RegionMessage,
        ctx: &mut MemberContext,
    ) {
        match message {
            RegionMessage::Resync { session, have } => self.on_region_resync(from, *session, *have, ctx),
            RegionMessage::NotLeader { session, leader } => self.on_not_leader(from, *session, *leader, ctx),
            RegionMessage::Writes { session, start, end, writes } => {
                self.on_region_writes(from, *session, (*start, *end), writes, ctx);
            }
            RegionMessage::Ack { session, offset, .. } => self.on_region_ack(from, *session, *offset, ctx),
            RegionMessage::Ping { session, offset, .. } => self.on_region_ping(from, *session, *offset, ctx),
            RegionMessage::GlobalOffset { offset } => self.on_global_offset(*offset, ctx),
            RegionMessage::Read { op, key, .. } => {
                let everywhere = self.regional.as_ref().map_or(0, |regional| regional.global_offset);
                let (op, held, offset) = (*op, ctx.store.held(*key).clone(), self.log.end());
                ctx.send_to_region(from, RegionMessage::ReadReply { op, held, offset, everywhere });
            }
            RegionMessage::ReadReply { op, held, offset, everywhere } => {
                self.on_global_offset(*everywhere, ctx);
                self.on_read_reply(from, *op, (held, *offset), ctx);
            }
            RegionMessage::ConfirmLeader { op, term } => {
                if self.term == *term && self.follows(from) {
                    ctx.send_to_region(from, RegionMessage::LeaderConfirmed { op: *op, term: *term });
                }
            }
            RegionMessage::LeaderConfirmed { op, term } => self.on_leader_confirmed(from, *op, *term, ctx),
            RegionMessage::Relay(request) => self.on_forward(request, ctx),
        }
    }

    /// The region that would fall behind further than the bound allows, by number of writes or by time. Until
    /// it has caught up, the write region refuses writes.
    pub(super) fn throttled_by(&self, ctx: &MemberContext) -> Option<usize> {
        let (regional, log) = (self.regional.as_ref()?, ctx.one_log()?);
        if log.level != ReadConsistency::Bounded {
            return None;
        }
        let StalenessBound { versions, time } = log.bound;
        let missing = |reached: u64| self.log.end().saturating_sub(reached) / ENTRY_BYTES;
        let is_late = regional.unreplicated.first().is_some_and(|(_, at)| ctx.now().since(*at) >= time);
        let is_behind = |(region, reached): &(usize, &u64)| {
            let missing = missing(**reached);
            *region != log.write_region && missing > 0 && (missing >= versions || is_late)
        };
        regional.region_offsets.iter().enumerate().find(is_behind).map(|(region, _)| region)
    }

    /// Records since when other regions lack the write that was just appended.
    pub(super) fn track_unreplicated(&mut self, ctx: &MemberContext) {
        if let (Some(regional), Some(log)) = (&mut self.regional, ctx.one_log())
            && log.level == ReadConsistency::Bounded
            && ctx.policy.groups.len() > 1
        {
            regional.unreplicated.push((self.log.end(), ctx.now()));
        }
    }

    /// True if the write that ends at `offset` is in as many regions as its client may expect: in all if the
    /// account is strong.
    pub(super) fn is_replicated_enough(&self, offset: u64, ctx: &MemberContext) -> bool {
        let (Some(regional), Some(log)) = (&self.regional, ctx.one_log()) else { return true };
        log.level != ReadConsistency::Strong || regional.global_offset >= offset
    }

    /// The connections of this member's region to others, if it leads the region.
    pub fn upstreams<'a>(&'a self, regions: &'a RegionPolicy) -> impl Iterator<Item = UpstreamStatus> + 'a {
        let regional = self.regional.as_ref().filter(|_| self.is_primary()).into_iter();
        let upstreams = regional.flat_map(|regional| {
            regional.upstreams.iter().enumerate().filter(|(region, _)| regions.feeds(*region, regional.home))
        });
        upstreams.map(|(region, upstream)| {
            let offset = upstream.position.map(|position| position.offset);
            UpstreamStatus { region, link: upstream.link.state(), offset }
        })
    }

    /// True if the member would handle writes of `region` on `session`.
    pub fn accepts_writes_from(&self, region: usize, session: ConnectionId) -> bool {
        let upstream = self.regional.as_ref().and_then(|regional| regional.upstreams.get(region));
        upstream.is_some_and(|upstream| upstream.link.has_session(session))
    }
}
