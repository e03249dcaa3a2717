//! Consistent hashing for a cluster whose members change (`docs/members.md#the-ring`).
//!
//! ```text
//! ──── a ──── k ── b ─────────── c ────      b owns the key k
//! ──── a ──── k ── b ──── d ──── c ────      d takes half of c's range, and k stays with b
//! ```
//!
//! A position is a fraction of 2^32. The replicas that a run starts with have evenly spaced tokens,
//! and each key lies in the range of the replica to which [`Placement`](super::Placement) assigns
//! it without tokens. So no key moves when a cluster begins to use them.

use crate::{
    action::Membership,
    base::{KeyId, NodeId, mix},
};

/// The length of a ring.
const CIRCLE: u64 = 1 << 32;

/// The tokens of one ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Ring {
    /// The number of replicas on the ring at the start of the run.
    founders: u64,
    /// The tokens, in ascending order.
    positions: Vec<u32>,
    /// The replica of each token.
    nodes: Vec<NodeId>,
}

/// The members of a cluster in which they have changed, and their rings.
#[derive(Debug, Clone)]
pub(crate) struct Members {
    /// The state of each replica, indexed by [`NodeId`].
    pub(crate) states: Vec<Membership>,
    /// One ring, or one for each zone if each zone has its own N.
    pub(crate) present: Vec<Ring>,
    /// The rings after the change that is under way. Without one they equal `present`.
    pub(crate) future: Vec<Ring>,
    /// True if every member holds every key, so that N follows the number of members.
    pub(crate) all_hold_everything: bool,
}

/// Returns the position that is `distance` after the start of the ring.
fn wrapped(distance: u64) -> u32 {
    u32::try_from(distance % CIRCLE).unwrap_or(0)
}

impl Ring {
    /// Returns a ring on which `nodes` have equal ranges. The first has the token 0.
    pub(crate) fn evenly_spaced(nodes: Vec<NodeId>) -> Self {
        let founders = nodes.len().max(1) as u64;
        let tokens = (0..nodes.len() as u64).map(|index| wrapped(index * (CIRCLE / founders)));
        Self {
            founders,
            positions: tokens.collect(),
            nodes,
        }
    }

    /// Returns the replicas in the order of their tokens.
    pub(crate) fn nodes(&self) -> &[NodeId] {
        &self.nodes
    }

    /// Returns each token with its replica, in ascending order.
    pub(crate) fn tokens(&self) -> Vec<(u32, NodeId)> {
        let positions = self.positions.iter().copied();
        positions.zip(self.nodes.iter().copied()).collect()
    }

    /// Returns the position of `key`, which never changes.
    pub(crate) fn position_of(&self, key: KeyId) -> u32 {
        let hash = mix(u64::from(key.0) + 1);
        let width = CIRCLE / self.founders;
        let token = hash % self.founders * width;
        wrapped(token + CIRCLE - width + 1 + (hash >> 32) % width)
    }

    /// Returns the index of the first token at or after the position of `key`.
    pub(crate) fn start_of(&self, key: KeyId) -> usize {
        let position = self.position_of(key);
        let index = self.positions.partition_point(|token| *token < position);
        if index == self.nodes.len() { 0 } else { index }
    }

    /// Returns the first `copies` replicas from the position of `key` on.
    pub(crate) fn owners(&self, key: KeyId, copies: u16) -> impl Iterator<Item = NodeId> {
        let (before, after) = self.nodes.split_at(self.start_of(key));
        after.iter().chain(before).copied().take(copies.into())
    }

    /// Returns the length of the range that ends at the token with this index.
    fn width(&self, index: usize) -> u64 {
        let count = self.positions.len();
        if count == 1 {
            return CIRCLE;
        }
        let previous = self.positions[(index + count - 1) % count];
        self.positions[index].wrapping_sub(previous).into()
    }

    /// Gives `node` the first half of the range of `before`, or of the first of the widest ranges.
    pub(crate) fn insert(&mut self, node: NodeId, before: Option<NodeId>) {
        let named = self.nodes.iter().position(|other| Some(*other) == before);
        let indexes = (0..self.nodes.len()).rev();
        let halved = named.or(indexes.max_by_key(|index| self.width(*index)));
        let position = halved.map_or(0, |index| {
            wrapped(u64::from(self.positions[index]) + CIRCLE - self.width(index) / 2)
        });

        let index = self.positions.partition_point(|token| *token < position);
        self.positions.insert(index, position);
        self.nodes.insert(index, node);
    }

    /// Adds `node` after all others, on a ring where only the order matters.
    pub(crate) fn append(&mut self, node: NodeId) {
        self.positions.push(u32::MAX);
        self.nodes.push(node);
    }

    /// Removes the token of `node`, if it has one. Its range goes to the next replica.
    pub(crate) fn remove(&mut self, node: NodeId) {
        if let Some(index) = self.nodes.iter().position(|other| *other == node) {
            self.positions.remove(index);
            self.nodes.remove(index);
        }
    }
}
