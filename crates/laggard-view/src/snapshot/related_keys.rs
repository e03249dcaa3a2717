//! Chooses the keys that the picture shows together.

use laggard_run::{CommandSource, Timeline, check::run_history::RunOperation};
use laggard_sim::{KeyId, OperationOutcome, action::Command};

use crate::snapshot::MaskedSnapshot;

/// The number of recent operations that [`related_key`] searches.
const RECENT_OPERATIONS: usize = 8;
/// The number of recent commands, and of recent operations of a workload, whose keys are in use.
const MAX_LOOKBACK: usize = 256;
/// The number of keys for which a replica's card has rows.
const MAX_SHOWN_KEYS: usize = 8;

impl MaskedSnapshot {
    /// Returns the focused key and the keys that are in use, sorted by id.
    ///
    /// A lesson shows one example after the other, so its script only adds a key that belongs to the
    /// focused one. A workload adds its keys only if all of them can be shown.
    pub fn shown_keys(&self) -> Vec<KeyId> {
        let timeline = &self.run;
        let key_count = timeline.simulation().keys().len();
        let is_lesson = self.scenario.lesson.is_some();
        let commands = timeline.log()[..timeline.applied_commands()]
            .iter()
            .rev()
            .take(MAX_LOOKBACK);
        let commanded = commands.filter_map(|logged| match (&logged.command, &logged.cause) {
            (_, CommandSource::Script(_)) if is_lesson => None,
            (Command::Submit(operation), _) => Some(operation.key),
            _ => None,
        });
        let operations = self.operations.operations.iter().rev().take(MAX_LOOKBACK);
        let of_workload = operations
            .filter(|operation| operation.by_workload && key_count <= MAX_SHOWN_KEYS)
            .map(|operation| operation.key);
        let mut keys = vec![self.focus.key];
        for key in related_key(timeline, self.focus.key)
            .into_iter()
            .chain(commanded)
            .chain(of_workload)
        {
            if keys.len() == key_count.min(MAX_SHOWN_KEYS) {
                break;
            }
            if !keys.contains(&key) {
                keys.push(key);
            }
        }
        keys.sort();
        keys
    }
}

/// Returns another key for which it matters whether its writes arrive before or after the writes of
/// `key`.
///
/// Two keys are related if a client recently read or wrote one key, and then wrote the other key
/// before the first key's version had reached all replicas. The later write may then overtake that
/// version.
fn related_key(timeline: &Timeline, key: KeyId) -> Option<KeyId> {
    let operations = timeline.history().operations.iter().rev();
    let recent: Vec<&RunOperation> = operations
        .take(RECENT_OPERATIONS)
        .filter(|operation| !operation.by_workload)
        .collect();
    for (index, write) in recent.iter().enumerate() {
        let mut earlier = recent[index + 1..].iter();
        let Some(cause) = earlier.find(|operation| operation.client == write.client) else {
            continue;
        };
        let involves_key = (write.key == key) != (cause.key == key);
        if involves_key && !write.act.is_read() && was_spreading(timeline, cause, write) {
            return Some(if write.key == key {
                cause.key
            } else {
                write.key
            });
        }
    }
    None
}

/// Returns true if the version that `cause` read or wrote was still spreading when `write` began.
fn was_spreading(timeline: &Timeline, cause: &RunOperation, write: &RunOperation) -> bool {
    let version = match &cause.answer {
        Some(OperationOutcome::Found(found)) => found.newest(),
        _ => cause.write(),
    };
    let record = version.and_then(|version| timeline.ledger().record(cause.key, version));
    record.is_some_and(|record| {
        record
            .consistent
            .is_none_or(|since| since > write.invoked.time())
    })
}
