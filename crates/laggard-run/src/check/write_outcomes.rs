//! The outcome of every acknowledged write at the present instant: exactly one for each.
//!
//! ```text
//!  does any replica of its key show it as its value, or a part of it?
//!   ├─ a majority of them do ............................................ visible
//!   ├─ a later write was made on top of it .............................. superseded
//!   ├─ some do, and a message that will arrive brings it to another ...... visible
//!   ├─ some do, or it is in flight, or kept as a hint .................. stranded
//!   └─ nobody does and nobody will
//!       ├─ a delete whose tombstone was forgotten in good order ......... superseded
//!       ├─ a member gave it up to follow its primary .................... rolled back
//!       ├─ it gave way to a write that was concurrent with it ........... overwritten
//!       └─ anything else: a disk, a crash, a skewed clock ............... lost
//! ```
//!
//! A later write is made *on top of* an earlier one if its context contains the earlier write, or
//! if the same client wrote the key again. Where a primary orders the writes, that counts only
//! while some replica has one of the two writes in its log. Merged updates (counters, sets) are
//! never superseded. The last three outcomes together are the lost writes of the ledger.

use strum::{IntoStaticStr, VariantArray};

/// What has become of an acknowledged write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub enum WriteOutcome {
    /// A majority of its key's replicas show it, or some do and it is in flight to more.
    Visible,
    /// A later write was made on top of it.
    Superseded,
    /// A concurrent write replaced it silently.
    #[strum(serialize = "overwritten while concurrent")]
    Overwritten,
    /// Only a minority of the replicas shows the write. Or no replica shows it, but it is in
    /// flight, kept as a hint or hidden by a winner.
    Stranded,
    /// A member of a replica set discarded it to follow its primary.
    #[strum(serialize = "rolled back")]
    RolledBack,
    /// It was lost for another reason.
    Lost,
}

impl WriteOutcome {
    /// Returns the words for the outcome in summaries.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// The number of acknowledged writes with each outcome.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct WriteOutcomeCounts {
    /// See [`WriteOutcome::Visible`].
    pub visible: u64,
    /// See [`WriteOutcome::Superseded`].
    pub superseded: u64,
    /// See [`WriteOutcome::Overwritten`].
    pub overwritten: u64,
    /// See [`WriteOutcome::Stranded`].
    pub stranded: u64,
    /// See [`WriteOutcome::RolledBack`].
    pub rolled_back: u64,
    /// See [`WriteOutcome::Lost`].
    pub lost: u64,
    /// Writes that the ledger stopped tracking because there were too many at a time.
    pub unfollowed: u64,
}

impl WriteOutcomeCounts {
    /// All acknowledged writes.
    pub fn total(&self) -> u64 {
        WriteOutcome::VARIANTS
            .iter()
            .copied()
            .map(|outcome| self.of(outcome))
            .sum::<u64>()
            + self.unfollowed
    }

    /// Returns the number of writes with this outcome.
    pub fn of(&self, outcome: WriteOutcome) -> u64 {
        let mut counts = *self;
        *counts.of_mut(outcome)
    }

    fn of_mut(&mut self, outcome: WriteOutcome) -> &mut u64 {
        match outcome {
            WriteOutcome::Visible => &mut self.visible,
            WriteOutcome::Superseded => &mut self.superseded,
            WriteOutcome::Overwritten => &mut self.overwritten,
            WriteOutcome::Stranded => &mut self.stranded,
            WriteOutcome::RolledBack => &mut self.rolled_back,
            WriteOutcome::Lost => &mut self.lost,
        }
    }

    pub(super) fn count(&mut self, outcome: WriteOutcome) {
        *self.of_mut(outcome) += 1;
    }

    /// Moves the count of `writes` writes from the outcome `before` to the outcome `after`.
    pub(super) fn change(&mut self, writes: u64, before: WriteOutcome, after: WriteOutcome) {
        *self.of_mut(before) -= writes;
        *self.of_mut(after) += writes;
    }

    /// The writes of which no copy is left.
    pub(super) fn losses(&self) -> u64 {
        self.overwritten + self.rolled_back + self.lost
    }

    /// Adds all counts except `unfollowed`.
    pub(super) fn add(&mut self, other: &Self) {
        for &outcome in WriteOutcome::VARIANTS {
            *self.of_mut(outcome) += other.of(outcome);
        }
    }
}
