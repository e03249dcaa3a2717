//! How the ledger follows replicas that join and leave.

use laggard_sim::{
    NodeId, RunPosition, Simulation,
    data::KeyState,
    protocol::{MembershipEvent, Placement},
};

use super::state::Ledger;
use crate::check::{Discard, DiscardKind, GapKind, LossReason};

impl Ledger {
    #[cold]
    pub(super) fn on_membership(
        &mut self,
        node: NodeId,
        event: MembershipEvent,
        position: RunPosition,
        simulation: &Simulation,
    ) {
        match event {
            MembershipEvent::BeganJoining | MembershipEvent::BeganRejoining => {
                self.add_replicas(simulation);
                self.on_owners_changed(GapKind::Joined, position, simulation);
                self.expect_pending_owners(simulation);
            }
            MembershipEvent::JoinedEmpty => {
                self.add_replicas(simulation);
                self.on_owners_changed(GapKind::JoinedEmpty, position, simulation);
            }
            MembershipEvent::BeganLeaving | MembershipEvent::BeganRemoval => {
                self.expect_pending_owners(simulation);
            }
            MembershipEvent::Joined | MembershipEvent::HandedOver | MembershipEvent::Detached => {
                self.on_owners_changed(GapKind::TookOver, position, simulation);
            }
            MembershipEvent::Left => {
                self.on_owners_changed(GapKind::TookOver, position, simulation);
                let kind = DiscardKind::Left;
                for history in self.keys.iter_mut() {
                    history.note_discards(
                        Discard {
                            node,
                            position,
                            kind,
                        },
                        &KeyState::Empty,
                    );
                    history.drop_former_owner(node);
                    history.note_dropped_data(node, LossReason::StorageLost);
                }
            }
            MembershipEvent::Replaced => {
                for history in self
                    .keys
                    .iter_mut()
                    .filter(|history| history.is_owner(node))
                {
                    history.record_gap(node, position, GapKind::Replaced);
                }
            }
            MembershipEvent::BeganReplacing
            | MembershipEvent::CopyBegan
            | MembershipEvent::ReplacementFailed
            | MembershipEvent::CleanedUp => {}
        }
    }

    fn add_replicas(&mut self, simulation: &Simulation) {
        self.anomalies.set_names(simulation.names());
        for history in self.keys.iter_mut() {
            history.add_replicas(simulation.replicas().len());
        }
    }

    fn expect_pending_owners(&mut self, simulation: &Simulation) {
        let placement = Placement::new(simulation.topology(), simulation.settings());
        for history in self.keys.iter_mut() {
            if let Some(pending) = placement.pending_owner(history.key) {
                history.expect_owner(pending);
            }
        }
    }
}
