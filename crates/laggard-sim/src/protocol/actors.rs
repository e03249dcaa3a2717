//! The numbering of actors in a cluster to which replicas may be added. No other module converts
//! between an [`ActorId`] and a [`NodeId`].
//!
//! Version vectors are dense, so actors need small ids. The replicas that a run starts with use
//! all ids in turn, one for each replica and epoch. When the first replica is added, the ids that
//! have not been used yet are therefore laid out anew, with room for every replica that may come.
//!
//! ```text
//! a b c  a b c  …  a b c │ a b c d e …  a b c d e …
//! └─── early epochs ─────┘
//! ```

use crate::{
    base::{ActorId, NodeId},
    scenario::limits::MAX_ADDED_REPLICAS,
};

/// The fewest epochs that keep their ids. Few runs have used more when they add a replica, so a
/// preset can name an actor without playing the run.
const MIN_EARLY_EPOCHS: u16 = 8;

/// Assigns an actor to each epoch of each replica. An epoch is a disk, or a time as primary.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ActorIds {
    /// The number of replicas at the start of the run.
    founders: u16,
    /// The number of epochs whose ids were kept when the first replica was added.
    early_epochs: Option<u16>,
}

impl ActorIds {
    /// Returns the numbering for a run that starts with `founders` replicas.
    pub fn new(founders: usize) -> Self {
        Self {
            founders: NodeId::at(founders).0,
            early_epochs: None,
        }
    }

    /// Makes room for added replicas. No replica has used more than `used_epochs` so far.
    pub fn make_room(&mut self, used_epochs: u16) {
        self.early_epochs
            .get_or_insert(used_epochs.max(MIN_EARLY_EPOCHS));
    }

    /// Returns the actor of `node` in `epoch`, which is counted from 0.
    #[inline]
    pub fn actor(self, node: NodeId, epoch: u16) -> ActorId {
        match self.early_epochs {
            None => actor(node, self.founders, epoch),
            Some(early) => self.actor_with_room(node, epoch, early),
        }
    }

    /// Returns the first actor of a replica with which the run started. It is the same in a cluster
    /// of any size.
    pub(crate) fn first_actor_of_founder(founder: NodeId) -> ActorId {
        ActorId::from_number(founder.0)
    }

    #[cold]
    fn actor_with_room(self, node: NodeId, epoch: u16, early: u16) -> ActorId {
        let skipped = self.early_epochs_of(node, early);
        if epoch < skipped {
            return actor(node, self.founders, epoch);
        }
        let offset = actor(node, self.founders + MAX_ADDED_REPLICAS, epoch - skipped);
        let early_actors = self.founders.saturating_mul(early);
        ActorId::from_number(early_actors.saturating_add(offset.number()))
    }

    /// Returns the replica and the epoch of `actor`. This is the inverse of [`Self::actor`].
    pub fn replica_of(self, actor: ActorId) -> ReplicaEpoch {
        let Some(early) = self.early_epochs else {
            return replica_of(actor, self.founders);
        };
        let Some(offset) = actor
            .number()
            .checked_sub(self.founders.saturating_mul(early))
        else {
            return replica_of(actor, self.founders);
        };
        let ReplicaEpoch { node, epoch } = replica_of(
            ActorId::from_number(offset),
            self.founders + MAX_ADDED_REPLICAS,
        );
        ReplicaEpoch {
            node,
            epoch: epoch + self.early_epochs_of(node, early),
        }
    }

    /// Returns the replica of `actor`, whatever its epoch.
    pub fn node_of(self, actor: ActorId) -> NodeId {
        self.replica_of(actor).node
    }

    fn early_epochs_of(self, node: NodeId, early: u16) -> u16 {
        if node.0 < self.founders { early } else { 0 }
    }
}

/// Returns the actor that represents a replica's `disk` in version vectors. The actor of the first
/// disk has the number of `node`. Each later disk gets an id beyond the ids of all `nodes`.
fn actor(node: NodeId, nodes: u16, disk: u16) -> ActorId {
    ActorId::from_number(node.0.saturating_add(nodes.saturating_mul(disk)))
}

/// The replica and the epoch that an actor stands for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReplicaEpoch {
    /// The replica.
    pub node: NodeId,
    /// Its disk, or its time as primary, counted from 0.
    pub epoch: u16,
}

/// Returns the replica and the number of its disk, counted from 0. This is the inverse of
/// [`actor`].
fn replica_of(actor: ActorId, nodes: u16) -> ReplicaEpoch {
    ReplicaEpoch {
        node: NodeId(actor.number() % nodes.max(1)),
        epoch: actor.number() / nodes.max(1),
    }
}

/// Returns the name of a replica's actor: `ams` in its first epoch, and `ams#2` in its second.
pub fn actor_name(replica: &str, epoch: u16) -> String {
    if epoch == 0 {
        replica.to_owned()
    } else {
        format!("{replica}#{}", u32::from(epoch) + 1)
    }
}
