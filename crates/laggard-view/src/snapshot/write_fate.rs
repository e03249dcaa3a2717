//! What has become of a phone's write.
//!
//! The ledger decides whether a write is lost or overwritten, so the phones agree with the screen.
//! It has records of only a few settled writes of a key, and a class makes more. For the others,
//! its log of anomalies and the replicas answer.

use laggard_run::check::{
    WriteRecord,
    run_history::{FaultKind, RunOperation},
};
use laggard_sim::{
    OperationOutcome, RunPosition,
    data::{KeyState, Version},
};
use serde::Serialize;

use super::Snapshot;

/// The verdict that a phone gives on its write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum WriteFate {
    /// The write still exists, but not on every replica.
    Undecided,
    /// The replicas show the write, alone, as a sibling or merged with others.
    Survived,
    /// The replicas keep the write as a conflict, and show another one.
    Hidden,
    /// A later write was made on top of it, which is no loss.
    Overwritten,
    /// The write is one of those that the screen counts as lost.
    Lost,
    /// The write is gone. It was never acknowledged, so that is no loss.
    Unconfirmed,
}

impl Snapshot {
    /// Returns true if `write` is one of the [lost writes](super::MaskedSnapshot::lost_writes). A
    /// question hides that.
    pub fn counts_as_lost(&self, write: &RunOperation) -> bool {
        let Some(version) = acknowledged_version(write) else {
            return false;
        };
        let simulation = self.run.simulation();
        let conflicts = simulation.settings().conflict_resolution(write.key);
        if self.script.has_question() {
            false
        } else if self.record_of(version).is_some() {
            self.is_lost(version.id)
        } else if conflicts.uses_log_order() || simulation.settings().is_crdt(write.key) {
            // Such a write lives on in its successors, and can be lost with them at any time.
            let mut states = (simulation.node_ids()).map(|node| simulation.held(node, write.key));
            !states.any(|held| held.reflects(version, conflicts))
        } else {
            self.logged_losses()
                .any(|loss| loss.write == Some(version.id))
        }
    }

    /// Returns the present fate of a write of the focused key, or `None` if the ledger no longer
    /// knows it.
    pub fn fate(&self, write: &RunOperation) -> Option<WriteFate> {
        if self.counts_as_lost(write) {
            return Some(WriteFate::Lost);
        }
        let acknowledged = acknowledged_version(write);
        let version = acknowledged.or_else(|| Some(&write.accepted.as_ref()?.version))?;
        let ledger = self.run.ledger();
        let simulation = self.run.simulation();
        let conflicts = simulation.settings().conflict_resolution(write.key);
        let is_crdt = simulation.settings().is_crdt(write.key);
        let record = self.record_of(version);

        // A log can still be rolled back until every replica has it.
        let is_overwritten = !is_crdt
            && record.is_some_and(|record| record.superseded)
            && (!conflicts.uses_log_order()
                || self.is_settled(|held| held.reflects(version, conflicts)));
        let may_spread = || {
            let mut states = (simulation.node_ids()).map(|node| simulation.held(node, write.key));
            states.any(|held| held.contains(version))
                || ledger.is_only_on_its_way(write.key, version.id, simulation)
        };
        Some(if is_overwritten {
            WriteFate::Overwritten
        } else if self.is_settled(|held| held.shows(version)) {
            WriteFate::Survived
        } else if self.is_settled(|held| held.contains(version) && !held.shows(version)) {
            WriteFate::Hidden
        } else if write.answer.is_none() || may_spread() {
            WriteFate::Undecided
        } else if acknowledged.is_none() {
            WriteFate::Unconfirmed
        } else if record.is_some() {
            WriteFate::Undecided
        } else if self.has_anomalies_since(write.invoked.position) {
            // The ledger forgets only a write that is overwritten, or whose loss it has logged.
            WriteFate::Overwritten
        } else {
            return None;
        })
    }

    fn record_of(&self, version: &Version) -> Option<&WriteRecord> {
        self.run.ledger().record(version.key, version.id)
    }

    /// Returns true if `holds` is true for the focused key at every running replica, and no replica
    /// that is down has a write that could change this.
    fn is_settled(&self, holds: impl Fn(&KeyState) -> bool) -> bool {
        let key = self.focus.key;
        let simulation = self.run.simulation();
        let conflicts = simulation.settings().conflict_resolution(key);
        let groups = &self.focus.convergence.groups;
        let Some((agreed, _)) = groups.iter().find(|(held, _)| holds(held)) else {
            return false;
        };
        groups.iter().all(|(held, nodes)| {
            let mut versions = held.all_versions().iter();
            holds(held)
                || (!nodes.iter().any(|node| self.view.is_up(*node))
                    && versions.all(|version| agreed.reflects(version, conflicts)))
        })
    }

    /// Returns true if the log still has every anomaly after `start`.
    fn has_anomalies_since(&self, start: RunPosition) -> bool {
        let oldest = self.run.ledger().anomalies().iter().next();
        oldest.is_none_or(|oldest| oldest.number == Some(1) || oldest.position <= start)
    }

    /// Returns the position at which a wall last fell.
    pub fn last_heal(&self) -> Option<RunPosition> {
        let faults = || self.operations.faults.iter().rev();
        let was_wall = |healed| {
            faults().any(|fault| {
                matches!(&fault.kind, FaultKind::Partition { id, shape, .. } if *id == healed && shape.is_wall())
            })
        };
        let heal = faults()
            .find(|fault| matches!(fault.kind, FaultKind::Healed { id, .. } if was_wall(id)))?;
        Some(heal.position.position)
    }
}

/// Returns the version of the attempt that the client was told had succeeded.
fn acknowledged_version(write: &RunOperation) -> Option<&Version> {
    let (OperationOutcome::Written(id) | OperationOutcome::Waited { write: id, .. }) =
        write.answer.as_ref()?
    else {
        return None;
    };
    let mut versions = write.all_accepted().iter().map(|it| &*it.version);
    versions.find(|version| version.id == *id)
}
