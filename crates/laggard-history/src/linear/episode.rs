//! Finds a witness in the last moments before a violation.
//!
//! If values repeat, a witness within the whole history needs every earlier write of the value that
//! was read, only to say that each was too early. An *episode* begins at a cut and ends with the
//! culprit's return. All that returned before the cut is replaced by an arbitrary initial value, so
//! its violation is one of the history, and does not depend on how long the history is.

use super::{
    minimal::{Attempts, Minimality, minimize},
    problem::{EncodedAction, EncodedHistory, EncodedOperation, ObjectEncoding},
};

/// The largest number of operations by which an episode may begin before its culprit.
const MAX_LENGTH: usize = 1_024;

/// Returns the witness of the shortest violated episode, by invocation, with the write of the value
/// that `culprit` saw. Returns `None` if the whole history is needed or is as good.
pub(super) fn witness(
    problem: &EncodedHistory,
    culprit: u32,
    attempts: &mut Attempts,
) -> Option<(Vec<u32>, Minimality)> {
    let EncodedHistory { kind, ops } = problem;
    let op = |index: &u32| ops[*index as usize];
    let is_register = matches!(kind.with_known_initial(), ObjectEncoding::Register { .. });
    let can_erase = |op: &EncodedOperation| {
        matches!(
            op.action,
            EncodedAction::Write(_) | EncodedAction::Remove(_)
        )
    };
    if !is_register && !ops.iter().any(can_erase) {
        return None;
    }
    let by = op(&culprit).returned?;
    let saw = op(&culprit).action.observed_value()?;
    let sources: Vec<u32> = (0..)
        .take(ops.len())
        .filter(|index| *index != culprit && op(index).action.written_value() == Some(saw))
        .collect();

    // Without a write before it, a value is the initial one, or was read too early, or never existed.
    if !is_register || sources.iter().all(|source| op(source).invoked > by) {
        if attempts.is_violated(problem, &[culprit])? {
            return Some((vec![culprit], Minimality::Proved));
        }
        if matches!(kind, ObjectEncoding::Register { initial } if *initial != saw) {
            let mut later = sources;
            later.sort_by_key(|source| op(source).invoked);
            // A `cas` that is impossible by itself would be a second violation.
            let first = later.into_iter().find(|source| {
                op(source).action.observed_value().is_none()
                    || attempts.is_violated(problem, &[*source]) == Some(false)
            })?;
            return Some((vec![culprit, first], Minimality::Proved));
        }
    }

    // The write that made a value old says more than another read of the new value.
    let episode = [false, true]
        .into_iter()
        .find_map(|has_reads| Episode::shortest(problem, culprit, has_reads, attempts))?;
    let (kept, mut minimality) = minimize(episode.inside(), |kept| {
        attempts.is_violated(&episode.problem, kept)
    });
    let mut kept: Vec<u32> = kept
        .into_iter()
        .map(|index| episode.indices[index as usize])
        .collect();
    let source = if kept.iter().any(|index| sources.contains(index)) {
        None
    } else {
        let is_earlier = |source: &u32| op(source).returned.is_some_and(|at| at < episode.cut);
        let earlier = sources.into_iter().filter(is_earlier);
        earlier.max_by_key(|source| op(source).returned)
    };
    // An operation may serve only to rule out an initial value that the object never had.
    if minimality == Minimality::Proved {
        (kept, minimality) = minimize(kept, |rest| {
            attempts.is_violated(problem, &[rest, source.as_slice()].concat())
        });
    }
    kept.extend(source);
    kept.sort_by_key(|index| (op(index).invoked, *index));
    Some((kept, minimality))
}

struct Episode {
    cut: u64,
    problem: EncodedHistory,
    /// The index of each operation in the whole history.
    indices: Vec<u32>,
}

impl Episode {
    /// Returns the violated episode with the latest cut. It has reads other than the culprit only if
    /// `has_reads` is true.
    fn shortest(
        problem: &EncodedHistory,
        culprit: u32,
        has_reads: bool,
        attempts: &mut Attempts,
    ) -> Option<Self> {
        let op = |index: &u32| problem.ops[*index as usize];
        let EncodedOperation {
            invoked, returned, ..
        } = op(&culprit);
        let mut known: Vec<u32> = (0..).take(problem.ops.len()).collect();
        known.retain(|index| {
            let other = op(index);
            Some(other.invoked) <= returned
                && (has_reads || *index == culprit || !other.action.is_read())
        });
        known.sort_by_key(|index| op(index).invoked);
        let cuts = known.iter().rev().map(|index| op(index).invoked);
        let cuts: Vec<u64> = cuts.filter(|at| *at <= invoked).take(MAX_LENGTH).collect();
        let earliest = *cuts.last()?;
        known.retain(|index| op(index).returned.is_none_or(|at| at >= earliest));

        let episode = |length: usize| Self::new(problem, &known, cuts[length], returned);
        let mut is_violated = |length: usize| {
            let episode = episode(length);
            attempts.is_violated(&episode.problem, &episode.inside())
        };
        // The length doubles until it is enough, and bisection then finds the least one.
        let (mut low, mut high) = (0, 0);
        while !is_violated(high)? {
            low = high + 1;
            if low == cuts.len() {
                return None;
            }
            high = (2 * low).min(cuts.len()) - 1;
        }
        while low < high {
            let middle = usize::midpoint(low, high);
            if is_violated(middle) == Some(true) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        Some(episode(high))
    }

    /// Creates the episode of the operations `known` from `cut` to `end`.
    fn new(whole: &EncodedHistory, known: &[u32], cut: u64, end: Option<u64>) -> Self {
        let mut indices = known.to_vec();
        indices.retain(|index| {
            whole.ops[*index as usize]
                .returned
                .is_none_or(|at| at >= cut)
        });
        let ops = indices.iter().map(|index| {
            let op = whole.ops[*index as usize];
            EncodedOperation {
                returned: op.returned.filter(|at| Some(*at) <= end),
                ..op
            }
        });
        let kind = whole.kind.with_known_initial().clone();
        let problem = EncodedHistory {
            kind: ObjectEncoding::AnyInitial(Box::new(kind)),
            ops: ops.collect(),
        };
        Self {
            cut,
            problem,
            indices,
        }
    }

    /// Returns the operations that began at the cut or later. The others may have taken effect
    /// before it, so they count as forgotten.
    fn inside(&self) -> Vec<u32> {
        let ops = (0..).zip(&self.problem.ops);
        let inside = ops.filter(|(_, op)| op.invoked >= self.cut);
        inside.map(|(index, _)| index).collect()
    }
}
