//! The state of an imported history on the screen: the progress of its judgement, and jumps to violations and their evidence.

use std::{
    io,
    sync::{Arc, OnceLock, atomic::AtomicUsize},
    thread,
};

use crate::check::linear::{
    Budget, HistoryVerdict, ObjectVerdict, OverallVerdict, ThreadCount, Witness,
    judge_with_progress,
};

use super::rows::{HistoryRows, ImportedHistory, OperationIndex};

/// The verdict on every key. Empty until the history is judged.
pub type PendingVerdicts = Arc<OnceLock<HistoryVerdict>>;

#[derive(Debug)]
pub struct HistoryViewer {
    pub(crate) rows: HistoryRows,
    pub(super) budget: Budget,
    /// How many keys have a final verdict.
    pub(super) progress: Arc<AtomicUsize>,
    verdicts: PendingVerdicts,
    /// True once the rows have the marks of the verdicts.
    is_marked: bool,
    /// The index of the current violation among the violated keys.
    violation_index: usize,
}

/// The row to go to and a status text, or the reason why there is none.
pub(crate) type JumpResult = Result<(usize, String), String>;

impl HistoryViewer {
    pub fn new(imported: ImportedHistory, budget: Budget) -> Self {
        let (rows, progress, verdicts) =
            (HistoryRows::new(imported), Arc::default(), Arc::default());
        Self {
            rows,
            budget,
            progress,
            verdicts,
            is_marked: false,
            violation_index: 0,
        }
    }

    /// Judges in a thread of its own, and calls `then` at the end. The program does not wait for the thread when it ends.
    ///
    /// # Errors
    ///
    /// If the system cannot start a thread.
    pub fn judge(
        &self,
        threads: ThreadCount,
        then: impl FnOnce() + Send + 'static,
    ) -> io::Result<PendingVerdicts> {
        let (history, budget) = (Arc::clone(&self.rows.imported.history), self.budget);
        let (progress, verdicts) = (Arc::clone(&self.progress), Arc::clone(&self.verdicts));
        thread::Builder::new().name("judge".into()).spawn(move || {
            let _ = verdicts.set(judge_with_progress(&history, budget, threads, &progress));
            then();
        })?;
        Ok(Arc::clone(&self.verdicts))
    }

    /// `None` until the rows have their marks. The thread may end while a picture is drawn, and that picture must not show
    /// a verdict above unmarked rows.
    pub(crate) fn history_verdict(&self) -> Option<&HistoryVerdict> {
        self.verdicts.get().filter(|_| self.is_marked)
    }

    /// Marks the rows when the verdicts are known. Returns true the first time.
    pub(crate) fn mark_rows(&mut self) -> bool {
        let Some(verdict) = self.verdicts.get().filter(|_| !self.is_marked) else {
            return false;
        };
        self.rows.mark(verdict);
        self.is_marked = true;
        true
    }

    /// The indexes of the violated keys.
    pub(super) fn violated(&self) -> Vec<usize> {
        let verdicts = self
            .history_verdict()
            .map_or(&[][..], |judged| &judged.verdicts);
        let is_violated = |object: &usize| verdicts[*object].overall() == OverallVerdict::Violated;
        (0..verdicts.len()).filter(is_violated).collect()
    }

    /// The key of the current violation, with its witness.
    pub(super) fn current_violation(&self) -> Option<(usize, Option<&Witness>)> {
        let object = *self.violated().get(self.violation_index)?;
        match self.history_verdict()?.verdicts.get(object)? {
            ObjectVerdict::Violated(witness) => Some((object, witness.as_deref())),
            _ => None,
        }
    }

    /// The row of the operation that completes the current violation.
    pub(crate) fn violation_row(&self) -> Option<usize> {
        let (object, witness) = self.current_violation()?;
        self.rows
            .row_of(object, witness.map_or(0, |witness| witness.culprit))
    }

    /// The row of a key's violation, or of its first operation.
    pub(crate) fn find_key(&mut self, object: usize) -> Option<usize> {
        let Some(violation) = self
            .violated()
            .iter()
            .position(|violated| *violated == object)
        else {
            return self.rows.row_of(object, 0);
        };
        self.violation_index = violation;
        self.violation_row()
    }

    /// From a row to the next violation (`by` = 1) or the one before. From other rows back to the current one.
    pub(crate) fn find_violation(&mut self, here: Option<usize>, by: isize) -> JumpResult {
        let count = self.violated().len();
        if count == 0 {
            return self.find_next_key(here, by);
        }
        if here == self.violation_row() {
            let next = self
                .violation_index
                .checked_add_signed(by)
                .filter(|next| *next < count);
            self.violation_index = next.ok_or_else(|| match count {
                1 => "that is the only violation; n goes through its evidence".into(),
                _ => format!("that is the {} violation", end(by)),
            })?;
        }
        let row = self.violation_row().ok_or("it has no operation")?;
        Ok((
            row,
            format!("violation {} of {count}", self.violation_index + 1),
        ))
    }

    /// Without violations the jumps go from key to key.
    fn find_next_key(&self, here: Option<usize>, by: isize) -> JumpResult {
        let keys = self.rows.imported.history.objects.len();
        let here = match here.and_then(|row| self.rows.operation_index(row)) {
            Some(OperationIndex::OfObject { object, .. }) => object as usize,
            Some(OperationIndex::Uninformative(_)) | None => 0,
        };
        if keys < 2 {
            return Err("there is one key, and no violation is known".into());
        }
        let next = here.checked_add_signed(by).filter(|next| *next < keys);
        let next = next.ok_or_else(|| format!("that is the {} key", end(by)))?;
        let row = self
            .rows
            .row_of(next, 0)
            .ok_or("that key has no operation")?;
        Ok((
            row,
            format!("no violation is known: key {} of {keys}", next + 1),
        ))
    }

    /// From a row to the next evidence of the current violation (`by` = 1), or the one before.
    pub(crate) fn find_evidence(&self, here: Option<usize>, by: isize) -> JumpResult {
        let Some((object, Some(witness))) = self.current_violation() else {
            return Err("no violation with evidence is chosen; ] goes to one".into());
        };
        let rows = self.rows.evidence(object, witness);
        let here = here.unwrap_or(0);
        let next = if by > 0 {
            rows.iter().position(|row| *row > here)
        } else {
            rows.iter().rposition(|row| *row < here)
        };
        let next = next.ok_or_else(|| format!("that is the {} of the evidence", end(by)))?;
        Ok((
            rows[next],
            format!(
                "operation {} of the {} that show the violation",
                next + 1,
                rows.len()
            ),
        ))
    }
}

/// The end of a list in this direction.
fn end(by: isize) -> &'static str {
    if by > 0 { "last" } else { "first" }
}
