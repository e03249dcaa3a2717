//! Decides which operations the screen follows, and which of them are outdated.

use std::{borrow::Cow, time::Duration};

use laggard_run::check::run_history::{Point, RunOperation};
use laggard_sim::{
    KeyId, NodeId, OperationOutcome, SimTime,
    data::{KeyState, Version},
};

use super::MaskedSnapshot;

/// The number of recent operations on the shown keys that are followed.
const FOLLOWED_OPERATIONS: usize = 64;
/// Under a workload, the user's operation stays in view for this wall time after its answer.
const OWN_OPERATION_TIME: Duration = Duration::from_secs(5);
/// The number of recent operations that are searched for the user's own.
const SEARCHED_FOR_OWN: usize = 1_000;

impl MaskedSnapshot {
    /// Returns the recent operations on `keys`, the newest first. The user's own operation comes
    /// before those of a workload, which are left out if they are too many to follow.
    pub fn followed_operations<'a>(
        &'a self,
        keys: &[KeyId],
    ) -> impl Iterator<Item = &'a RunOperation> {
        let own = self.own_operation();
        let is_busy = self.is_busy();
        let newest_first = self.operations.operations.iter().rev();
        let others = newest_first.filter(move |other| own.is_none_or(|own| own.op != other.op));
        own.into_iter()
            .chain(others)
            .filter(|operation| keys.contains(&operation.key))
            .take(FOLLOWED_OPERATIONS)
            .filter(move |operation| !is_busy || !operation.by_workload)
    }

    /// Returns the user's last operation, while a running workload must not push it out of view.
    pub fn own_operation(&self) -> Option<&RunOperation> {
        if !self.has_workload() {
            return None;
        }
        let newest_first = self.operations.operations.iter().rev();
        let own = newest_first
            .take(SEARCHED_FOR_OWN)
            .find(|operation| !operation.by_workload)?;
        let now = self.view.position.time;
        let is_recent =
            |end: Point| now.since(end.time()) <= self.clock.speed.virtual_span(OWN_OPERATION_TIME);
        own.returned.is_none_or(is_recent).then_some(own)
    }

    /// Returns the state that a replica's card shows. This is what the replica holds, without the
    /// uncommitted writes that it hides from its readers. A question may hide it.
    pub fn shown_state(&self, node: NodeId, key: KeyId) -> Option<Cow<'_, KeyState>> {
        let held = self.held(node, key)?;
        let committed = self.committed_state(node, key);
        Some(committed.map_or(Cow::Borrowed(held), Cow::Owned))
    }

    pub(super) fn committed_state(&self, node: NodeId, key: KeyId) -> Option<KeyState> {
        if self.hides(node, key) {
            return None;
        }
        self.run.simulation().committed_state(node, key)
    }

    /// Returns true if the replica or the cache that answered an operation has changed since.
    pub fn is_outdated(&self, operation: &RunOperation) -> bool {
        let Some(&node) = operation.contacts.last() else {
            return false;
        };
        let is_lost = self.shows_loss_of(operation);
        if self.is_old_failure(operation) && !is_lost {
            return true;
        }
        // Above a hidden card, an earlier read must not look like the answer to the question.
        if self.script.has_question()
            && self.with_focus(operation.key).hidden_replica() == Some(node)
        {
            return operation.found().is_some();
        }
        let is_it = |other: &RunOperation| other.op == operation.op;
        let is_own = !operation.by_workload && self.own_operation().is_some_and(is_it);
        let is_witness = self.stage_witness().is_some_and(is_it);
        if is_lost || is_own || is_witness || self.has_just_read(operation) {
            return false;
        }
        if operation.cached.is_some() && operation.found().is_some() {
            return !self.is_still_cached(operation);
        }
        let Some(held) = self.shown_state(node, operation.key) else {
            return false;
        };
        let conflicts = self.view.settings.conflict_resolution(operation.key);

        match (&operation.answer, &operation.accepted) {
            (Some(OperationOutcome::Found(found)), _) => held.versions().iter().any(|version| {
                !found.reflects(version, conflicts)
                    && self.has_arrived_since(version, node, operation.invoked.time())
            }),
            (Some(answer), Some(accepted)) => {
                // A failure is news even if the write was replaced while its client waited.
                let end = operation.returned.unwrap_or(operation.invoked).time();
                let mut versions = held.versions().iter();
                (answer.is_ok() || versions.any(|it| self.has_arrived_since(it, node, end)))
                    && held.as_crdt().is_none()
                    && !held.contains(&accepted.version)
                    && held.reflects(&accepted.version, conflicts)
            }
            _ => false,
        }
    }

    /// Returns true if a cache has answered a read, and still has that answer.
    pub(crate) fn is_still_cached(&self, read: &RunOperation) -> bool {
        let entry = read
            .cached
            .and_then(|hit| self.view.cache_entry(hit.cache, read.key));
        entry.is_some_and(|entry| Some(&entry.value) == read.found())
    }

    /// Returns true if an operation's write is lost, unless a question hides that.
    pub(crate) fn shows_loss_of(&self, operation: &RunOperation) -> bool {
        operation
            .write()
            .is_some_and(|write| self.shows_as_lost(write))
    }

    /// Returns true if a partition separates a client from the replica of its finished operation. A
    /// write that the replica has accepted does not count, because it explains the value on the card.
    pub(crate) fn is_left_behind(&self, operation: &RunOperation) -> bool {
        if self.view.sides.len() < 2 || self.run.simulation().is_keyboard(operation.client) {
            return false;
        }
        let places = self
            .replica_of_operation(operation)
            .zip(self.replica_of_client(operation.client));
        places.is_some_and(|(then, now)| self.view.has_wall(then, now))
            && operation.answer.is_some()
            && operation.accepted.is_none()
    }

    /// Returns true if an operation failed before the latest fault, repair or change of a setting.
    fn is_old_failure(&self, operation: &RunOperation) -> bool {
        let last_change = self.operations.faults.last();
        operation
            .answer
            .as_ref()
            .is_some_and(|answer| !answer.is_ok())
            && last_change.is_some_and(|change| operation.returned < Some(change.position))
    }

    /// Returns true for a read that is the latest operation, if its key has not changed since. Its
    /// answer is not outdated even if the card differs, because the replica may have asked another.
    fn has_just_read(&self, operation: &RunOperation) -> bool {
        let latest = self.operations.operations.last();
        operation.found().is_some()
            && latest.is_some_and(|latest| latest.op == operation.op)
            && operation.returned.map(|end| end.position)
                >= self.recent.last_stored_at(operation.key)
    }

    /// Returns true unless the replica `node` already had `version` before `time`.
    fn has_arrived_since(&self, version: &Version, node: NodeId, time: SimTime) -> bool {
        let record = self.run.ledger().record(version.key, version.id);
        let since = record.and_then(|record| record.reflected(node));
        since.is_none_or(|since| since >= time)
    }
}
