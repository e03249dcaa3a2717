//! Detects violations that disappear if the store was not empty at the start.

use super::{
    Budget,
    decide::{CheckMethod, decide},
    problem::{EncodedHistory, known_by},
    search::LinearizationResult,
};
use crate::history::{History, HistoryValue, InitialState, ObjectHistory, Operation};

/// The step budget of one attempt. `STEPS_PER_OPERATION` is added for each operation.
const TRY_STEPS: u64 = 300_000;
const STEPS_PER_OPERATION: u64 = 8;

/// Returns a hint for the user if another initial value explains everything up to the return of
/// `culprit`, which observed `saw`. Values other than `saw` are tried only for a witness of one
/// operation.
pub(super) fn initial_hint(
    history: &History,
    object: &ObjectHistory,
    culprit: &Operation,
    saw: &HistoryValue,
    witness: &[usize],
    memory: usize,
) -> Option<String> {
    history.initial.known()?;
    let has_order =
        |initial: InitialState| has_order_from(&initial, history, object, culprit, memory);
    let value = if has_order(saw.clone().into()) {
        saw.short()
    } else if witness.len() == 1 && has_order(InitialState::Any) {
        "another value".to_owned()
    } else {
        return None;
    };
    Some(format!(
        "The key may have held {value} at the start: `--initial any` allows that."
    ))
}

/// Returns true if the operations up to the return of `culprit` have an order that starts from
/// `initial`.
fn has_order_from(
    initial: &InitialState,
    history: &History,
    object: &ObjectHistory,
    culprit: &Operation,
    memory: usize,
) -> bool {
    let EncodedHistory { kind, ops } = EncodedHistory::new(object, history.model, initial);
    let ops = known_by(&ops, culprit.returned);
    let budget = Budget {
        steps: TRY_STEPS + STEPS_PER_OPERATION * ops.len() as u64,
        memory,
    };
    decide(&kind, &ops, budget, CheckMethod::Best).result == LinearizationResult::Order
}
