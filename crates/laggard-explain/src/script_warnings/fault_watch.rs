//! Finds the faults of a script that do nothing.
//!
//! A fault has done something if it has stopped or delayed a message, refused or rerouted a request,
//! lost data, kept replicas apart that differed, or changed an outcome or a role. It has also done
//! something if the run has survived it: a quorum or a reader did without its replica, a replica
//! read its data back after a crash, or clocks put two writes in the wrong order, whichever won.
//!
//! In doubt, an effect counts for each fault that may have caused it, because a false warning is
//! worse than a missing one. The work for one fact has a fixed limit.

use std::collections::BTreeSet;

use laggard_run::{CommandSource, LoggedCommand, Timeline, script::step_command};
use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, NodeId, OperationId, OperationOutcome, PartitionId, SimTime,
    Simulation,
    action::{Command, Condition, FailoverMode, KeyOperation, NodeFault, Protocol, RoutingPolicy},
    cache::{CacheCommand, CacheEventKind},
    data::{CausalOrder, Version},
    protocol::{
        DropReason, MessageKind,
        primary::{ReplicationEvent, Resync},
        sql::SqlEvent,
    },
    scenario::{Scenario, ScriptStep, StepAction},
};

use super::fault::{Fault, Mark, Target};

/// At most this many faults are watched at once, and as many that have ended.
const MAX_WATCHED: usize = 32;

/// The faults that did nothing, and what the run did.
#[derive(Debug, Default)]
pub(super) struct IdleFaults {
    pub(super) faults: Vec<Fault>,
    /// The keys that were read or written.
    pub(super) keys: BTreeSet<KeyId>,
    /// The replicas that clients asked.
    pub(super) contacts: BTreeSet<NodeId>,
    pub(super) operations: u64,
    pub(super) writes: u64,
}

#[derive(Debug, Default)]
pub(super) struct FaultWatch {
    /// Until the end, it has the faults with an effect too.
    run: IdleFaults,
    /// The faults that last and have had no effect, as indices.
    open: Vec<usize>,
    /// The latest faults that have ended without one.
    ended: Vec<usize>,
    /// The skews that have decided nothing.
    clocks: Vec<usize>,
    partitions: Vec<(PartitionId, usize)>,
    /// The number of logged commands that have been seen.
    commands: usize,
    replicas: Vec<ReplicaNotes>,
    /// For each key, the write at which a clock showed the latest time.
    latest_writes: Vec<Option<ClockReading>>,
    /// The time by which all messages that matter are due.
    due: SimTime,
    has_cached: bool,
    /// True if a lost heartbeat may start a failover.
    has_failover: bool,
}

#[derive(Debug, Clone, Default)]
struct ReplicaNotes {
    has_stored: bool,
    has_held_hint: bool,
    /// The time by which all messages to it that matter are due.
    due: Option<SimTime>,
    skew: i64,
    drift: i32,
}

#[derive(Debug, Clone, Copy)]
struct ClockReading {
    node: NodeId,
    true_time: SimTime,
    shown: i128,
    stamp: i64,
}

impl FaultWatch {
    /// Returns `None` if the preset has no fault.
    pub(super) fn new(scenario: &Scenario) -> Option<Self> {
        let is_skewed = scenario.replicas.iter().any(|replica| replica.skew != 0);
        let mut commands = scenario.script.iter().filter_map(step_command);
        if !is_skewed && !commands.any(|command| Target::of(command, scenario).is_some()) {
            return None;
        }
        let settings = &scenario.settings;
        let mut watch = Self {
            has_failover: settings.sql().is_some_and(|sql| sql.patroni.is_some())
                || (settings.primary()).is_some_and(|it| it.failover != FailoverMode::Manual),
            ..Self::default()
        };
        for replica in &scenario.replicas {
            watch.replicas.push(ReplicaNotes {
                skew: replica.skew,
                drift: replica.drift,
                ..ReplicaNotes::default()
            });
        }
        if is_skewed {
            let start = watch.mark(0, SimTime::ZERO);
            watch.begin(Target::Clock, "clock skew", start);
        }
        Some(watch)
    }

    pub(super) fn observe(&mut self, timeline: &Timeline, fact: &Fact) {
        self.follow_commands(timeline, fact.position.step);
        let now = fact.position.time;
        match &fact.kind {
            EventKind::Asked { .. } => self.on_request(timeline, &fact.kind),
            EventKind::Answered { op, outcome } => self.on_answer(timeline, *op, outcome, now),
            EventKind::Accepted { node, version, .. } => self.on_write(*node, version, now),
            EventKind::Sent {
                from,
                to,
                kind,
                arrives,
                ..
            } if self.matters(*kind, timeline) => self.on_sent(*from, *to, *arrives),
            EventKind::Dropped {
                from,
                to,
                kind,
                reason,
                ..
            } if !self.open.is_empty() && self.matters(*kind, timeline) => {
                self.credit(|target| match (target, reason) {
                    (Target::Partition(_), DropReason::Partition(_))
                    | (Target::LossyLinks(_), DropReason::Lost)
                    | (Target::Replica(..), _) => target.lies_between(*from, *to),
                    _ => false,
                });
            }
            EventKind::Queued { to, .. } if self.notes(*to).due >= Some(now) => {
                self.credit(|target| target.lies_between(*to, *to));
            }
            EventKind::ClientMessageDropped {
                client,
                message,
                partition,
                ..
            } => self.credit(|target| match partition {
                Some(_) => matches!(target, Target::Partition(_)),
                None => *target == Target::NextMessage(*message, *client),
            }),
            EventKind::PartitionStarted { id } => {
                let open = &self.open;
                self.partitions.retain(|(_, index)| open.contains(index));
                let newest = self.run.faults.len().checked_sub(1);
                let newest = newest.filter(|index| {
                    matches!(self.run.faults[*index].target, Target::Partition(_))
                        && self.partitions.iter().all(|(_, known)| known != index)
                });
                self.partitions.extend(newest.map(|index| (*id, index)));
            }
            EventKind::PartitionHealed { id, .. } => {
                let healed = self.partitions.iter().find(|(known, _)| known == id);
                if let Some(&(_, index)) = healed.filter(|(_, index)| self.open.contains(index)) {
                    let line = timeline.logged_at(fact.position.step).and_then(line_of);
                    self.end(index, self.mark(line.unwrap_or_default(), now), timeline);
                }
            }
            EventKind::LivenessChanged { about, .. } => {
                let operations = self.run.operations;
                // With a leader, this may change a role. Without one, requests avoid the
                // replica until it is marked as up again, which may be long after the fault.
                let is_noticed = |fault: &Fault| {
                    let concerns = fault.target.lies_between(*about, *about)
                        || matches!(fault.target, Target::Partition(_));
                    let has_lingered = fault.end.is_some_and(|end| end.operations < operations);
                    concerns && (has_lingered || has_leader(timeline))
                };
                credit_among(&mut self.open, &mut self.run.faults, is_noticed);
                credit_among(&mut self.ended, &mut self.run.faults, is_noticed);
            }
            EventKind::Cache(event) => self.on_cache_event(&event.kind),
            other => self.on_replica_event(other),
        }
    }

    pub(super) fn finish(mut self, timeline: &Timeline) -> IdleFaults {
        self.follow_commands(timeline, u64::MAX);
        if timeline.ledger().diverged() > 0 {
            self.credit(Target::separates);
            if has_leader(timeline) {
                credit_among(&mut self.ended, &mut self.run.faults, |fault| {
                    fault.target.separates()
                });
            }
        }
        let looks = looks_at_rest(&timeline.simulation().scenario().script);
        let has_ended_wait = |fault: &Fault| {
            let next = looks.partition_point(|(wait, _)| *wait < fault.start.line);
            let both = looks.get(next).zip(fault.end);
            both.is_some_and(|((_, look), end)| *look <= end.line && fault.due > end.time)
        };
        (self.run.faults).retain(|fault| !fault.has_effect && !has_ended_wait(fault));
        self.run
    }

    /// Begins and ends the faults of the commands that were given up to `step`.
    fn follow_commands(&mut self, timeline: &Timeline, step: u64) {
        while let Some(logged) = timeline.log().get(self.commands)
            && logged.position.step < step
        {
            self.commands += 1;
            if !matches!(logged.command, Command::Submit(_))
                && let Some(line) = line_of(logged)
            {
                let mark = self.mark(line, logged.position.time);
                self.on_command(&logged.command, mark, timeline);
            }
        }
    }

    fn on_command(&mut self, command: &Command, mark: Mark, timeline: &Timeline) {
        while let Some(&index) =
            (self.open.iter()).find(|index| self.run.faults[**index].target.is_ended_by(command))
        {
            self.end(index, mark, timeline);
        }
        if let Command::Skew { node, offset } = command {
            self.notes(*node).skew = *offset;
        }
        let simulation = timeline.simulation();
        let Some(target) = Target::of(command, simulation.scenario()) else {
            return;
        };
        let loses_data = match target {
            Target::Replica(node, NodeFault::Destroy) => {
                let mut initial = simulation.scenario().initial.iter();
                self.notes(node).has_stored
                    || initial.any(|(key, _)| simulation.is_owner(node, *key))
            }
            Target::Replica(node, _) => self.notes(node).has_held_hint,
            Target::Cache => self.has_cached,
            _ => false,
        };
        if !loses_data && self.open.len() < MAX_WATCHED {
            self.begin(target, command.name(), mark);
        }
    }

    fn begin(&mut self, target: Target, name: &'static str, start: Mark) {
        let index = self.run.faults.len();
        match target {
            Target::Clock => self.clocks.push(index),
            // A fact follows if the key was not cached.
            Target::CacheEntry => {}
            _ => self.open.push(index),
        }
        let risks_data = match target {
            Target::Replica(node, fault) => {
                fault != NodeFault::Freeze && self.notes(node).has_stored
            }
            _ => false,
        };
        self.run.faults.push(Fault {
            has_effect: target == Target::CacheEntry,
            target,
            name,
            start,
            end: None,
            due: self.due,
            risks_data,
        });
    }

    fn end(&mut self, index: usize, end: Mark, timeline: &Timeline) {
        let fault = &mut self.run.faults[index];
        fault.end = Some(end);
        // A replica that knows of a fault sends nothing that could be dropped.
        let has_waited = match fault.target {
            Target::Replication(..) => {
                fault.due > fault.start.time || end.writes > fault.start.writes
            }
            _ => false,
        };
        let differ = fault.due <= end.time && timeline.ledger().diverged() > 0;
        let has_kept_apart = end.time > fault.start.time && (has_waited || differ);
        // Only a replica without a leader always writes to its disk at once.
        let has_tested_disk =
            fault.risks_data && end.writes == fault.start.writes && has_leader(timeline);
        // No fact reports that a replica has lost its place in a chain.
        let has_left_chain = matches!(
            &timeline.simulation().settings().protocol,
            Protocol::Chain(chain) if end.time.since(fault.start.time) >= chain.timeout
                || matches!(fault.target, Target::Replica(_, NodeFault::Destroy))
        );
        fault.has_effect =
            fault.target.separates() && (has_kept_apart || has_tested_disk || has_left_chain);

        self.open.retain(|open| *open != index);
        if !fault.has_effect {
            if self.ended.len() == MAX_WATCHED {
                self.ended.remove(0);
            }
            self.ended.push(index);
        }
    }

    /// Returns false for background traffic whose loss can change nothing.
    fn matters(&self, kind: MessageKind, timeline: &Timeline) -> bool {
        !kind.is_gossip() || self.has_failover || timeline.ledger().diverged() > 0
    }

    fn on_sent(&mut self, from: NodeId, to: NodeId, arrives: SimTime) {
        self.due = self.due.max(arrives);
        let notes = self.notes(to);
        notes.due = notes.due.max(Some(arrives));
        if self.open.is_empty() {
            return;
        }
        for index in &self.open {
            let fault = &mut self.run.faults[*index];
            if fault.target.lies_between(from, to) {
                fault.due = fault.due.max(arrives);
            }
        }
        self.credit(|target| {
            matches!(target, Target::SlowLinks(_)) && target.lies_between(from, to)
        });
    }

    fn on_request(&mut self, timeline: &Timeline, request: &EventKind) {
        let EventKind::Asked {
            op,
            client,
            node,
            key,
            required,
            ref action,
            ..
        } = *request
        else {
            return;
        };
        let is_read = matches!(**action, KeyOperation::Read);
        self.run.operations += 1;
        self.run.writes += u64::from(!is_read);
        self.run.keys.insert(key);
        self.run.contacts.insert(node);
        let has_grace_period = || {
            timeline
                .simulation()
                .settings()
                .protocol
                .tombstones()
                .is_some()
        };
        let is_delete =
            matches!(&**action, KeyOperation::Write { value, .. } if value.is_tombstone());
        if action.ttl().is_some() || is_delete && has_grace_period() {
            self.credit_clocks();
        }
        if self.open.is_empty() {
            return;
        }

        let simulation = timeline.simulation();
        let needs_others = required > 1 || !simulation.is_owner(node, key);
        let is_routed = is_routed(timeline, op, client, node);
        // The client does without its own replica, or without the one that took the write.
        let home = &simulation.clients()[client.index()];
        let latest = self.latest_writes.get(key.index()).copied().flatten();
        let usual = [
            home.has_home.then_some(home.node),
            latest.map(|write| write.node),
        ]
        .map(|node| if is_read { node } else { None });
        self.credit(|target| {
            let is_avoided = match target {
                Target::Replica(down, _) => {
                    *down == node
                        || (is_routed || usual.contains(&Some(*down)))
                            && simulation.is_owner(*down, key)
                }
                _ => false,
            };
            is_avoided || is_read && needs_others && cuts_off_owner(target, simulation, node, key)
        });
    }

    fn on_answer(
        &mut self,
        timeline: &Timeline,
        op: OperationId,
        outcome: &OperationOutcome,
        now: SimTime,
    ) {
        if self.open.is_empty() && self.ended.is_empty() {
            return;
        }
        let Some(operation) = timeline.history().operation(op) else {
            return;
        };
        let has_failed = match outcome {
            OperationOutcome::Waited {
                replicas, wanted, ..
            } => replicas < wanted,
            OperationOutcome::ConditionFailed { .. }
            | OperationOutcome::NotFound
            | OperationOutcome::RevisionConflict => false,
            _ => !outcome.is_ok(),
        };
        let simulation = timeline.simulation();
        let concerns = |target: &Target| {
            operation.contacts.iter().any(|node| {
                target.lies_between(*node, *node)
                    || cuts_off_owner(target, simulation, *node, operation.key)
                    || matches!(target, Target::Partition(_)) && has_failed
            })
        };
        let has_read_at = |target: &Target| {
            let mut sources = operation.answered.iter().chain(&operation.source);
            operation.found().is_some() && sources.any(|node| target.lies_between(*node, *node))
        };
        let began = operation.invoked.time();
        let has_spanned = |fault: &Fault| fault.start.time <= began && began < now;
        let has_done_without = operation.required > 1 && outcome.is_ok();

        credit_among(&mut self.open, &mut self.run.faults, |fault| {
            let is_held_back = operation.staleness.is_some() && fault.due <= now;
            let is_telling = has_failed || is_held_back || has_done_without && has_spanned(fault);
            is_telling && concerns(&fault.target)
        });
        credit_among(&mut self.ended, &mut self.run.faults, |fault| {
            let Some(end) = fault.end else { return false };
            let has_overlapped = u64::from(op.0) < end.operations && began <= end.time;
            let has_tested_disk = fault.risks_data && end.writes == fault.start.writes;
            has_failed && (has_overlapped || has_leader(timeline)) && concerns(&fault.target)
                || has_tested_disk && has_read_at(&fault.target)
        });
    }

    /// Notes whether the clocks put this write before an earlier one, or break their tie.
    fn on_write(&mut self, node: NodeId, version: &Version, now: SimTime) {
        const MILLION: i128 = 1_000_000;
        let notes = self.notes(node);
        notes.has_stored = true;
        let true_time = i128::from(now.0);
        let reading = ClockReading {
            node,
            true_time: now,
            shown: true_time
                + i128::from(notes.skew)
                + true_time * i128::from(notes.drift) / MILLION,
            stamp: version.stamp.time,
        };
        let key = version.key.index();
        if self.latest_writes.len() <= key {
            self.latest_writes.resize(key + 1, None);
        }
        let is_decided = self.latest_writes[key].is_some_and(|latest| {
            if latest.true_time == now {
                reading.shown != latest.shown
            } else {
                reading.shown <= latest.shown || reading.stamp < latest.stamp
            }
        });
        if self.latest_writes[key].is_none_or(|latest| latest.shown <= reading.shown) {
            self.latest_writes[key] = Some(reading);
        }
        if is_decided || version.expires.is_some() {
            self.credit_clocks();
        }
    }

    fn on_cache_event(&mut self, event: &CacheEventKind) {
        match event {
            CacheEventKind::Stored { .. } => self.has_cached = true,
            CacheEventKind::Hit(_) => {
                self.has_cached = true;
                self.credit(|target| matches!(target, Target::Replica(..)));
            }
            CacheEventKind::Bypassed(_)
            | CacheEventKind::GaveUp
            | CacheEventKind::Dropped { .. }
            | CacheEventKind::Unreachable { .. } => {
                self.credit(|target| matches!(target, Target::Cache | Target::Partition(_)));
            }
            CacheEventKind::AskedStore { node, .. } => {
                self.credit(|target| target.lies_between(*node, *node));
            }
            _ => {}
        }
    }

    fn on_replica_event(&mut self, event: &EventKind) {
        match event {
            EventKind::Stored { node, over, .. } => {
                self.notes(*node).has_stored = true;
                if matches!(over, Some((_, CausalOrder::Before))) {
                    self.credit_clocks();
                }
            }
            EventKind::Rejected {
                relation: CausalOrder::After,
                ..
            }
            | EventKind::Purged { .. }
            | EventKind::HintExpired { .. }
            | EventKind::Replication {
                event: ReplicationEvent::Expired { .. },
                ..
            } => self.credit_clocks(),
            EventKind::HintStored {
                holder, target: to, ..
            } => {
                self.notes(*holder).has_held_hint = true;
                self.credit(|target| target.lies_between(*holder, *to));
            }
            EventKind::Ordered { command, .. }
                if matches!(**command, Command::Cache(CacheCommand::Evict(..))) =>
            {
                let newest = self.run.faults.last_mut();
                if let Some(fault) = newest.filter(|fault| fault.target == Target::CacheEntry) {
                    fault.has_effect = false;
                }
            }
            EventKind::Replication {
                event:
                    ReplicationEvent::Saved { .. }
                    | ReplicationEvent::Sql(
                        SqlEvent::Ordered(_)
                        | SqlEvent::Connected { .. }
                        | SqlEvent::TimedOut { .. }
                        | SqlEvent::Disconnected { .. }
                        | SqlEvent::Received { .. }
                        | SqlEvent::Ready,
                    )
                    | ReplicationEvent::Resynced {
                        how: Resync::Partial { missed: 0 },
                        ..
                    },
                ..
            } => {}
            EventKind::Replication { .. }
            | EventKind::Discarded { .. }
            | EventKind::Membership { .. }
            | EventKind::Redirected { .. }
            | EventKind::Deferred { .. }
            | EventKind::SessionMoved { .. }
            | EventKind::AttemptFailed { .. }
            | EventKind::JobWaits { .. } => {
                self.credit(|target| target.separates() || matches!(target, Target::SlowLinks(_)));
                // A role often changes, and data is often lost, only when the fault is over.
                if !matches!(
                    event,
                    EventKind::Redirected { .. } | EventKind::Deferred { .. }
                ) {
                    credit_among(&mut self.ended, &mut self.run.faults, |fault| {
                        fault.target.separates()
                    });
                }
            }
            _ => {}
        }
    }

    /// Counts an effect for the faults that last and may have caused it.
    fn credit(&mut self, may_be_cause: impl Fn(&Target) -> bool) {
        credit_among(&mut self.open, &mut self.run.faults, |fault| {
            may_be_cause(&fault.target)
        });
    }

    fn credit_clocks(&mut self) {
        credit_among(&mut self.clocks, &mut self.run.faults, |_| true);
    }

    fn mark(&self, line: usize, time: SimTime) -> Mark {
        Mark {
            line,
            time,
            operations: self.run.operations,
            writes: self.run.writes,
        }
    }

    fn notes(&mut self, node: NodeId) -> &mut ReplicaNotes {
        if self.replicas.len() <= node.index() {
            self.replicas
                .resize(node.index() + 1, ReplicaNotes::default());
        }
        &mut self.replicas[node.index()]
    }
}

fn credit_among(
    indices: &mut Vec<usize>,
    faults: &mut [Fault],
    may_be_cause: impl Fn(&Fault) -> bool,
) {
    indices.retain(|index| {
        let fault = &mut faults[*index];
        fault.has_effect = may_be_cause(fault);
        !fault.has_effect
    });
}

/// Returns the lines of each `until: settled` and of the first claim or read after it. That wait
/// does not include the messages that a fault is about to stop, so the fault decides what is seen.
fn looks_at_rest(script: &[ScriptStep]) -> Vec<(usize, usize)> {
    let mut looks = Vec::new();
    let mut wait = None;
    for step in script {
        if matches!(step.action, StepAction::Until(Condition::Settled, _)) {
            wait = Some(step.line);
        }
        if step.claim.is_some() || matches!(step.action, StepAction::Request { .. }) {
            looks.extend(wait.take().map(|wait| (wait, step.line)));
        }
    }
    looks
}

/// Returns true if a restart can leave a replica with another role, or without its stream.
fn has_leader(timeline: &Timeline) -> bool {
    timeline.simulation().settings().leaderless().is_none()
}

fn line_of(logged: &LoggedCommand) -> Option<usize> {
    match logged.cause {
        CommandSource::Script(line) => Some(line),
        CommandSource::Key(_) | CommandSource::Program => None,
    }
}

/// Returns true if the fault lies between `node` and an owner of `key`.
fn cuts_off_owner(target: &Target, simulation: &Simulation, node: NodeId, key: KeyId) -> bool {
    let mut owners = simulation.owners(key);
    owners.any(|owner| target.lies_between(node, owner) || target.lies_between(owner, node))
}

/// Returns true if a balancer or a driver has chosen `node` among the replicas that are up.
fn is_routed(timeline: &Timeline, op: OperationId, client: ClientId, node: NodeId) -> bool {
    let is_named = timeline.logged_op(op).is_some_and(
        |logged| matches!(&logged.command, Command::Submit(operation) if operation.node.is_some()),
    );
    let client = &timeline.simulation().clients()[client.index()];
    let is_balanced = matches!(
        client.policy.route,
        RoutingPolicy::RoundRobin | RoutingPolicy::Random
    );
    !is_named && (is_balanced || client.node != node)
}
