//! Finds a second key to show, such as the post that a reply answers.

use laggard_run::{Timeline, check::run_history::RunOperation};
use laggard_sim::{KeyId, OperationOutcome};

/// The number of recent operations in which a write relates two keys.
const RECENT_OPERATIONS: usize = 8;

/// Returns another key for which it matters whether its writes arrive before or after the writes of
/// `key`.
///
/// Two keys are related if a client recently read or wrote one key, and then wrote the other key
/// before the first key's version had reached all replicas. The later write may then overtake that
/// version.
pub(crate) fn related_key(timeline: &Timeline, key: KeyId) -> Option<KeyId> {
    let simulation = timeline.simulation();
    if simulation.scenario().workload.is_some()
        || simulation.settings().protocol.leader_role().is_some()
    {
        return None;
    }
    let operations = timeline.history().operations.iter().rev();
    let recent: Vec<&RunOperation> = operations.take(RECENT_OPERATIONS).collect();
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
