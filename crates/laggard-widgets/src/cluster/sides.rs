//! Names the sides of a partition by letters, for arrangements that do not sort their cards by side.

use std::cmp::Reverse;

use laggard_sim::{NodeId, SharedSort};

use super::scene::Scene;

/// The letters of the sides. `P`, `R` and `W` mark the primary and the members of quorums.
const LETTERS: &str = "ABCDEFGHJKLMNSTUXYZ";

pub(super) struct SideLetters {
    /// The replicas of each side, the largest side first.
    pub(super) groups: Vec<Vec<NodeId>>,
    /// The index of each replica's side.
    index_of: Vec<usize>,
}

impl SideLetters {
    pub(super) fn of(scene: &Scene<'_>) -> Self {
        let mut groups = scene.sides(&scene.replicas);
        groups.shared_sort_by_key(|side| Reverse(side.len()));

        let mut index_of = vec![0; scene.snapshot.replicas().len()];
        for (index, side) in groups.iter().enumerate() {
            for node in side {
                index_of[node.index()] = index;
            }
        }
        Self { groups, index_of }
    }

    pub(super) fn has_wall(&self) -> bool {
        self.groups.len() > 1
    }

    pub(super) fn index_of(&self, node: NodeId) -> usize {
        self.index_of[node.index()]
    }

    /// Returns the letter of a replica's side. The largest side has none, so that the others stand
    /// out. If the letters run out, the remaining sides get `+`.
    pub(super) fn letter_of(&self, node: NodeId) -> Option<&'static str> {
        let index = self.index_of(node).checked_sub(1)?;
        Some(LETTERS.get(index..=index).unwrap_or("+"))
    }
}
