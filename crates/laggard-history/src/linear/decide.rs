//! Decides one object: by [`zones`] where they apply, otherwise by search. If the search spends its
//! budget, a small second search looks at the operations near the point where the first got stuck.

use super::{
    ExhaustedResource,
    initial::initial_candidates,
    machine::{CounterState, RegisterState, SetState, StateMachine, TextState},
    plan::SearchPlan,
    problem::{Budget, EncodedAction, EncodedOperation, ObjectEncoding, known_by},
    relevance::relevant,
    search::{LinearizationResult, LinearizationSearch},
    zones,
};

/// The step budget of one search near a suspect operation. Such a search runs only if the main
/// search had a larger budget than this.
const NEAR_SEARCH_STEPS: u64 = 20_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CheckMethod {
    /// The quickest method that applies.
    Best,
    /// As [`Self::Best`], but it does not look for the first return that has no order.
    OrderOnly,
    /// Always a search. Tests use it to compare the methods.
    Search,
}

/// The result and its cost.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct CheckReport {
    pub(super) result: LinearizationResult,
    pub(super) steps: u64,
    pub(super) bytes: usize,
}

pub(super) fn decide(
    kind: &ObjectEncoding,
    ops: &[EncodedOperation],
    budget: Budget,
    method: CheckMethod,
) -> CheckReport {
    let stays = relevant(kind, ops);
    let indices: Vec<u32> = (0..)
        .zip(stays)
        .filter(|(_, stays)| *stays)
        .map(|(index, _)| index)
        .collect();
    if indices.len() == ops.len() {
        return decide_relevant(kind, ops, budget, method);
    }
    let staying: Vec<EncodedOperation> = indices.iter().map(|index| ops[*index as usize]).collect();
    let mut report = decide_relevant(kind, &staying, budget, method);
    if let LinearizationResult::NoOrder { due } = &mut report.result {
        *due = indices[*due as usize];
    }
    report
}

fn decide_relevant(
    kind: &ObjectEncoding,
    ops: &[EncodedOperation],
    budget: Budget,
    method: CheckMethod,
) -> CheckReport {
    match kind {
        ObjectEncoding::Register { initial }
            if method != CheckMethod::Search && zones::applies(*initial, ops) =>
        {
            let result = if zones::is_linearizable(*initial, ops) {
                LinearizationResult::Order
            } else if method == CheckMethod::OrderOnly {
                LinearizationResult::NoOrder { due: 0 }
            } else {
                LinearizationResult::NoOrder {
                    due: zones::first_contradiction(*initial, ops),
                }
            };
            CheckReport {
                result,
                steps: ops.len() as u64,
                bytes: 0,
            }
        }
        ObjectEncoding::Register { initial } => {
            search(kind, ops, budget, method, || RegisterState::new(*initial))
        }
        ObjectEncoding::Text { texts, initial } => search(kind, ops, budget, method, || {
            TextState::new(texts, *initial, ops)
        }),
        ObjectEncoding::Set { reads, initial } => search(kind, ops, budget, method, || {
            SetState::new(reads, initial, ops)
        }),
        ObjectEncoding::Counter { numbers, initial } => search(kind, ops, budget, method, || {
            CounterState::new(numbers, *initial, ops)
        }),
        ObjectEncoding::AnyInitial(_) => decide_any_initial(kind, ops, budget, method),
    }
}

/// Tries each candidate for the initial value. If all candidates fail, the violation is reported at
/// the latest return at which one of them fails.
fn decide_any_initial(
    kind: &ObjectEncoding,
    ops: &[EncodedOperation],
    budget: Budget,
    method: CheckMethod,
) -> CheckReport {
    let exhausted = LinearizationResult::Exhausted;
    let mut report = CheckReport {
        result: LinearizationResult::Order,
        steps: 0,
        bytes: 0,
    };
    let candidates = match initial_candidates(kind, ops, |_| None, budget) {
        Ok(candidates) => candidates,
        Err(spent) => {
            return CheckReport {
                result: exhausted(spent),
                steps: budget.steps,
                ..report
            };
        }
    };
    let mut latest = None;
    for candidate in candidates {
        let Some(steps) = budget.steps.checked_sub(report.steps) else {
            return CheckReport {
                result: exhausted(ExhaustedResource::Steps),
                ..report
            };
        };
        let tried = decide(
            &candidate.applied_to(kind),
            ops,
            Budget { steps, ..budget },
            method,
        );
        report.steps += tried.steps + ops.len() as u64;
        report.bytes = report.bytes.max(tried.bytes);
        let LinearizationResult::NoOrder { due } = tried.result else {
            return CheckReport {
                result: tried.result,
                ..report
            };
        };
        latest = latest.max(Some((ops[due as usize].returned, due)));
    }
    CheckReport {
        result: LinearizationResult::NoOrder {
            due: latest.map_or(0, |(_, due)| due),
        },
        ..report
    }
}

fn search<M: StateMachine>(
    kind: &ObjectEncoding,
    ops: &[EncodedOperation],
    budget: Budget,
    method: CheckMethod,
    machine: impl Fn() -> M,
) -> CheckReport {
    let plan = SearchPlan::new(ops, M::can_erase);
    let mut search = LinearizationSearch::new(&plan, machine());
    let result = search.run(budget);
    let mut report = CheckReport {
        result,
        steps: search.steps,
        bytes: search.bytes(),
    };
    let mut low = search.most_returns_passed();
    let mut high = search.latest_failing_return();
    match result {
        _ if method == CheckMethod::OrderOnly => return report,
        LinearizationResult::Order => return report,
        LinearizationResult::NoOrder { .. } => {}
        // The budget is spent, but a few operations near the stuck one may still prove a violation.
        LinearizationResult::Exhausted(_) => {
            if budget.steps <= NEAR_SEARCH_STEPS {
                return report;
            }
            let Some(&stuck) = plan.due.get(high) else {
                return report;
            };
            let is_shown = if let ObjectEncoding::Counter { numbers, initial } = kind {
                // Every addition affects a read of a counter, so a search among a few operations
                // cannot prove a violation.
                CounterState::new(numbers, *initial, ops).is_out_of_bounds(ops, stuck as usize)
            } else {
                let is_violated = |kept: &[u32]| {
                    let budget = Budget {
                        steps: NEAR_SEARCH_STEPS,
                        ..budget
                    };
                    let near = decide(kind, &keep_only(ops, kept), budget, CheckMethod::Best);
                    report.steps += near.steps;
                    matches!(near.result, LinearizationResult::NoOrder { .. })
                };
                search_near(kind, ops, stuck, is_violated).is_some()
            };
            if !is_shown {
                return report;
            }
        }
    }
    // The search prunes a branch before it actually fails, so bisection finds the first return that
    // has no order.
    while low < high {
        let middle = usize::midpoint(low, high);
        let by = ops[plan.due[middle] as usize].returned;
        let known_ops = known_by(ops, by);
        let plan = SearchPlan::new(&known_ops, M::can_erase);
        let mut search = LinearizationSearch::new(&plan, machine());
        match search.run(budget) {
            LinearizationResult::NoOrder { .. } => high = middle,
            LinearizationResult::Order => low = middle + 1,
            LinearizationResult::Exhausted(_) => break,
        }
        report.steps += search.steps;
    }
    report.result = LinearizationResult::NoOrder {
        due: plan.due[high],
    };
    report
}

/// The maximum number of operations before the suspect operation that `search_near` examines.
const MAX_WINDOW: usize = 4_096;
/// The maximum number of operations that are added to such a search because they may explain the
/// suspect operation's result.
const MAX_SUSPECTS: usize = 8;

/// Looks for a violation near `culprit`. The search covers the operations that may explain the
/// result of `culprit`, and a growing window of the operations before `culprit`. Returns the first
/// set of operations for which `is_violated` is true.
pub(super) fn search_near(
    kind: &ObjectEncoding,
    ops: &[EncodedOperation],
    culprit: u32,
    mut is_violated: impl FnMut(&[u32]) -> bool,
) -> Option<Vec<u32>> {
    let by = ops[culprit as usize].returned?;
    let mut before = known_at_return(ops, culprit);
    before.retain(|op| *op != culprit && ops[*op as usize].invoked <= by);
    let suspects = suspects(kind, ops, culprit);
    let mut window = 0;
    loop {
        let mut kept = [
            &before[before.len().saturating_sub(window)..],
            &suspects,
            &[culprit],
        ]
        .concat();
        kept.sort_by_key(|op| (ops[*op as usize].invoked, *op));
        kept.dedup();
        if is_violated(&kept) {
            return Some(kept);
        }
        if window >= before.len() || window >= MAX_WINDOW {
            return None;
        }
        window = (window * 2).max(1);
    }
}

/// The operations that had happened when `culprit` returned, and all later changes, by invocation. Later reads cannot matter.
pub(super) fn known_at_return(ops: &[EncodedOperation], culprit: u32) -> Vec<u32> {
    let by = ops[culprit as usize].returned.unwrap_or(u64::MAX);
    let is_known =
        |op: &EncodedOperation| !op.action.is_read() || op.returned.is_some_and(|at| at <= by);
    let mut kept: Vec<u32> = (0..)
        .take(ops.len())
        .filter(|op| is_known(&ops[*op as usize]))
        .collect();
    kept.sort_by_key(|op| ops[*op as usize].invoked);
    kept
}

/// Returns the operations that may explain the result of `culprit`, because that result contains
/// their value or lacks their effect.
fn suspects(kind: &ObjectEncoding, ops: &[EncodedOperation], culprit: u32) -> Vec<u32> {
    let result = &ops[culprit as usize];
    (0..)
        .take(ops.len())
        .filter(|op| *op != culprit && bears_on(kind, &ops[*op as usize], result))
        .take(MAX_SUSPECTS)
        .collect()
}

/// Returns true if the result of `culprit` contains the value of `op`, or lacks its effect.
fn bears_on(kind: &ObjectEncoding, op: &EncodedOperation, culprit: &EncodedOperation) -> bool {
    let EncodedOperation {
        action: due,
        invoked,
        ..
    } = *culprit;
    let is_earlier = op.returned.is_some_and(|at| at < invoked);
    match (kind.with_known_initial(), due, op.action) {
        (ObjectEncoding::Register { .. }, _, action) => {
            due.observed_value().is_some() && due.observed_value() == action.written_value()
        }
        (
            ObjectEncoding::Text { texts, .. },
            EncodedAction::Read(saw),
            EncodedAction::Append(piece),
        ) => is_earlier && !texts[saw as usize].contains(&texts[piece as usize]),
        (
            ObjectEncoding::Set { reads, .. },
            EncodedAction::Read(saw),
            action @ (EncodedAction::Add(member) | EncodedAction::Remove(member)),
        ) => {
            let is_removed = action == EncodedAction::Remove(member);
            is_earlier && reads[saw as usize].binary_search(&member).is_ok() == is_removed
        }
        _ => false,
    }
}

/// The history if only the operations `kept` are known: any other change may have happened at any time, or never.
pub(super) fn keep_only(ops: &[EncodedOperation], kept: &[u32]) -> Vec<EncodedOperation> {
    let mut remembered = vec![false; ops.len()];
    for op in kept {
        remembered[*op as usize] = true;
    }
    let vague = |op: &EncodedOperation| EncodedOperation {
        invoked: 0,
        returned: None,
        ..*op
    };
    ops.iter()
        .zip(remembered)
        .filter(|(op, remembered)| *remembered || !op.action.is_read())
        .map(|(op, remembered)| if remembered { *op } else { vague(op) })
        .collect()
}
