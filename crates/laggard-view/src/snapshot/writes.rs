//! The writes that the run remembers, and what the replicas hold of them.

use laggard_explain::cause::Conflict;
use laggard_run::check::WriteRecord;
use laggard_sim::{
    ClientId, KeyId, NodeId, OperationId, SimDuration, WriteId,
    data::{CausalOrder, KeyState, Version},
};

use super::MaskedSnapshot;

/// A write that a replica has accepted.
#[derive(Debug, Clone, Copy)]
pub struct ShownWrite<'a> {
    /// The version that it created.
    pub version: &'a Version,
    /// Its operation.
    pub op: OperationId,
    /// The replica that accepted it.
    pub coordinator: NodeId,
    /// Its client, unless that had given up before.
    pub writer: Option<ClientId>,
    /// True if a replica has yet to receive it. A hidden replica does not count.
    pub is_spreading: bool,
}

impl MaskedSnapshot {
    /// Returns the remembered writes of `key`, the oldest first.
    pub fn writes(&self, key: KeyId) -> impl Iterator<Item = ShownWrite<'_>> {
        self.run
            .ledger()
            .records(key)
            .map(|it| self.shown_write(it))
    }

    /// Returns a write, unless it is forgotten or an initial value.
    pub fn write(&self, write: WriteId) -> Option<ShownWrite<'_>> {
        Some(self.shown_write(self.run.ledger().find(write)?))
    }

    fn shown_write<'a>(&self, record: &'a WriteRecord) -> ShownWrite<'a> {
        let is_missing_beside = |hidden| {
            let mut owners = self.run.simulation().owners(record.version.key);
            owners.any(|node| node != hidden && record.reflected(node).is_none())
        };
        ShownWrite {
            version: &record.version,
            op: record.op,
            coordinator: record.coordinator,
            writer: record.writer(),
            is_spreading: record.consistent.is_none()
                && self.hidden_replica().is_none_or(is_missing_beside),
        }
    }

    /// Returns the version that the preset gave `key`.
    pub fn initial_version(&self, key: KeyId) -> Option<&Version> {
        self.run.ledger().initial_version(key)
    }

    /// Returns the version of a remembered write or of an initial value.
    pub fn version(&self, write: WriteId) -> Option<&Version> {
        let mut initial = self.key_ids().filter_map(|key| self.initial_version(key));
        let written = self.write(write).map(|it| it.version);
        written.or_else(|| initial.find(|version| version.id == write))
    }

    /// Returns what a replica holds of `key`. A question may hide that.
    pub fn held(&self, node: NodeId, key: KeyId) -> Option<&KeyState> {
        (!self.hides(node, key)).then(|| self.run.simulation().held(node, key))
    }

    pub(super) fn hides(&self, node: NodeId, key: KeyId) -> bool {
        key == self.focus.key && self.hidden_replica() == Some(node)
    }

    /// Returns true if a replica that is not hidden has yet to apply a remembered write.
    pub fn lacks(&self, node: NodeId, write: WriteId) -> bool {
        let record = self.run.ledger().find(write);
        record.is_some_and(|it| it.reflected(node).is_none() && !self.hides(node, it.version.key))
    }

    /// Returns how long `version` will live by the clock of a replica, if it expires.
    pub fn time_left(&self, node: NodeId, version: &Version) -> Option<SimDuration> {
        self.run.simulation().time_left(node, version)
    }

    /// Returns the conflict of the focused key, from the moment when two writes meet until its next
    /// write. A question hides it, and a fast workload has more than anybody can read.
    pub fn latest_conflict(&self) -> Option<Conflict<'_>> {
        if self.script.has_question() || (self.clock.is_running() && self.has_fast_workload()) {
            return None;
        }
        Conflict::latest(&self.run, self.focus.key)
    }

    /// Returns the one of `versions` that `version` is compared with: the last of its successors, or
    /// else the newest. During a question, the class makes the comparison.
    pub fn compared_version<'a>(
        &self,
        version: &Version,
        versions: &[&'a Version],
    ) -> Option<&'a Version> {
        let newest = *versions.last()?;
        if self.script.has_question() || version.id == newest.id {
            return None;
        }
        let is_successor = |later: &&Version| version.relation(later) == CausalOrder::Before;
        versions
            .iter()
            .copied()
            .rfind(is_successor)
            .or(Some(newest))
    }
}
