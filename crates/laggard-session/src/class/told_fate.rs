//! The verdict on its write that a phone has been told.

use std::sync::{Mutex, PoisonError};

use laggard_sim::{OperationId, RunPosition};
use laggard_view::WriteFate;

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
