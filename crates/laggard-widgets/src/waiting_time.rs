//! The words for how long a client has waited, which the cards and the lanes share.

use laggard_explain::sentences::short_duration;
use laggard_run::check::run_history::RunOperation;

/// Returns how long a client waited for an answer that did not come at once: `· took 280 ms`.
pub(crate) fn waiting_time(operation: &RunOperation) -> Option<String> {
    let waited = operation.returned?.time().since(operation.invoked.time());
    (waited.as_nanos() > 0).then(|| format!("· took {}", short_duration(waited)))
}
