//! The primary's side of a full resync, for a replica that cannot continue from the backlog.
//!
//! ```text
//! Psync ── sync_delay ──► the copy begins ── sync_duration ──► Resync
//!          one wait for all replicas         for each replica
//! ```
//!
//! The answer contains the writes that the primary accepted during the copy. Only a new connection
//! or a change of role aborts a copy; a partition does not pause it.

use std::mem;

use crate::base::SimDuration;

use super::{
    MemberTimer, ReplicaSetMember, ReplicaSetMessage, ReplicationEvent, Resync, ResyncAnswer,
    link::PeerLink, member_context::MemberContext, replica::RunningResync,
};

impl ReplicaSetMember {
    /// Queues a full resync for a replica. The replica repeats its request until it has the data.
    pub(super) fn request_full_resync(&mut self, link: PeerLink, ctx: &mut MemberContext) {
        if self
            .running_resyncs
            .iter()
            .any(|resync| resync.link.node == link.node)
        {
            return;
        }

        let is_first = self.awaiting_full_resync.is_empty();
        self.awaiting_full_resync
            .retain(|waiting| waiting.node != link.node);
        self.awaiting_full_resync.push(link);
        if ctx.policy.sync_delay == SimDuration::ZERO {
            self.start_full_resyncs(ctx);
        } else if is_first {
            ctx.set_timer(MemberTimer::FullResync, ctx.policy.sync_delay);
        }
    }

    /// Begins a copy for each replica that waits.
    pub(super) fn start_full_resyncs(&mut self, ctx: &mut MemberContext) {
        let duration = ctx.policy.sync_duration;
        for link in mem::take(&mut self.awaiting_full_resync) {
            // A follower on this connection has been sent its copy, which is in flight or was
            // dropped.
            let is_copied = self
                .followers
                .iter()
                .any(|follower| follower.link() == link);
            if is_copied || duration == SimDuration::ZERO {
                self.send_full_data(link, ctx);
            } else {
                self.followers.retain(|follower| follower.node != link.node);
                self.running_resyncs.push(RunningResync {
                    link,
                    since: ctx.now(),
                });
                ctx.emit(ReplicationEvent::StartedFullResync {
                    replica: link.node,
                    duration,
                });
                ctx.set_timer(MemberTimer::FullResyncDone, duration);
            }
        }
    }

    /// Sends the copies that are complete.
    pub(super) fn finish_full_resyncs(&mut self, ctx: &mut MemberContext) {
        for resync in mem::take(&mut self.running_resyncs) {
            if ctx.now().since(resync.since) >= ctx.policy.sync_duration {
                self.send_full_data(resync.link, ctx);
            } else {
                self.running_resyncs.push(resync);
            }
        }
    }

    fn send_full_data(&mut self, link: PeerLink, ctx: &mut MemberContext) {
        let answer = ResyncAnswer {
            how: Resync::Full,
            data: self.data_set(),
            versions: ctx.store.versions(),
        };
        let message = ReplicaSetMessage::Resync {
            session: link.session,
            answer,
        };
        ctx.send(link.node, message);
        self.add_follower(link, 0, ctx);
    }
}
