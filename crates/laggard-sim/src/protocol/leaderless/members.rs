//! What a replica does while the members change: writes for a pending owner, copies of ranges, and
//! cleanup (`docs/members.md`).

use super::{
    ClientRequest, EventKind, LeaderlessReplica, Placement, ReplicaContext,
    message::KeyContents,
    owners,
    primary::DiscardReason,
    quorum::{Shortage, counting_stand_ins, shortage},
};
use crate::{
    action::{ClusterSettings, CountedReplicas, RequiredResponses, WritePropagation},
    base::{KeyId, NodeId},
    data::KeyState,
};

/// Returns what a write of `key` must meet in addition to `block_for`, if the key has a pending
/// owner.
///
/// The write needs one more acknowledgement from the replicas and the pending owner together. It
/// then meets its level among the old replicas and among the new ones, whichever node is left out
/// (Cassandra: `ConsistencyLevel.blockForWrite`).
#[inline]
pub(crate) fn pending_requirement(
    block_for: RequiredResponses,
    key: KeyId,
    placement: Placement,
    settings: &ClusterSettings,
) -> Option<RequiredResponses> {
    let pending = placement.pending_owner(key)?;
    if settings.propagation == WritePropagation::Gossip || settings.has_separate_databases() {
        return None;
    }
    raised_by_one(block_for, pending, placement)
}

#[cold]
fn raised_by_one(
    block_for: RequiredResponses,
    pending: NodeId,
    placement: Placement,
) -> Option<RequiredResponses> {
    let pending_zone = placement.topology().zone_of(pending);
    let (count, counted) = match block_for.counted {
        CountedReplicas::AllAndHints => return None,
        CountedReplicas::Zone(zone) if Some(zone) != pending_zone => return None,
        CountedReplicas::All | CountedReplicas::Zone(_) => (block_for.count, block_for.counted),
        CountedReplicas::EachZone => {
            let mut quorums = placement.quorums();
            let (zone, quorum) = quorums.find(|(zone, _)| Some(*zone) == pending_zone)?;
            (quorum, CountedReplicas::Zone(zone))
        }
    };
    Some(RequiredResponses {
        count: count + 1,
        counted,
    })
}

/// Returns the [`pending_requirement`] of `request`, or `None` for a read.
#[inline]
pub(super) fn requirement_of(
    request: &ClientRequest,
    ctx: &ReplicaContext,
) -> Option<RequiredResponses> {
    let inputs = &ctx.inputs;
    let required = pending_requirement(
        request.block_for,
        request.key,
        inputs.placement,
        inputs.settings,
    )?;
    if request.is_read() {
        None
    } else {
        Some(required)
    }
}

/// Returns the nodes whose acknowledgements count while `key` has a pending owner. They still count
/// if the change of members ends before the write does.
#[cold]
pub(super) fn counting_nodes(key: KeyId, ctx: &ReplicaContext) -> Vec<NodeId> {
    let placement = ctx.inputs.placement;
    let mut nodes = counting_stand_ins(key, ctx);
    for node in owners(placement, key).chain(placement.pending_owner(key)) {
        if !nodes.contains(&node) {
            nodes.push(node);
        }
    }
    nodes
}

/// Returns the shortage if too few of the [`counting_nodes`] are believed up for `required`.
#[cold]
pub(super) fn pending_shortage(
    required: RequiredResponses,
    key: KeyId,
    ctx: &ReplicaContext,
) -> Option<Shortage> {
    let nodes = counting_nodes(key, ctx);
    let alive = nodes.iter().copied().filter(|node| ctx.is_available(*node));
    shortage(required, &alive, ctx.inputs.placement)
}

impl LeaderlessReplica {
    /// Stores the copy of a range. It arrives as files, so it survives a crash at once.
    pub(super) fn on_range_copy(&mut self, contents: &KeyContents, ctx: &mut ReplicaContext) {
        for (key, held) in contents.iter() {
            self.apply_version(*key, held, ctx);
        }
        self.save_store(ctx);
    }

    /// Deletes the keys that this replica no longer replicates (Cassandra: `nodetool cleanup`).
    pub(super) fn clean_up(&mut self, ctx: &mut ReplicaContext) {
        let contents = ctx.store.shared_contents();
        let mut needs_new_actor = false;
        for (key, held) in contents.iter() {
            let key = *key;
            if ctx.stores(key) {
                continue;
            }
            ctx.store.set(key, KeyState::Empty);
            needs_new_actor |= held.as_crdt().is_some() || ctx.conflicts(key).keeps_siblings();
            for version in held.all_versions() {
                ctx.report(EventKind::Discarded {
                    node: ctx.me,
                    key,
                    write: version.id,
                    why: DiscardReason::CleanedUp,
                    content: 0,
                    instead: None,
                });
            }
        }
        if needs_new_actor {
            // If a key returns, later writes must not claim to include the deleted ones.
            ctx.store.start_actor_epoch();
        }
        self.save_store(ctx);
    }

    /// Drops the hints for a replica that has left the cluster.
    pub(super) fn forget_member(&mut self, removed: NodeId) {
        let saved = self.synced.as_mut().map(|synced| &mut synced.hints);
        for store in saved.into_iter().chain([&mut self.hints]) {
            store.hints.retain(|(target, _), _| *target != removed);
        }
    }

    fn save_store(&mut self, ctx: &ReplicaContext) {
        if let Some(synced) = &mut self.synced {
            synced.store = ctx.store.clone();
        }
    }
}
