//! Quiescence of a replica set: first by proof, then by a look ahead.
//!
//! ```text
//! all members that can talk to each other
//!   hold the same                               settled: changes of role change no data
//! no member that leads, or could be elected,
//!   can talk to one that holds other data       settled: partitions stay, and so do majorities
//! a copy of the run changes data                not settled
//! … or still reconnects or holds elections      not settled: the next attempt may end differently
//! … or has done neither for long                settled
//! ```
//!
//! Only the last line is no proof. It applies if a member could be elected that has data for another, and for
//! half of the look ahead (with elections by members, 32 election timeouts) no member has stood for election,
//! become primary or stepped down. Besides, no link may lose messages, or delay one in a million for as long
//! as silence must last. So it cannot foresee an election that rarer chance brings about.

use crate::{
    action::{FailoverMode, majority},
    base::{NodeId, Probability, SimDuration, SimTime},
    protocol::{
        ProtocolMessage,
        primary::{ConnectionState, MemberRole, ReplicaSetMember, ReplicaSetMessage, ReplicationEvent},
    },
    sim::{EventKind, Fact, Simulation},
};

/// True if no member's data can change any more without a new command.
pub(crate) fn settled(run: &Simulation) -> bool {
    run.connected_members_agree() || !run.data_may_spread() || run.stays_settled()
}

impl Simulation {
    fn can_talk(&self, a: NodeId, b: NodeId) -> bool {
        self.reaches(a, b) && self.reaches(b, a)
    }

    fn are_in_same_group(&self, a: NodeId, b: NodeId) -> bool {
        self.member(a).is_some_and(|member| member.group().contains(&b))
    }

    fn have_same_data(&self, a: NodeId, b: NodeId) -> bool {
        (!self.are_in_same_group(a, b) || self.behind(a, b) == Some(0)) && !self.differ(a, b)
    }

    fn members_up(&self) -> impl Iterator<Item = NodeId> {
        self.node_ids().filter(|node| self.is_up(*node))
    }

    fn connected_members_agree(&self) -> bool {
        let one_table = self.settings().regions().is_some();
        let concerns = |a, b| (one_table || self.are_in_same_group(a, b)) && self.can_talk(a, b);
        self.members_up()
            .all(|a| self.members_up().all(|b| a >= b || !concerns(a, b) || self.have_same_data(a, b)))
    }

    /// True if a member that leads, or could come to lead while all logs stay as they are, can talk to one
    /// that would take data from it.
    fn data_may_spread(&self) -> bool {
        let takes = |receiver, source| {
            self.are_in_same_group(receiver, source)
                || self.settings().regions().is_some() && self.may_lead(receiver)
        };
        self.members_up().filter(|source| self.may_lead(*source)).any(|source| {
            self.members_up().any(|receiver| {
                receiver != source
                    && self.can_talk(source, receiver)
                    && !self.have_same_data(source, receiver)
                    && takes(receiver, source)
            })
        })
    }

    /// True if this member, which is up, believes that it is primary, or may become so without a command
    /// while all logs stay as they are.
    fn may_lead(&self, node: NodeId) -> bool {
        let (Some(policy), Some(state)) = (self.settings().primary(), self.member_state(node)) else {
            return false;
        };
        if state.role == MemberRole::Primary {
            return true;
        }
        match &policy.failover {
            FailoverMode::Manual => false,
            // A member can only be promoted if a monitor reaches it.
            FailoverMode::Monitors(monitors) => {
                policy.priority(node) > 0
                    && monitors.nodes.iter().any(|monitor| *monitor == node || self.can_reach(*monitor, node))
            }
            FailoverMode::Members { .. } => policy.priority(node) > 0 && self.may_win(node),
        }
    }

    /// True if a majority can talk to this member and so may vote for it, or has done so. A short log does
    /// not exclude it: it may come to follow a primary with a later term, which counts for more than the
    /// writes of others.
    fn may_win(&self, node: NodeId) -> bool {
        let Some(member) = self.member(node) else { return false };
        let is_vote = |body: &ProtocolMessage| {
            matches!(body, ProtocolMessage::Primary(body)
                if matches!(**body, ReplicaSetMessage::Vote { is_granted: true, .. }))
        };
        let has_sent_vote = |from: NodeId| {
            let mut arrivals = self.arrivals().map(|(_, message)| message);
            arrivals.any(|it| (it.from, it.to) == (from, node) && is_vote(&it.body))
        };
        let votes = |voter: &NodeId| {
            *voter == node
                || member.votes().contains(voter)
                || has_sent_vote(*voter)
                || self.is_up(*voter) && self.can_talk(node, *voter)
        };
        let group = member.group();
        group.iter().filter(|voter| votes(voter)).count() >= majority(group.len())
    }

    /// True if a copy of the run changes no data up to the horizon, and has come to rest by then. Attempts
    /// that still continue may end differently some day.
    fn stays_settled(&self) -> bool {
        // The answer is known without the look ahead, which takes long where messages do.
        if self.depends_on_chance() {
            return false;
        }
        let horizon = self.horizon();
        let mut future = self.clone();
        let mut last_try = None;
        let changed = future.runs_until(horizon, |future, fact| {
            if future.is_election_step(fact) {
                last_try = Some(fact.at.at);
            }
            fact.kind.changes_data()
        });
        let half = SimTime(self.position().at.0.midpoint(horizon.0));
        let rests = last_try.is_none_or(|at| at < half) && !future.election_is_pending();
        !changed && rests && !future.resync_is_pending()
    }

    /// True if this is a step of an election that reaches another member.
    fn is_election_step(&self, fact: &Fact) -> bool {
        let EventKind::Replication { node, news } = &fact.kind else { return false };
        match news {
            ReplicationEvent::StartedElection { .. } => {
                let hears = |other: &NodeId| other != node && self.can_reach(*node, *other);
                self.member(*node).is_some_and(|member| member.group().iter().any(hears))
            }
            ReplicationEvent::BecamePrimary { .. }
            | ReplicationEvent::BecameReplica { .. }
            | ReplicationEvent::Authorised { .. }
            | ReplicationEvent::NoCandidate { .. } => true,
            ReplicationEvent::Resynced { .. }
            | ReplicationEvent::StartedFullResync { .. }
            | ReplicationEvent::RegionResynced { .. }
            | ReplicationEvent::Suspected { .. }
            | ReplicationEvent::Trusted { .. }
            | ReplicationEvent::AgreedDown { .. }
            | ReplicationEvent::Saved { .. } => false,
        }
    }

    /// True if a member that can reach others still asks for votes.
    fn election_is_pending(&self) -> bool {
        self.members_up().any(|node| {
            let hears = |other: &NodeId| *other != node && self.can_reach(node, *other);
            self.member(node)
                .is_some_and(|member| member.asks_for_votes() && member.group().iter().any(hears))
        })
    }

    /// True if a member can talk to the primary that it follows, and holds other data.
    fn resync_is_pending(&self) -> bool {
        self.members_up().any(|node| {
            let primary = self.follows(node).filter(|primary| self.primaries().any(|p| p == *primary));
            primary.is_some_and(|primary| self.can_talk(node, primary) && !self.have_same_data(node, primary))
        })
    }

    /// True if a link may lose or delay messages so that chance decides about a failover.
    fn depends_on_chance(&self) -> bool {
        let silence = match self.settings().primary().map(|policy| &policy.failover) {
            None | Some(FailoverMode::Manual) => return false,
            Some(FailoverMode::Members { timeout }) => *timeout,
            Some(FailoverMode::Monitors(monitors)) => monitors.down_after,
        };
        let fails = |a: NodeId, b: NodeId| {
            let loss = self.network().profile(a, b).loss;
            loss != Probability::NEVER && loss != Probability::ALWAYS
                || self.network().tail_latency(a, b) >= silence
        };
        self.members_up().any(|a| self.members_up().any(|b| a != b && fails(a, b)))
    }

    /// Runs until `is_meant` accepts a fact, or until `horizon`. Returns true if it accepted one.
    fn runs_until(&mut self, horizon: SimTime, mut is_meant: impl FnMut(&Self, &Fact) -> bool) -> bool {
        let mut facts: Vec<Fact> = Vec::new();
        while self.next_at().is_some_and(|at| at <= horizon) {
            facts.clear();
            self.step(&mut facts);
            if facts.iter().any(|fact| is_meant(self, fact)) {
                return true;
            }
        }
        false
    }

    /// True if data, roles or opinions in a replica set will change without a command.
    pub fn will_emit_events(&self) -> bool {
        let is_event = |_: &Self, fact: &Fact| {
            fact.kind.changes_data() || matches!(fact.kind, EventKind::Replication { .. })
        };
        // A copy may end after the horizon.
        let copies = |node| self.member(node).is_some_and(ReplicaSetMember::has_running_resync);
        self.settings().primary().is_some()
            && !self.is_healthy()
            && (self.members_up().any(copies) || self.clone().runs_until(self.horizon(), is_event))
    }

    /// True if all members are up, follow one primary and have its data, over links that lose nothing.
    fn is_healthy(&self) -> bool {
        let nodes = || self.node_ids();
        let follows = |node: NodeId| {
            let standing = self.member_state(node);
            standing.is_some_and(|standing| match standing.role {
                MemberRole::Primary => true,
                MemberRole::Replica { of } => standing.link == ConnectionState::Up && of.is_some(),
            })
        };
        let loses = |(a, b)| self.network().profile(a, b).loss != Probability::NEVER;
        let pairs = || nodes().flat_map(|a| nodes().map(move |b| (a, b)));
        let one_each = self.settings().primary().is_some_and(|p| p.groups.len() == self.primaries().count());
        one_each
            && self.partitions().active().is_empty()
            && nodes().all(|node| self.is_up(node) && follows(node))
            && !pairs().any(loses)
            && self.connected_members_agree()
    }

    /// A time after the end of any chain of events that periodic work can begin, with a factor of four to
    /// spare.
    fn horizon(&self) -> SimTime {
        let Some(policy) = self.settings().primary() else { return self.position().at };
        let decision = match &policy.failover {
            FailoverMode::Manual => SimDuration::ZERO,
            FailoverMode::Monitors(monitors) => SimDuration(monitors.down_after.0 + SimDuration::secs(25).0),
            // Behind a partition that blocks one direction, many elections may fail before one succeeds.
            FailoverMode::Members { timeout } => SimDuration(timeout.0 * 16),
        };
        let pairs = (0..self.nodes().len()).flat_map(|a| (0..self.nodes().len()).map(move |b| (a, b)));
        let latency = pairs.map(|(a, b)| self.network().typical(NodeId::at(a), NodeId::at(b))).max();
        // A leader asks the members of another region one after another, each after some time.
        let members = policy.groups.iter().map(|group| group.members.len() as u64).max().unwrap_or(0);
        let regions = if policy.regions.is_some() { members + 4 } else { 0 };
        let round =
            decision.0 + policy.ack_every.0 * (3 + regions) + latency.map_or(0, |latency| latency.0 * 8);
        let last = self.arrivals().map(|(at, _)| at);
        last.max().unwrap_or(self.position().at).max(self.position().at)
            + SimDuration(round.saturating_mul(4))
    }
}
