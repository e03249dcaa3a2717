//! An anomaly as the screen presents it: the operations that make it up, its large word and its
//! textbook name. This module only groups what the checkers have found.

mod asked;

use std::sync::Arc;

use laggard_explain::sentences::{guarantee_text, times_label};
use laggard_history::models::ConsistencyModel;
use laggard_run::{
    Timeline,
    check::{
        Anomaly, AnomalyKind, ConsistencyChecker, PropertyVerdict, Verdict, VerdictSubject,
        run_history::{RunHistory, RunOperation},
    },
};
use laggard_sim::{
    KeyId, NodeId, OperationId, RunPosition, WriteId,
    action::{Command, SessionGuarantee},
};

/// The limit for each search among anomalies and commands, which keeps a frame cheap.
const MAX_LOOKBACK: usize = 64;
const WENT_BACK: &str = "WENT BACK";

/// An anomaly with the operations that make it up.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Incident {
    /// What went wrong.
    pub kind: IncidentKind,
    /// When it was complete.
    pub position: RunPosition,
    /// The key of the witness.
    pub key: KeyId,
    /// The replica at which it appeared.
    pub node: NodeId,
    /// The operation that shows the anomaly: the wrong read, or the write that is lost, overwrites
    /// another or shows too early.
    pub witness: OperationId,
    /// The earlier read or write because of which the witness is wrong.
    pub premise: Option<OperationId>,
    /// All its operations that the run remembers, in the order in which they began.
    pub operations: Vec<OperationId>,
    /// True if the witness is a read that counts as stale.
    pub is_stale: bool,
}

impl Incident {
    /// Returns the word that the picture shows in large letters. A read that misses its client's
    /// lost write is not stale, but has gone back to an older value.
    pub fn word(&self) -> &'static str {
        match self.kind {
            IncidentKind::Broken(SessionGuarantee::ReadYourWrites) if !self.is_stale => WENT_BACK,
            kind => kind.word(),
        }
    }
}

/// What went wrong in an [`Incident`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IncidentKind {
    /// A read missed an acknowledged write, and broke no session guarantee.
    StaleRead,
    /// A session guarantee did not hold.
    Broken(SessionGuarantee),
    /// A client read a write, and then missed an earlier write on which that one depends.
    EffectBeforeCause,
    /// Like `EffectBeforeCause`, but one replica has answered both reads.
    InconsistentPrefix,
    /// A read was not stale, but returned an older value than another client's earlier read.
    Inversion,
    /// An acknowledged write is lost.
    LostWrite,
    /// A client overwrote a write that its read had not returned.
    LostUpdate,
    /// A counter includes this many attempts of one update.
    Counted(usize),
}

impl IncidentKind {
    /// Returns the usual [word](Incident::word) for this kind.
    pub fn word(self) -> &'static str {
        match self {
            Self::StaleRead | Self::Broken(SessionGuarantee::ReadYourWrites) => "STALE",
            Self::Broken(SessionGuarantee::MonotonicReads) | Self::Inversion => WENT_BACK,
            Self::Broken(_) | Self::EffectBeforeCause | Self::InconsistentPrefix => "OUT OF ORDER",
            Self::LostWrite => "LOST",
            Self::LostUpdate => "LOST UPDATE",
            Self::Counted(times) => times_label(times),
        }
    }

    /// Returns the sentence that names the broken [guarantee](Self::guarantee).
    pub fn breach_text(self) -> Option<String> {
        Some(format!("This breaks \"{}\".", self.guarantee()?))
    }

    /// Returns the textbook's name of the guarantee that is broken, unless the word is that name.
    pub fn guarantee(self) -> Option<String> {
        match self {
            Self::Broken(guarantee) => Some(guarantee_text(guarantee)),
            Self::EffectBeforeCause => Some("causal consistency".into()),
            Self::InconsistentPrefix => Some("consistent prefix".into()),
            Self::Inversion => Some("linearizability".into()),
            Self::StaleRead | Self::LostWrite | Self::LostUpdate | Self::Counted(_) => None,
        }
    }
}

/// Returns the latest operations that a command has submitted, the newest first.
pub(crate) fn commanded_operations(timeline: &Timeline) -> impl Iterator<Item = &RunOperation> {
    let applied = timeline.log()[..timeline.applied_commands()].iter().rev();
    applied
        .take(MAX_LOOKBACK)
        .filter(|logged| matches!(logged.command, Command::Submit(_)))
        .filter_map(|logged| timeline.history().operation(logged.op))
}

/// Returns false for the anomalies that are shown as a failed operation, as two leaders or as a lost
/// write, and for those that nobody can notice.
pub(crate) fn is_reported(timeline: &Timeline, anomaly: &Anomaly) -> bool {
    match (anomaly.kind, anomaly.dependency) {
        (AnomalyKind::Broken(SessionGuarantee::ReadYourWrites), _) => {
            !only_misses_lost_write(timeline, anomaly)
        }
        (AnomalyKind::Broken(SessionGuarantee::MonotonicReads), _) => true,
        // A read has found that an earlier write has won against a later one. That is the loss of
        // the later write, and nothing is wrong with the winner.
        (AnomalyKind::Broken(_), None)
        | (AnomalyKind::Unavailable | AnomalyKind::SplitBrain, _) => false,
        // A write replaces an earlier one of its key anyway. Only a client that asked for their
        // order has reason to complain.
        (AnomalyKind::Broken(guarantee), Some((key, _))) if key == anomaly.key => {
            let simulation = timeline.simulation();
            let policy = anomaly
                .client
                .map(|client| simulation.client_policy(client));
            simulation.settings().is_crdt(key)
                || policy.is_some_and(|policy| policy.guarantees.contains(&guarantee))
        }
        _ => true,
    }
}

/// Returns true for a read that is not stale, and misses a write whose loss has already been reported.
fn only_misses_lost_write(timeline: &Timeline, anomaly: &Anomaly) -> bool {
    let read = anomaly.op.and_then(|op| timeline.history().operation(op));
    let mut logged = timeline.ledger().anomalies().iter().rev();
    read.is_some_and(|read| read.staleness.is_none())
        && logged.any(|loss| {
            (loss.kind, loss.write) == (AnomalyKind::LostWrite, anomaly.write)
                && loss.position < anomaly.position
        })
}

pub(crate) fn recent_anomalies(timeline: &Timeline) -> impl Iterator<Item = &Anomaly> {
    let newest_first = timeline.ledger().anomalies().iter().rev().map(Arc::as_ref);
    newest_first
        .take(MAX_LOOKBACK)
        .filter(|anomaly| is_reported(timeline, anomaly))
}

/// Returns the incident that `anomaly` belongs to, or `None` if its witness is forgotten.
pub(crate) fn incident_of_anomaly(timeline: &Timeline, anomaly: &Anomaly) -> Option<Incident> {
    let write = anomaly.write.and_then(|write| find_writer(timeline, write));
    let witness = match anomaly.op {
        Some(op) => timeline.history().operation(op)?,
        None => write?,
    };
    if witness.act.is_read() {
        return incident_of_read(timeline, witness);
    }
    incident_of_write(timeline, anomaly, witness, write)
}

/// Returns the incident of an anomaly whose `witness` is a write. `write` is the operation that made
/// `anomaly.write`, such as the overwritten one of a lost update.
fn incident_of_write<'a>(
    timeline: &'a Timeline,
    anomaly: &Anomaly,
    witness: &'a RunOperation,
    write: Option<&'a RunOperation>,
) -> Option<Incident> {
    let (kind, premise, related) = match anomaly.kind {
        AnomalyKind::LostWrite => {
            let record = timeline.ledger().record(anomaly.key, anomaly.write?);
            let winner =
                record.and_then(|record| find_writer(timeline, record.dropped_for?.winner));
            (IncidentKind::LostWrite, None, [winner, None])
        }
        AnomalyKind::LostUpdate => {
            let last_read = |update| clients_earlier_reads(timeline, update, anomaly.key).next();
            (
                IncidentKind::LostUpdate,
                last_read(witness),
                [write, write.and_then(last_read)],
            )
        }
        AnomalyKind::CountedTwice => {
            let times = timeline
                .ledger()
                .times_counted(witness.op)
                .or(anomaly.times_counted())?;
            (IncidentKind::Counted(times), None, [None; 2])
        }
        AnomalyKind::Broken(guarantee) => {
            let cause = anomaly
                .dependency
                .and_then(|(_, write)| find_writer(timeline, write));
            let premise = match anomaly.dependency {
                Some((key, write)) if guarantee == SessionGuarantee::WritesFollowReads => {
                    clients_earlier_reads(timeline, witness, key)
                        .find(|read| has_returned(read, write))
                }
                _ => cause,
            };
            (IncidentKind::Broken(guarantee), premise, [cause, None])
        }
        AnomalyKind::StaleRead | AnomalyKind::Unavailable | AnomalyKind::SplitBrain => return None,
    };
    Some(Incident {
        kind,
        position: anomaly.position,
        key: anomaly.key,
        node: anomaly.node,
        witness: witness.op,
        premise: premise.map(|premise| premise.op),
        operations: sorted_ids(&[Some(witness), premise, related[0], related[1]]),
        is_stale: witness.staleness.is_some(),
    })
}

/// Returns what is wrong with a read. Of several anomalies, that with the most operations is chosen.
pub fn incident_of_read(timeline: &Timeline, read: &RunOperation) -> Option<Incident> {
    let step = read.returned?.position.step;
    let write_missed_under = |guarantee| {
        let mut in_step = timeline.ledger().anomalies().in_step(step);
        let wanted = (Some(read.op), AnomalyKind::Broken(guarantee));
        in_step
            .find(|it| (it.op, it.kind) == wanted && is_reported(timeline, it))?
            .write
    };
    if let Some(seen) = write_missed_under(SessionGuarantee::MonotonicReads) {
        let kind = IncidentKind::Broken(SessionGuarantee::MonotonicReads);
        let first =
            clients_earlier_reads(timeline, read, read.key).find(|read| has_returned(read, seen));
        return new_read_incident(kind, read, first, find_writer(timeline, seen));
    }
    if let Some(written) = write_missed_under(SessionGuarantee::ReadYourWrites) {
        let kind = IncidentKind::Broken(SessionGuarantee::ReadYourWrites);
        return new_read_incident(kind, read, find_writer(timeline, written), None);
    }
    let Some(staleness) = &read.staleness else {
        return find_inversion(timeline, read);
    };
    find_effect_before_cause(timeline, read, &staleness.missing).or_else(|| {
        let missed = staleness
            .missing
            .last()
            .and_then(|write| find_writer(timeline, *write));
        new_read_incident(IncidentKind::StaleRead, read, missed, None)
    })
}

fn new_read_incident(
    kind: IncidentKind,
    read: &RunOperation,
    premise: Option<&RunOperation>,
    write: Option<&RunOperation>,
) -> Option<Incident> {
    Some(Incident {
        kind,
        position: read.returned?.position,
        key: read.key,
        node: read.source?,
        witness: read.op,
        premise: premise.map(|premise| premise.op),
        operations: sorted_ids(&[Some(read), premise, write]),
        is_stale: read.staleness.is_some(),
    })
}

/// Returns the incident if the client has seen an effect without its cause. For example, its
/// previous read returned a reply, and `read`, of another key, has `missed` the question that the
/// reply's author had read or written. Like [`find_inversion`], it skips the reads of a workload.
fn find_effect_before_cause(
    timeline: &Timeline,
    read: &RunOperation,
    missed: &[WriteId],
) -> Option<Incident> {
    if read.by_workload {
        return None;
    }
    let previous = ended_before(timeline, read)
        .find(|other| other.client == read.client && !other.by_workload)?;
    if previous.key == read.key {
        return None;
    }
    let effect = find_writer(timeline, previous.found()?.single_write()?)?;
    let (earlier_operation, cause) =
        ended_before(timeline, effect).find_map(|earlier_operation| {
            let write = earlier_operation.versions().first()?.id;
            (earlier_operation.client == effect.client && missed.contains(&write))
                .then_some((earlier_operation, write))
        })?;
    let operations = sorted_ids(&[
        find_writer(timeline, cause),
        Some(earlier_operation),
        Some(effect),
        Some(previous),
        Some(read),
    ]);
    let is_one_replica = previous.source == read.source
        && [previous, read]
            .iter()
            .all(|read| read.answered.len() <= 1 && read.cached.is_none());
    let kind = if is_one_replica {
        IncidentKind::InconsistentPrefix
    } else {
        IncidentKind::EffectBeforeCause
    };
    let causal = VerdictSubject::Model(ConsistencyModel::Causal);
    let incident = Incident {
        operations,
        ..new_read_incident(kind, read, Some(previous), None)?
    };
    find_violation(timeline, &incident, causal)
        .is_some()
        .then_some(incident)
}

/// Returns the incident if `read` returned an older value than an earlier read. The reads of a
/// workload are left out, because the checker takes too long for so many.
pub(crate) fn find_inversion(timeline: &Timeline, read: &RunOperation) -> Option<Incident> {
    if read.by_workload {
        return None;
    }
    let old = read.found()?.newest();
    let (first, new) = ended_before(timeline, read)
        .take(MAX_LOOKBACK)
        .find_map(|first| {
            let new = first.found()?.single_write()?;
            (first.key == read.key && Some(new) > old).then_some((first, new))
        })?;
    let incident = new_read_incident(
        IncidentKind::Inversion,
        read,
        Some(first),
        Some(find_writer(timeline, new)?),
    )?;
    find_violation(timeline, &incident, VerdictSubject::Linearizable)
        .is_some()
        .then_some(incident)
}

/// Asks the checker whether the operations of `incident` violate `model`. It also gets every write
/// that could explain one of their reads, so its verdict holds for the whole run.
pub(crate) fn find_violation(
    timeline: &Timeline,
    incident: &Incident,
    model: VerdictSubject,
) -> Option<PropertyVerdict> {
    let history = timeline.history();
    let ids = operations_to_check(timeline, incident)?;
    let mut part = RunHistory::default();
    for operation in ids.iter().filter_map(|op| history.operation(*op)) {
        part.operations.push(operation.clone());
    }
    let verdicts = ConsistencyChecker::default().follow(&part, 0, timeline.simulation());
    verdicts
        .into_iter()
        .find(|judged| judged.subject == model && matches!(judged.verdict, Verdict::Violated(_)))
}

/// Returns the sorted operations of `incident`, with every write that could explain one of their
/// reads. Returns `None` if such a write is unknown, or if they are too many to check in a frame.
fn operations_to_check(timeline: &Timeline, incident: &Incident) -> Option<Vec<OperationId>> {
    let history = timeline.history();
    let mut ids = incident.operations.clone();
    for read in incident
        .operations
        .iter()
        .filter_map(|op| history.operation(*op))
    {
        let Some(found) = read.found() else {
            continue;
        };
        let initial = timeline.ledger().initial_version(read.key);
        if found.shows_nothing() {
            // An empty result may come from any deletion of the key, so all its writes are needed.
            if history.operations.forgotten() > 0 {
                return None;
            }
            let writes = history
                .operations
                .iter()
                .filter(|other| other.key == read.key && other.write().is_some());
            ids.extend(writes.map(|write| write.op));
        } else if !initial.is_some_and(|initial| found.contains(initial)) {
            ids.push(find_writer(timeline, found.single_write()?)?.op);
        }
    }
    if ids.len() > MAX_LOOKBACK {
        return None;
    }
    ids.sort();
    ids.dedup();
    Some(ids)
}

fn sorted_ids(operations: &[Option<&RunOperation>]) -> Vec<OperationId> {
    let mut ids: Vec<_> = operations
        .iter()
        .flatten()
        .map(|operation| operation.op)
        .collect();
    ids.sort();
    ids.dedup();
    ids
}

/// Returns the operation that made `write`, if the run still remembers it.
fn find_writer(timeline: &Timeline, write: WriteId) -> Option<&RunOperation> {
    let history = timeline.history();
    match timeline.ledger().find(write) {
        Some(record) => history.operation(record.op),
        None => history
            .operations
            .iter()
            .rfind(|operation| operation.write() == Some(write)),
    }
}

/// Returns the operations that had ended when `later` began, the newest first.
fn ended_before<'a>(
    timeline: &'a Timeline,
    later: &'a RunOperation,
) -> impl Iterator<Item = &'a RunOperation> {
    let operations = &timeline.history().operations;
    (0..operations.partition_point(|other| other.op < later.op))
        .rev()
        .filter_map(|index| operations.get(index))
        .filter(|other| other.returned.is_some_and(|end| end < later.invoked))
}

/// Returns the successful reads of `key` that the client of `later` made before it, the newest first.
fn clients_earlier_reads<'a>(
    timeline: &'a Timeline,
    later: &'a RunOperation,
    key: KeyId,
) -> impl Iterator<Item = &'a RunOperation> {
    ended_before(timeline, later).filter(move |read| {
        (read.client, read.key) == (later.client, key) && read.found().is_some()
    })
}

fn has_returned(read: &RunOperation, write: WriteId) -> bool {
    read.versions().iter().any(|version| version.id == write)
}
