//! Finds a mistake of the test that accounts for a violation. A hint is given only if the whole
//! history of the object has an order once that mistake is corrected.

use super::{
    Budget,
    decide::{CheckMethod, decide},
    problem::EncodedHistory,
    search::LinearizationResult,
};
use crate::history::{
    History, HistoryValue, InitialState, ObjectAction, ObjectHistory, Operation, shortened,
};

/// The step budget of one attempt. `STEPS_PER_OPERATION` is added for each operation.
const TRY_STEPS: u64 = 300_000;
const STEPS_PER_OPERATION: u64 = 8;
/// How many failed operations are tried, the latest first.
const MAX_TRIED: usize = 8;

/// A violation by the value that one operation saw.
pub(super) struct Suspicion<'a> {
    pub(super) history: &'a History,
    pub(super) object: &'a ObjectHistory,
    pub(super) culprit: &'a Operation,
    pub(super) saw: &'a HistoryValue,
    /// True if the culprit is the whole witness.
    pub(super) is_alone: bool,
    pub(super) memory: usize,
}

impl Suspicion<'_> {
    pub(super) fn hint(&self) -> Option<String> {
        self.number_format()
            .or_else(|| self.failed_change())
            .or_else(|| self.initial_value())
    }

    /// A number was read as a text, or in another notation than it was written in.
    fn number_format(&self) -> Option<String> {
        if !self.is_alone {
            return None;
        }
        let initial = self.history.initial.known()?;
        let operations = &self.object.operations;
        let brought = operations
            .iter()
            .filter_map(|operation| match &operation.action {
                ObjectAction::Write(value)
                | ObjectAction::Cas(_, value)
                | ObjectAction::Add(value) => Some(value),
                _ => None,
            });
        let mut known = elements(initial).iter().chain(brought);
        let (seen, brought) = known.find_map(|brought| {
            let mut seen = elements(self.saw).iter();
            Some((seen.find(|seen| seen.is_same_number(brought))?, brought))
        })?;
        let alike = operations.iter().map(|operation| Operation {
            action: operation.action.map(HistoryValue::with_numbers_alike),
            ..operation.clone()
        });
        let corrected = ObjectHistory {
            key: None,
            operations: alike.collect(),
        };
        self.holds(&corrected, &initial.with_numbers_alike().into())
            .then(|| {
                let [brought, seen] = [brought, seen].map(kind);
                format!("There is {brought}, which is another value than {seen}: if both mean one number, write them alike.")
            })
    }

    /// An operation was recorded as failed, although it took effect.
    fn failed_change(&self) -> Option<String> {
        let Self {
            history,
            object,
            culprit,
            saw,
            ..
        } = *self;
        // If a successful write has left the same value, the read is more likely stale.
        let is_written = object.operations.iter().any(|operation| {
            operation.returned.is_some() && operation.action.as_ref().written_value() == Some(saw)
        });
        if is_written {
            return None;
        }
        let mut suspects = history
            .failed(object)
            .filter(|failed| {
                Some(failed.invoked) <= culprit.returned && may_explain(&failed.action, saw)
            })
            .take(MAX_TRIED)
            .peekable();
        suspects.peek()?;
        let suspects: Vec<Operation> = suspects.collect();

        // The history is encoded once, with all suspects at its end.
        let mut all = object.clone();
        all.operations.extend_from_slice(&suspects);
        let mut problem = EncodedHistory::new(&all, history.model, &history.initial);
        let encoded = problem.ops.split_off(object.operations.len());
        let (failed, _) = suspects.iter().zip(encoded).find(|(_, suspect)| {
            let mut unknown = *suspect;
            unknown.returned = None;
            problem.ops.push(unknown);
            let has_order = self.has_order(&problem);
            problem.ops.pop();
            has_order
        })?;
        Some(format!(
            "Process {} {} would explain it; but that failed, which means that it did not happen, \
             and yet it was read.",
            failed.process,
            action_text(failed)
        ))
    }

    /// The store was not empty at the start.
    fn initial_value(&self) -> Option<String> {
        self.history.initial.known()?;
        let value = if self.holds(self.object, &self.saw.clone().into()) {
            self.saw.short()
        } else if self.is_alone && self.holds(self.object, &InitialState::Any) {
            "another value".to_owned()
        } else {
            return None;
        };
        Some(format!(
            "The key may have held {value} at the start: `--initial any` allows that."
        ))
    }

    fn holds(&self, object: &ObjectHistory, initial: &InitialState) -> bool {
        self.has_order(&EncodedHistory::new(object, self.history.model, initial))
    }

    fn has_order(&self, EncodedHistory { kind, ops }: &EncodedHistory) -> bool {
        let budget = Budget {
            steps: TRY_STEPS + STEPS_PER_OPERATION * ops.len() as u64,
            memory: self.memory,
        };
        decide(kind, ops, budget, CheckMethod::OrderOnly).result == LinearizationResult::Order
    }
}

fn elements(value: &HistoryValue) -> &[HistoryValue] {
    match value {
        HistoryValue::Set(members) => members,
        other => std::slice::from_ref(other),
    }
}

/// `the number 1`, `the text "1"`.
fn kind(value: &HistoryValue) -> String {
    let kind = if matches!(value, HistoryValue::Text(_)) {
        "text"
    } else {
        "number"
    };
    format!("the {kind} {}", value.short())
}

/// True if an action can have contributed to the value `saw`.
pub(super) fn may_explain(action: &ObjectAction, saw: &HistoryValue) -> bool {
    match (action, saw) {
        (ObjectAction::Write(value) | ObjectAction::Cas(_, value), _) => value == saw,
        (ObjectAction::Append(HistoryValue::Text(piece)), HistoryValue::Text(text)) => {
            text.contains(piece.as_str())
        }
        (ObjectAction::Add(member), HistoryValue::Set(members)) => {
            members.binary_search(member).is_ok()
        }
        (ObjectAction::Add(_), HistoryValue::Integer(_)) => true,
        (ObjectAction::Remove(member), HistoryValue::Set(members)) => {
            members.binary_search(member).is_err()
        }
        _ => false,
    }
}

/// `read 1 on lines 3-4`.
pub(super) fn action_text(operation: &Operation) -> String {
    format!("{} on {}", shortened(&operation.to_text()), operation.lines)
}
