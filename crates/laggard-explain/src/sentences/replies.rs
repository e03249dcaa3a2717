//! How many replies an operation got. Every view takes its count from here.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{OperationOutcome, action::ClusterSettings};

/// The replies that have counted for an operation, including that of its coordinator.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReplyCount {
    /// The replies so far, or those that came before the client got its answer.
    pub received: u16,
    /// The replies that the operation's level needs.
    pub required: u16,
}

impl ReplyCount {
    /// Counts the replies of an operation.
    pub fn of(operation: &RunOperation) -> Self {
        let received = match latest_outcome(operation) {
            // Only the coordinator knows which replies count, as at a level for one zone.
            Some(OperationOutcome::TimedOut {
                received: received @ 1..,
                ..
            }) => *received,
            // A replica that has passed the request on or has stepped down reports no replies.
            _ => u16::try_from(operation.answered.len()).unwrap_or(u16::MAX),
        };
        Self {
            received,
            required: operation.required,
        }
    }

    /// Returns the count of an operation that has timed out with some replies, but too few.
    pub fn of_timeout(operation: &RunOperation, settings: &ClusterSettings) -> Option<Self> {
        let count = Self::of(operation);
        let counts_replies = settings.leaderless().is_some() || settings.protocol.has_primary();
        let has_timed_out = matches!(
            latest_outcome(operation)?,
            OperationOutcome::TimedOut { lost: None, .. }
        );
        (counts_replies && has_timed_out && count.received > 0 && count.is_short()).then_some(count)
    }

    /// Returns true if the operation needs more replies.
    pub fn is_short(self) -> bool {
        self.received < self.required
    }
}

/// Returns the answer, or else the error of an attempt that is about to be repeated.
fn latest_outcome(operation: &RunOperation) -> Option<&OperationOutcome> {
    let of_attempt = || operation.attempts.as_ref()?.paused_after.as_ref();
    Some(operation.answer.as_ref().or_else(of_attempt)?.last_answer())
}
