//! The verdicts that a phone can give on its write, and the one that it has been told.

use std::sync::{Mutex, PoisonError};

use laggard_sim::{OperationId, RunPosition};
use serde::Serialize;

/// The verdict that a phone gives on its write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum WriteFate {
    /// The write still exists, but not on every replica.
    Undecided,
    /// The replicas show the write, alone, as a sibling or merged with others.
    Survived,
    /// The replicas keep the write as a conflict, and show another one.
    Hidden,
    /// A later write was made on top of it, which is no loss.
    Overwritten,
    /// The write is one of those that the screen counts as lost.
    Lost,
    /// The write is gone. It was never acknowledged, so that is no loss.
    Unconfirmed,
}

/// The last settled verdict that a phone has been told.
#[derive(Debug, Default)]
pub(super) struct ToldFate(Mutex<Option<SettledFate>>);

#[derive(Debug, Clone, Copy)]
struct SettledFate {
    write: WriteInRun,
    since: RunPosition,
    fate: WriteFate,
}

/// Identifies a write. After an undo or in another run, its id may belong to another one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct WriteInRun {
    pub run_version: u64,
    pub generation: u64,
    pub op: OperationId,
}

impl ToldFate {
    /// Returns the verdict to tell at `now`, given the `present` one, and remembers it.
    pub(super) fn settle(
        &self,
        write: WriteInRun,
        now: RunPosition,
        present: Option<WriteFate>,
    ) -> Option<WriteFate> {
        let mut told = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let earlier = told.filter(|told| told.write == write && told.since <= now);
        match (earlier.map(|told| told.fate), present) {
            (earlier, None) => earlier,
            // Only the ledger makes a write lost, or brings it back.
            (Some(earlier), Some(fate))
                if (earlier == WriteFate::Lost) == (fate == WriteFate::Lost) =>
            {
                Some(earlier)
            }
            (_, Some(fate)) => {
                // A hint that nobody has used may yet bring an unconfirmed write.
                if !matches!(fate, WriteFate::Undecided | WriteFate::Unconfirmed) {
                    *told = Some(SettledFate {
                        write,
                        since: now,
                        fate,
                    });
                }
                Some(fate)
            }
        }
    }
}
