//! The primary's side of a full resync, for a replica that cannot continue from the backlog.
//!
//! ```text
//! Psync ── sync_delay ──► the copy begins ── sync_duration ──► Resync
//!          one wait for all replicas         for each replica
//! ```
//!
//! The answer contains the writes that the primary accepted during the copy. Only a new connection
//! or a change of role aborts a copy; a partition does not pause it.
//!
//! A Redis replica answers reads from its old data until the copy begins, and refuses them while it
//! loads the copy. The model does not tell the transfer from the loading, so the replica refuses
//! reads for the whole `sync_duration`.

use std::mem;

use crate::{action::FailoverMode, base::SimDuration};

use super::{
    MemberTimer, ReplicaSetMember, ReplicaSetMessage, ReplicationEvent, Resync, ResyncAnswer,
    link::{ConnectionState, PeerLink},
    member_context::MemberContext,
    replica::{IncomingCopy, RunningResync},
};

impl ReplicaSetMember {
    /// Queues a full resync for a replica. The replica repeats its request until it has the data.
    pub(super) fn request_full_resync(&mut self, link: PeerLink, ctx: &mut MemberContext) {
        if self.has_crossed_copy(link, ctx) {
            return;
        }
        let running = self
            .running_resyncs
            .iter()
            .find(|resync| resync.link.node == link.node);
        if let Some(resync) = running {
            // The first announcement may have been dropped.
            let elapsed = ctx.now().since(resync.since);
            let remaining = ctx.policy.sync_duration.saturating_sub(elapsed);
            return announce_copy(link, remaining, ctx);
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

    /// Returns true if a request that arrives now on `link` was sent while its copy was in flight.
    /// Only a later request shows that the copy was dropped.
    fn has_crossed_copy(&self, link: PeerLink, ctx: &MemberContext) -> bool {
        let round_trip = ctx.inputs.network.slow_round_trip(ctx.me, link.node);
        self.followers.iter().any(|follower| {
            // Until the first acknowledgement, `last_heard` is the time at which the copy was sent.
            follower.link() == Some(link)
                && !follower.has_acked
                && ctx.now().since(follower.last_heard) <= round_trip
        })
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
                .any(|follower| follower.link() == Some(link));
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
                announce_copy(link, duration, ctx);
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

    /// Records that the primary is sending a full copy over `link`.
    pub(super) fn on_copying(
        &mut self,
        link: PeerLink,
        remaining: SimDuration,
        ctx: &MemberContext,
    ) {
        let connection = link.connection;
        if self.follows(link.node) && self.upstream == (ConnectionState::Connecting { connection })
        {
            self.incoming_copy = Some(IncomingCopy {
                connection,
                overdue_at: ctx.now() + remaining + ctx.policy.ack_every,
            });
        }
    }

    /// Returns true while this replica loads a full copy.
    pub(super) fn is_loading(&self, ctx: &MemberContext) -> bool {
        self.incoming_copy.is_some_and(
            |IncomingCopy {
                 connection,
                 overdue_at,
             }| {
                self.upstream == (ConnectionState::Connecting { connection })
                    && ctx.now() < overdue_at
            },
        )
    }

    fn send_full_data(&mut self, link: PeerLink, ctx: &mut MemberContext) {
        let answer = ResyncAnswer {
            how: Resync::Full,
            data: self.data_set(),
            versions: ctx.store.versions(),
        };
        let message = ReplicaSetMessage::Resync {
            connection: link.connection,
            answer,
        };
        ctx.send(link.node, message);
        self.add_follower(link.node, Some(link.connection), 0, ctx);
    }
}

/// Tells a replica that its copy is under way. This rule is Redis's, so it does not apply to
/// members that elect their primary.
fn announce_copy(link: PeerLink, remaining: SimDuration, ctx: &mut MemberContext) {
    if !matches!(ctx.policy.failover, FailoverMode::Members { .. }) {
        let connection = link.connection;
        ctx.send(
            link.node,
            ReplicaSetMessage::Copying {
                connection,
                remaining,
            },
        );
    }
}
