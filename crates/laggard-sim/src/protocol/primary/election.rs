//! Members that elect their primary themselves (MongoDB's protocol version 1, which is Raft's election).
//!
//! A member that has heard of no primary for the election timeout, and up to 15 % more by chance, first asks
//! whether the others would elect it (`settings.electionTimeoutMillis`, 10 s; the dry run). Only then does it
//! stand in a new term. So a member that was cut off deposes no primary on its return. Each member votes once
//! in a term, and only for a candidate with a log that goes at least as far as its own. A new primary writes
//! a no-op in its term, so its log goes further at once. A majority of votes makes a primary: so a write that
//! a majority has is in the log of every later primary (Ongaro & Ousterhout 2014, §5.4). A primary that shuts
//! down cleanly lets another member stand at once. MongoDB's waits for one to catch up first; here the order
//! follows the last write.
//!
//! With `pre_vote: false` a member stands at once. Its new term deposes the primary as soon as any member passes
//! it on, also if the candidate cannot win (Ongaro 2014, §9.6).
//!
//! Simplified: the primary's pings are the only heartbeats, and of the priorities only 0 counts.

use std::cmp::Reverse;

use crate::{
    action::{FailoverMode, majority},
    base::{NodeId, RandomPurpose, SimDuration},
};

use super::{
    ElectionKind, MemberRole, MemberTimer, PromotionCause, ReplicaSetMember,
    ReplicaSetMessage as Message, ReplicationEvent, link::ConnectionState,
    member_context::MemberContext,
};

impl ReplicaSetMember {
    pub(super) fn note_primary_alive(&mut self, ctx: &MemberContext) {
        self.election.last_heard = ctx.now();
        self.election.pre_votes = None;
    }

    /// `None` if members do not elect their primary.
    fn election_timeout(&self, ctx: &MemberContext) -> Option<SimDuration> {
        let FailoverMode::Members { timeout } = ctx.policy.failover else {
            return None;
        };
        // MongoDB: replElectionTimeoutOffsetLimitFraction, 0.15.
        let offset = ctx
            .draws(RandomPurpose::ElectionDelay, self.term)
            .below(timeout.0 * 15 / 100);
        Some(SimDuration(timeout.0 + offset))
    }

    pub(super) fn start_election_timer(&mut self, ctx: &mut MemberContext) {
        self.election.votes = None;
        self.election.last_heard = ctx.now();
        if let Some(timeout) = self.election_timeout(ctx) {
            ctx.set_timer(MemberTimer::Election, timeout);
        }
    }

    /// Stands for election if no primary has been heard of for the timeout. Sets the timer again in any case.
    pub(super) fn check_election_timeout(&mut self, ctx: &mut MemberContext) {
        let Some(timeout) = self.election_timeout(ctx) else {
            return;
        };
        let silent = ctx.now().since(self.election.last_heard);
        let after = if self.is_primary() {
            timeout
        } else if silent < timeout {
            SimDuration(timeout.0 - silent.0)
        } else {
            match ctx.policy.priority(ctx.me) {
                0 => {}
                _ if ctx.policy.pre_vote => self.start_pre_vote(ctx),
                _ => self.start_election(ctx),
            }
            self.election_timeout(ctx).unwrap_or(timeout)
        };
        ctx.set_timer(MemberTimer::Election, after);
    }

    /// Asks the others whether they would elect this member. No new term begins.
    fn start_pre_vote(&mut self, ctx: &mut MemberContext) {
        self.election.last_heard = ctx.now();
        self.election.pre_vote_round += 1;
        self.election.pre_votes = Some((self.term, vec![ctx.me]));
        self.request_votes(ElectionKind::PreVote(self.election.pre_vote_round), ctx);
    }

    /// Asks the others. In a set of one, the own vote is enough.
    fn request_votes(&mut self, kind: ElectionKind, ctx: &mut MemberContext) {
        let term = self.term;
        let last = self.lineage.last_entry(self.log.end());
        for to in self.others(ctx.me) {
            ctx.send(
                to,
                Message::RequestVote {
                    term,
                    last,
                    from: kind,
                },
            );
        }
        self.check_majority(kind, ctx);
    }

    fn start_election(&mut self, ctx: &mut MemberContext) {
        self.election.pre_votes = None;
        self.term += 1;
        let term = self.term;
        self.election.voted_term = term;
        self.election.last_heard = ctx.now();
        self.election.votes = Some((term, vec![ctx.me]));
        self.role = MemberRole::Replica { of: None };
        self.upstream = ConnectionState::Down;
        ctx.emit(ReplicationEvent::StartedElection { term });
        self.request_votes(ElectionKind::Member, ctx);
    }

    /// A primary shuts down: lets the member with the longest log stand now, and not after the election
    /// timeout (MongoDB's election handoff).
    pub(super) fn hand_off(&self, ctx: &mut MemberContext) {
        if !self.is_primary() || !matches!(ctx.policy.failover, FailoverMode::Members { .. }) {
            return;
        }
        let is_eligible = |node| ctx.policy.priority(node) > 0 && ctx.is_believed_up(node);
        let successors = self
            .followers
            .iter()
            .filter(|follower| is_eligible(follower.node));
        let successor = successors.max_by_key(|follower| (follower.acked, Reverse(follower.node)));
        if let Some(successor) = successor {
            ctx.send(successor.node, Message::StepUp { term: self.term });
        }
    }

    /// Handles requests for votes, votes, and the handoff of a primary that shuts down.
    pub(super) fn on_election_message(
        &mut self,
        from: NodeId,
        message: &Message,
        ctx: &mut MemberContext,
    ) {
        match *message {
            Message::RequestVote {
                term,
                last,
                from: kind,
            } => {
                self.enter_term(term, ctx);
                let is_eligible =
                    term == self.term && last >= self.lineage.last_entry(self.log.end());
                let is_granted =
                    is_eligible && (kind != ElectionKind::Member || self.cast_vote(ctx));
                ctx.send(
                    from,
                    Message::Vote {
                        term: self.term,
                        is_granted,
                        from: kind,
                    },
                );
            }
            Message::Vote {
                term,
                is_granted,
                from: kind,
            } => {
                self.enter_term(term, ctx);
                if is_granted {
                    self.count_vote(from, term, kind, ctx);
                }
            }
            Message::StepUp { term } if term == self.term && !self.is_primary() => {
                self.start_election(ctx);
            }
            _ => {}
        }
    }

    /// Spends the member's one vote of this term. Returns false if it has none to give.
    fn cast_vote(&mut self, ctx: &MemberContext) -> bool {
        let has_vote = self.election.voted_term < self.term && !self.is_primary();
        if has_vote {
            self.election.voted_term = self.term;
            self.election.last_heard = ctx.now();
        }
        has_vote
    }

    /// Another member would elect this one, or has voted for it.
    fn count_vote(&mut self, from: NodeId, term: u64, kind: ElectionKind, ctx: &mut MemberContext) {
        let votes = match kind {
            ElectionKind::PreVote(round) if round != self.election.pre_vote_round => return,
            ElectionKind::PreVote(_) => &mut self.election.pre_votes,
            ElectionKind::Member | ElectionKind::Monitor => &mut self.election.votes,
        };
        let Some((_, votes)) = votes.as_mut().filter(|(asked, _)| *asked == term) else {
            return;
        };
        if !votes.contains(&from) {
            votes.push(from);
            self.check_majority(kind, ctx);
        }
    }

    /// A majority of pre-votes starts an election, and a majority of votes makes this member primary.
    fn check_majority(&mut self, kind: ElectionKind, ctx: &mut MemberContext) {
        let is_pre_vote = matches!(kind, ElectionKind::PreVote(_));
        let votes = if is_pre_vote {
            &self.election.pre_votes
        } else {
            &self.election.votes
        };
        let Some((term, votes)) = votes else { return };
        if self.is_primary() || *term != self.term || votes.len() < majority(self.group.len()) {
            return;
        }
        if is_pre_vote {
            return self.start_election(ctx);
        }
        self.election.votes = None;
        self.become_primary(self.term, PromotionCause::Elected, ctx);
        self.ping(ctx);
    }

    /// If a later term has begun, a primary of an earlier one steps down.
    fn enter_term(&mut self, term: u64, ctx: &mut MemberContext) {
        if term <= self.term {
            return;
        }
        let was_primary = self.is_primary();
        self.term = term;
        self.election.votes = None;
        self.election.pre_votes = None;
        if was_primary {
            self.follow(None, term, ctx);
        } else {
            // The term of the earlier primary is over: this member must not accept its writes any more.
            self.role = MemberRole::Replica { of: None };
            self.upstream = ConnectionState::Down;
        }
    }
}
