//! The progress of a change of members.

use crate::base::{KeyId, NodeId, SimTime};

/// The kinds of changes that copy data.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TransferKind {
    /// A new replica copies its keys from the replicas that give them up.
    Join,
    /// A running replica hands its keys over.
    Decommission,
    /// The keys of a replica that is down are copied from the survivors.
    Removal,
    /// An empty machine in the place of a lost one copies its keys from the survivors.
    Replacement,
}

/// A change of members that is under way.
#[derive(Debug, Clone)]
pub(in crate::sim) struct Transfer {
    /// The replica that joins or leaves.
    pub(super) node: NodeId,
    pub(super) kind: TransferKind,
    pub(super) copy_begins: SimTime,
    /// The keys to copy, sorted by key.
    pub(super) moves: Vec<KeyMove>,
    pub(super) phase: TransferPhase,
    /// The step at which the change began. Batches from earlier steps belong to an earlier change.
    pub(super) first_step: u64,
    /// The time of the next step, or `None` while only a command can let the change go on.
    pub(super) wakes_at: Option<SimTime>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TransferPhase {
    Waiting,
    Copying,
    /// The keys have changed owners, and the leaving node still answers.
    Lingering,
}

/// One key that one replica must copy.
#[derive(Debug, Clone, Copy)]
pub(super) struct KeyMove {
    pub(super) key: KeyId,
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    /// True if `from` gives the key up, so that no other replica may take its place as the source.
    pub(super) is_handover: bool,
    pub(super) is_copied: bool,
}
