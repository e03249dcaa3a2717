//! Availability on each side of a partition (SEMANTICS §1).

use std::sync::Arc;

use crate::{base::NodeId, sim::Simulation};

/// The operations on replicas that could reach each other and no others.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SideAvailability {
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
    if simulation.partitions().active().is_empty() { None } else { find_or_add_side(node, sides, simulation) }
}

#[inline(never)]
fn find_or_add_side(
    node: NodeId,
    sides: &mut Vec<SideAvailability>,
    simulation: &Simulation,
) -> Option<usize> {
    let current = simulation.partitions().sides();
    let own_side = current.iter().find(|side| side.contains(&node)).filter(|_| current.len() > 1)?;
    if let Some(known) = sides.iter().position(|side| *side.replicas == **own_side) {
        return Some(known);
    }
    let side = SideAvailability { replicas: own_side.as_slice().into(), answered: 0, total: 0 };
    (sides.len() < MAX_SIDES).then(|| {
        sides.push(side);
        sides.len() - 1
    })
}

impl SideAvailability {
    /// `3 of 3 on the side of a and b`.
    pub(super) fn describe(&self, simulation: &Simulation) -> String {
        let name = |node: &NodeId| simulation.names().node(*node).to_owned();
        let mut names: Vec<String> = self.replicas.iter().map(name).collect();
        if names.len() > MAX_NAMES {
            let more = names.len() + 1 - MAX_NAMES;
            names.truncate(MAX_NAMES - 1);
            names.push(format!("{more} more"));
        }
        let names = match names.split_last() {
            Some((last, [])) => last.clone(),
            Some((last, others)) => format!("{} and {last}", others.join(", ")),
            None => String::new(),
        };
        format!("{} of {} on the side of {names}", self.answered, self.total)
    }
}
