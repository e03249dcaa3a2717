//! Availability on each side of a partition (`docs/verdicts.md#convergence-and-availability`).

use std::sync::Arc;

use laggard_sim::{NodeId, Simulation};

use crate::check::sentence::sentence;

/// The counts of operations on one side of a partition. A side is a group of replicas that could
/// reach each other but no other replica.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SideAvailability {
    /// The replicas on this side.
    pub replicas: Arc<[NodeId]>,
    /// Operations answered without error.
    pub answered: u64,
    /// All finished operations.
    pub total: u64,
}

/// The most sides that are counted; operations on later ones are ignored.
pub(super) const MAX_SIDES: usize = 32;
/// The most replicas of a side that are named.
pub(super) const MAX_NAMES: usize = 3;

/// The index in `sides` of the side that `node` is on, added if it is new. `None` without a partition.
#[inline]
pub(super) fn side_index(
    node: NodeId,
    sides: &mut Vec<SideAvailability>,
    simulation: &Simulation,
) -> Option<usize> {
    if simulation.partitions().active().is_empty() {
        None
    } else {
        find_or_add_side(node, sides, simulation)
    }
}

#[inline(never)]
fn find_or_add_side(
    node: NodeId,
    sides: &mut Vec<SideAvailability>,
    simulation: &Simulation,
) -> Option<usize> {
    let mut own_side = simulation.partitions().side_of(node)?;
    own_side.retain(|node| !simulation.is_gone(*node));
    let present = simulation
        .node_ids()
        .filter(|node| !simulation.is_gone(*node));
    if own_side.is_empty() || own_side.len() == present.count() {
        return None;
    }
    if let Some(known) = sides.iter().position(|side| *side.replicas == *own_side) {
        return Some(known);
    }
    let side = SideAvailability {
        replicas: own_side.into(),
        answered: 0,
        total: 0,
    };
    if sides.len() >= MAX_SIDES {
        return None;
    }
    sides.push(side);
    Some(sides.len() - 1)
}

impl SideAvailability {
    /// Describes the side, for example as `3 of 3 on the side of a and b`.
    pub(super) fn describe(&self, simulation: &Simulation) -> String {
        let count = self.replicas.len();
        let named = if count > MAX_NAMES {
            MAX_NAMES - 1
        } else {
            count
        };
        let mut text = sentence!("{} of {} on the side of ", self.answered, self.total);
        for (index, node) in self.replicas[..named].iter().enumerate() {
            let separator = match index {
                0 => "",
                _ if index + 1 == count => " and ",
                _ => ", ",
            };
            text.extend([separator, &simulation.replicas()[node.index()].name]);
        }
        if named < count {
            sentence!("{text} and {} more", count - named)
        } else {
            text
        }
    }
}
