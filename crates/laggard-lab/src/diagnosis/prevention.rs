//! Replays a run from the start with the same seed, the same commands and one change, to see
//! whether the same anomaly happens. A change is judged by what the user wanted: the read returns
//! the write, or no acknowledged write is lost.

use std::task::Poll;

use laggard_run::{
    CommandSource, Timeline,
    check::{Anomaly, AnomalyKind, run_history::RunOperation},
};
use laggard_sim::{
    OperationId, OperationOutcome, SimDuration, SimTime,
    action::{
        ClientOperation, Command, HealTarget, KeyOperation, NodeFault, NodeStatus, SessionGuarantee,
    },
    data::{CausalOrder, KeyState, Version},
    scenario::PresetChange,
};

use super::{
    completion::is_at_rest,
    operation_costs::{RunTotals, SlowestOperations, has_succeeded},
    target::{PreventionTarget, TIME_LIMIT, TargetKind},
};
use crate::{
    comparison::{added_waits::AddedWaits, command_replay::CommandReplay},
    sentences::{ChangeCost, ChangeResult, LongerWaits},
    snapshot::freshness::find_conflicts,
};

/// The maximum number of steps in one replay.
const MAX_STEPS: u64 = 200_000;
/// The answers are recorded after this many steps, before the history can forget them.
const RECORD_INTERVAL: u64 = 500;
/// The maximum number of steps on a fork that answers one question about a replay.
const MAX_FORK_STEPS: usize = 20_000;
/// A loss counts as postponed if it comes more than this much later than without the change.
const MIN_POSTPONEMENT: SimDuration = SimDuration::secs(1);

/// How far a replay goes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ReplayExtent {
    /// To the end of the run, which gives the whole price of the change.
    WholeRun,
    /// Until it is known whether the problem happens.
    UntilDecided,
}

/// A replay of the run with one change.
#[derive(Debug)]
pub(super) struct ChangedReplay {
    pub(super) change: PresetChange,
    replay: CommandReplay,
    extent: ReplayExtent,
    /// The operations of the target that have ended in this run. The history may forget them before the run ends.
    ended: Vec<Option<RunOperation>>,
}

impl ChangedReplay {
    /// Prepares a replay in `run`, which is a new run of the preset with `change`.
    pub(super) fn new(
        target: &PreventionTarget,
        change: PresetChange,
        run: Timeline,
        extent: ReplayExtent,
    ) -> Self {
        Self {
            change,
            replay: CommandReplay::unwatched(run),
            extent,
            ended: vec![None; target.watched().count()],
        }
    }

    pub(super) fn run(&self) -> &Timeline {
        &self.replay.run
    }

    /// Returns the waits that the script needs to play as this replay did.
    pub(super) fn added_waits(&self) -> &AddedWaits {
        &self.replay.added_waits
    }

    /// Continues the replay. Returns `Ready` with the result when it has ended, or `Ready(None)` if
    /// the run is too long to tell.
    pub(super) fn advance(
        &mut self,
        target: &PreventionTarget,
        left: &mut u64,
    ) -> Poll<Option<ChangeResult>> {
        while *left > 0 {
            let before = self.replay.run.simulation().performed_steps();
            let has_ended = self.play(target, RECORD_INTERVAL.min(*left));
            let taken = self
                .replay
                .run
                .simulation()
                .performed_steps()
                .saturating_sub(before);
            *left = left.saturating_sub(taken.max(1));

            let ops = self.watched_operations(target);
            if !self.record_answers(&ops) {
                return Poll::Ready(None);
            }
            let is_decided = matches!(target.kind, TargetKind::Anomaly(_))
                && !target.needs_the_end()
                && self.ended.iter().all(Option::is_some);
            let is_too_long = self.replay.run.simulation().performed_steps() > MAX_STEPS;
            let may_stop = is_too_long || self.extent == ReplayExtent::UntilDecided;
            if has_ended || (is_decided && may_stop) {
                return Poll::Ready(self.judge(target, has_ended));
            } else if is_too_long {
                return Poll::Ready(None);
            }
        }
        Poll::Pending
    }

    /// Plays up to the next command, or about `steps` steps. Returns true at the end of the run.
    fn play(&mut self, target: &PreventionTarget, steps: u64) -> bool {
        if let Some(timed) = target.commands.get(self.replay.repeated.len()) {
            let command = self
                .change
                .applied_to(&timed.original.command, &target.scenario);
            let mut steps = usize::try_from(steps).unwrap_or(usize::MAX);
            // There is no time limit, so this fails only if the steps run out. The next iteration
            // resumes.
            let _ = self
                .replay
                .repeat(timed, command, SimTime(u64::MAX), &mut steps);
            return false;
        }

        let end = target.end_in(&self.replay);
        let ops = self.watched_operations(target);
        for _ in 0..steps {
            if self.is_over(target, &ops, end) || !self.replay.run.step_within(end + TIME_LIMIT) {
                return true;
            }
        }
        false
    }

    /// Returns the ids that the watched operations have in this run. An id is `None` if the
    /// operation's command has not been applied.
    fn watched_operations(&self, target: &PreventionTarget) -> Vec<Option<OperationId>> {
        let pending = target.commands.get(self.replay.repeated.len());
        let is_pending = |op: OperationId| pending.is_some_and(|timed| timed.original.op <= op);
        let own_id = |op| {
            if is_pending(op) {
                return None;
            }
            self.replay.own_operation(op)
        };
        target.watched().map(own_id).collect()
    }

    /// Returns which operations were slower in this run than in the original one.
    pub(super) fn longer_waits(&self, target: &PreventionTarget) -> LongerWaits {
        let slowest = SlowestOperations::of(&self.replay.run);
        let before = target.totals.slowest;
        LongerWaits {
            write: (slowest.write > before.write).then_some(slowest.write),
            read: (slowest.read > before.read).then_some(slowest.read),
        }
    }

    /// Returns false if the history has forgotten one of the operations too early.
    fn record_answers(&mut self, ops: &[Option<OperationId>]) -> bool {
        let run = &self.replay.run;
        for (op, ended) in ops
            .iter()
            .zip(&mut self.ended)
            .filter(|(_, ended)| ended.is_none())
        {
            let Some(op) = op.filter(|op| *op < run.simulation().next_op()) else {
                continue;
            };
            let Some(operation) = run.history().operation(op) else {
                return false;
            };
            *ended = operation.answer.is_some().then(|| operation.clone());
        }
        true
    }

    /// True if more steps cannot change the result.
    fn is_over(
        &self,
        target: &PreventionTarget,
        ops: &[Option<OperationId>],
        end: SimTime,
    ) -> bool {
        let run = &self.replay.run;
        let is_awaited = |op: &OperationId| {
            *op >= run.simulation().next_op() || laggard_run::script::is_open(*op, run)
        };
        if ops.iter().flatten().any(is_awaited) {
            return false;
        }
        let is_past_end = run.next_at().is_none_or(|next| next > end);
        if target.end.is_none() {
            return is_past_end || target.kind != TargetKind::Conflict;
        }
        let write = self.ended.iter().flatten().find_map(RunOperation::write);
        let is_in_flight = |write| {
            run.ledger()
                .is_only_on_its_way(target.key, write, run.simulation())
        };
        is_past_end && is_at_rest(run) && !write.is_some_and(is_in_flight)
    }

    fn judge(&self, target: &PreventionTarget, has_ended: bool) -> Option<ChangeResult> {
        let answer = |index: usize| {
            self.ended[index]
                .as_ref()
                .and_then(|ended| ended.answer.as_ref())
        };
        let has_failed = |index| !answer(index).is_some_and(OperationOutcome::is_ok);
        if target
            .operations
            .iter()
            .enumerate()
            .any(|(index, operation)| operation.must_succeed && has_failed(index))
        {
            let is_conflict = target.kind == TargetKind::Conflict;
            return Some(if is_conflict {
                ChangeResult::RefusedOneOfTwo
            } else {
                ChangeResult::Refused
            });
        }

        let happens = match target.kind {
            TargetKind::Anomaly(AnomalyKind::Unavailable) => has_failed(0),
            TargetKind::Anomaly(AnomalyKind::LostWrite) if has_failed(0) => false,
            TargetKind::Anomaly(kind) => self.has_anomaly(kind)?,
            TargetKind::Conflict => self.has_conflict(target),
            // A write without an answer may have happened.
            TargetKind::Overwrite => answer(1)
                .filter(|outcome| outcome.is_ok() || outcome.is_refusal())?
                .is_ok(),
        };
        if target.kind == TargetKind::Anomaly(AnomalyKind::LostWrite)
            && let Some(loss) = self.loss(target)
        {
            return Some(loss);
        }
        let mut missed = target.operations.len()..self.ended.len();
        Some(if happens {
            ChangeResult::Same
        } else if missed.any(has_failed) {
            ChangeResult::FailsMissedWrite
        } else if self.still_misses_a_write(target) {
            ChangeResult::Same
        } else {
            ChangeResult::Prevented(self.cost(target, has_ended))
        })
    }

    fn cost(&self, target: &PreventionTarget, has_ended: bool) -> ChangeCost {
        let run = &self.replay.run;
        let before = &target.totals;
        let now = RunTotals::of(run);
        let is_final = has_ended && target.end.is_some();
        let fails_now = |op: &&OperationId| {
            let own = self.replay.own_operation(**op);
            let operation = own.and_then(|own| run.history().operation(own));
            operation.is_some_and(|it| !has_succeeded(it) && (is_final || it.answer.is_some()))
        };
        // The totals alone would hide a new error behind an old one that the change removes.
        let newly_failed = before.succeeded.iter().filter(fails_now).count() as u64;
        let costs = now.costs.zip(before.costs);
        ChangeCost {
            failed: newly_failed.max(now.failed.saturating_sub(before.failed)),
            lost: now.lost_writes.saturating_sub(before.lost_writes),
            ..costs
                .map(|(now, before)| now.beyond(before))
                .unwrap_or_default()
        }
    }

    /// Returns true if the read should show the missed writes, and does not. The checker can accept
    /// such a read, for example because a rewind has dropped the write.
    fn still_misses_a_write(&self, target: &PreventionTarget) -> bool {
        let (
            TargetKind::Anomaly(
                AnomalyKind::StaleRead | AnomalyKind::Broken(SessionGuarantee::ReadYourWrites),
            ),
            [Some(read), writes @ ..],
        ) = (target.kind, &self.ended[..])
        else {
            return false;
        };
        let run = &self.replay.run;
        let Some(found) = self.result_after(read, writes) else {
            return true;
        };
        let conflicts = run.simulation().settings().conflict_resolution(target.key);
        let is_shown = |write: &Version| {
            found.reflects(write, conflicts)
                // The checker judges a later write, and a purged tombstone reads as nothing.
                || found.versions().iter().any(|held| held.id > write.id)
                || (found.is_empty() && write.value.is_tombstone())
        };
        let initial = run.ledger().initial_version(target.key);
        if initial.is_some_and(|it| Some(it.id) == target.write && !is_shown(it)) {
            return true;
        }
        let mut versions = writes.iter().flatten().flat_map(RunOperation::versions);
        versions.any(|write| !is_shown(write))
    }

    /// Returns what `read` returns if it begins after the answers to `writes`, or `None` if it
    /// fails. The workload waits for nobody, so a read that came too early is repeated on a fork.
    fn result_after(
        &self,
        read: &RunOperation,
        writes: &[Option<RunOperation>],
    ) -> Option<KeyState> {
        let found = |operation: &RunOperation| match &operation.answer {
            Some(OperationOutcome::Found(found)) => Some(found.clone()),
            _ => None,
        };
        let answers = writes.iter().flatten().filter_map(|write| write.returned);
        let Some(acknowledged) = answers.max().filter(|last| *last > read.invoked) else {
            return found(read);
        };

        let mut earlier = self.replay.run.copy(None);
        let level = match earlier.logged_op(read.op).map(|logged| &logged.command) {
            Some(Command::Submit(operation)) => operation.level,
            _ => None,
        };
        earlier.seek(acknowledged.at);
        let mut fork = earlier.fork();
        let op = fork.simulation().next_op();
        let again = ClientOperation {
            client: read.client,
            node: read.contacts.first().copied(),
            key: read.key,
            action: KeyOperation::Read,
            level,
            wait: None,
        };
        fork.apply(Command::Submit(again), CommandSource::Program)
            .ok()?;
        run_until(&mut fork, |fork| !laggard_run::script::is_open(op, fork));
        found(fork.history().operation(op)?)
    }

    /// Returns how the write is lost in this run, or `None` if it is kept or was not acknowledged.
    fn loss(&self, target: &PreventionTarget) -> Option<ChangeResult> {
        let operation = self.ended[0].as_ref().filter(|it| has_succeeded(it))?;
        let write = &operation.accepted.as_ref()?.version;
        let run = &self.replay.run;
        let reported = run.ledger().anomalies().iter().find(|anomaly| {
            anomaly.kind == AnomalyKind::LostWrite && anomaly.write == Some(write.id)
        });
        let on_time = target.moment_in(&self.replay) + MIN_POSTPONEMENT;
        if reported.is_some_and(|loss| loss.at.at > on_time) {
            Some(ChangeResult::Postponed)
        } else if reported.is_some() || is_lost(run, write) {
            Some(ChangeResult::Same)
        } else if is_lost_after_the_outage(run, write) {
            Some(ChangeResult::Postponed)
        } else {
            None
        }
    }

    /// Returns whether the same anomaly happened, or `None` if the ledger may have forgotten it.
    fn has_anomaly(&self, kind: AnomalyKind) -> Option<bool> {
        let operation = self.ended.iter().flatten().next();
        let is_same = |other: &Anomaly| {
            other.kind == kind
                && match kind {
                    AnomalyKind::LostWrite => {
                        other.write == operation.and_then(RunOperation::write)
                    }
                    AnomalyKind::SplitBrain => true,
                    _ if other.dependency.is_some() => {
                        other.write == operation.and_then(RunOperation::write)
                    }
                    _ => other.op == operation.map(|operation| operation.op),
                }
        };
        let anomalies = self.replay.run.ledger().anomalies();
        if anomalies.iter().any(|other| is_same(other)) {
            return Some(true);
        }
        let oldest = anomalies.iter().next();
        let is_complete = oldest.is_none_or(|oldest| oldest.number == 1);
        is_complete.then_some(false)
    }

    /// A change that ends the conflict sooner, or picks another winner, has not prevented it.
    fn has_conflict(&self, target: &PreventionTarget) -> bool {
        let versions: Vec<_> = self
            .ended
            .iter()
            .flatten()
            .flat_map(RunOperation::versions)
            .collect();
        matches!(versions[..], [a, b] if a.relation(b) == CausalOrder::Concurrent)
            || find_conflicts(&self.replay.run, target.key)
                .iter()
                .any(Option::is_some)
    }
}

/// Returns true if `write` is lost, or is left only on SQL servers that the primary has left behind.
fn is_lost(run: &Timeline, write: &Version) -> bool {
    let losses = run.ledger().losses(run.simulation());
    let stranded = run.ledger().stranded_writes(run.simulation());
    losses.iter().any(|loss| loss.write == write.id) || stranded.iter().any(|it| it.id == write.id)
}

/// Returns true if `write` is lost once the partitions heal and the replicas that hold it return.
/// A run may end while the only copy is on a former primary, which will discard it.
fn is_lost_after_the_outage(run: &Timeline, write: &Version) -> bool {
    let simulation = run.simulation();
    let mut commands = vec![Command::Heal(HealTarget::All)];
    for node in simulation.node_ids() {
        if !simulation.held(node, write.key).contains(write) {
            continue;
        }
        match simulation.status(node) {
            NodeStatus::Up => {}
            NodeStatus::Crashed => commands.push(Command::Fault(NodeFault::Restart, node)),
            NodeStatus::Frozen => commands.push(Command::Fault(NodeFault::Thaw, node)),
        }
    }
    let mut fork = run.fork();
    for command in commands {
        // A refused command, such as a heal without a partition, changes nothing.
        drop(fork.apply(command, CommandSource::Program));
    }
    run_until(&mut fork, is_at_rest);
    is_lost(&fork, write)
}

/// Continues a fork until `is_done`, within the limits of time and steps.
fn run_until(fork: &mut Timeline, is_done: impl Fn(&Timeline) -> bool) {
    let deadline = fork.position().at + TIME_LIMIT;
    for _ in 0..MAX_FORK_STEPS {
        if is_done(fork) || !fork.step_within(deadline) {
            return;
        }
    }
}
