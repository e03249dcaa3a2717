//! The id of an actor. It must never be taken for the id of a replica, so its number is private.

use serde::{Deserialize, Serialize};

/// The writer of a version: one replica during one epoch, such as a disk or a time as primary.
///
/// A replica can have many actors. Only [`ActorIds`](crate::protocol::ActorIds) knows which actor
/// belongs to which [`NodeId`](crate::NodeId).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ActorId(u16);

impl ActorId {
    /// The actor with the lowest id.
    pub(crate) const LOWEST: Self = Self(0);

    /// Returns the actor that has the entry at `index` of a dense vector, or the largest actor if
    /// `index` does not fit.
    #[inline]
    pub(crate) fn at_vector_index(index: usize) -> Self {
        Self(u16::try_from(index).unwrap_or(u16::MAX))
    }

    /// Returns the index of this actor's entry in a dense vector. It is not the index of a replica.
    #[inline]
    pub(crate) const fn vector_index(self) -> usize {
        self.0 as usize
    }

    /// Returns the actor with this number, for `ActorIds`.
    #[inline]
    pub(crate) const fn from_number(number: u16) -> Self {
        Self(number)
    }

    /// Returns the number of this actor, for `ActorIds` and as the input of a hash.
    #[inline]
    pub(crate) const fn number(self) -> u16 {
        self.0
    }
}
