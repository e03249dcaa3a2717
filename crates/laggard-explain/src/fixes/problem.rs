//! The problem that a fix must remove, described so that it can be found again in another run.

use laggard_run::{
    Timeline,
    check::{
        Anomaly, AnomalyKind,
        run_history::{OperationOrigin, RunOperation},
    },
};
use laggard_sim::{ClientId, KeyId, NodeId, OperationId, OperationOutcome, RunPosition, WriteId};

use crate::{
    cached_read::{cached_read, last_load_sources},
    conflicts::find_conflicts,
    lagging_replica::lagging_replica,
    simplifications::ProblemKind,
    subject::DiagnosisSubject,
    violation::Violation,
};

#[derive(Debug, Clone)]
pub(super) struct Problem {
    pub(super) subject: DiagnosisSubject,
    pub(super) target: FixTarget,
    pub(super) key: KeyId,
    /// The replica that was behind, or at which the problem appeared.
    pub(super) node: NodeId,
    pub(super) client: Option<ClientId>,
    pub(super) position: RunPosition,
    /// The operation that revealed the problem, by its id in the original run.
    pub(super) op: Option<OperationId>,
    /// The write that was missed or lost, by its id in the original run.
    pub(super) write: Option<WriteId>,
    /// The writes that clients must get in the end.
    pub(super) required_writes: Vec<OperationOrigin>,
    /// The operations that its cause shows. A result names no others, which the reader has not met.
    pub(super) story: Vec<OperationOrigin>,
    /// True if clients must get the initial value in the end, or a later write.
    pub(super) requires_initial_value: bool,
    /// True if the problem is a retry that was refused because of its own earlier attempt.
    pub(super) is_self_conflicting_retry: bool,
}

/// What must be gone from a run with a fix.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FixTarget {
    /// This read has an anomaly of this kind.
    Read(AnomalyKind, OperationOrigin),
    /// This write has an anomaly of this kind.
    Write(AnomalyKind, OperationOrigin),
    /// This operation fails.
    Failure(OperationOrigin),
    /// The run has any anomaly of this kind. A fix must help all operations of a workload.
    Anywhere(AnomalyKind),
    /// The problem's replica is behind, or differs from its primary, after the run has settled.
    OutdatedCopy,
    /// These writes are concurrent.
    Conflict([OperationOrigin; 2]),
    /// The cache keeps an old value after the run has settled.
    OutdatedEntry,
    /// The verdict of the subject does not hold. The operation is its last read.
    Verdict(Option<OperationOrigin>),
}

impl Problem {
    /// Returns `None` if `subject` shows nothing that could be prevented.
    pub(super) fn of(timeline: &Timeline, subject: &DiagnosisSubject) -> Option<Self> {
        let problem = match subject {
            DiagnosisSubject::Anomaly(anomaly) => Self::of_anomaly(timeline, anomaly),
            DiagnosisSubject::Replica(node, key) => Self::of_replica(timeline, *node, *key)?,
            DiagnosisSubject::Violation(violation) => Self::of_violation(timeline, violation)?,
            DiagnosisSubject::CacheEntry(cache, key) => {
                let outdated = timeline
                    .ledger()
                    .outdated_cache_entries(timeline.simulation());
                let entry = outdated
                    .into_iter()
                    .find(|entry| (entry.cache, entry.key) == (*cache, *key))?;
                let simulation = timeline.simulation();
                let node = simulation
                    .newest_primary()
                    .or_else(|| simulation.owners(*key).next())?;
                let problem = Self::new(timeline, FixTarget::OutdatedEntry, node, *key);
                problem.with_missing_writes(timeline, entry.missed.as_slice())
            }
        };
        Some(Self {
            subject: subject.clone(),
            ..problem
        })
    }

    /// Returns the problem that any read of `key` might be stale, if any replica owns the key.
    pub(super) fn any(timeline: &Timeline, key: KeyId) -> Option<Self> {
        let target = FixTarget::Anywhere(AnomalyKind::StaleRead);
        Some(Self::new(
            timeline,
            target,
            first_owner(timeline, key)?,
            key,
        ))
    }

    /// Returns the kind of the problem, if it is one that a run counts.
    pub(super) fn anomaly_kind(&self) -> Option<AnomalyKind> {
        match &self.subject {
            DiagnosisSubject::Anomaly(anomaly) => Some(anomaly.kind),
            _ => None,
        }
    }

    pub(super) fn kind(&self) -> ProblemKind {
        if self.is_failure() {
            ProblemKind::FailedOperation
        } else if let FixTarget::Write(AnomalyKind::LostWrite, _)
        | FixTarget::Anywhere(AnomalyKind::LostWrite) = self.target
        {
            ProblemKind::LostWrite
        } else {
            ProblemKind::WrongAnswer
        }
    }

    /// Returns true if the problem belongs to no single operation.
    pub(super) fn is_everywhere(&self) -> bool {
        matches!(self.target, FixTarget::Anywhere(_))
    }

    /// Returns true if the problem is that operations get errors.
    pub(super) fn is_failure(&self) -> bool {
        matches!(
            self.target,
            FixTarget::Failure(_) | FixTarget::Anywhere(AnomalyKind::Unavailable)
        )
    }

    /// Returns true if the problem is the value that a read returns.
    pub(super) fn is_about_reads(&self) -> bool {
        matches!(
            self.target,
            FixTarget::Read(..)
                | FixTarget::Verdict(_)
                | FixTarget::Anywhere(AnomalyKind::StaleRead)
        )
    }

    fn new(timeline: &Timeline, target: FixTarget, node: NodeId, key: KeyId) -> Self {
        Self {
            subject: DiagnosisSubject::Replica(node, key),
            target,
            key,
            node,
            client: None,
            position: timeline.position(),
            op: None,
            write: None,
            required_writes: Vec::new(),
            story: Vec::new(),
            requires_initial_value: false,
            is_self_conflicting_retry: false,
        }
    }

    /// Adds the writes that were missed or lost, the oldest first.
    fn with_missing_writes(mut self, timeline: &Timeline, writes: &[WriteId]) -> Self {
        let initial = timeline.ledger().initial_version(self.key);
        self.requires_initial_value = initial.is_some_and(|initial| writes.contains(&initial.id));
        self.required_writes = writes
            .iter()
            .filter_map(|write| origin_of_write(timeline, *write))
            .collect();
        self.write = writes.last().copied();
        self
    }

    fn of_anomaly(timeline: &Timeline, anomaly: &Anomaly) -> Self {
        let kind = anomaly.kind;
        // If the cache answered, the old value came from the replica that filled it.
        let node = if cached_read(timeline, anomaly).is_some()
            && let Some(source) = last_load_sources(timeline, anomaly).first()
        {
            *source
        } else {
            lagging_replica(timeline, anomaly)
        };
        let target = target_of(timeline, anomaly);
        let operation = anomaly.op.and_then(|op| timeline.history().operation(op));
        let answer = operation.and_then(|operation| operation.answer.as_ref());
        let problem = Self {
            is_self_conflicting_retry: kind == AnomalyKind::Unavailable
                && answer.is_some_and(OperationOutcome::has_met_itself),
            client: anomaly.client,
            position: anomaly.position,
            op: anomaly.op,
            ..Self::new(timeline, target, node, anomaly.key)
        };

        match operation.and_then(|read| read.staleness.as_ref()) {
            Some(stale) if kind == AnomalyKind::StaleRead => {
                problem.with_missing_writes(timeline, &stale.missing)
            }
            _ => problem.with_missing_writes(timeline, anomaly.write.as_slice()),
        }
    }

    fn of_violation(timeline: &Timeline, violation: &Violation) -> Option<Self> {
        let newest_first = || {
            violation
                .operations
                .iter()
                .rev()
                .filter_map(|op| timeline.history().operation(*op))
        };
        let read = violation.last_read(timeline);
        let target = FixTarget::Verdict(read.and_then(|read| command_origin(timeline, read.op)));
        let node = read
            .and_then(|read| read.source)
            .or_else(|| first_owner(timeline, violation.key))?;
        Some(Self {
            client: read.map(|read| read.client),
            position: violation.position,
            op: read.map(|read| read.op),
            write: newest_first().find_map(RunOperation::write),
            ..Self::new(timeline, target, node, violation.key)
        })
    }

    /// Returns the conflict at `node`, or else a stranded write that it lacks, or else its
    /// staleness. Returns `None` if it has none of these.
    fn of_replica(timeline: &Timeline, node: NodeId, key: KeyId) -> Option<Self> {
        if let Some(conflict) = find_conflicts(timeline, key).swap_remove(node.index()) {
            let here = origin_of_write(timeline, conflict.here.id);
            let there = origin_of_write(timeline, conflict.there.id);
            let target = match here.zip(there) {
                Some((here, there)) => FixTarget::Conflict([here, there]),
                None => FixTarget::Anywhere(AnomalyKind::LostWrite),
            };
            return Some(Self {
                write: Some(conflict.here.id.min(conflict.there.id)),
                ..Self::new(timeline, target, node, key)
            });
        }

        let simulation = timeline.simulation();
        let held = simulation.held(node, key);
        let stale = timeline.ledger().staleness(key, held, simulation)?;
        let stranded = timeline.ledger().stranded_writes(simulation);
        let mut missing = stale.missing.iter().copied();
        let problem = match missing.find(|id| stranded.iter().any(|write| write.id == *id)) {
            Some(write) => {
                let target = match origin_of_write(timeline, write) {
                    Some(origin) => FixTarget::Write(AnomalyKind::LostWrite, origin),
                    None => FixTarget::Anywhere(AnomalyKind::LostWrite),
                };
                Self::new(timeline, target, node, key).with_missing_writes(timeline, &[write])
            }
            None => Self::new(timeline, FixTarget::OutdatedCopy, node, key)
                .with_missing_writes(timeline, &stale.missing),
        };
        simulation.is_owner(node, key).then_some(problem)
    }
}

/// Returns the replica that a fix names if the problem points to none.
fn first_owner(timeline: &Timeline, key: KeyId) -> Option<NodeId> {
    timeline.simulation().owners(key).min()
}

/// Returns the operation that a fix for `anomaly` must help. The target is the whole run for a
/// split brain, which concerns the cluster, and if no command is known for that operation.
fn target_of(timeline: &Timeline, anomaly: &Anomaly) -> FixTarget {
    let kind = anomaly.kind;
    let operation_origin = anomaly.op.and_then(|op| command_origin(timeline, op));
    let write_origin = anomaly
        .write
        .and_then(|write| origin_of_write(timeline, write));
    let target = match kind {
        AnomalyKind::SplitBrain => None,
        AnomalyKind::Unavailable => operation_origin.map(FixTarget::Failure),
        AnomalyKind::CountedTwice => operation_origin.map(|origin| FixTarget::Write(kind, origin)),
        AnomalyKind::LostWrite | AnomalyKind::LostUpdate => {
            write_origin.map(|origin| FixTarget::Write(kind, origin))
        }
        AnomalyKind::Broken(guarantee) if !guarantee.is_read_guarantee() => {
            write_origin.map(|origin| FixTarget::Write(kind, origin))
        }
        AnomalyKind::StaleRead | AnomalyKind::Broken(_) => {
            operation_origin.map(|origin| FixTarget::Read(kind, origin))
        }
    };
    target.unwrap_or(FixTarget::Anywhere(kind))
}

/// Returns the origin of an operation that a command submitted, or `None` for one of the workload.
fn command_origin(timeline: &Timeline, op: OperationId) -> Option<OperationOrigin> {
    timeline.logged_op(op)?.origin
}

fn origin_of_write(timeline: &Timeline, write: WriteId) -> Option<OperationOrigin> {
    let mut operations = timeline.history().operations.iter().rev();
    let operation = operations.find(|operation| has_written(operation, write))?;
    command_origin(timeline, operation.op)
}

/// Returns true if any attempt of `operation` made `write`.
pub(super) fn has_written(operation: &RunOperation, write: WriteId) -> bool {
    let mut attempts = operation.all_accepted().iter();
    attempts.any(|attempt| attempt.version.id == write)
}
