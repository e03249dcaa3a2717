//! The failures that concern the operations of clients. Each function returns `None` if the run has
//! no such operation, or has forgotten it.

use std::sync::Arc;

use laggard_run::{
    Timeline,
    check::{AnomalyKind, run_history::RunOperation},
};
use laggard_sim::{
    ClientId, KeyId, OperationId, OperationOutcome, SharedSort,
    action::{HistoryModel, KeyOperation, OperationKind},
    data::{Value, Version},
};
use laggard_support::text::{capitalize, pluralize};

use super::failure::{FailureSubject, Requirement, StageFailure};
use crate::{
    answers::has_succeeded,
    program_words::{
        author, choice_text, contact, latest_write, state_text, value_text, write_text, writer,
        written,
    },
    sentences::{ending_text, mid_sentence, past_outcome_text, possessive, short_duration},
    violation::model_witness,
};

/// Returns the operation of this kind that has ended last.
pub(super) fn last_ended(
    run: &Timeline,
    kind: OperationKind,
    client: Option<ClientId>,
) -> Option<&RunOperation> {
    let is_wanted = |operation: &RunOperation| {
        operation.act.kind() == kind && client.is_none_or(|client| client == operation.client)
    };
    ended(run, is_wanted).pop()
}

/// Returns the wanted operations that have ended, in the order of their ends.
pub(super) fn ended(
    run: &Timeline,
    is_wanted: impl Fn(&RunOperation) -> bool,
) -> Vec<&RunOperation> {
    let all = run.history().operations.iter();
    let mut ended: Vec<_> = all
        .filter(|operation| operation.returned.is_some() && is_wanted(operation))
        .collect();
    ended.shared_sort_by_key(|operation| operation.returned);
    ended
}

/// Describes an operation that has ended with an error.
pub(super) fn unanswered(run: &Timeline, operation: &RunOperation) -> Option<StageFailure> {
    let outcome = operation.answer.as_ref().filter(|answer| !answer.is_ok())?;
    let names = run.simulation().names();
    let replica = contact(run, operation);
    let request = format!(
        "{} {} of {}",
        possessive(&author(run, operation)),
        operation.act.verb(),
        names.key(operation.key)
    );
    let ending = ending_text(outcome);
    let finding = if let OperationOutcome::TimedOut { lost: None, .. } = outcome {
        let wait = short_duration(operation.returned?.time().since(operation.invoked.time()));
        format!(
            "{request} {ending} after {wait}, because the program at {replica} had not called \
             node.reply for it."
        )
    } else {
        let error = past_outcome_text(outcome, &replica, operation.act.kind(), &names);
        format!("{request} at {replica} {ending}, because {}.", error.reason)
    };
    let headline = format!("The {} must be answered.", operation.act.verb());
    StageFailure::new(run, Requirement::Answer, headline, finding).shown_by(operation)
}

/// Describes the last read, which has returned none of the `allowed` values.
pub(super) fn wrong_read(run: &Timeline, allowed: &[Option<&Value>]) -> Option<StageFailure> {
    let read = last_ended(run, OperationKind::Read, None)?;
    if read.found().is_none() {
        return unanswered(run, read);
    }
    let headline = format!("The read must return {}.", choice_text(allowed));
    let finding = format!("{} {}.", author(run, read), operation_text(run, read));
    let failure =
        StageFailure::new(run, Requirement::ReadValue, headline, finding).shown_by(read)?;
    Some(failure.with_missed_write(run, read, latest_write(run, read.key, allowed).as_ref()))
}

/// Describes a read that has missed an acknowledged write.
pub(super) fn stale_read(run: &Timeline, read: &RunOperation) -> Option<StageFailure> {
    let missed = written(writer(run, *read.staleness.as_ref()?.missing.last()?)?)?;
    let finding = format!(
        "{} {}, although {} had been acknowledged.",
        author(run, read),
        operation_text(run, read),
        write_text(run, missed)
    );
    let headline = "The read must not be stale.";
    let failure =
        StageFailure::new(run, Requirement::Freshness, headline, finding).shown_by(read)?;
    Some(failure.with_missed_write(run, read, Some(missed)))
}

/// Describes the operations with which the checker proves that `model` is violated.
pub(super) fn violated_model(
    run: &Timeline,
    model: HistoryModel,
    keys: Option<&[KeyId]>,
) -> Option<StageFailure> {
    let ids = model_witness(run, model, keys);
    let operations = || ids.iter().filter_map(|op| run.history().operation(*op));
    let reads = operations().filter(|operation| operation.found().is_some());
    let read = reads.max_by_key(|read| read.returned)?;
    let headline = format!("The history is not {}.", model.name());
    let finding = disagreeing_reads(run, &operations().collect::<Vec<_>>()).unwrap_or_else(|| {
        format!(
            "No valid order of {} explains why {} {}.",
            pluralize(ids.len() as u64, "operation"),
            mid_sentence(&author(run, read)),
            operation_text(run, read)
        )
    });
    let failure = StageFailure::new(run, Requirement::History(model), headline, finding);
    Some(StageFailure {
        proof: operations().map(|it| interval_text(run, it)).collect(),
        contradicted: contradicted_by(read, operations()),
        operations: ids.clone(),
        ..failure.shown_by(read)?
    })
}

/// Describes a proof in which two reads disagree about which of two finished writes has won. Either
/// read alone would be right.
fn disagreeing_reads(run: &Timeline, proof: &[&RunOperation]) -> Option<String> {
    let [one_write, other_write, first, second] = *proof else {
        return None;
    };
    let has_ended = |write: &RunOperation| write.write().is_some() && precedes(write, first);
    let is_one_key = proof.iter().all(|operation| operation.key == first.key);
    let differ = first.found()?.newest() != second.found()?.newest();
    if !(is_one_key && differ && has_ended(one_write) && has_ended(other_write)) {
        return None;
    }
    let mut reads = [first, second];
    reads.shared_sort_by_key(|read| read.returned);
    let [first, second] = reads;
    Some(format!(
        "After two writes had ended, {} {}, but {} {}.",
        mid_sentence(&author(run, first)),
        operation_text(run, first),
        mid_sentence(&author(run, second)),
        operation_text(run, second)
    ))
}

/// Returns true if `operation` had succeeded when `other` began.
fn precedes(operation: &RunOperation, other: &RunOperation) -> bool {
    has_succeeded(operation) && operation.returned < Some(other.invoked)
}

/// Selects [`StageFailure::contradicted`] for `read` among `operations`.
fn contradicted_by<'a>(
    read: &RunOperation,
    operations: impl IntoIterator<Item = &'a RunOperation>,
) -> Option<OperationId> {
    let found = read.found()?;
    let earlier = operations.into_iter().filter(|other| {
        let write = other.write().or_else(|| other.found()?.newest());
        (other.found().is_some() || precedes(other, read))
            && other.key == read.key
            && write != found.newest()
    });
    Some(earlier.max_by_key(|other| other.returned)?.op)
}

/// Adds the latest anomaly of this kind to `failure`.
pub(super) fn with_anomaly(
    run: &Timeline,
    failure: StageFailure,
    kind: AnomalyKind,
    client: Option<ClientId>,
) -> Option<StageFailure> {
    let mut anomalies = run.ledger().anomalies().iter();
    let anomaly = anomalies
        .rfind(|anomaly| anomaly.kind == kind && (client.is_none() || anomaly.client == client))?;
    let write = anomaly.write.and_then(|write| written(writer(run, write)?));
    let finding = match write {
        Some(write) if kind == AnomalyKind::LostWrite => format!(
            "{} was acknowledged, but now no replica keeps it, or any later value of {}.",
            capitalize(&write_text(run, write)),
            run.simulation().names().key(anomaly.key)
        ),
        _ => format!("{}.", capitalize(&anomaly.told())),
    };
    Some(StageFailure {
        position: anomaly.position,
        key: Some(anomaly.key),
        node: Some(anomaly.node),
        finding,
        subject: Some(FailureSubject::Anomaly(Arc::clone(anomaly))),
        ..failure
    })
}

/// Returns `read color = "green" at lima`.
fn operation_text(run: &Timeline, operation: &RunOperation) -> String {
    let names = run.simulation().names();
    let key = names.key(operation.key);
    let action = match (&*operation.act, operation.found()) {
        (KeyOperation::Write { value, .. }, _) => format!("wrote {key} = {}", value_text(value)),
        (_, Some(found)) if !found.is_empty() => format!("read {key} = {}", state_text(found)),
        _ => format!("read no value for {key}"),
    };
    format!("{action} at {}", contact(run, operation))
}

/// Returns a sentence with the client, the value and the interval of `operation`.
fn interval_text(run: &Timeline, operation: &RunOperation) -> String {
    let began = operation.invoked.time();
    let is_answered = has_succeeded(operation);
    let interval = match operation.returned {
        Some(end) if is_answered && end.time() == began => format!("at {began}"),
        Some(end) if is_answered => format!("{began} to {}", end.time()),
        _ => format!("from {began}, not acknowledged"),
    };
    format!(
        "{} {} ({interval}).",
        author(run, operation),
        operation_text(run, operation)
    )
}

impl StageFailure {
    /// Moves the failure to the end of `witness`.
    fn shown_by(self, witness: &RunOperation) -> Option<Self> {
        Some(Self {
            position: witness.returned?.position,
            key: Some(witness.key),
            node: witness.contacts.last().copied(),
            witness: Some(witness.op),
            operations: vec![witness.op],
            ..self
        })
    }

    /// Adds the write that the witness should have returned, unless that began too late.
    fn with_missed_write(
        mut self,
        run: &Timeline,
        witness: &RunOperation,
        version: Option<&Arc<Version>>,
    ) -> Self {
        if let Some(version) = version
            && let Some(write) = writer(run, version.id)
            && write.invoked.position <= self.position
        {
            self.contradicted = contradicted_by(witness, [write]);
            self.operations.push(write.op);
            self.operations.sort();
            self.subject = Some(FailureSubject::MissedWrite(Arc::clone(version)));
        }
        self
    }
}
