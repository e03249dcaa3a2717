//! A few replicas, in the order in which they were added.

use std::ops::Deref;

use laggard_sim::{NodeId, NodeSet};

/// The length up to which a list needs no memory on the heap.
const FEW: usize = 7;

/// A list of replicas, each once; most are short.
#[derive(Clone)]
pub struct Nodes(Kept);

#[derive(Clone)]
enum Kept {
    Few {
        count: u8,
        nodes: [NodeId; FEW],
    },
    /// Boxed to keep the type small, because every recorded operation has three of these lists.
    Many(Box<ManyNodes>),
}

#[derive(Clone)]
struct ManyNodes {
    list: Vec<NodeId>,
    /// The same replicas, for fast lookups.
    set: NodeSet,
}

impl Default for Nodes {
    fn default() -> Self {
        Self(Kept::Few {
            count: 0,
            nodes: [NodeId(0); FEW],
        })
    }
}

impl Deref for Nodes {
    type Target = [NodeId];

    fn deref(&self) -> &[NodeId] {
        match &self.0 {
            Kept::Few { count, nodes } => &nodes[..usize::from(*count)],
            Kept::Many(many) => &many.list,
        }
    }
}

impl PartialEq for Nodes {
    fn eq(&self, other: &Self) -> bool {
        **self == **other
    }
}

impl std::fmt::Debug for Nodes {
    fn fmt(&self, f: &mut std::fmt::Formatter) -> std::fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}

impl Nodes {
    #[inline]
    pub(super) fn of(node: NodeId) -> Self {
        Self(Kept::Few {
            count: 1,
            nodes: [node; FEW],
        })
    }

    /// Adds a replica unless it is already listed.
    #[inline]
    pub(super) fn note(&mut self, node: NodeId) {
        let is_known = match &self.0 {
            Kept::Few { .. } => self.contains(&node),
            Kept::Many(many) => many.set.contains(node),
        };
        if !is_known {
            self.push(node);
        }
    }

    /// Adds a replica, even if it is already listed.
    #[inline]
    pub(super) fn push(&mut self, node: NodeId) {
        match &mut self.0 {
            Kept::Few { count, nodes } if usize::from(*count) < FEW => {
                nodes[usize::from(*count)] = node;
                *count += 1;
            }
            _ => self.push_on_heap(node),
        }
    }

    #[inline(never)]
    fn push_on_heap(&mut self, node: NodeId) {
        if let Kept::Few { .. } = self.0 {
            self.0 = Kept::Many(Box::new(ManyNodes {
                list: self.to_vec(),
                set: self.iter().copied().collect(),
            }));
        }
        if let Kept::Many(many) = &mut self.0 {
            many.list.push(node);
            many.set.insert(node);
        }
    }

    pub(super) fn forget(&mut self, node: NodeId) {
        let rest: Vec<NodeId> = self
            .iter()
            .copied()
            .filter(|other| *other != node)
            .collect();
        *self = Self::default();
        for node in rest {
            self.push(node);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_is_named_once_in_order_however_many_there_are() {
        let mut nodes = Nodes::default();
        let mut plain = Vec::new();
        for n in [3, 1, 3, 2].into_iter().chain(0..40) {
            nodes.note(NodeId(n));
            if !plain.contains(&NodeId(n)) {
                plain.push(NodeId(n));
            }
            assert_eq!(&*nodes, plain);
        }
        nodes.forget(NodeId(2));
        plain.retain(|node| *node != NodeId(2));
        assert_eq!(&*nodes, plain);
    }
}
