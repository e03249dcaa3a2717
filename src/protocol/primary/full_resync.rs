//! The primary's side of a full resync, for a replica that cannot continue from the backlog.
//!
//! ```text
//! Psync ── sync_delay ──► the copy begins ── sync_duration ──► Full
//!          one wait for all replicas         for each replica
//! ```
//!
//! `Full` contains the writes that the primary accepted during the copy. Only a new connection or a change of
//! role aborts a copy; a partition does not pause it.

use std::mem;

use crate::base::{NodeId, SimDuration};

use super::{
    ConnectionId, MemberTimer, ReplicaSetMember, ReplicaSetMessage, ReplicationEvent, link::RunningResync,
    member_context::MemberContext,
};

impl ReplicaSetMember {
    /// A replica needs all data. It repeats its request until it has them.
    pub(super) fn request_full_resync(
        &mut self,
        node: NodeId,
        session: ConnectionId,
        ctx: &mut MemberContext,
    ) {
        if self.running_resyncs.iter().any(|resync| resync.node == node) {
            return;
        }
        let is_first = self.awaiting_full_resync.is_empty();
        self.awaiting_full_resync.retain(|(waiting, _)| *waiting != node);
        self.awaiting_full_resync.push((node, session));
        if ctx.policy.sync_delay == SimDuration::ZERO {
            self.start_full_resyncs(ctx);
        } else if is_first {
            ctx.set_timer(MemberTimer::FullResync, ctx.policy.sync_delay);
        }
    }

    /// Begins a copy for each replica that waits.
    pub(super) fn start_full_resyncs(&mut self, ctx: &mut MemberContext) {
        let duration = ctx.policy.sync_duration;
        for (node, session) in mem::take(&mut self.awaiting_full_resync) {
            // The request has crossed the finished copy on its way, or a partition has dropped that copy.
            let is_copied = self.followers.iter().any(|it| (it.node, it.session) == (node, session));
            if is_copied || duration == SimDuration::ZERO {
                self.send_full_data(node, session, ctx);
            } else {
                self.followers.retain(|follower| follower.node != node);
                self.running_resyncs.push(RunningResync { node, session, since: ctx.now() });
                ctx.emit(ReplicationEvent::StartedFullResync { replica: node, duration });
                ctx.set_timer(MemberTimer::FullResyncDone, duration);
            }
        }
    }

    /// Sends the copies that are complete.
    pub(super) fn finish_full_resyncs(&mut self, ctx: &mut MemberContext) {
        for resync in mem::take(&mut self.running_resyncs) {
            if ctx.now().since(resync.since) >= ctx.policy.sync_duration {
                self.send_full_data(resync.node, resync.session, ctx);
            } else {
                self.running_resyncs.push(resync);
            }
        }
    }

    fn send_full_data(&mut self, node: NodeId, session: ConnectionId, ctx: &mut MemberContext) {
        let (data, offset, contents) = (self.data_set(), self.log.end(), ctx.store.versions());
        ctx.send(node, ReplicaSetMessage::Full { session, data, offset, contents });
        self.add_follower(node, session, 0, ctx);
    }
}
