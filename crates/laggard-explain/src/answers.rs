//! What a client gets, and which answers count as a success or as a failure.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{OperationOutcome, data::Value, protocol::sql::SqlError};

/// An answer as its client sees it, so that the answers of two runs can be compared.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ClientAnswer {
    /// The write is acknowledged.
    Ok,
    /// The values of a read, in rising order. A deleted key has none.
    Values(Vec<Value>),
    /// The outcome is unknown, because no answer came in time.
    Timeout,
    /// The last attempt did not happen.
    Refusal,
    /// The operation was interrupted. A write may have happened.
    Error,
    /// The client is still waiting at the end of the run.
    Pending,
}

impl ClientAnswer {
    pub(crate) fn of(operation: &RunOperation) -> Self {
        match &operation.answer {
            Some(OperationOutcome::Found(found)) => {
                let all = found.versions().iter().map(|version| version.value.clone());
                let mut values: Vec<Value> = all.filter(|value| !value.is_tombstone()).collect();
                values.sort();
                Self::Values(values)
            }
            Some(outcome) if outcome.is_ok() => Self::Ok,
            Some(OperationOutcome::TimedOut { .. }) => Self::Timeout,
            Some(outcome) if outcome.last_answer().is_refusal() => Self::Refusal,
            Some(_) => Self::Error,
            None => Self::Pending,
        }
    }
}

pub(crate) fn has_succeeded(operation: &RunOperation) -> bool {
    operation
        .answer
        .as_ref()
        .is_some_and(OperationOutcome::is_ok)
}

/// Returns true if the cluster did not serve an operation. A failed condition and a redirect to the
/// primary count as served, unless a retry was refused because of its own earlier attempt.
pub(crate) fn is_failure(outcome: &OperationOutcome) -> bool {
    use OperationOutcome::{
        ClientLeft, ConditionFailed, NotFound, NotPrimary, RevisionConflict, Sql,
    };
    if outcome.has_met_itself() {
        return true;
    }
    !outcome.is_ok()
        && !matches!(
            outcome.last_answer(),
            ConditionFailed { .. }
                | NotFound
                | RevisionConflict
                | NotPrimary { primary: Some(_) }
                | Sql(SqlError::ReadOnly)
                | ClientLeft
        )
}

/// Returns true if a server refused an operation because it is not the primary. The checker counts
/// that as served, but a client that stays with this server never succeeds.
pub(crate) fn is_misdirected(outcome: &OperationOutcome) -> bool {
    matches!(
        outcome.last_answer(),
        OperationOutcome::NotPrimary { primary: Some(_) }
            | OperationOutcome::Sql(SqlError::ReadOnly)
    )
}

/// Returns true if the first attempt of `write` had an unknown outcome, and no other followed.
pub(crate) fn gave_up_at_once(write: &RunOperation) -> bool {
    let answer = write.answer.as_ref();
    write.attempts.is_none() && answer.is_some_and(OperationOutcome::is_uncertain)
}
