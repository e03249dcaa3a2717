//! Promotions without an election: by a monitor, or by an administrator in one of three ways
//! (`docs/redis.md#promotion`).

use crate::{
    action::{FailoverMode, PromotionMethod},
    base::NodeId,
};

use super::{
    MemberRole, PromotionCause, ReplicaSetMember, ReplicaSetMessage, member_context::MemberContext,
    replica::Handover,
};

impl ReplicaSetMember {
    /// Promotes this member on the order of an administrator.
    pub(super) fn promote(&mut self, how: PromotionMethod, ctx: &mut MemberContext) {
        if let FailoverMode::Members { .. } = ctx.policy.failover {
            return self.challenge_primary(ctx);
        }
        let is_monitored = matches!(ctx.policy.failover, FailoverMode::Monitors(_));
        match (how, self.role) {
            (PromotionMethod::Failover, MemberRole::Replica { of: Some(primary) }) => {
                ctx.send(primary, ReplicaSetMessage::TakeOver { term: self.term });
            }
            // The monitors do not notice. They keep their term, and with it the old primary.
            (PromotionMethod::Hand, _) if is_monitored => {
                self.become_primary(self.term, PromotionCause::Promoted, ctx);
            }
            (PromotionMethod::Sentinel, _) => {
                self.become_primary(self.term + 1, PromotionCause::FailedOver, ctx);
            }
            // The others learn of the new term from this member's pings, unless they need `REPLICAOF`.
            (PromotionMethod::Hand | PromotionMethod::Failover, _) => {
                self.term += 1;
                self.election.voted_term = self.term;
                self.become_primary(self.term, PromotionCause::Promoted, ctx);
            }
        }
    }

    /// Promotes this member on the order of a monitor.
    pub(super) fn on_promote(&mut self, term: u64, ctx: &mut MemberContext) {
        if term > self.term {
            self.become_primary(term, PromotionCause::FailedOver, ctx);
        }
    }

    /// Follows `primary` on the order of a monitor.
    pub(super) fn on_follow(&mut self, term: u64, primary: NodeId, ctx: &mut MemberContext) {
        if term >= self.term && primary != ctx.me {
            // A former primary's offset includes its pings and the monitors' messages, so its log
            // is no longer a prefix of any other member's log.
            self.identity.has_unshared_offset |= self.is_primary();
            self.follow(Some(primary), term, ctx);
        }
    }

    /// Begins a planned handover to `from`. The primary pauses new writes until that replica has
    /// acknowledged the whole log.
    pub(super) fn on_take_over(&mut self, from: NodeId, ctx: &mut MemberContext) {
        if self.is_primary() && self.handover.is_none() {
            self.handover = Some(Box::new(Handover {
                to: from,
                paused: Vec::new(),
            }));
            self.finish_handover(ctx);
        }
    }

    /// Becomes primary in `term`, if `from` is this replica's primary and has stepped down for it.
    pub(super) fn succeed(&mut self, from: NodeId, term: u64, ctx: &mut MemberContext) {
        if self.follows(from) && term > self.term {
            self.become_primary(term, PromotionCause::TookOver, ctx);
        }
    }

    /// Returns the term that this member reports to monitors. The term of a successor that has not
    /// answered may never have begun.
    pub(super) fn confirmed_term(&self) -> u64 {
        self.term - u64::from(self.awaits_successor)
    }

    /// Ends the handover once the successor has the whole log, or has disconnected. The writes that
    /// waited go to the new primary.
    pub(super) fn finish_handover(&mut self, ctx: &mut MemberContext) {
        let Some(to) = self.handover.as_ref().map(|handover| handover.to) else {
            return;
        };
        let successor = self.follower(to);
        if let Some(successor) = successor {
            if successor.acked < self.log.end() {
                return;
            }
            let term = self.term + 1;
            ctx.send(to, ReplicaSetMessage::HandOver { term });
            self.follow(Some(to), term, ctx);
            // That message may be dropped, so each later attempt to connect repeats it.
            self.awaits_successor = true;
        }

        let Some(handover) = self.handover.take() else {
            return;
        };
        for request in handover.paused {
            if request.client == ctx.me {
                self.route(&request, ctx);
            } else {
                self.on_forward(&request, ctx);
            }
        }
    }
}
