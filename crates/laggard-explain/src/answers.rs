//! Which answers count as a success, and which as a failure.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{OperationOutcome, protocol::sql::SqlError};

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
