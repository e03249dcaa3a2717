//! Partitions: directed links that carry nothing. Several can exist at once and heal separately. A partition
//! is checked when a message arrives (`docs/rules.md#network`), so it also drops messages that were in flight.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::base::{NodeId, PartitionId, SimTime};

/// The links that a partition cuts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum PartitionShape {
    /// Groups that cannot reach each other; nodes in no group form one more.
    Groups(Vec<Vec<NodeId>>),
    /// One node, cut off from all others.
    Isolate(NodeId),
    /// One link, in both directions.
    Link(NodeId, NodeId),
    /// One link, in one direction.
    OneWay { from: NodeId, to: NodeId },
}

/// A partition and its effect so far.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Partition {
    pub id: PartitionId,
    pub name: Option<Arc<str>>,
    pub shape: PartitionShape,
    pub since: SimTime,
    /// Messages that this partition has dropped.
    pub dropped: u64,
}

impl PartitionShape {
    /// True if this partition drops messages from `from` to `to`.
    pub fn blocks(&self, from: NodeId, to: NodeId) -> bool {
        match self {
            Self::Groups(groups) => {
                let side = |node| groups.iter().position(|group| group.contains(&node));
                side(from) != side(to)
            }
            Self::Isolate(node) => (from == *node) != (to == *node),
            Self::Link(a, b) => (from, to) == (*a, *b) || (from, to) == (*b, *a),
            Self::OneWay {
                from: source,
                to: target,
            } => (from, to) == (*source, *target),
        }
    }

    /// The group of each node; 0 for nodes in none.
    fn groups(&self, nodes: usize) -> Vec<usize> {
        let mut group = vec![0; nodes];
        match self {
            Self::Groups(groups) => {
                // If a node is in two groups, the first one counts.
                for (index, members) in groups.iter().enumerate().rev() {
                    for node in members {
                        group[node.index()] = index + 1;
                    }
                }
            }
            Self::Isolate(node) => group[node.index()] = 1,
            Self::Link(..) | Self::OneWay { .. } => {}
        }
        group
    }
}

/// All partitions, with a table of the first one on each directed link.
#[derive(Debug, Clone, Default)]
pub struct ActivePartitions {
    active: Vec<Partition>,
    /// Row-major by (from, to): 1 + the index of the first partition that blocks; empty without partitions.
    blocked: Vec<u8>,
    nodes: usize,
    next: u32,
}

/// More partitions than this at once are a user's mistake.
pub(crate) const MAX_PARTITIONS: usize = 200;

impl ActivePartitions {
    pub fn new(nodes: usize) -> Self {
        Self {
            nodes,
            ..Self::default()
        }
    }

    pub fn active(&self) -> &[Partition] {
        &self.active
    }

    /// All partitions so far, healed ones included.
    pub fn created_count(&self) -> u32 {
        self.next
    }

    /// True if a partition drops messages from `from` to `to`.
    pub fn blocks(&self, from: NodeId, to: NodeId) -> bool {
        !self.blocked.is_empty() && self.blocked[from.index() * self.nodes + to.index()] > 0
    }

    /// The partition that drops messages from `from` to `to`.
    pub fn first_partition(&self, from: NodeId, to: NodeId) -> Option<PartitionId> {
        let partition = usize::from(*self.blocked.get(from.index() * self.nodes + to.index())?);
        Some(self.active.get(partition.checked_sub(1)?)?.id)
    }

    /// As [`Self::first_partition`], and counts a dropped message there.
    #[inline]
    pub fn drop_message(&mut self, from: NodeId, to: NodeId) -> Option<PartitionId> {
        if self.active.is_empty() {
            return None;
        }
        let id = self.first_partition(from, to)?;
        self.active
            .iter_mut()
            .find(|partition| partition.id == id)?
            .dropped += 1;
        Some(id)
    }

    /// Starts a partition; `None` if there are too many.
    pub fn start(
        &mut self,
        name: Option<Arc<str>>,
        shape: PartitionShape,
        since: SimTime,
    ) -> Option<PartitionId> {
        if self.active.len() >= MAX_PARTITIONS {
            return None;
        }
        let id = PartitionId(self.next);
        self.next += 1;
        self.active.push(Partition {
            id,
            name,
            shape,
            since,
            dropped: 0,
        });
        self.rebuild_table();
        Some(id)
    }

    /// Ends a partition, and returns it with its count.
    pub fn heal(&mut self, id: PartitionId) -> Option<Partition> {
        let index = self
            .active
            .iter()
            .position(|partition| partition.id == id)?;
        let partition = self.active.remove(index);
        self.rebuild_table();
        Some(partition)
    }

    fn rebuild_table(&mut self) {
        self.blocked.clear();
        if self.active.is_empty() {
            return;
        }
        self.blocked.resize(self.nodes * self.nodes, 0);
        for (number, partition) in (1_u8..).zip(&self.active) {
            let mut block = |from: usize, to: usize| {
                let entry = &mut self.blocked[from * self.nodes + to];
                *entry = if *entry == 0 { number } else { *entry };
            };
            match &partition.shape {
                PartitionShape::Link(a, b) => {
                    block(a.index(), b.index());
                    block(b.index(), a.index());
                }
                PartitionShape::OneWay { from, to } => block(from.index(), to.index()),
                PartitionShape::Groups(_) | PartitionShape::Isolate(_) => {
                    let group = partition.shape.groups(self.nodes);
                    for from in 0..self.nodes {
                        (0..self.nodes)
                            .filter(|to| group[from] != group[*to])
                            .for_each(|to| block(from, to));
                    }
                }
            }
        }
    }

    /// Groups of nodes that still reach each other in both directions, in the order of their first nodes.
    pub fn sides(&self) -> Vec<Vec<NodeId>> {
        let mut unseen: Vec<NodeId> = (0..self.nodes).map(NodeId::at).collect();
        if self.active.is_empty() {
            return vec![unseen];
        }
        let mut sides: Vec<Vec<NodeId>> = Vec::new();
        while !unseen.is_empty() {
            sides.push(self.take_side(0, &mut unseen));
        }
        sides
    }

    /// The one of [`Self::sides`] with this node; `None` if it has all nodes.
    pub fn side_of(&self, node: NodeId) -> Option<Vec<NodeId>> {
        let mut unseen: Vec<NodeId> = (0..self.nodes).map(NodeId::at).collect();
        Some(self.take_side(node.index(), &mut unseen)).filter(|_| !unseen.is_empty())
    }

    /// Removes the side of the node at `index` from `unseen`.
    fn take_side(&self, index: usize, unseen: &mut Vec<NodeId>) -> Vec<NodeId> {
        let mut side = vec![unseen.remove(index)];
        let mut next = 0;
        while let Some(&node) = side.get(next) {
            next += 1;
            side.extend(unseen.extract_if(.., |other| {
                !self.blocks(node, *other) && !self.blocks(*other, node)
            }));
        }
        side.sort_unstable();
        side
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: NodeId = NodeId(0);
    const B: NodeId = NodeId(1);
    const C: NodeId = NodeId(2);

    #[test]
    fn each_partition_kills_and_is_healed_on_its_own() {
        let mut partitions = ActivePartitions::new(3);
        let split = partitions
            .start(
                None,
                PartitionShape::Groups(vec![vec![A], vec![B, C]]),
                SimTime::ZERO,
            )
            .unwrap();
        let alone = partitions
            .start(None, PartitionShape::Isolate(A), SimTime::ZERO)
            .unwrap();
        assert_eq!(partitions.drop_message(A, B), Some(split));
        assert_eq!(partitions.heal(split).unwrap().dropped, 1);
        assert_eq!(partitions.drop_message(A, B), Some(alone));
        assert_eq!(partitions.drop_message(B, C), None);
        partitions.heal(alone);
        assert!(!partitions.blocks(A, B));
    }

    #[test]
    fn a_one_way_cut_leaves_the_way_back() {
        let mut partitions = ActivePartitions::new(3);
        partitions.start(
            None,
            PartitionShape::OneWay { from: A, to: B },
            SimTime::ZERO,
        );
        assert!(partitions.blocks(A, B));
        assert!(!partitions.blocks(B, A));
    }

    #[test]
    fn the_table_of_partitions_says_what_each_shape_says() {
        let shapes = [
            PartitionShape::Groups(vec![vec![A], vec![B]]),
            PartitionShape::Groups(vec![vec![C], vec![A, B]]),
            PartitionShape::Isolate(B),
            PartitionShape::Link(A, C),
            PartitionShape::OneWay { from: C, to: B },
        ];
        for shape in shapes {
            let mut partitions = ActivePartitions::new(4);
            partitions.start(None, shape.clone(), SimTime::ZERO);
            for (from, to) in (0..16).map(|i| (NodeId::at(i / 4), NodeId::at(i % 4))) {
                assert_eq!(
                    partitions.blocks(from, to),
                    shape.blocks(from, to),
                    "{shape:?} {from} {to}"
                );
            }
        }
    }

    #[test]
    fn nodes_in_no_group_stay_together() {
        let shape = PartitionShape::Groups(vec![vec![A]]);
        assert!(shape.blocks(A, B) && shape.blocks(A, C) && !shape.blocks(B, C));
        let mut partitions = ActivePartitions::new(3);
        partitions.start(None, shape, SimTime::ZERO);
        assert_eq!(partitions.sides(), [vec![A], vec![B, C]]);
    }
}
