//! Why the recent requests of a workload have failed or were stale. The sentences name no replica and
//! no count, so that they stand still while the requests go by.

use std::{cmp::Reverse, collections::BTreeMap};

use laggard_explain::sentences::ReplyCount;
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    OperationOutcome, SharedSort,
    protocol::{primary::MongoError, sql::SqlError},
};

use super::{Captions, words::first_fitting};

/// The number of recent operations that are searched, which keeps a caption cheap. Heavy traffic
/// begins 300 of them while one waits for its timeout.
const SEARCHED_OPERATIONS: usize = 512;

/// What has gone wrong with a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum FailureReason {
    ReplicaDown,
    NoPrimary,
    NoAnswer,
    /// Fewer than this number of replicas were in reach, or have answered in time.
    TooFewReplicas(u16),
}

impl Captions<'_> {
    /// Gives the two most common reasons among the recent failures that ended after `step`.
    pub(super) fn traffic_failure_text(&self, step: u64) -> Option<String> {
        let mut counts = BTreeMap::new();
        for operation in self.traffic_since(step) {
            if let Some(reason) = self.failure_reason(operation) {
                counts.entry(reason).or_insert((0, operation)).0 += 1;
            }
        }
        let mut reasons: Vec<_> = counts.into_iter().collect();
        reasons.shared_sort_by_key(|(_, (count, _))| Reverse(*count));
        let commonest = reasons
            .first()
            .map(|(reason, (_, latest))| self.reason_clause(*reason, latest))?;
        reasons.truncate(2);
        reasons.shared_sort_by_key(|(reason, _)| *reason);
        let mut clauses: Vec<_> = reasons
            .iter()
            .map(|(reason, (_, latest))| self.reason_clause(*reason, latest))
            .collect();
        clauses.dedup();
        Some(first_fitting(
            format!("Requests failed: {}.", clauses.join(", or ")),
            format!("Requests failed: {commonest}."),
        ))
    }

    /// Words a reason, of which `latest` is the latest example.
    fn reason_clause(&self, reason: FailureReason, latest: &RunOperation) -> String {
        if self.snapshot.slow_round_trip(latest).is_some() {
            return "the round trip outlasts the timeout".to_owned();
        }
        match reason {
            FailureReason::ReplicaDown => "their replica was down".to_owned(),
            FailureReason::NoPrimary => "they reached no primary".to_owned(),
            FailureReason::NoAnswer => "no answer came in time".to_owned(),
            FailureReason::TooFewReplicas(1) => "no replica of their key was in reach".to_owned(),
            FailureReason::TooFewReplicas(required) => {
                format!("fewer than {required} replicas answered")
            }
        }
    }

    /// Says why the latest stale read of the workload was stale, if it ended after `step` and
    /// its write is not lost.
    pub(super) fn traffic_staleness_text(&self, step: u64) -> Option<String> {
        let (read, staleness) = self
            .traffic_since(step)
            .find_map(|read| Some((read, read.staleness.as_ref()?)))?;
        let missed = *staleness.missing.last()?;
        let clause = if self.snapshot.is_lost(missed) {
            return None;
        } else if read.cached.is_some() {
            "a cache kept an old value"
        } else if self.writing_operation(missed)?.required < self.snapshot.view.settings.copies {
            "a write gets its OK before all replicas have it"
        } else {
            return None;
        };
        Some(format!("Reads were stale: {clause}."))
    }

    /// Returns the recent operations of the workload that ended after `step`, the newest first.
    fn traffic_since(&self, step: u64) -> impl Iterator<Item = &RunOperation> {
        let operations = self.snapshot.operations.operations.iter().rev();
        operations.take(SEARCHED_OPERATIONS).filter(move |it| {
            it.by_workload && it.returned.is_some_and(|end| end.position.step > step)
        })
    }

    /// Returns `None` for a success, and for an error that no fault explains.
    fn failure_reason(&self, operation: &RunOperation) -> Option<FailureReason> {
        use OperationOutcome as Outcome;
        Some(match *operation.answer.as_ref()?.last_answer() {
            Outcome::CoordinatorDown | Outcome::CoordinatorCrashed => FailureReason::ReplicaDown,
            Outcome::NotPrimary { .. }
            | Outcome::PrimaryUnreachable
            | Outcome::Mongo(MongoError::NoPrimaryFound)
            | Outcome::Sql(SqlError::ReadOnly) => FailureReason::NoPrimary,
            Outcome::Unavailable { required, .. } => FailureReason::TooFewReplicas(required),
            Outcome::TimedOut { .. } => {
                match ReplyCount::of_timeout(operation, &self.snapshot.view.settings) {
                    Some(count) => FailureReason::TooFewReplicas(count.required),
                    None => FailureReason::NoAnswer,
                }
            }
            _ => return None,
        })
    }
}
