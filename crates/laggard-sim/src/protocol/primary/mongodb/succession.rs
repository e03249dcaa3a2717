//! Changes of the primary without a fault: a takeover by a member with a higher priority (MongoDB
//! rule 12), and the handoff of a primary that shuts down (MongoDB rule 6).

use std::cmp::Reverse;

use super::state::Shutdown;
use crate::{
    base::{NodeId, SimDuration},
    protocol::{
        Timer,
        primary::{
            MemberRole, MemberTimer, ReplicaSetMember, ReplicaSetMessage as Message,
            ReplicationEvent, member_context::MemberContext,
        },
    },
};

/// How long a primary that shuts down waits for a successor
/// (`shutdownTimeoutMillisForSignaledShutdown`).
const SHUTDOWN_TIMEOUT: SimDuration = SimDuration::secs(15);

impl ReplicaSetMember {
    /// Sets the takeover timer if `primary` has a lower priority than this member. The member waits
    /// one election timeout, and another for each member that is preferred to it.
    pub(super) fn schedule_takeover(&mut self, primary: NodeId, ctx: &mut MemberContext) {
        let policy = ctx.policy;
        let own = policy.priority(ctx.me);
        let is_preferred = own > policy.priority(primary) && self.has_usable_data();
        if !is_preferred || self.mongo.takeover_term.is_some() {
            return;
        }
        let Some(timeout) = self.election_timeout(ctx) else {
            return;
        };
        let rank = self
            .group
            .iter()
            .filter(|node| policy.priority(**node) > own)
            .count();
        self.mongo.takeover_term = Some(self.term);
        let delay = timeout * (rank as u64 + 1);
        ctx.set_timer(MemberTimer::Takeover, delay);
    }

    /// Stands for election if the primary against which the timer was set still leads. After a
    /// failed attempt, the next ping sets the timer again.
    pub(in crate::protocol::primary) fn try_takeover(&mut self, ctx: &mut MemberContext) {
        let is_same_primary = self.mongo.takeover_term.take() == Some(self.term);
        if is_same_primary && self.hears_primary(ctx) && self.has_usable_data() {
            self.challenge_primary(ctx);
        }
    }

    /// Returns true from the start of a delayed shutdown until the process ends.
    pub(crate) fn is_stopping(&self) -> bool {
        self.mongo.shutdown.is_some() || self.awaited_at_exit.is_some()
    }

    /// Hands over at once if a secondary has the whole log. Otherwise a primary waits for one,
    /// unless no member that could succeed it is running.
    pub(in crate::protocol::primary) fn begin_shutdown(&mut self, ctx: &mut MemberContext) {
        if !self.is_primary() || self.is_stopping() || self.appoint_successor(ctx) {
            return;
        }
        if self
            .others(ctx.me)
            .into_iter()
            .any(|node| may_succeed(node, ctx))
        {
            self.mongo.shutdown = Some(Shutdown::AwaitsSuccessor);
            ctx.emit(ReplicationEvent::AwaitsSuccessor);
            ctx.replica.set_timer(Timer::Exit, SHUTDOWN_TIMEOUT);
        }
    }

    /// Ends a delayed shutdown once there is a successor, or once this member has stepped down.
    pub(super) fn continue_shutdown(&mut self, ctx: &mut MemberContext) {
        if self.mongo.shutdown != Some(Shutdown::AwaitsSuccessor) {
            return;
        }
        if self.role != MemberRole::Primary || self.appoint_successor(ctx) {
            self.mongo.shutdown = Some(Shutdown::Exits);
            ctx.replica.set_timer(Timer::Exit, SimDuration::ZERO);
        }
    }

    /// Tells the preferred secondary among those with the whole log to stand for election. Returns
    /// false if there is none.
    fn appoint_successor(&self, ctx: &mut MemberContext) -> bool {
        let successor = self
            .followers
            .iter()
            .filter(|follower| follower.acked >= self.log.end())
            .map(|follower| follower.node)
            .filter(|node| may_succeed(*node, ctx) && self.is_in_contact(*node, ctx))
            .max_by_key(|node| (ctx.policy.priority(*node), Reverse(*node)));
        if let Some(successor) = successor {
            ctx.send(successor, Message::StepUp { term: self.term });
        }
        successor.is_some()
    }
}

fn may_succeed(node: NodeId, ctx: &MemberContext) -> bool {
    ctx.policy.priority(node) > 0 && ctx.is_believed_up(node)
}
