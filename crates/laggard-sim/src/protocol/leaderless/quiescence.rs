//! Data on its way, held back, or kept for others: would any replica store it?
//!
//! The ledger asks this about single writes at every step, also while clients write. Its answer must allow for later
//! commands, such as a restart or a thaw. A look-ahead can do neither.

use crate::{
    base::{KeyId, NodeId},
    data::{KeyState, Version},
    protocol::{
        ProtocolMessage, Replica,
        leaderless::{
            LeaderlessMessage as Message,
            causal::{DependencyCheck, has_no_dependencies},
            tombstones::is_purgeable,
        },
    },
    sim::{NetworkMessage, Simulation},
};

/// True if `message` has data for a replica that lacks it, or asks for a write. `is_new` decides whether a replica
/// would store a state.
pub(crate) fn brings_new_data(
    run: &Simulation,
    (_, to): (NodeId, NodeId),
    message: &Message,
    is_new: impl Fn(NodeId, KeyId, &KeyState) -> bool,
) -> bool {
    let are_new = |contents: &[(KeyId, KeyState)]| {
        contents.iter().any(|(key, held)| is_new(to, *key, held))
            || run.are_new_together(to, contents)
    };
    match message {
        Message::Write {
            key,
            held,
            instead_of: Some(target),
            ..
        } => is_new(*target, *key, held) && run.can_reach(to, *target),
        Message::Write {
            key,
            held,
            instead_of: None,
            ..
        }
        | Message::Hint { key, held, .. }
        | Message::Repair { key, held, .. } => is_new(to, *key, held),
        Message::Forward(request) => !request.is_read(),
        Message::SyncReply { contents, .. } => are_new(contents),
        Message::Sync {
            exchange, contents, ..
        } => exchange.pushes() && are_new(contents),
        Message::Compare(_)
        | Message::WriteAck { .. }
        | Message::Read { .. }
        | Message::ReadReply { .. }
        | Message::HintAck { .. }
        | Message::Digest { .. }
        | Message::RepairAck { .. }
        | Message::ForwardReply { .. } => false,
    }
}

impl Simulation {
    /// True if `node` would store anything of `held`, with the dependencies that it has now.
    pub(crate) fn is_new_to(&self, node: NodeId, key: KeyId, held: &KeyState) -> bool {
        self.is_owner(node, key)
            && self.would_store(node, key, &self.dependency_check(node).deliverable(held))
    }

    pub(crate) fn dependency_check(&self, node: NodeId) -> DependencyCheck<'_> {
        let store = self.replica_at(node).store();
        DependencyCheck {
            store,
            placement: self.placement(),
            settings: self.settings(),
        }
    }

    fn would_store(&self, node: NodeId, key: KeyId, held: &KeyState) -> bool {
        let conflicts = self.settings().conflict_resolution(key);
        if self.held(node, key).is_empty() && is_purgeable(held, self.clock(node), self.settings())
        {
            return false;
        }
        self.held(node, key).would_store(held, conflicts)
    }

    /// True if `node` would store any of these states if it received all of them.
    fn are_new_together(&self, node: NodeId, contents: &[(KeyId, KeyState)]) -> bool {
        let replica = self.replica_at(node);
        if !replica.leaderless().holds_back()
            && contents.iter().all(|(_, held)| has_no_dependencies(held))
        {
            return false;
        }
        let coming = contents
            .iter()
            .map(|(key, held)| (*key, held))
            .chain(replica.leaderless().held_back());
        let ready = self.dependency_check(node).deliverable_together(coming);
        ready
            .iter()
            .any(|(key, held)| self.would_store(node, *key, held))
    }

    /// True if a replica has a read that may repair others, or keeps data for a reachable replica that holds
    /// something else.
    pub(crate) fn has_pending_deliveries(&self) -> bool {
        self.node_ids()
            .filter(|node| self.is_up(*node))
            .any(|node| {
                let state = self.replica_at(node).leaderless();
                let unacknowledged = state
                    .hints
                    .candidates
                    .by_replica()
                    .chain(state.retransmissions.by_replica());
                let mut kept = state.hints().chain(unacknowledged);
                state
                    .repairing_reads(&self.settings().protocol)
                    .next()
                    .is_some()
                    || kept.any(|(to, key, held)| {
                        self.can_reach(node, to) && held.digest() != self.held(to, key).digest()
                    })
            })
    }

    /// True if a replica keeps a hint that it will deliver or throw away some day. That day may be far beyond any look-ahead.
    pub(crate) fn has_expiring_hint(&self) -> bool {
        let has_hint =
            |node| self.is_up(node) && self.replica_at(node).leaderless().hints().next().is_some();
        self.settings().protocol.tombstones().is_some() && self.node_ids().any(has_hint)
    }

    /// True if a replica holds a tombstone that it will purge some day.
    pub fn will_purge(&self) -> bool {
        let has_tombstone = |node, key| {
            self.held(node, key)
                .all_versions()
                .iter()
                .any(|it| it.value.is_tombstone())
        };
        self.settings().protocol.tombstones().is_some()
            && self
                .node_ids()
                .any(|node| self.is_up(node) && self.key_ids().any(|key| has_tombstone(node, key)))
    }

    /// True if `write` can still reach a replica that would take it: in a message, held or waiting at a
    /// frozen replica included; in a write or hint that a replica will send; or held back until its
    /// dependencies come. Anti-entropy does not count.
    pub fn may_still_spread(&self, write: &Version) -> bool {
        let settings = self.settings();
        let rules = &self.settings().protocol;
        // Mostly later writes have beaten it everywhere. That needs no search of the messages.
        let is_later = |held: &Version| held.last_write_order(write).is_gt();
        let has_beaten =
            |node| matches!(self.held(node, write.key), KeyState::One(held) if is_later(held));
        let is_by_stamp = settings.leaderless().is_some()
            && settings.conflict_resolution(write.key).uses_timestamps();
        if is_by_stamp && self.owners(write.key).all(has_beaten) {
            return false;
        }
        // As `is_new_to`, once all dependencies have come.
        let is_new = |node, key, held: &KeyState| {
            self.is_owner(node, key) && self.would_store(node, key, held)
        };
        let spreads = |message: &NetworkMessage| match &message.body {
            ProtocolMessage::Leaderless(Message::Write { key, .. }) if *key != write.key => false,
            _ if !message.carries_write(write) => false,
            // The receiver will keep this write as a hint. Its target may be down for now.
            ProtocolMessage::Leaderless(Message::Write {
                key,
                held,
                instead_of: Some(target),
                ..
            }) => is_new(*target, *key, held),
            // An exchange of many keys may bring new data to a replica that has no use for this write.
            ProtocolMessage::Leaderless(
                Message::Sync { contents, .. } | Message::SyncReply { contents, .. },
            ) if self.reflects(message.to, write) || !self.is_owner(message.to, write.key) => {
                contents
                    .iter()
                    .any(|(key, held)| *key == write.key && is_new(message.to, *key, held))
            }
            _ => self.brings_new_data(message, is_new),
        };
        let keeps = |replica: &Replica| {
            let state = replica.leaderless();
            let waiting = state.held_back().map(|(key, held)| (replica.id, key, held));
            let again = state
                .retransmissions
                .by_replica()
                .filter(|_| rules.retransmit().is_some());
            let hints = state
                .hints
                .candidates
                .by_replica()
                .filter(|_| rules.hints().is_some());
            waiting
                .chain(again)
                .chain(hints)
                .any(|(to, key, held)| held.contains(write) && is_new(to, key, held))
        };
        let mut on_their_way = self.carriers(write).chain(self.held_messages());
        on_their_way.any(|message| !message.lost && spreads(message))
            || self
                .nodes
                .iter()
                .any(|node| keeps(&node.replica) || node.inbox.iter().any(spreads))
            || self.read_may_restore(write)
    }

    /// True if a pending read has found `write`, or will, and may pass it on to a replica that lacks it.
    fn read_may_restore(&self, write: &Version) -> bool {
        let rules = &self.settings().protocol;
        let is_useful = |held: &KeyState| {
            held.contains(write)
                && self
                    .owners(write.key)
                    .any(|node| self.is_new_to(node, write.key, held))
        };
        let repairs = |node: NodeId| {
            rules.has_read_repair()
                || self
                    .replica_at(node)
                    .leaderless()
                    .repairing_reads(rules)
                    .next()
                    .is_some()
        };
        let brings_write = |message: &NetworkMessage| {
            let ProtocolMessage::Leaderless(Message::ReadReply { held, .. }) = &message.body else {
                return false;
            };
            !message.lost && is_useful(held) && repairs(message.to)
        };
        if !self.node_ids().any(repairs) {
            return false;
        }
        self.carriers(write)
            .chain(self.held_messages())
            .any(brings_write)
            || self.nodes.iter().any(|node| {
                let mut reads = node.replica.leaderless().repairing_reads(rules);
                node.inbox.iter().any(brings_write)
                    || reads.any(|(key, found)| key == write.key && is_useful(found))
            })
    }

    /// True if a replica keeps `write` as a hint for a target that lacks it. The holder may be down.
    pub fn is_hinted(&self, write: &Version) -> bool {
        let now = self.position().at;
        let rules = self.settings().protocol.tombstones();
        let mut hints = self
            .nodes
            .iter()
            .flat_map(|node| &node.replica.leaderless().hints.hints);
        hints.any(|(&(to, key), hint)| {
            // The holder will delete a hint that is older than the grace of tombstones.
            let is_expired = rules.is_some_and(|rules| now.since(hint.since) >= rules.gc_grace);
            key == write.key
                && hint.held.contains(write)
                && !is_expired
                && self.is_new_to(to, key, &hint.held)
        })
    }
}
