//! A card that the mouse is dragging, and what its release would do.

use laggard_sim::NodeId;
use laggard_view::{Snapshot, sentences::Refusal};
use ratatui::layout::Position;

use super::{LastFrame, PlannedSides};

#[derive(Debug, Clone, Copy)]
pub(crate) struct CardDrag {
    pub(crate) node: NodeId,
    pub(crate) pointer: Position,
}

impl CardDrag {
    /// Returns the sides after a release, or `None` while the pointer is on the card itself. The card
    /// joins the side that is near the pointer. On an empty place, it gets a side of its own.
    pub(crate) fn outcome(
        self,
        frame: &LastFrame,
        snapshot: &Snapshot,
    ) -> Option<Result<PlannedSides, Refusal>> {
        let Self { node, pointer } = self;
        let target = frame.cards.iter().position(|card| card.contains(pointer));
        if target == Some(node.index()) || node.index() >= snapshot.view.replicas.len() {
            return None;
        }
        let sides = PlannedSides::of(snapshot);
        let own_side = sides.side_of(node);
        let name = snapshot.view.replica_name(node);
        Some(match frame.card_near(pointer) {
            Some(neighbour) if !own_side.contains(&neighbour) => {
                Ok(sides.with_move(node, neighbour))
            }
            _ if target.is_some() => Err(format!(
                "{name} is already on that side; drop it on an empty place to cut it off"
            )
            .into()),
            _ if own_side.len() == 1 => Err(format!("{name} is already alone").into()),
            _ => Ok(sides.with_new_side(&[node])),
        })
    }
}
