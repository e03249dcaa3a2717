//! Judges all objects at once, trying the quick checks first.
//!
//! One check uses the reads of values that only one write can have produced. If the order that they
//! force has a cycle, [`crate::models`] finds it without a search.

use std::collections::BTreeMap;

use super::{CombinedHistory, ObjectOperation};
use crate::{
    backtracking::{OrderSearchResult, SearchOutcome},
    history::{History, ObjectHistory, Operation},
    linear::{
        Budget, ConsistencyCheck, HistoryVerdict, ObjectVerdict, ThreadCount, Witness, judge,
        minimal::minimize,
        problem::{EncodedAction, EncodedHistory, ObjectEncoding},
        witness,
        witness::contradiction_text,
    },
    models::{ConsistencyModel, RegisterAction, RegisterHistory, RegisterOperation, decide},
};

/// The step budget for the quick check that every key is linearizable. The next two constants limit
/// one attempt at a smaller witness, and all such attempts together.
pub(in crate::linear) const QUICK_STEPS: u64 = 2_000_000;
const TRY_STEPS: u64 = 20_000;
const TOTAL_TRY_STEPS: u64 = 2_000_000;
/// The operations that a search for a cycle looks at together; each window shares half of them with the next.
const WINDOW: u32 = 512;
const CYCLE_STEPS: u64 = 2_000;

/// Checks `history` for sequential consistency. Returns the history merged into one object, with
/// the keys in the names of its operations, and the verdict on that object.
pub fn judge_together(
    history: &History,
    budget: Budget,
    threads: ThreadCount,
) -> (History, HistoryVerdict) {
    let (together, combined) = combine(history);
    let (quick, implied) = judge_quickly(history, budget, threads);
    let mut steps = quick.steps;
    let verdict = if let Some(verdict) = implied {
        verdict
    } else if let Some(kept) = combined
        .find_in_witnesses(&quick, budget)
        .or_else(|| combined.find_cycle())
    {
        combined.violated(kept, history, &together, budget)
    } else {
        let all: Vec<u32> = (0..).take(combined.entries.len()).collect();
        let (found, spent) = combined.has_order(&all, budget);
        steps += spent;
        match found {
            OrderSearchResult::Order => ObjectVerdict::Holds,
            OrderSearchResult::NoOrder => combined.violated(all, history, &together, budget),
            OrderSearchResult::Exhausted(spent) => ObjectVerdict::Exhausted(spent),
        }
    };
    let consistency = ConsistencyCheck::Sequential;
    (
        together,
        HistoryVerdict {
            consistency,
            verdicts: vec![verdict],
            steps,
            memory: quick.memory,
        },
    )
}

/// Checks linearizability with a small budget. Also returns the verdict on every weaker model, if
/// one follows.
pub(in crate::linear) fn judge_quickly(
    history: &History,
    budget: Budget,
    threads: ThreadCount,
) -> (HistoryVerdict, Option<ObjectVerdict>) {
    let quick = judge(
        history,
        Budget {
            steps: budget.steps.min(QUICK_STEPS),
            ..budget
        },
        threads,
    );
    let is_fine = |verdict: &ObjectVerdict| {
        matches!(
            verdict,
            ObjectVerdict::Holds | ObjectVerdict::NothingObserved
        )
    };
    let implied = if quick
        .verdicts
        .iter()
        .all(|verdict| *verdict == ObjectVerdict::NothingObserved)
    {
        Some(ObjectVerdict::NothingObserved)
    } else {
        quick
            .verdicts
            .iter()
            .all(is_fine)
            .then_some(ObjectVerdict::Holds)
    };
    (quick, implied)
}

/// Merges all objects of the history into one unnamed object, and encodes its operations in the
/// same order.
pub(in crate::linear) fn combine(history: &History) -> (History, CombinedHistory) {
    let mut processes = BTreeMap::new();
    let mut all: Vec<(Operation, ObjectOperation)> = Vec::new();
    let mut kinds = Vec::new();
    for (number, object) in history.objects.iter().enumerate() {
        let EncodedHistory { kind, ops } =
            EncodedHistory::new(object, history.model, &history.initial);
        kinds.push(kind);
        for (operation, op) in object.operations.iter().zip(ops) {
            let next = processes.len();
            let process = *processes.entry(&operation.process).or_insert(next);
            let name = &operation.function;
            let function = object
                .key
                .as_ref()
                .map_or_else(|| name.clone(), |key| format!("{name} {key}"));
            let entry = ObjectOperation {
                object: number,
                process: Some(process),
                op,
            };
            all.push((
                Operation {
                    function,
                    ..operation.clone()
                },
                entry,
            ));
        }
    }
    all.sort_by_key(|(operation, _)| operation.invoked);
    let (operations, entries) = all.into_iter().unzip();
    let together = History {
        model: history.model,
        initial: history.initial.clone(),
        objects: vec![ObjectHistory {
            key: None,
            operations,
        }],
        uninformative: Vec::new(),
        counts: history.counts,
    };
    (together, CombinedHistory { kinds, entries })
}

impl CombinedHistory {
    /// Returns a witness against the linearizability of one key, if its operations have no
    /// sequentially consistent order either.
    fn find_in_witnesses(&self, quick: &HistoryVerdict, budget: Budget) -> Option<Vec<u32>> {
        let mut places = vec![Vec::new(); self.kinds.len()];
        for (place, entry) in (0..).zip(&self.entries) {
            places[entry.object].push(place);
        }
        let witnesses = quick
            .verdicts
            .iter()
            .zip(places)
            .filter_map(|(verdict, places)| match verdict {
                ObjectVerdict::Violated(Some(witness)) => Some(
                    witness
                        .operations
                        .iter()
                        .map(|operation| places[*operation])
                        .collect::<Vec<u32>>(),
                ),
                _ => None,
            });
        let budget = Budget {
            steps: TRY_STEPS,
            ..budget
        };
        witnesses
            .into_iter()
            .find(|kept| self.has_order(kept, budget).0 == OrderSearchResult::NoOrder)
    }

    /// Returns operations that have no valid order, because the order that their reads force has a
    /// cycle. The set may not be minimal.
    pub(in crate::linear) fn find_cycle(&self) -> Option<Vec<u32>> {
        let entries = register_entries(self);
        let is_violated = |calls: &RegisterHistory| {
            decide(&calls.all, ConsistencyModel::Sequential, CYCLE_STEPS)
                == OrderSearchResult::NoOrder
        };
        let all: Vec<RegisterOperation> = entries.iter().map(|entry| entry.operation).collect();
        (0_u32..)
            .take(all.len())
            .step_by(WINDOW as usize / 2)
            .find_map(|start| {
                let window = start..start.saturating_add(WINDOW);
                let calls = RegisterHistory::of(&all, |index| {
                    let entry = entries[index as usize];
                    (entry.is_informative && window.contains(&index)).then_some(entry.operation)
                });
                is_violated(&calls).then(|| calls.evidence(is_violated))
            })
    }

    /// Looks for an order when only the operations `kept` are known.
    pub(in crate::linear) fn has_order(&self, kept: &[u32], budget: Budget) -> SearchOutcome {
        let mut remembered = vec![false; self.entries.len()];
        for place in kept {
            remembered[*place as usize] = true;
        }
        let known = |(entry, remembered): (&ObjectOperation, bool)| {
            if remembered {
                Some(*entry)
            } else {
                (!entry.op.action.is_read()).then(|| entry.forgotten())
            }
        };
        let entries: Vec<ObjectOperation> = self
            .entries
            .iter()
            .zip(remembered)
            .filter_map(known)
            .collect();
        super::search::has_order(&self.kinds, &entries, budget)
    }

    /// The verdict with its witness: the fewest of the operations `kept` that still show the violation.
    fn violated(
        &self,
        kept: Vec<u32>,
        history: &History,
        together: &History,
        budget: Budget,
    ) -> ObjectVerdict {
        let mut left = TOTAL_TRY_STEPS;
        let (kept, minimality) = minimize(kept, |kept| {
            if left == 0 {
                return None;
            }
            let (found, steps) = self.has_order(
                kept,
                Budget {
                    steps: TRY_STEPS.min(left),
                    ..budget
                },
            );
            left = left.saturating_sub(steps + kept.len() as u64);
            match found {
                OrderSearchResult::NoOrder => Some(true),
                OrderSearchResult::Order => Some(false),
                OrderSearchResult::Exhausted(_) => None,
            }
        });
        let operations: Vec<usize> = kept.into_iter().map(|place| place as usize).collect();
        let object = &together.objects[0];
        let last = |place: &usize| {
            let operation = &object.operations[*place];
            (operation.returned, operation.action.is_read(), *place)
        };
        let culprit = operations.iter().copied().max_by_key(last).unwrap_or(0);
        let explanation = match &*operations {
            // A single operation is explained as for linearizability, because time plays no part.
            [one] => {
                let single = &history.objects[self.entries[*one].object];
                let is_it =
                    |operation: &Operation| operation.lines == object.operations[*one].lines;
                let index = single.operations.iter().position(is_it).unwrap_or(0);
                witness::explain_violation(history, single, &[index], index, budget)
            }
            _ => [
                contradiction_text(&object.operations[culprit]),
                format!(
                    "These {} operations have no order that keeps each process's own order, even if all others happened at any time or never.",
                    operations.len()
                ),
            ],
        };
        ObjectVerdict::Violated(Some(Box::new(Witness {
            operations,
            culprit,
            minimality,
            explanation,
        })))
    }
}

/// An entry of a combined history, as an operation on a register.
#[derive(Debug, Clone, Copy)]
struct RegisterEntry {
    operation: RegisterOperation,
    /// False if it says nothing about the order.
    is_informative: bool,
}

/// By object and value: the write that left it; `None` if there are several.
type Writers = BTreeMap<(usize, u32), Option<u32>>;

/// The session of all operations without a process. No process has this number.
const NO_SESSION: u32 = u32::MAX;

fn register_entries(combined: &CombinedHistory) -> Vec<RegisterEntry> {
    let mut writers = Writers::new();
    for (place, ObjectOperation { object, op, .. }) in (0_u32..).zip(&combined.entries) {
        if let Some(value) = op.action.written_value() {
            writers
                .entry((*object, value))
                .and_modify(|writer| *writer = None)
                .or_insert(Some(place));
        }
    }
    combined
        .entries
        .iter()
        .map(|entry| register_entry(entry, &combined.kinds[entry.object], &writers))
        .collect()
}

fn register_entry(
    entry: &ObjectOperation,
    kind: &ObjectEncoding,
    writers: &Writers,
) -> RegisterEntry {
    let action = register_action(entry, kind, writers);
    RegisterEntry {
        operation: entry.on_register(action.unwrap_or(RegisterAction::Write)),
        is_informative: action.is_some(),
    }
}

impl ObjectOperation {
    pub(in crate::linear) fn on_register(&self, action: RegisterAction) -> RegisterOperation {
        let number = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
        RegisterOperation {
            session: self.process.map_or(NO_SESSION, number),
            key: number(self.object),
            action,
            invoked: self.op.invoked,
            returned: self.op.returned,
            slack: 0,
            writer: 0,
        }
    }
}

/// Returns `None` unless the entry writes a register, or reads a value that has only one source.
fn register_action(
    entry: &ObjectOperation,
    kind: &ObjectEncoding,
    writers: &Writers,
) -> Option<RegisterAction> {
    let ObjectEncoding::Register { initial } = kind else {
        return None;
    };
    match entry.op.action {
        EncodedAction::Write(_) | EncodedAction::Cas(..) => Some(RegisterAction::Write),
        EncodedAction::Read(value) => match writers.get(&(entry.object, value)) {
            None if value == *initial => Some(RegisterAction::Read(None)),
            Some(Some(writer)) if value != *initial => Some(RegisterAction::Read(Some(*writer))),
            _ => None,
        },
        _ => None,
    }
}
