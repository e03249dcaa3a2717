//! Finds candidates for the initial value of an object that may begin with any value. Only a few
//! values are worth trying. If a valid order exists, undoing the changes before its first answer
//! turns that answer into the initial value.
//!
//! ```text
//! register, set   the first answer itself
//! text            the first answer without the texts that were appended
//! counter         the first answer minus the amounts that were added
//! ```

use std::collections::{BTreeMap, BTreeSet};

use super::{
    ExhaustedResource,
    problem::{Budget, EncodedAction, EncodedOperation, ObjectEncoding},
};

/// An initial value to try.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum InitialCandidate {
    /// The model's default value, for orders in which no answer depends on the initial value.
    Default,
    /// The result of a read, minus the changes before it. `undone` is a number of bytes for a text,
    /// and an amount for a counter.
    Answer { value: u32, undone: i64 },
}

impl InitialCandidate {
    /// The object `kind` with this initial value.
    pub(super) fn applied_to(self, kind: &ObjectEncoding) -> ObjectEncoding {
        let mut kind = kind.with_known_initial().clone();
        let Self::Answer { value, undone } = self else {
            return kind;
        };
        match &mut kind {
            ObjectEncoding::Register { initial } => *initial = value,
            ObjectEncoding::Set { reads, initial } => initial.clone_from(&reads[value as usize]),
            ObjectEncoding::Counter { numbers, initial } => {
                *initial = i128::from(numbers[value as usize]) - i128::from(undone);
            }
            ObjectEncoding::Text { texts, initial } => {
                *initial = u32::try_from(texts.len()).unwrap_or(u32::MAX);
                texts.push(without_tail(&texts[value as usize], undone).to_owned());
            }
            ObjectEncoding::AnyInitial(_) => {}
        }
        kind
    }
}

/// Every initial value with which the operations can have an order. Real time orders two operations only if they have the
/// same `group`.
pub(super) fn initial_candidates(
    kind: &ObjectEncoding,
    ops: &[EncodedOperation],
    group: impl Fn(usize) -> Option<usize>,
    budget: Budget,
) -> Result<BTreeSet<InitialCandidate>, ExhaustedResource> {
    // A read cannot be the first if it began after another read or a write had ended.
    let mut deadlines = BTreeMap::new();
    for (index, op) in ops.iter().enumerate() {
        if let (Some(at), Some(_)) = (
            op.returned,
            op.action.observed_value().or(op.action.written_value()),
        ) {
            deadlines
                .entry(group(index))
                .and_modify(|first| *first = at.min(*first))
                .or_insert(at);
        }
    }
    let mut candidates = BTreeSet::new();
    let mut steps = 0;
    for (index, first) in ops.iter().enumerate() {
        let is_late = deadlines
            .get(&group(index))
            .is_some_and(|deadline| first.invoked > *deadline);
        let is_silent = first.action.is_read() && first.returned.is_none();
        if is_late || is_silent {
            continue;
        }
        let Some(value) = first.action.observed_value() else {
            continue;
        };
        let mut spend = |count: usize| {
            steps += count as u64;
            check_budget(candidates.len().saturating_add(count), steps, budget)
        };
        // The operations that may come before this read, each with a flag that is true if it must.
        let before = ops.iter().enumerate().filter_map(|(other, op)| {
            let is_ordered = group(other) == group(index);
            (!(is_ordered && first.precedes(op)))
                .then_some((op.action, is_ordered && op.precedes(first)))
        });
        let undone = match kind.with_known_initial() {
            ObjectEncoding::Counter { numbers, .. } => sums(
                before.filter_map(|(action, must)| Some((action.amount(numbers)?, must))),
                &mut spend,
            )?,
            ObjectEncoding::Text { texts, .. } => {
                let tails = before.filter_map(|(action, _)| match action {
                    EncodedAction::Append(tail) => Some(&*texts[tail as usize]),
                    _ => None,
                });
                tail_lengths(&texts[value as usize], &tails.collect(), &mut spend)?
            }
            ObjectEncoding::Register { .. }
            | ObjectEncoding::Set { .. }
            | ObjectEncoding::AnyInitial(_) => BTreeSet::from([0]),
        };
        candidates.extend(
            undone
                .into_iter()
                .map(|undone| InitialCandidate::Answer { value, undone }),
        );
    }
    if candidates.is_empty() {
        candidates.insert(InitialCandidate::Default);
    }
    Ok(candidates)
}

/// Fails if `budget` does not cover so many candidates and steps.
fn check_budget(candidates: usize, steps: u64, budget: Budget) -> Result<(), ExhaustedResource> {
    match candidates.checked_mul(2 * size_of::<InitialCandidate>()) {
        Some(bytes) if bytes <= budget.memory && steps <= budget.steps => Ok(()),
        Some(bytes) if bytes <= budget.memory => Err(ExhaustedResource::Steps),
        Some(_) | None => Err(ExhaustedResource::Memory),
    }
}

/// Returns every possible sum of the amounts. An amount whose flag is true is part of every sum,
/// and the others are optional.
fn sums(
    amounts: impl Iterator<Item = (i64, bool)>,
    spend: &mut impl FnMut(usize) -> Result<(), ExhaustedResource>,
) -> Result<BTreeSet<i64>, ExhaustedResource> {
    let mut sums = BTreeSet::from([0]);
    for (amount, must) in amounts {
        spend(sums.len())?;
        let with: BTreeSet<i64> = sums.iter().map(|sum| sum + amount).collect();
        sums = if must { with } else { &sums | &with };
    }
    Ok(sums)
}

/// Returns the length of every suffix of `text` that is a concatenation of strings from `tails`.
fn tail_lengths(
    text: &str,
    tails: &BTreeSet<&str>,
    spend: &mut impl FnMut(usize) -> Result<(), ExhaustedResource>,
) -> Result<BTreeSet<i64>, ExhaustedResource> {
    let mut lengths = BTreeSet::from([0]);
    let mut open = vec![0];
    while let Some(length) = open.pop() {
        spend(tails.len())?;
        let rest = without_tail(text, length);
        for tail in tails.iter().filter(|tail| rest.ends_with(**tail)) {
            let longer = length + i64::try_from(tail.len()).unwrap_or(0);
            if lengths.insert(longer) {
                open.push(longer);
            }
        }
    }
    Ok(lengths)
}

fn without_tail(text: &str, bytes: i64) -> &str {
    &text[..text.len() - usize::try_from(bytes).unwrap_or(0)]
}
