//! Counts the operations that a rerun changes, and that get no sentences of their own.

use std::collections::BTreeMap;

use laggard_run::check::run_history::{OperationOrigin, RunOperation};
use laggard_sim::{SimDuration, action::OperationKind};
use laggard_support::distinct;
use serde::Serialize;

use crate::{
    answers::{ClientAnswer, has_succeeded},
    sentences::{count_word, prose_list, short_duration},
};

/// An operation has moved only if it begins at least this much earlier or later.
const NOTABLE_SHIFT: SimDuration = SimDuration::millis(100);

/// One operation in the two runs.
#[derive(Debug, Clone, Copy)]
pub(crate) struct OperationPair<'a> {
    pub(crate) before: &'a RunOperation,
    /// `None` if the changed run lacks it, as when its client is still waiting for another answer.
    pub(crate) after: Option<&'a RunOperation>,
    /// True if it begins at another time, and not only because earlier operations take another time.
    pub(crate) has_moved: bool,
}

/// The way in which an operation differs in a rerun. Only the first that applies counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum OperationChange {
    /// It had succeeded, and now fails.
    Fails,
    /// It had failed, and now succeeds.
    Succeeds,
    /// It returns other values, or gets another error.
    OtherAnswer,
    /// Its client never sends it.
    Unsent,
    /// It gets the same answer, but begins at another time.
    Moves,
}

impl<'a> OperationPair<'a> {
    /// Pairs each operation of the `original` run with the same one among the `changed`, in which
    /// a pause of `read_delay` precedes each read.
    pub(crate) fn all(
        original: impl Iterator<Item = &'a RunOperation>,
        changed: impl Iterator<Item = &'a RunOperation>,
        read_delay: SimDuration,
    ) -> Vec<Self> {
        let changed: BTreeMap<OperationOrigin, _> = changed.map(|it| (it.origin, it)).collect();
        let original: BTreeMap<_, _> = original.map(|it| (it.op, it)).collect();
        let mut explained = SimDuration::ZERO;
        let pair = |before: &'a RunOperation| {
            let same = changed.get(&before.origin).copied();
            let after = same.filter(|after| after.is_same_request(before));
            let mut pair = Self {
                before,
                after,
                has_moved: false,
            };
            if before.act.is_read() {
                explained = explained + read_delay;
            }
            pair.has_moved = pair.shift() >= explained + NOTABLE_SHIFT;
            if let Some((old, new)) = latency(before).zip(after.and_then(latency)) {
                explained = explained + SimDuration(old.as_nanos().abs_diff(new.as_nanos()));
            }
            pair
        };
        original.into_values().map(pair).collect()
    }

    pub(crate) fn change(self) -> Option<OperationChange> {
        let Some(after) = self.after else {
            return Some(OperationChange::Unsent);
        };
        match (has_succeeded(self.before), has_succeeded(after)) {
            (true, false) => Some(OperationChange::Fails),
            (false, true) => Some(OperationChange::Succeeds),
            _ if ClientAnswer::of(self.before) != ClientAnswer::of(after) => {
                Some(OperationChange::OtherAnswer)
            }
            _ => self.has_moved.then_some(OperationChange::Moves),
        }
    }

    /// Returns the distance between the times at which it begins in the two runs.
    fn shift(self) -> SimDuration {
        let old = self.before.invoked.time().as_nanos();
        let new = self.after.map_or(old, |it| it.invoked.time().as_nanos());
        SimDuration(old.abs_diff(new))
    }
}

/// Returns the time of the slowest operation of this `kind` that does not newly fail, if one that
/// does has taken the time `slowest`.
pub(super) fn slowest_beside_failures(
    pairs: &[OperationPair<'_>],
    kind: OperationKind,
    slowest: SimDuration,
) -> Option<SimDuration> {
    let (failed, others): (Vec<&OperationPair<'_>>, Vec<_>) = pairs
        .iter()
        .filter(|pair| pair.before.act.kind() == kind)
        .partition(|pair| pair.change() == Some(OperationChange::Fails));
    let longest =
        |pairs: Vec<&OperationPair<'_>>| pairs.iter().filter_map(|pair| latency(pair.after?)).max();
    (longest(failed)? == slowest).then(|| longest(others).unwrap_or_default())
}

fn latency(operation: &RunOperation) -> Option<SimDuration> {
    Some(operation.returned?.time().since(operation.invoked.time()))
}

/// Returns one clause for each group, as in `two other writes now get a timeout, and one read …`.
/// The result has already told operations of the kinds `told`.
pub(super) fn groups_text(
    groups: &BTreeMap<OperationChange, Vec<OperationPair<'_>>>,
    told: &[OperationKind],
) -> String {
    let clauses = groups.iter().enumerate().map(|(index, (change, pairs))| {
        let kinds = distinct(pairs.iter().map(|pair| pair.before.act.kind()));
        let noun = match kinds[..] {
            [OperationKind::Read] => "read",
            [OperationKind::Write] => "write",
            _ => "operation",
        };
        let is_other = index == 0 && told.iter().any(|kind| kinds.contains(kind));
        let other = if is_other { " other" } else { "" };
        let plural = if pairs.len() == 1 { "" } else { "s" };
        let count = count_word(pairs.len());
        format!(
            "{count}{other} {noun}{plural} {}",
            predicate(*change, pairs)
        )
    });
    prose_list(clauses, groups.len())
}

fn predicate(change: OperationChange, pairs: &[OperationPair<'_>]) -> String {
    let is_one = pairs.len() == 1;
    let either = |singular, plural| if is_one { singular } else { plural };
    let changed = || pairs.iter().filter_map(|pair| pair.after);
    match change {
        OperationChange::Fails => {
            let answers = distinct(changed().map(|it| ClientAnswer::of(it).text(None)));
            format!("now {} {}", either("gets", "get"), answers.join(" or "))
        }
        OperationChange::Succeeds => either("now succeeds", "now succeed").to_owned(),
        OperationChange::OtherAnswer if changed().all(has_succeeded) => {
            either("differs", "differ").to_owned()
        }
        OperationChange::OtherAnswer => either("ends differently", "end differently").to_owned(),
        OperationChange::Unsent => either("is never sent", "are never sent").to_owned(),
        OperationChange::Moves => {
            let is_later = |(pair, after): (&OperationPair<'_>, &RunOperation)| {
                after.invoked.time() > pair.before.invoked.time()
            };
            let direction = match distinct(pairs.iter().zip(changed()).map(is_later))[..] {
                [true] => "later",
                [false] => "earlier",
                _ => "earlier or later",
            };
            let longest = pairs.iter().map(|pair| pair.shift()).max();
            format!(
                "{} {} {direction}",
                either("begins", "begin up to"),
                short_duration(longest.unwrap_or_default())
            )
        }
    }
}
