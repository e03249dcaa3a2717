//! Finds the fewest operations that show a violation, and explains them.
//!
//! An operation that is left out is forgotten, not undone. A forgotten read was never seen, and a
//! forgotten write may have happened or not. The witness therefore has no valid order, whatever the
//! other operations did. It is taken from the last [`episode`] if that is enough, and otherwise from
//! the whole history, in which a forgotten write may have happened at any moment.

use super::{
    Budget,
    decide::{known_at_return, search_near},
    episode,
    hints::{Suspicion, action_text, may_explain},
    machine::CounterState,
    minimal::{Attempts, Minimality, minimize},
    problem::{EncodedHistory, ObjectEncoding},
};
use crate::history::{
    History, HistoryValue, ObjectAction, ObjectHistory, ObjectModel, Operation, shortened,
};

/// A counter's history with more operations than this is not shrunk, because checking it without
/// some of its additions costs too much.
const MAX_COUNTER_OPERATIONS: usize = 200;

/// The operations that show a violation, by invocation, and the explanation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Witness {
    /// Indices into the object's operations.
    pub operations: Vec<usize>,
    /// The operation that completes the violation by its return: everything that returned earlier still has an order.
    pub culprit: usize,
    /// Whether every one of the operations is proved to be needed.
    pub minimality: Minimality,
    /// A sentence that names the contradiction, and one for the reason.
    pub explanation: [String; 2],
}

/// Leaves operations out until each of the rest is needed. `culprit` is where the search gave up.
pub(super) fn shrink(
    problem: &EncodedHistory,
    culprit: u32,
    memory: usize,
) -> (Vec<u32>, Minimality) {
    let EncodedHistory { kind, ops } = problem;
    if kind.is_counter() && ops.len() > MAX_COUNTER_OPERATIONS {
        return (known_at_return(ops, culprit), Minimality::Unproved);
    }
    let mut attempts = Attempts::new(memory);
    if let Some(found) = episode::witness(problem, culprit, &mut attempts) {
        return found;
    }
    let mut is_violated = |kept: &[u32]| attempts.is_violated(problem, kept);
    let shown = search_near(kind, ops, culprit, |kept| is_violated(kept) == Some(true));
    minimize(
        shown.unwrap_or_else(|| known_at_return(ops, culprit)),
        is_violated,
    )
}

/// Explains a witness, with a hint if a mistake of the test accounts for it.
pub(super) fn explain_violation(
    history: &History,
    object: &ObjectHistory,
    witness: &[usize],
    culprit_index: usize,
    budget: Budget,
) -> [String; 2] {
    let culprit = &object.operations[culprit_index];
    let others = witness
        .iter()
        .filter(|index| **index != culprit_index)
        .map(|index| &object.operations[*index]);
    let saw = culprit.action.as_ref().observed_value();
    let violation = saw.map(|saw| Violation {
        initial: history.initial.known(),
        culprit,
        saw,
        others: others.collect(),
    });
    let bounds = if witness.len() > 1 {
        bounds_text(history, object, culprit_index)
    } else {
        None
    };
    let reason = bounds
        .or_else(|| violation.as_ref()?.reason())
        .unwrap_or_else(|| {
            format!(
                "These {} operations have no order, whichever of the others took effect.",
                witness.len()
            )
        });
    let hint = saw.and_then(|saw| {
        let suspicion = Suspicion {
            history,
            object,
            culprit,
            saw,
            is_alone: witness.len() == 1,
            memory: budget.memory,
        };
        suspicion.hint()
    });
    let reason = hint.map_or(reason.clone(), |hint| format!("{reason} {hint}"));
    [contradiction_text(culprit), reason]
}

/// The reason why a read of a counter is too low or too high for the additions around it.
fn bounds_text(history: &History, object: &ObjectHistory, read: usize) -> Option<String> {
    if history.model != ObjectModel::Counter {
        return None;
    }
    let EncodedHistory { kind, ops } = EncodedHistory::new(object, history.model, &history.initial);
    let ObjectEncoding::Counter { numbers, initial } = kind else {
        return None;
    };
    let counter = CounterState::new(&numbers, initial, &ops);
    counter
        .is_out_of_bounds(&ops, read)
        .then(|| match counter.bounds(&ops, read).into_inner() {
            (least, most) if least == most => {
                format!("The additions before it leave the counter at {least}.")
            }
            (least, most) => {
                format!("The additions before and during it allow only {least} to {most}.")
            }
        })
}

pub(super) fn contradiction_text(culprit: &Operation) -> String {
    let process = &culprit.process;
    let action = action_text(culprit);
    format!("Process {process} {action}, and no order of the operations explains it.")
}

/// A violation by the value that one operation saw.
struct Violation<'a> {
    /// `None` if the object may begin with any value.
    initial: Option<&'a HistoryValue>,
    culprit: &'a Operation,
    saw: &'a HistoryValue,
    /// The witness without the culprit.
    others: Vec<&'a Operation>,
}

impl Violation<'_> {
    /// Returns true if `addition` added something before the culprit began, the culprit did not see
    /// it, and no other operation can have erased it in between.
    fn is_missing(&self, addition: &Operation) -> bool {
        let adds = matches!(
            addition.action,
            ObjectAction::Append(_) | ObjectAction::Add(_)
        );
        let may_follow =
            |other: &Operation| !std::ptr::eq(other, addition) && !is_before(other, addition);
        adds && is_before(addition, self.culprit)
            && !may_explain(&addition.action, self.saw)
            && !self
                .others
                .iter()
                .any(|other| may_follow(other) && can_erase(other))
    }

    fn reason(&self) -> Option<String> {
        let Self { saw, others, .. } = self;
        if let Some(missing) = others.iter().find(|other| self.is_missing(other)) {
            return Some(format!(
                "Before it began, {}, and that is missing.",
                past_action_text(missing)
            ));
        }
        match &**others {
            [] => {
                let saw = saw.short();
                let initial = self.initial?;
                Some(format!(
                    "Nothing in this history can have left {saw}, and it began with {initial}."
                ))
            }
            [other] => self.with_one(other),
            [a, b] => self.with_two(a, b).or_else(|| self.with_two(b, a)),
            _ => None,
        }
    }

    fn with_one(&self, other: &Operation) -> Option<String> {
        let Self {
            culprit,
            saw,
            initial,
            ..
        } = *self;
        let written = other.action.as_ref().written_value();
        if is_before(culprit, other) && written == Some(saw) {
            let process = &other.process;
            let action = action_text(other);
            return Some(format!(
                "{} was written only after that: process {process} {action}.",
                saw.short()
            ));
        }
        if !is_before(other, culprit) || value_after(other).is_none_or(|value| value == saw) {
            return None;
        }
        let past = past_action_text(other);
        Some(if Some(saw) == initial && written.is_some() {
            format!("Before it began, {past}, and nothing set the value back to {saw}.")
        } else {
            format!(
                "Before it began, {past}, and nothing leads from there to {}.",
                saw.short()
            )
        })
    }

    /// Explains a stale read: `first` left the value that the culprit saw, and `second` a newer
    /// one.
    fn with_two(&self, first: &Operation, second: &Operation) -> Option<String> {
        let Self { culprit, saw, .. } = *self;
        let is_stale = value_after(first) == Some(saw)
            && is_before(first, second)
            && is_before(second, culprit)
            && value_after(second).is_some_and(|value| value != saw);
        is_stale.then(|| {
            let first = past_action_text(first);
            let second = past_action_text(second);
            format!(
                "{} was old by then: after {first}, {second}, all before it began.",
                saw.short()
            )
        })
    }
}

/// Returns true if the operation can remove the effect of other operations.
fn can_erase(operation: &Operation) -> bool {
    matches!(
        operation.action,
        ObjectAction::Write(_) | ObjectAction::Cas(..) | ObjectAction::Remove(_)
    )
}

fn is_before(a: &Operation, b: &Operation) -> bool {
    a.returned.is_some_and(|returned| returned < b.invoked)
}

fn value_after(operation: &Operation) -> Option<&HistoryValue> {
    let action = operation.action.as_ref();
    action.written_value().or(action.observed_value())
}

/// `process 0 had written 1 on lines 3-4`.
fn past_action_text(operation: &Operation) -> String {
    let process = &operation.process;
    let past = shortened(&operation.to_past_text());
    format!("process {process} had {past} on {}", operation.lines)
}
