//! Recognises transactions in order to refuse them. A register would mistake the steps of a
//! transaction for a value, and report a violation in a correct history.

use super::place::{LineColumn, ParseResult};
use crate::history::HistoryValue;

/// The names of the steps of a transaction, in Jepsen and Elle.
const STEP_NAMES: [&str; 5] = ["r", "w", "append", "read", "write"];

/// Fails if an event with this operation and value belongs to a transaction.
pub(super) fn refuse_transaction(
    position: LineColumn,
    function: Option<&HistoryValue>,
    value: &HistoryValue,
) -> ParseResult<()> {
    let is_keyed =
        matches!(value, HistoryValue::List(tuple) if tuple.len() == 2 && is_transaction(&tuple[1]));
    let name = function.and_then(HistoryValue::name).unwrap_or_default();
    if name.eq_ignore_ascii_case("txn") || is_keyed || is_transaction(value) {
        let message = "this is a transaction, and the models here support only single operations";
        return Err(position.error(
            message,
            "a checker for transactions judges this history: try Elle",
        ));
    }
    Ok(())
}

/// True for a list of steps such as `[:r key value]`.
fn is_transaction(value: &HistoryValue) -> bool {
    let is_step = |step: &HistoryValue| {
        matches!(step, HistoryValue::List(parts)
            if parts.len() == 3 && parts[0].name().is_some_and(|name| STEP_NAMES.iter().any(|step| step.eq_ignore_ascii_case(name))))
    };
    matches!(value, HistoryValue::List(steps) if !steps.is_empty() && steps.iter().all(is_step))
}
