//! The last operations of each phone that a copy of the run has answered. The history of the run lacks them.

use std::{
    collections::BTreeMap,
    sync::{Mutex, MutexGuard, PoisonError},
};

use laggard_lab::class::participants::ClassState;
use laggard_run::check::run_history::RunOperation;
use laggard_sim::SimTime;

/// A phone lists this many operations.
pub(super) const MAX_OPERATIONS: usize = 5;

/// By the number of the participant, newest first.
#[derive(Debug, Default)]
pub(crate) struct CopyOperations(Mutex<BTreeMap<u32, Vec<ListedOperation>>>);

/// An operation in the list on a phone.
#[derive(Debug, Clone)]
pub(super) struct ListedOperation {
    pub(super) operation: RunOperation,
    pub(super) is_own_key: bool,
    /// The time on the screen. The copy with the own keys has a clock of its own.
    pub(super) at: SimTime,
    /// As in [`ClassState`].
    pub(super) run_version: u64,
}

impl CopyOperations {
    /// Also forgets the participants who have left.
    pub(super) fn add(&self, participant: u32, operation: ListedOperation, class: &ClassState) {
        let mut all = self.lock();
        if !all.contains_key(&participant) {
            all.retain(|number, _| class.present().any(|present| present.number == *number));
        }
        let own = all.entry(participant).or_default();
        own.insert(0, operation);
        own.truncate(MAX_OPERATIONS);
    }

    /// Without the operations from before an undo or another preset.
    pub(super) fn of(&self, participant: u32, class: &ClassState) -> Vec<ListedOperation> {
        let all = self.lock();
        let own = all.get(&participant).into_iter().flatten();
        own.filter(|listed| listed.run_version == class.run_version)
            .cloned()
            .collect()
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<u32, Vec<ListedOperation>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
