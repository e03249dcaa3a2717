//! Remembers the last operations of each phone that ran in a copy of the run, because the history
//! of the run itself does not contain them.

use std::collections::BTreeMap;

use laggard_run::check::run_history::RunOperation;
use laggard_session::class::participants::ClassState;
use laggard_sim::SimTime;
use tokio::sync::watch;

/// A phone lists this many operations.
pub(crate) const MAX_OPERATIONS: usize = 5;

/// The operations of each participant, keyed by the participant's number, newest first.
#[derive(Debug, Default)]
pub(crate) struct CopyOperations(watch::Sender<BTreeMap<u32, Vec<ListedOperation>>>);

/// An operation in the list on a phone.
#[derive(Debug, Clone)]
pub(crate) struct ListedOperation {
    pub(crate) operation: RunOperation,
    pub(crate) is_own_key: bool,
    /// The virtual time of the main run. The copy that holds participants' own keys has another
    /// clock.
    pub(crate) at: SimTime,
    /// The value of [`ClassState::run_version`] when the operation ran.
    pub(crate) run_version: u64,
}

impl CopyOperations {
    /// Remembers an operation, and forgets the participants who have left.
    pub(crate) fn add(&self, participant: u32, operation: ListedOperation, class: &ClassState) {
        self.0.send_modify(|all| {
            if !all.contains_key(&participant) {
                all.retain(|number, _| class.present().any(|present| present.number == *number));
            }
            let own = all.entry(participant).or_default();
            own.insert(0, operation);
            own.truncate(MAX_OPERATIONS);
        });
    }

    /// Returns a participant's operations since the last undo or change of preset.
    pub(crate) fn of(&self, participant: u32, class: &ClassState) -> Vec<ListedOperation> {
        let all = self.0.borrow();
        let Some(own) = all.get(&participant) else {
            return Vec::new();
        };
        own.iter()
            .filter(|listed| listed.run_version == class.run_version)
            .cloned()
            .collect()
    }

    /// Returns a receiver that is notified of every new operation.
    pub(crate) fn follow(&self) -> watch::Receiver<BTreeMap<u32, Vec<ListedOperation>>> {
        self.0.subscribe()
    }
}
