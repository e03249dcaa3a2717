//! The problem that a change should prevent: an anomaly, a conflict or a blind overwrite.

use std::sync::Arc;

use laggard_run::{
    CommandSource, LoggedCommand, Timeline,
    check::{Anomaly, AnomalyKind},
};
use laggard_sim::{
    ClientId, KeyId, NodeId, OperationId, OperationOutcome, RunPosition, Seed, SimDuration,
    SimTime, WriteId,
    action::{ClientOperation, Command, KeyOperation},
    scenario::Scenario,
};

use super::{
    operation_costs::{RunTotals, has_succeeded},
    repair_attempt::{BlindOverwrite, DiagnosisSubject, SimulationFork},
};
use crate::{
    comparison::{
        command_replay::{CommandReplay, RepeatedCommand},
        command_timing::TimedCommand,
    },
    snapshot::freshness::find_conflicts,
};

/// The time after the anomaly within which an answer must arrive, or a lost write must become
/// apparent.
pub(super) const TIME_LIMIT: SimDuration = SimDuration::secs(120);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TargetKind {
    /// An anomaly of one operation, or a split brain, which has no operation.
    Anomaly(AnomalyKind),
    /// A conflict between two writes.
    Conflict,
    /// The second write replaced the first without having read it.
    Overwrite,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct TargetOperation {
    pub(super) op: OperationId,
    /// True if a change that makes this operation fail does not count as a prevention.
    pub(super) must_succeed: bool,
}

#[derive(Debug, Clone)]
pub(super) struct PreventionTarget {
    pub(super) kind: TargetKind,
    pub(super) operations: Vec<TargetOperation>,
    /// The acknowledged writes that the read missed. A change that makes one of them fail is no cure.
    pub(super) missed: Vec<OperationId>,
    pub(super) at: RunPosition,
    pub(super) client: Option<ClientId>,
    pub(super) key: KeyId,
    /// The write that was missed or lost.
    pub(super) write: Option<WriteId>,
    /// The commands of the run, up to `end`. Without an end, those that came before the problem.
    pub(super) commands: Vec<TimedCommand>,
    /// The number of commands that came before the problem.
    earlier_commands: usize,
    /// The time at which the run ends, once it has been played that far.
    pub(super) end: Option<SimTime>,
    /// The totals of the unchanged run at `end`, or at the playhead if there is no end.
    pub(super) totals: RunTotals,
    pub(super) scenario: Arc<Scenario>,
    pub(super) seed: Seed,
}

impl PreventionTarget {
    /// `None` if there is nothing to prevent, or if the beginning of the run is forgotten.
    pub(super) fn for_subject(timeline: &Timeline, subject: &DiagnosisSubject) -> Option<Self> {
        if timeline.pruned().is_some() {
            return None;
        }
        let as_in_original = |op| {
            let answer = timeline
                .history()
                .operation(op)
                .and_then(|operation| operation.answer.as_ref());
            TargetOperation {
                op,
                must_succeed: answer.is_none_or(OperationOutcome::is_ok),
            }
        };
        match subject {
            DiagnosisSubject::Anomaly(anomaly) => {
                let Anomaly {
                    kind,
                    at,
                    client,
                    key,
                    write,
                    ..
                } = **anomaly;
                let op = match kind {
                    AnomalyKind::SplitBrain => None,
                    AnomalyKind::LostWrite => Some(writing_operation(timeline, write?)?),
                    _ if anomaly.dependency.is_some() => Some(writing_operation(timeline, write?)?),
                    _ => Some(anomaly.op?),
                };
                // To refuse a write that would be lost is a cure.
                let must_succeed =
                    !matches!(kind, AnomalyKind::Unavailable | AnomalyKind::LostWrite);
                let missed = acknowledged_operations(timeline, &missed_writes(timeline, anomaly));
                let operations = op
                    .into_iter()
                    .map(|op| TargetOperation { op, must_succeed })
                    .collect();
                let target = Self::new(timeline, TargetKind::Anomaly(kind), key, at);
                Some(Self {
                    operations,
                    missed,
                    client,
                    write,
                    ..target
                })
            }
            &DiagnosisSubject::Overwrite(BlindOverwrite {
                key,
                replaced,
                replacing,
                client,
                at,
            }) => {
                let replacing = TargetOperation {
                    op: replacing,
                    must_succeed: false,
                };
                let operations = vec![as_in_original(replaced), replacing];
                let client = Some(client);
                Some(Self {
                    operations,
                    client,
                    ..Self::new(timeline, TargetKind::Overwrite, key, at)
                })
            }
            DiagnosisSubject::Replica(node, key) => {
                let Some(conflict) = find_conflicts(timeline, *key).swap_remove(node.index())
                else {
                    return Self::for_stale_replica(timeline, *node, *key);
                };
                let writes = [conflict.here.id, conflict.there.id].into_iter();
                let operations =
                    writes.map(|write| writing_operation(timeline, write).map(as_in_original));
                let operations = operations.collect::<Option<_>>()?;
                let now = timeline.position();
                Some(Self {
                    operations,
                    ..Self::new(timeline, TargetKind::Conflict, *key, now)
                })
            }
        }
    }

    /// Returns a target that has no operations, client or write yet.
    fn new(timeline: &Timeline, kind: TargetKind, key: KeyId, at: RunPosition) -> Self {
        let operations = Vec::new();
        let commands = TimedCommand::all_before(timeline, at.step);
        let seed = timeline.seed();
        let scenario = Arc::clone(timeline.simulation().scenario());
        Self {
            kind,
            operations,
            at,
            client: None,
            key,
            write: None,
            missed: Vec::new(),
            earlier_commands: commands.len(),
            commands,
            end: None,
            totals: RunTotals::of(timeline),
            scenario,
            seed,
        }
    }

    /// Returns a target for an imagined read of the replica, if that read would be stale now.
    fn for_stale_replica(timeline: &Timeline, node: NodeId, key: KeyId) -> Option<Self> {
        let ImaginedRead { read, op, missing } = stale_read_here(timeline, node, key)?;
        let at = timeline.position();
        let client = Some(read.client);
        let cause = CommandSource::Program;
        let mut target = Self {
            client,
            missed: acknowledged_operations(timeline, &missing),
            ..Self::new(
                timeline,
                TargetKind::Anomaly(AnomalyKind::StaleRead),
                key,
                at,
            )
        };
        target.operations.push(TargetOperation {
            op,
            must_succeed: true,
        });
        let logged = LoggedCommand {
            at,
            op,
            command: Command::Submit(read),
            cause,
            continues_action: false,
            overlaps: false,
            events_before: timeline.events_before_command(),
        };
        target
            .commands
            .push(TimedCommand::new(timeline, &logged, target.commands.last()));
        target.earlier_commands += 1;
        Some(target)
    }

    /// Adds the rest of the run. `ended` is the same run at its end.
    pub(super) fn extend_to(&mut self, ended: &Timeline) {
        for logged in ended.log().iter().skip(self.commands.len()) {
            let timed = TimedCommand::new(ended, logged, self.commands.last());
            self.commands.push(timed);
        }
        self.end = Some(ended.position().at);
        self.totals = RunTotals::of(ended);
    }

    /// Returns true if only the end of a run can show that the problem is gone.
    pub(super) fn needs_the_end(&self) -> bool {
        match self.kind {
            TargetKind::Anomaly(
                AnomalyKind::LostWrite | AnomalyKind::SplitBrain | AnomalyKind::CountedTwice,
            ) => true,
            // Any replica may still show the write too early.
            TargetKind::Anomaly(AnomalyKind::Broken(guarantee)) => !guarantee.is_read_guarantee(),
            _ => false,
        }
    }

    /// Returns the target's own operations, followed by the missed writes.
    pub(super) fn watched(&self) -> impl Iterator<Item = OperationId> {
        let own = self.operations.iter().map(|operation| operation.op);
        own.chain(self.missed.iter().copied())
    }

    /// Returns true if one of the watched operations came from the workload.
    pub(super) fn involves_workload(&self) -> bool {
        let is_commanded = |op: OperationId| {
            let mut commands = self.commands.iter().map(|timed| &timed.original);
            commands.any(|logged| logged.op == op && matches!(logged.command, Command::Submit(_)))
        };
        !self.watched().all(is_commanded)
    }

    /// Returns the target's time in another run, which follows the last command by the same
    /// interval as in the original run.
    pub(super) fn moment_in(&self, other: &CommandReplay) -> SimTime {
        let earlier = other
            .repeated
            .iter()
            .take(self.earlier_commands)
            .next_back();
        same_interval_after(earlier, self.at.at)
    }

    /// Returns the time at which another run ends, once it has received every command.
    pub(super) fn end_in(&self, other: &CommandReplay) -> SimTime {
        same_interval_after(other.repeated.last(), self.end.unwrap_or(self.at.at))
    }

    /// Returns the commands that came before the problem.
    pub(super) fn log(&self) -> impl Iterator<Item = &LoggedCommand> {
        let earlier = &self.commands[..self.earlier_commands];
        earlier.iter().map(|timed| &timed.original)
    }
}

/// Converts a `time` of the original run, so that it follows `command` by the same interval.
fn same_interval_after(command: Option<&RepeatedCommand>, time: SimTime) -> SimTime {
    command.map_or(time, |command| {
        command.done.at + time.since(command.timed.original.at.at)
    })
}

/// Returns the writes that the operation of `anomaly` missed, or saw in the wrong order.
fn missed_writes(timeline: &Timeline, anomaly: &Anomaly) -> Vec<WriteId> {
    let read = anomaly.op.and_then(|op| timeline.history().operation(op));
    let staleness = read.and_then(|read| read.staleness.as_ref());
    match (anomaly.kind, staleness) {
        (AnomalyKind::StaleRead, Some(staleness)) => staleness.missing.clone(),
        (AnomalyKind::StaleRead | AnomalyKind::Broken(_), _) => Vec::from_iter(anomaly.write),
        _ => Vec::new(),
    }
}

/// Returns the successful operations that made `writes`.
fn acknowledged_operations(timeline: &Timeline, writes: &[WriteId]) -> Vec<OperationId> {
    let operations = timeline.history().operations.iter();
    operations
        .filter(|operation| operation.write().is_some_and(|it| writes.contains(&it)))
        .filter(|operation| has_succeeded(operation))
        .map(|operation| operation.op)
        .collect()
}

/// The operation that made a write, while the history has it.
pub(super) fn writing_operation(timeline: &Timeline, write: WriteId) -> Option<OperationId> {
    let mut operations = timeline.history().operations.iter().rev();
    operations
        .find(|operation| operation.write() == Some(write))
        .map(|operation| operation.op)
}

/// A read that nobody has made, and that would be stale.
struct ImaginedRead {
    read: ClientOperation,
    /// The id that it would get.
    op: OperationId,
    missing: Vec<WriteId>,
}

/// Returns a read of this replica that would be stale now, with the id that it would get.
fn stale_read_here(timeline: &Timeline, node: NodeId, key: KeyId) -> Option<ImaginedRead> {
    let simulation = timeline.simulation();
    if !simulation.is_owner(node, key) {
        return None;
    }

    // Prefer a client that is connected to this replica.
    let clients = simulation.clients();
    let client = (0..clients.len())
        .map(ClientId::at)
        .filter(|id| simulation.has_client(*id) && !simulation.is_waiting(*id))
        .min_by_key(|id| clients[id.index()].node != node)?;
    let action = KeyOperation::Read;
    let node = Some(node);
    let read = ClientOperation {
        client,
        node,
        key,
        action,
        level: None,
        wait: None,
    };

    let mut copy = SimulationFork::of(timeline);
    let op = simulation.next_op();
    let until = simulation.position().at + TIME_LIMIT;
    if !copy.apply(&Command::Submit(read.clone())) {
        return None;
    }
    while copy.ledger.answered(op).is_none() && copy.step(until) {}
    let staleness = copy.ledger.answered(op)?.staleness.as_ref()?;
    let missing = staleness.missing.clone();
    Some(ImaginedRead { read, op, missing })
}
