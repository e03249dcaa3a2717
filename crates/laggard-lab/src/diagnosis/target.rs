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
    operation_costs::{OperationCosts, SlowestOperations},
    repair_attempt::{BlindOverwrite, DiagnosisSubject, SimulationFork},
};
use crate::{
    comparison::{command_replay::CommandReplay, command_timing::TimedCommand},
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

#[derive(Debug)]
pub(super) struct PreventionTarget {
    pub(super) kind: TargetKind,
    pub(super) operations: Vec<TargetOperation>,
    pub(super) at: RunPosition,
    pub(super) client: Option<ClientId>,
    pub(super) key: KeyId,
    /// The write that was missed or lost.
    pub(super) write: Option<WriteId>,
    /// The commands that came before the problem.
    pub(super) commands: Vec<TimedCommand>,
    /// The number of operations that had failed up to the playhead.
    pub(super) failed: u64,
    pub(super) costs: Option<OperationCosts>,
    pub(super) slowest: SlowestOperations,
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
                let must_succeed = kind != AnomalyKind::Unavailable;
                let operations = op
                    .into_iter()
                    .map(|op| TargetOperation { op, must_succeed })
                    .collect();
                let target = Self::new(timeline, TargetKind::Anomaly(kind), key, at);
                Some(Self {
                    operations,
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
        let tally = timeline.ledger().tally;
        let failed = tally.refused + tally.timed_out;
        let seed = timeline.seed();
        let scenario = Arc::clone(timeline.simulation().scenario());
        let costs = OperationCosts::of(timeline);
        Self {
            kind,
            operations,
            at,
            client: None,
            key,
            write: None,
            commands,
            failed,
            costs,
            slowest: SlowestOperations::of(timeline),
            scenario,
            seed,
        }
    }

    /// Returns a target for an imagined read of the replica, if that read would be stale now.
    fn for_stale_replica(timeline: &Timeline, node: NodeId, key: KeyId) -> Option<Self> {
        let (read, op) = stale_read_here(timeline, node, key)?;
        let at = timeline.position();
        let client = Some(read.client);
        let cause = CommandSource::Program;
        let mut target = Self {
            client,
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
            overlaps: false,
        };
        target
            .commands
            .push(TimedCommand::new(timeline, &logged, target.commands.last()));
        Some(target)
    }

    /// Returns the target's time in another run, which follows the last command by the same
    /// interval as in the original run.
    pub(super) fn moment_in(&self, other: &CommandReplay) -> SimTime {
        let last = other.repeated.last();
        last.map_or(self.at.at, |last| {
            last.done.at + self.at.at.since(last.timed.original.at.at)
        })
    }

    pub(super) fn log(&self) -> impl Iterator<Item = &LoggedCommand> {
        self.commands.iter().map(|timed| &timed.original)
    }
}

/// The operation that made a write, while the history has it.
pub(super) fn writing_operation(timeline: &Timeline, write: WriteId) -> Option<OperationId> {
    let mut operations = timeline.history().operations.iter().rev();
    operations
        .find(|operation| operation.write() == Some(write))
        .map(|operation| operation.op)
}

/// Returns a read of this replica that would be stale now, with the id that it would get.
fn stale_read_here(
    timeline: &Timeline,
    node: NodeId,
    key: KeyId,
) -> Option<(ClientOperation, OperationId)> {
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
    let is_stale = copy.ledger.answered(op)?.staleness.is_some();
    is_stale.then_some((read, op))
}
