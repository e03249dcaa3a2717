//! The monitor that runs on the same machine as a member (Redis Sentinel; redis.io, "High
//! availability with Redis Sentinel").
//!
//! ```text
//! the primary is silent for `down_after`   → this monitor believes it down (subjectively down)
//! a quorum of monitors agrees              → one monitor starts a failover (objectively down)
//! a majority of all monitors votes for it  → that monitor promotes the best replica
//! the new primary is known                 → all monitors order the members to follow it
//! ```
//!
//! Monitors use the same network as the members, and a monitor freezes and crashes with the machine
//! on which it runs. A monitor's terms, its votes and its belief about the primary survive a crash,
//! because Sentinel saves them in its configuration file.
//!
//! The model is simplified. One probe returns all that Sentinel learns from PING, INFO and the
//! hello channel, and monitors learn of a failover by probing the new primary. A monitor retries a
//! failed attempt after 10 s instead of twice the failover timeout (6 minutes). It tells a
//! returning replica at once which primary to follow. It reconfigures all replicas together, so a
//! failover ends with the promotion. [`MonitorShortcuts`] records where these last three have mattered.

use std::cmp::Reverse;

use crate::{
    action::{MonitorRules, PrimaryPolicy},
    base::{NodeId, ProgressVisitor, RandomPurpose, SimDuration, SimTime},
    protocol::{Liveness, MonitorShortcuts, MonitorView, Reconfiguration},
};

use super::{
    ElectionKind, LastEntry, MemberReport, MemberRole, MemberTimer, ReplicaSetMessage as Message,
    ReplicationEvent,
    link::index_of,
    member_context::MemberContext,
    timing::{ROLE_CHECK_GRACE, ROLE_CHECK_PERIOD, ROUND_TRIPS_PER_ELECTION},
};

/// After this time without success a monitor gives up an attempt, and may try again.
const RETRY_AFTER: SimDuration = SimDuration::secs(10);
/// What [`RETRY_AFTER`] stands for (Sentinel: twice the default of `failover-timeout`).
const REAL_RETRY_AFTER: SimDuration = SimDuration::secs(360);
/// How long a real failover may spend on each replica: the delay of a full copy, and one `INFO`.
const REAL_RECONFIGURATION: SimDuration = SimDuration::secs(6);
/// The largest random delay before the next attempt. As in Sentinel, it keeps two monitors from
/// always trying at the same time.
const MAX_JITTER: SimDuration = SimDuration::secs(1);

/// How long a member may wrongly claim to be primary before the monitor demotes it (Sentinel: four
/// times the period in which monitors announce the primary).
const DEMOTION_DELAY: SimDuration = SimDuration::secs(8);
/// How long another monitor's opinion counts (Sentinel: five times the period of asking).
const OPINION_LIFETIME: SimDuration = SimDuration::secs(5);
/// A member that has been silent for longer is not promoted (Sentinel: five times the period of
/// pings).
const MAX_CANDIDATE_SILENCE: SimDuration = SimDuration::secs(5);
/// A replica is not promoted if it lost its connection more than this many times `down_after` before
/// the monitor marked the primary as down.
const MAX_DISCONNECTED_PERIODS: u64 = 10;

/// The state of one monitor.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Monitor {
    // These fields survive a crash.
    /// The newest term that it knows.
    epoch: u64,
    /// The newest term in which it has voted.
    voted_epoch: u64,
    /// The member that the monitor believes to be the primary.
    primary: NodeId,
    /// The term in which `primary` was promoted.
    config_epoch: u64,
    /// When a real leader would have finished the failover to `primary`.
    reconfigured_by: SimTime,
    /// Only observers read this field.
    shortcuts: MonitorShortcuts,

    // A crash resets these fields.
    members: Vec<MonitoredMember>,
    /// The other monitors that believe the primary down, and when they said so.
    agreeing: Vec<(NodeId, SimTime)>,
    /// True if a quorum of monitors agrees that the primary is down.
    is_objectively_down: bool,
    attempt: Option<FailoverAttempt>,
    /// The monitor starts no failover attempt before this time.
    not_before: SimTime,
    /// When the monitor last started or voted for an attempt to replace the current primary.
    last_attempt: Option<SimTime>,
    round: u64,
    last_run: SimTime,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct MonitoredMember {
    node: NodeId,
    last_heard: SimTime,
    report: Option<MemberReport>,
    /// The offset that the member last reported as a replica. It is `None` for a former primary,
    /// because only a replica tells Sentinel its offset and its priority.
    replica_offset: Option<u64>,
    /// True if this is the primary, and its last report said that it is a replica.
    has_abdicated: bool,
    opinion: Liveness,
    /// When the monitor last marked the member as down.
    suspected_at: SimTime,
    /// When the member last answered after it had been marked as down.
    returned_at: SimTime,
    /// When the monitor last checked the member's role, or `None` if it has not since the last
    /// change of primary.
    last_role_check: Option<SimTime>,
    /// The time since which the member has wrongly believed that it is primary.
    claims_primary_since: Option<SimTime>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct FailoverAttempt {
    term: u64,
    since: SimTime,
    votes: Vec<NodeId>,
    /// The member that this monitor has promoted.
    promoted: Option<NodeId>,
    /// True if a real Sentinel would still be waiting after an earlier attempt.
    is_early: bool,
}

impl MonitoredMember {
    /// Returns true if the member has answered within `silence`, and is not marked as down.
    fn has_answered(&self, silence: SimDuration, now: SimTime) -> bool {
        self.opinion == Liveness::Up
            && self.report.is_some()
            && now.since(self.last_heard) <= silence
    }

    /// Returns true if the member can take part in a failover. A process that has ended cannot, even
    /// before it is marked as down, because its connections are closed.
    fn is_reachable(&self, ctx: &MemberContext) -> bool {
        self.has_answered(MAX_CANDIDATE_SILENCE, ctx.now()) && ctx.is_believed_up(self.node)
    }

    fn claims_primary(&self) -> bool {
        self.report
            .is_some_and(|report| report.role == MemberRole::Primary)
    }
}

impl Monitor {
    pub(super) fn new(primary: NodeId, group: &[NodeId]) -> Self {
        let members = group
            .iter()
            .map(|&node| MonitoredMember {
                node,
                ..Default::default()
            })
            .collect();
        Self {
            epoch: 1,
            voted_epoch: 1,
            primary,
            config_epoch: 1,
            members,
            ..Self::default()
        }
    }

    /// Starts the monitor, at the beginning or after a crash. It believes every member up.
    pub(super) fn start(&mut self, now: SimTime) {
        for member in &mut self.members {
            *member = MonitoredMember {
                node: member.node,
                last_heard: now,
                ..Default::default()
            };
        }
        self.forget_failover();
        self.not_before = now;
        self.last_run = now;
    }

    /// Watches the members of `group` from now on.
    pub(super) fn set_members(&mut self, group: &[NodeId], change: &Reconfiguration) {
        self.members.retain(|member| group.contains(&member.node));
        for &node in &group[self.members.len()..] {
            self.members.push(MonitoredMember {
                node,
                last_heard: change.now,
                ..Default::default()
            });
        }
        if change.removed == Some(self.primary)
            && let Some(primary) = change.primary
        {
            self.primary = primary;
            self.forget_failover();
        }
    }

    /// Returns what the monitor believes.
    pub(super) fn view(&self) -> MonitorView {
        let down = self
            .members
            .iter()
            .filter(|member| member.opinion == Liveness::Down);
        MonitorView {
            primary: self.primary,
            believes_down: down.map(|member| member.node).collect(),
            shortcuts: self.shortcuts,
        }
    }

    fn forget_failover(&mut self) {
        self.last_attempt = None;
        self.attempt = None;
        self.is_objectively_down = false;
        self.agreeing.clear();
    }

    /// Handles a message for the monitor. Opinions about an earlier primary are ignored.
    pub(super) fn on_message(&mut self, from: NodeId, message: &Message, ctx: &mut MemberContext) {
        match message {
            Message::Report { report, .. } => self.on_report(from, *report, ctx),
            Message::AskDown { round, primary } => {
                let opinion = if *primary == self.primary {
                    self.opinion_of_primary()
                } else {
                    Liveness::Up
                };
                let message = Message::Opinion {
                    round: *round,
                    primary: *primary,
                    opinion,
                };
                ctx.send(from, message);
            }
            Message::Opinion {
                primary, opinion, ..
            } if *primary == self.primary => {
                self.agreeing.retain(|(node, _)| *node != from);
                if *opinion == Liveness::Down {
                    self.agreeing.push((from, ctx.now()));
                }
            }
            Message::RequestVote { term, .. } => self.vote(from, *term, ctx),
            Message::Vote {
                term,
                is_granted: true,
                ..
            } => self.count_vote(from, *term, ctx),
            _ => {}
        }
    }

    fn primary_member(&self) -> Option<&MonitoredMember> {
        let index = index_of(self.primary, &self.members, |member| member.node)?;
        Some(&self.members[index])
    }

    fn opinion_of_primary(&self) -> Liveness {
        self.primary_member()
            .map_or(Liveness::Up, |member| member.opinion)
    }

    /// Returns true if the monitor has heard from its primary recently enough to order others to
    /// follow it (sentinel.c, `sentinelMasterLooksSane`).
    fn trusts_primary(&self, now: SimTime) -> bool {
        self.primary_member()
            .is_some_and(|primary| primary.has_answered(ROLE_CHECK_PERIOD * 2, now))
    }

    /// Handles a member's answer to a probe. Adopts the primary that the member reports if that
    /// primary has a later term.
    fn on_report(&mut self, from: NodeId, report: MemberReport, ctx: &mut MemberContext) {
        let Some(index) = index_of(from, &self.members, |member| member.node) else {
            return;
        };
        // A monitor that was cut off from the primary too does not know what the member has missed.
        let has_watched = self.primary_member().is_some_and(|primary| {
            primary.opinion == Liveness::Up && primary.returned_at <= self.members[index].last_heard
        });
        let member = &mut self.members[index];
        let earlier = member.report.replace(report);
        if let MemberRole::Replica { of } = report.role {
            member.replica_offset = Some(report.offset);
            let was_away = member.opinion == Liveness::Down
                || earlier.is_some_and(|earlier| earlier.run_id != report.run_id);
            self.shortcuts.has_met_stray_replica |= was_away
                && has_watched
                && of != Some(self.primary)
                && report.term < self.config_epoch;
        }
        // A primary that has stepped down without a known successor is as useless as a silent one.
        member.has_abdicated = from == self.primary
            && report.role != MemberRole::Primary
            && report.term <= self.config_epoch;
        if !member.has_abdicated {
            member.last_heard = ctx.now();
            if member.opinion == Liveness::Down {
                member.opinion = Liveness::Up;
                member.returned_at = ctx.now();
                ctx.emit(ReplicationEvent::Trusted { node: from });
            }
        }

        if report.term > self.config_epoch
            && let Some(primary) = report.role.primary(from)
        {
            self.adopt_primary(primary, report.term, ctx);
        } else if self.is_outranked_by(report) {
            self.adopt_primary(from, report.term, ctx);
        }
        self.check_role(from, index, report, ctx);
    }

    /// Returns true if `report` comes from the winner of a failover, and this monitor's primary has
    /// the same term from a planned handover. The failover wins, because only a failover raises the
    /// epoch of a real Sentinel.
    fn is_outranked_by(&self, report: MemberReport) -> bool {
        let own = self.primary_member().and_then(|primary| primary.report);
        report.has_won_failover
            && report.term == self.config_epoch
            && own.is_some_and(|own| own.term == report.term && !own.has_won_failover)
    }

    /// Accepts the result of a failover (sentinel.c, `sentinelResetMasterAndChangeAddress`).
    fn adopt_primary(&mut self, primary: NodeId, term: u64, ctx: &mut MemberContext) {
        let replaced = self.primary;
        self.primary = primary;
        self.config_epoch = term;
        self.epoch = self.epoch.max(term);
        let bystanders = self.members.len().saturating_sub(2) as u64;
        self.reconfigured_by = ctx.now() + REAL_RECONFIGURATION * bystanders;

        // The leader of a failover reconfigures all that it takes for replicas, whatever their role.
        if self
            .attempt
            .as_ref()
            .is_some_and(|attempt| attempt.promoted == Some(primary))
        {
            for member in &self.members {
                let is_bystander = member.node != primary && member.node != replaced;
                if is_bystander && member.claims_primary() && member.is_reachable(ctx) {
                    self.send_follow(member.node, ctx);
                }
            }
        }

        self.forget_failover();
        // The pause between attempts applied to the old primary. The new one only has to be silent.
        if let Some(monitors) = ctx.policy.monitors() {
            self.not_before = ctx.now() + monitors.down_after;
        }
        for member in &mut self.members {
            member.last_role_check = None;
            member.claims_primary_since = None;
            if member.claims_primary() {
                member.replica_offset = None;
            }
        }
    }

    /// Demotes a member that has wrongly claimed to be primary for a while. Until its demotion the
    /// member accepts writes, and all of those writes are lost. No member is demoted in favour of
    /// a primary that the monitor does not trust.
    fn check_role(
        &mut self,
        node: NodeId,
        index: usize,
        report: MemberReport,
        ctx: &mut MemberContext,
    ) {
        let now = ctx.now();
        let trusts_primary = self.trusts_primary(now);
        let member = &mut self.members[index];
        if member
            .last_role_check
            .is_some_and(|last| now.since(last) < ROLE_CHECK_PERIOD)
        {
            return;
        }

        let due = member.last_role_check.map(|last| last + ROLE_CHECK_PERIOD);
        let punctual = due.filter(|due| now.since(*due) < ROLE_CHECK_GRACE);
        member.last_role_check = Some(punctual.unwrap_or(now));
        if report.role != MemberRole::Primary || node == self.primary {
            member.claims_primary_since = None;
        } else if now.since(*member.claims_primary_since.get_or_insert(now)) > DEMOTION_DELAY
            && trusts_primary
        {
            self.send_follow(node, ctx);
        }
    }

    /// Orders a member to follow the primary.
    fn send_follow(&self, member: NodeId, ctx: &mut MemberContext) {
        let order = Message::Follow {
            term: self.config_epoch,
            primary: self.primary,
            round: self.round,
        };
        ctx.send(member, order);
    }

    /// Does the periodic work: probes all members, and considers a failover if the primary is
    /// silent.
    pub(super) fn on_timer(&mut self, ctx: &mut MemberContext) {
        let Some(monitors) = ctx.policy.monitors() else {
            return;
        };
        let now = ctx.now();
        let period = monitors.period();

        // A monitor that waits for its next attempt wakes exactly then, and not at its next round.
        // Otherwise monitors with the same rounds would compete for ever. (Sentinel varies the
        // period of its timer for the same reason.)
        let wait = self.not_before.since(now);
        let waits = self.is_objectively_down && wait > SimDuration::ZERO && wait < period;
        ctx.set_timer(MemberTimer::Monitor, if waits { wait } else { period });

        // The monitor itself was paused, and knows nothing about the time in between (Sentinel:
        // TILT).
        if now.since(self.last_run) > period * 2 {
            for member in &mut self.members {
                member.last_heard = now;
            }
        }
        self.last_run = now;

        self.round += 1;
        for member in &self.members {
            ctx.send(member.node, Message::Probe { round: self.round });
        }

        for member in &mut self.members {
            let is_silent = now.since(member.last_heard) >= monitors.down_after;
            let can_be_down = member.node != ctx.me || member.has_abdicated;
            if can_be_down && member.opinion == Liveness::Up && is_silent {
                member.opinion = Liveness::Down;
                member.suspected_at = now;
                ctx.emit(ReplicationEvent::Suspected { node: member.node });
            }
        }

        match self.opinion_of_primary() {
            Liveness::Down => self.consider_failover(monitors, ctx),
            Liveness::Up => {
                self.is_objectively_down = false;
                self.agreeing.clear();
                if self.trusts_primary(now) {
                    self.redirect_replicas(ctx);
                }
            }
        }
    }

    /// Asks the other monitors about the primary, and starts a failover once a quorum believes it
    /// down.
    fn consider_failover(&mut self, monitors: &MonitorRules, ctx: &mut MemberContext) {
        let now = ctx.now();
        let question = Message::AskDown {
            round: self.round,
            primary: self.primary,
        };
        send_to_others(monitors, &question, ctx);

        self.agreeing
            .retain(|(_, at)| now.since(*at) <= OPINION_LIFETIME);
        let agreeing = u16::try_from(1 + self.agreeing.len()).unwrap_or(u16::MAX);
        let was_objectively_down = self.is_objectively_down;
        self.is_objectively_down = agreeing >= monitors.quorum;
        if !self.is_objectively_down {
            return;
        }
        if !was_objectively_down {
            ctx.emit(ReplicationEvent::AgreedDown {
                node: self.primary,
                agreeing,
            });
        }

        if let Some(attempt) = &self.attempt
            && now.since(attempt.since) >= retry_after(ctx)
        {
            self.attempt = None;
        }
        if self.attempt.is_none() && now >= self.not_before {
            self.start_failover(monitors, ctx);
        }
    }

    fn start_failover(&mut self, monitors: &MonitorRules, ctx: &mut MemberContext) {
        self.epoch += 1;
        let term = self.epoch;
        self.voted_epoch = term;
        self.attempt = Some(FailoverAttempt {
            term,
            since: ctx.now(),
            votes: vec![ctx.me],
            promoted: None,
            is_early: self
                .last_attempt
                .is_some_and(|last| ctx.now().since(last) < REAL_RETRY_AFTER),
        });
        self.delay_next_attempt(term, ctx);
        let request = Message::RequestVote {
            term,
            last: LastEntry::default(),
            from: ElectionKind::Monitor,
        };
        send_to_others(monitors, &request, ctx);
        self.fail_over_if_authorised(ctx);
    }

    /// Delays this monitor's next failover attempt, after it has started an attempt or voted for
    /// another monitor's attempt.
    fn delay_next_attempt(&mut self, term: u64, ctx: &MemberContext) {
        let pause = retry_after(ctx);
        let jitter = ctx
            .draws(RandomPurpose::ElectionDelay, term << 1 | 1)
            .duration_below(MAX_JITTER + pause.saturating_sub(RETRY_AFTER));
        self.not_before = ctx.now() + pause + jitter;
        self.last_attempt = Some(ctx.now());
    }

    /// Answers another monitor's request for a vote.
    fn vote(&mut self, from: NodeId, term: u64, ctx: &mut MemberContext) {
        self.epoch = self.epoch.max(term);
        let is_granted = term > self.voted_epoch;
        if is_granted {
            self.voted_epoch = term;
            self.attempt = None;
            self.delay_next_attempt(term, ctx);
        }
        let message = Message::Vote {
            term,
            is_granted,
            from: ElectionKind::Monitor,
        };
        ctx.send(from, message);
    }

    fn count_vote(&mut self, from: NodeId, term: u64, ctx: &mut MemberContext) {
        if let Some(attempt) = &mut self.attempt
            && attempt.term == term
            && !attempt.votes.contains(&from)
        {
            attempt.votes.push(from);
            self.fail_over_if_authorised(ctx);
        }
    }

    /// Promotes the best replica if the current attempt has enough votes.
    fn fail_over_if_authorised(&mut self, ctx: &mut MemberContext) {
        let needed = ctx
            .policy
            .monitors()
            .map_or(usize::MAX, MonitorRules::required_votes);
        let candidate = self.best_candidate(ctx);
        let Some(attempt) = &mut self.attempt else {
            return;
        };
        if attempt.promoted.is_some() || attempt.votes.len() < needed {
            return;
        }

        let term = attempt.term;
        let votes = u16::try_from(attempt.votes.len()).unwrap_or(u16::MAX);
        ctx.emit(ReplicationEvent::Authorised { term, votes });
        attempt.promoted = candidate;
        if let Some(to) = candidate {
            self.shortcuts.has_retried_early |= attempt.is_early;
            self.shortcuts.has_overlapped_failovers |= self
                .primary_member()
                .is_some_and(|primary| primary.last_heard < self.reconfigured_by);
            ctx.send(to, Message::Promote { term });
        } else {
            self.attempt = None;
            ctx.emit(ReplicationEvent::NoCandidate { term });
        }
    }

    /// Returns the member to promote (sentinel.c, `sentinelSelectSlave`). The lowest priority above 0
    /// wins, then the highest offset, then the smallest run id. The role does not matter, so a former
    /// primary can win although it has never followed the current one.
    fn best_candidate(&self, ctx: &MemberContext) -> Option<NodeId> {
        let suspected_at = self.primary_member()?.suspected_at;
        let max_disconnected = ctx.policy.monitors()?.down_after * MAX_DISCONNECTED_PERIODS;
        let candidates = self.members.iter().filter_map(|member| {
            let report = member.report?;
            let priority = match member.replica_offset {
                Some(_) => ctx.policy.priority(member.node),
                None => PrimaryPolicy::DEFAULT_PRIORITY,
            };
            let is_outdated = report
                .disconnected_since
                .is_some_and(|since| suspected_at.since(since) > max_disconnected);
            let is_eligible = priority > 0
                && member.node != self.primary
                && member.is_reachable(ctx)
                && !is_outdated;
            let offset = Reverse(member.replica_offset);
            is_eligible.then_some((priority, offset, report.run_id, member.node))
        });
        candidates.min().map(|(_, _, _, node)| node)
    }

    /// Orders replicas that follow another primary, or none, to follow the current one.
    fn redirect_replicas(&self, ctx: &mut MemberContext) {
        for member in &self.members {
            if member.opinion == Liveness::Up
                && member.node != self.primary
                && let Some(report) = member.report
                && let MemberRole::Replica { of } = report.role
                && of != Some(self.primary)
                && report.term <= self.config_epoch
            {
                self.send_follow(member.node, ctx);
            }
        }
    }
}

/// Returns [`RETRY_AFTER`], or more if the votes need longer to arrive.
fn retry_after(ctx: &MemberContext) -> SimDuration {
    let voters = ctx.policy.monitors().map_or(&[][..], |rules| &rules.nodes);
    let round_trip = ctx.inputs.network.longest_round_trip(ctx.me, voters);
    RETRY_AFTER.max(round_trip * ROUND_TRIPS_PER_ELECTION)
}

fn send_to_others(monitors: &MonitorRules, message: &Message, ctx: &mut MemberContext) {
    let me = ctx.me;
    for other in monitors.nodes.iter().filter(|node| **node != me) {
        ctx.send(*other, message.clone());
    }
}

impl Monitor {
    /// Visits the values that periodic work increases.
    pub(super) fn visit_progress(&mut self, visitor: &mut ProgressVisitor) {
        visitor.counter(&mut self.round);
        visitor.instant(&mut self.last_run);
        for member in &mut self.members {
            visitor.instant(&mut member.last_heard);
            visitor.instants(&mut member.last_role_check);
        }
        visitor.instants(self.agreeing.iter_mut().map(|(_, at)| at));
    }
}
