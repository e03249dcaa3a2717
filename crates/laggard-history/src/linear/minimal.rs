//! Leaves operations out of a violation, within a budget, until each of the rest is needed.

use super::{
    Budget,
    decide::{CheckMethod, decide, keep_only},
    problem::EncodedHistory,
    search::LinearizationResult,
};

/// The step budget of one attempt to leave operations out. The next constant limits all attempts
/// together.
const TRY_STEPS: u64 = 300_000;
const TOTAL_TRY_STEPS: u64 = 5_000_000;

/// Tells if every operation of a witness is needed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Minimality {
    /// Without any one of them, a valid order exists. The write of the value that the culprit saw
    /// is always kept.
    Proved,
    /// The proof would have cost too much.
    Unproved,
}

/// The attempts to leave operations out, which share a budget.
pub(super) struct Attempts {
    memory: usize,
    spent: u64,
}

impl Attempts {
    pub(super) fn new(memory: usize) -> Self {
        Self { memory, spent: 0 }
    }

    /// Returns whether the operations `kept` alone have no order, or `None` if the answer would
    /// cost too much.
    pub(super) fn is_violated(&mut self, problem: &EncodedHistory, kept: &[u32]) -> Option<bool> {
        if self.spent > TOTAL_TRY_STEPS {
            return None;
        }
        let ops = keep_only(&problem.ops, kept);
        let budget = Budget {
            steps: TRY_STEPS,
            memory: self.memory,
        };
        let decided = decide(&problem.kind, &ops, budget, CheckMethod::Best);
        self.spent += decided.steps + ops.len() as u64 / 4;
        match decided.result {
            LinearizationResult::NoOrder { .. } => Some(true),
            LinearizationResult::Order => Some(false),
            LinearizationResult::Exhausted(_) => None,
        }
    }
}

/// Leaves out parts of `kept`, the earliest first, as long as the rest is still a violation. `is_violated` returns `None`
/// if it cannot tell.
pub(crate) fn minimize(
    mut kept: Vec<u32>,
    mut is_violated: impl FnMut(&[u32]) -> Option<bool>,
) -> (Vec<u32>, Minimality) {
    let mut chunk = kept.len().div_ceil(2);
    loop {
        // The last pass tries single operations. It proves minimality, because an operation that a
        // larger set needs is also needed by each subset.
        let mut smallest = Minimality::Proved;
        let mut start = 0;
        while start < kept.len() {
            let end = kept.len().min(start + chunk);
            let rest = [&kept[..start], &kept[end..]].concat();
            let is_still_violated = if rest.is_empty() {
                Some(false)
            } else {
                is_violated(&rest)
            };
            match is_still_violated {
                Some(true) => kept = rest,
                Some(false) => start = end,
                None => {
                    start = end;
                    smallest = Minimality::Unproved;
                }
            }
        }
        if chunk <= 1 {
            return (kept, smallest);
        }
        chunk = chunk.min(kept.len()).div_ceil(2).max(1);
    }
}
