//! Decides which operations the picture shows, and which of them are outdated.

use std::time::Duration;

use laggard_live::Snapshot;
use laggard_run::check::run_history::{Point, RunOperation};
use laggard_sim::{NodeId, OperationOutcome, SimTime, data::Version};

use super::key_view::KeyView;

/// The number of recent operations on the shown keys that are searched for each client's last
/// operation.
const SEARCHED_OPERATIONS: usize = 64;
/// Under a workload, the user's operation stays in view for this wall time after its answer.
const OWN_OPERATION_TIME: Duration = Duration::from_secs(5);
/// The number of recent operations that are searched for the user's own.
const SEARCHED_FOR_OWN: usize = 1_000;

/// Returns the operations of the shown keys, the newest first. The user's own operation comes before
/// those of a workload, which are left out if they are too many to follow.
pub(super) fn recent_operations(
    views: &[KeyView],
) -> impl Iterator<Item = (&KeyView, &RunOperation)> {
    let snapshot = &views[0].snapshot;
    let own = own_operation(snapshot);
    let is_busy = snapshot.is_busy();
    let newest_first = snapshot.operations.operations.iter().rev();
    let others = newest_first.filter(move |other| own.is_none_or(|own| own.op != other.op));
    own.into_iter()
        .chain(others)
        .filter_map(|operation| {
            let view = views.iter().find(|view| view.key() == operation.key)?;
            Some((view, operation))
        })
        .take(SEARCHED_OPERATIONS)
        .filter(move |(_, operation)| !is_busy || !operation.by_workload)
}

/// Returns the operation that fails a stage at this moment, if its key is shown.
pub(super) fn stage_witness(views: &[KeyView]) -> Option<(&KeyView, &RunOperation)> {
    let witness = views[0].snapshot.stage_witness()?;
    let view = views.iter().find(|view| view.key() == witness.key)?;
    Some((view, witness))
}

/// Returns the user's last operation, while a running workload must not push it out of view.
pub(super) fn own_operation(snapshot: &Snapshot) -> Option<&RunOperation> {
    if !snapshot.run.simulation().workload_running() {
        return None;
    }
    let newest_first = snapshot.operations.operations.iter().rev();
    let own = newest_first
        .take(SEARCHED_FOR_OWN)
        .find(|operation| !operation.by_workload)?;
    let now = snapshot.view.position.time;
    let is_recent =
        |end: Point| now.since(end.time()) <= snapshot.clock.speed.virtual_span(OWN_OPERATION_TIME);
    own.returned.is_none_or(is_recent).then_some(own)
}

/// Returns true if an operation failed before the latest fault, repair or change of a setting.
fn is_old_failure(snapshot: &Snapshot, operation: &RunOperation) -> bool {
    let last_change = snapshot.operations.faults.last();
    operation
        .answer
        .as_ref()
        .is_some_and(|answer| !answer.is_ok())
        && last_change.is_some_and(|change| operation.returned < Some(change.position))
}

/// Returns true if a partition separates a client from the replica of its finished operation. A
/// write that the replica has accepted does not count, because it explains the value on the card.
pub(super) fn is_left_behind(snapshot: &Snapshot, operation: &RunOperation) -> bool {
    if snapshot.view.sides.len() < 2 || snapshot.run.simulation().is_keyboard(operation.client) {
        return false;
    }
    let places = snapshot
        .replica_of_operation(operation)
        .zip(snapshot.replica_of_client(operation.client));
    places.is_some_and(|(then, now)| snapshot.view.has_wall(then, now))
        && operation.answer.is_some()
        && operation.accepted.is_none()
}

/// Returns true if an operation's write is lost, unless a question hides that.
pub(super) fn is_lost(snapshot: &Snapshot, operation: &RunOperation) -> bool {
    let write = operation.write();
    write.is_some()
        && !snapshot.script.has_question()
        && snapshot
            .findings
            .losses
            .iter()
            .any(|loss| Some(loss.write) == write)
}

/// Returns true for a read that is the latest operation, if its key has not changed since. Its
/// answer is not outdated even if the card differs, because the replica may have asked another.
fn has_just_read(snapshot: &Snapshot, operation: &RunOperation) -> bool {
    let latest = snapshot.operations.operations.iter().next_back();
    matches!(operation.answer, Some(OperationOutcome::Found(_)))
        && latest.is_some_and(|latest| latest.op == operation.op)
        && operation.returned.map(|end| end.position)
            >= snapshot.recent.last_stored_at(operation.key)
}

/// Returns true if the replica `node` has changed since it answered an operation.
pub(super) fn is_outdated(view: &KeyView, operation: &RunOperation, node: NodeId) -> bool {
    let snapshot = &view.snapshot;
    let is_lost = is_lost(snapshot, operation);
    if is_old_failure(snapshot, operation) && !is_lost {
        return true;
    }
    // Above a hidden card, an earlier read must not look like the answer to the question.
    if snapshot.hidden_replica() == Some(node) {
        return matches!(operation.answer, Some(OperationOutcome::Found(_)));
    }
    let is_own =
        !operation.by_workload && own_operation(snapshot).is_some_and(|own| own.op == operation.op);
    let is_witness = snapshot
        .stage_witness()
        .is_some_and(|witness| witness.op == operation.op);
    if is_lost || is_own || is_witness || has_just_read(snapshot, operation) {
        return false;
    }
    if let (Some(hit), Some(OperationOutcome::Found(found))) = (operation.cached, &operation.answer)
    {
        let entry = snapshot.view.cache_entry(hit.cache, view.key());
        return entry.is_none_or(|entry| entry.value != *found);
    }
    let held = view.shown(node);
    let conflicts = snapshot.view.settings.conflict_resolution(view.key());

    match (&operation.answer, &operation.accepted) {
        (Some(OperationOutcome::Found(found)), _) => held.versions().iter().any(|version| {
            !found.reflects(version, conflicts)
                && has_arrived_since(snapshot, version, node, operation.invoked.time())
        }),
        (Some(_), Some(accepted)) => {
            held.as_crdt().is_none()
                && !held.contains(&accepted.version)
                && held.reflects(&accepted.version, conflicts)
        }
        _ => false,
    }
}

/// Returns true unless the replica `node` already had `version` before `time`.
fn has_arrived_since(snapshot: &Snapshot, version: &Version, node: NodeId, time: SimTime) -> bool {
    let record = snapshot.run.ledger().record(version.key, version.id);
    let since = record.and_then(|record| record.reflected(node));
    since.is_none_or(|since| since >= time)
}
