//! What has become of a phone's write once a partition has healed.
//!
//! The fate is read from what the replicas hold now. The ledger keeps only a few settled writes of
//! a key, and a class makes more.

use laggard_run::check::run_history::{FaultKind, RunOperation};
use laggard_sim::{RunPosition, data::KeyState};
use serde::Serialize;

use crate::snapshot::Snapshot;

/// What has become of a write that was made before the end of a partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum WriteFate {
    /// The replicas do not agree yet.
    Undecided,
    /// Every replica shows the write, alone, as a sibling or merged with others.
    Survived,
    /// The replicas agree on a state from before the heal, which does not show the write.
    Lost,
    /// The replicas show a write that was made after the heal.
    Replaced,
}

impl Snapshot {
    /// Returns the fate of a write of the focused key, and the state on which the replicas agree.
    /// That state is empty while the fate is undecided.
    ///
    /// Returns `None` during a partition, if no partition has healed since a replica accepted the
    /// write, and during a question, whose answer the fate could give away.
    pub fn fate_after_heal(&self, write: &RunOperation) -> Option<(WriteFate, &KeyState)> {
        if self.script.has_question() || self.view.walls().next().is_some() {
            return None;
        }
        let attempts = write.all_accepted();
        let heal = self.last_heal()?;
        if attempts.first()?.position > heal {
            return None;
        }

        let is_in_flight = attempts.iter().any(|attempt| {
            let (ledger, simulation) = (self.run.ledger(), self.run.simulation());
            ledger.is_only_on_its_way(write.key, attempt.version.id, simulation)
        });
        let ([(held, _)], false) = (&self.focus.convergence.groups[..], is_in_flight) else {
            return Some((WriteFate::Undecided, &KeyState::Empty));
        };
        let fate = if attempts.iter().any(|attempt| held.shows(&attempt.version)) {
            WriteFate::Survived
        } else if self.has_write_since(held, heal) {
            WriteFate::Replaced
        } else {
            WriteFate::Lost
        };
        Some((fate, held))
    }

    /// Returns the position at which a wall last fell.
    fn last_heal(&self) -> Option<RunPosition> {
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

    /// Returns true if `held` has a write that was requested after `start`.
    fn has_write_since(&self, held: &KeyState, start: RunPosition) -> bool {
        let newest_first = self.operations.operations.iter().rev();
        newest_first
            .take_while(|operation| operation.invoked.position > start)
            .flat_map(RunOperation::all_accepted)
            .any(|accepted| held.contains_id(accepted.version.id))
    }
}
