//! Quiescence of leaderless replication: can any replica's data still change?

use crate::{
    action::{AntiEntropy, DigestKind},
    base::{KeyId, NodeId},
    data::KeyState,
    protocol::{Replica, is_purgeable, leaderless::SyncDirection},
    sim::{NodeStatus, Simulation},
};

mod pending_updates;
mod reads;

pub(crate) use pending_updates::brings_new_data;

/// True if no replica's data can change any more without a new command.
pub(crate) fn settled(run: &Simulation) -> bool {
    !run.gossip_may_change_data()
        && !run.retransmissions_may_change_data()
        && !run.hints_may_change_data()
        && !run.handoff_may_change_data()
        && !run.purges_may_resurrect()
        && !run.reads_may_change_data()
}

impl Simulation {
    pub(crate) fn replica_at(&self, node: NodeId) -> &Replica {
        &self.nodes()[node.index()].replica
    }

    fn replicas_up(&self) -> impl Iterator<Item = &Replica> {
        self.nodes().iter().filter(|node| node.status == NodeStatus::Up).map(|node| &node.replica)
    }

    /// True if the two replicas hold different data.
    pub(crate) fn differ(&self, a: NodeId, b: NodeId) -> bool {
        self.replica_at(a).digest() != self.replica_at(b).digest()
    }

    /// True if `node` would store anything of `held`, with the dependencies that it has now.
    pub(crate) fn is_new_to(&self, node: NodeId, key: KeyId, held: &KeyState) -> bool {
        let placement = self.placement();
        placement.is_owner(node, key) && {
            let ready = self.replica_at(node).store().deliverable(held, placement, self.settings());
            self.would_store(node, key, &ready)
        }
    }

    /// As [`Self::is_new_to`], once all dependencies of `held` have come.
    pub(crate) fn is_eventually_new_to(&self, node: NodeId, key: KeyId, held: &KeyState) -> bool {
        self.placement().is_owner(node, key) && self.would_store(node, key, held)
    }

    pub(crate) fn would_store(&self, node: NodeId, key: KeyId, held: &KeyState) -> bool {
        let conflicts = self.settings().conflict_resolution(key);
        if self.held(node, key).is_empty() && is_purgeable(held, self.clock(node), self.settings()) {
            return false;
        }
        self.held(node, key).would_store(held, conflicts)
    }

    /// True if `to` would store anything that `from` holds.
    pub(crate) fn lacks_data_of(&self, to: NodeId, from: NodeId) -> bool {
        self.differ(to, from)
            && (self.key_ids().any(|key| self.is_new_to(to, key, self.held(from, key)))
                || self.are_new_together(to, &self.contents_of(from)))
    }

    /// True if a coordinator will send a write again to a replica that lacks it.
    fn retransmissions_may_change_data(&self) -> bool {
        let is_useful = |from: NodeId, (to, key, held): (NodeId, KeyId, &KeyState)| {
            self.reaches(from, to) && self.is_new_to(to, key, held)
        };
        self.retransmits()
            && self.replicas_up().any(|replica| {
                replica.leaderless().unacknowledged_writes().any(|write| is_useful(replica.id, write))
            })
    }

    /// True if purging a tombstone may bring an older value back: from another replica, a write that is sent
    /// again, or a hint.
    fn purges_may_resurrect(&self) -> bool {
        if self.settings().protocol.tombstones().is_none() {
            return false;
        }
        let is_older = |held: &KeyState| !held.is_empty() && !held.is_deletion();
        let gossips = self.settings().anti_entropy.is_some();
        let revives = |from: NodeId, node: NodeId, key: KeyId| {
            let replica = self.replica_at(from).leaderless();
            let is_kept =
                |(to, k, held): (NodeId, KeyId, &KeyState)| to == node && k == key && is_older(held);
            let sends = self.retransmits() && replica.unacknowledged_writes().any(is_kept)
                || replica.hints().any(is_kept)
                || self.stores_hints() && replica.potential_hints().any(is_kept);
            sends && self.can_reach(from, node)
                || gossips
                    && is_older(self.held(from, key))
                    && (self.can_reach(from, node) || self.can_reach(node, from))
        };
        self.node_ids().filter(|node| self.is_up(*node)).any(|node| {
            self.key_ids().any(|key| {
                self.placement().is_owner(node, key)
                    && self.held(node, key).is_deletion()
                    && self.node_ids().any(|from| from != node && revives(from, node, key))
            })
        })
    }

    /// True if a replica holds a tombstone that it will purge some day.
    pub fn will_purge(&self) -> bool {
        let has_tombstone =
            |held: &KeyState| held.all_versions().iter().any(|version| version.value.is_tombstone());
        self.settings().protocol.tombstones().is_some()
            && self.replicas_up().any(|replica| self.key_ids().any(|key| has_tombstone(replica.held(key))))
    }

    fn retransmits(&self) -> bool {
        self.settings().protocol.retransmit().is_some()
    }

    /// True if a round of anti-entropy may find data that one of its two sides lacks.
    fn gossip_may_change_data(&self) -> bool {
        let Some(AntiEntropy { style, digest, .. }) = self.settings().anti_entropy else { return false };
        let exchange = SyncDirection::of(style);
        let changes_data = |opener: NodeId, peer: NodeId| {
            let is_answered = self.reaches(peer, opener);
            self.differ(opener, peer)
                && self.reaches(opener, peer)
                && (digest == DigestKind::Full || is_answered)
                && (exchange.pushes() && self.lacks_data_of(peer, opener)
                    || exchange.pulls() && is_answered && self.lacks_data_of(opener, peer))
        };
        self.node_ids()
            .filter(|opener| self.is_up(*opener))
            .any(|opener| self.node_ids().any(|peer| peer != opener && changes_data(opener, peer)))
    }
}
