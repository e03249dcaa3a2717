//! The words for a failed operation, which cards, bars and the lines of clients share.

use laggard_live::Snapshot;
use laggard_sim::{OperationOutcome, action::quorum};

/// The verdict on a read that fails a stage, if no anomaly has a word for it.
pub(crate) const WRONG: &str = "WRONG";

/// How an operation has failed, as its client sees it.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Failure {
    Timeout,
    NoQuorum,
    Refused,
    NoAnswer,
}

impl Failure {
    /// Returns `None` for a success.
    pub(crate) fn from_outcome(outcome: &OperationOutcome, snapshot: &Snapshot) -> Option<Self> {
        let majority = quorum(snapshot.view.settings.copies);
        match outcome {
            _ if outcome.is_ok() => None,
            OperationOutcome::Unavailable { required, .. }
                if *required == majority && majority > 1 =>
            {
                Some(Self::NoQuorum)
            }
            OperationOutcome::TimedOut { .. } => Some(Self::Timeout),
            _ if outcome.last_answer().is_refusal() => Some(Self::Refused),
            _ => Some(Self::NoAnswer),
        }
    }

    /// Returns the large word on a card or a bar.
    pub(crate) fn word(self) -> &'static str {
        match self {
            Self::Timeout => "TIMEOUT",
            Self::NoQuorum => "NO QUORUM",
            Self::Refused => "REFUSED",
            Self::NoAnswer => "NO ANSWER",
        }
    }

    /// Returns the words that follow "Ann's read" in a sentence.
    pub(crate) fn predicate(self) -> &'static str {
        match self {
            Self::Timeout => "TIMED OUT",
            Self::NoQuorum => "got NO QUORUM",
            Self::Refused => "was REFUSED",
            Self::NoAnswer => "got NO ANSWER",
        }
    }
}
