//! Data on its way, held back, or kept for others: would any replica store it? By itself, in a comparison of
//! digests, together with writes that it depends on, or after tombstones are purged.

use crate::{
    base::{KeyId, NodeId},
    data::{KeyState, Version},
    protocol::{
        ProtocolMessage, Replica,
        leaderless::{DigestComparison, KeySubset, LeaderlessMessage as Message, SyncDirection},
    },
    sim::{NetworkMessage, Simulation},
};

/// True if `message` will bring any replica new data once it arrives. `is_new` decides whether a replica
/// would store a state.
pub(crate) fn brings_new_data(
    run: &Simulation,
    (from, to): (NodeId, NodeId),
    message: &Message,
    is_new: impl Fn(NodeId, KeyId, &KeyState) -> bool,
) -> bool {
    let are_new = |contents: &[(KeyId, KeyState)]| {
        contents.iter().any(|(key, held)| is_new(to, *key, held)) || run.contents_bring_new_data(to, contents)
    };
    match message {
        Message::Write { key, held, instead_of: Some(target), .. } => {
            is_new(*target, *key, held) && run.can_deliver_hint(to, *target)
        }
        Message::Write { key, held, instead_of: None, .. }
        | Message::Hint { key, held, .. }
        | Message::Repair { key, held, .. } => is_new(to, *key, held),
        Message::Forward(request) => run.request_may_change_data(to, request),
        Message::SyncReply { contents, wanted, .. } => {
            are_new(contents)
                || wanted.as_ref().is_some_and(|wanted| run.answer_brings_new_data((from, to), wanted))
        }
        Message::Compare(comparison) => run.comparison_brings_new_data((from, to), comparison),
        Message::Sync { exchange, contents, .. } => {
            exchange.pushes() && are_new(contents)
                || exchange.pulls() && run.reaches(to, from) && run.lacks_data_of(from, to)
        }
        Message::WriteAck { .. }
        | Message::Read { .. }
        | Message::ReadReply { .. }
        | Message::HintAck { .. }
        | Message::Digest { .. }
        | Message::RepairAck { .. }
        | Message::ForwardReply { .. } => false,
    }
}

impl Simulation {
    /// True if `write` can still reach a replica that would take it: in a message, held or waiting at a
    /// frozen replica included; in a write or hint that a replica will send; or held back until its
    /// dependencies come. Anti-entropy does not count.
    pub fn may_still_spread(&self, write: &Version) -> bool {
        let is_new = |node, key, held: &KeyState| self.is_eventually_new_to(node, key, held);
        // The receiver will keep this write as a hint. Its target may be down for now.
        let becomes_hint = |message: &NetworkMessage| {
            matches!(&message.body,
                ProtocolMessage::Leaderless(Message::Write { key, held, instead_of: Some(target), .. })
                    if is_new(*target, *key, held))
        };
        // An exchange of many keys may bring new data, and still be too late for this write.
        let comes_too_late = |message: &NetworkMessage| {
            let ProtocolMessage::Leaderless(
                Message::Sync { contents, .. } | Message::SyncReply { contents, .. },
            ) = &message.body
            else {
                return false;
            };
            self.held(message.to, write.key).reflects(write, self.settings().conflict_resolution(write.key))
                && !contents.iter().any(|(key, held)| *key == write.key && is_new(message.to, *key, held))
        };
        let spreads = |message: &NetworkMessage| {
            message.carries_write(write)
                && !comes_too_late(message)
                && (self.brings_new_data(message, is_new) || becomes_hint(message))
        };
        let holds_back = |replica: &Replica| {
            let mut waiting = replica.leaderless().held_back();
            waiting.any(|(key, held)| held.contains(write) && is_new(replica.id, key, held))
        };
        let will_send = |replica: &Replica| {
            let again = replica.leaderless().unacknowledged_writes().filter(|_| self.retransmits());
            let hints = replica.leaderless().potential_hints().filter(|_| self.stores_hints());
            again.chain(hints).any(|(to, key, held)| held.contains(write) && is_new(to, key, held))
        };
        let mut on_their_way = self.carriers(write).chain(self.held_messages());
        on_their_way.any(|message| !message.lost && spreads(message))
            || self.nodes().iter().any(|node| {
                holds_back(&node.replica) || will_send(&node.replica) || node.inbox.iter().any(spreads)
            })
            || self.read_may_restore(write)
    }

    /// True if the message itself has data that its receiver lacks. The answer to gossip counts only once it
    /// is on its way: otherwise a later write would make news of a message that was sent before it.
    pub(crate) fn carries_new_data(&self, message: &NetworkMessage) -> bool {
        match &message.body {
            ProtocolMessage::Leaderless(
                Message::Sync { exchange: SyncDirection::Pull, .. } | Message::Compare(_),
            ) => false,
            ProtocolMessage::Leaderless(
                Message::Sync { contents, .. } | Message::SyncReply { contents, .. },
            ) => {
                contents.iter().any(|(key, held)| self.is_new_to(message.to, *key, held))
                    || self.contents_bring_new_data(message.to, contents)
            }
            _ => self.would_change_data(message),
        }
    }

    /// True if this comparison will lead to an exchange of data that either side lacks.
    fn comparison_brings_new_data(
        &self,
        (from, to): (NodeId, NodeId),
        comparison: &DigestComparison,
    ) -> bool {
        if !self.reaches(to, from) {
            return false;
        }
        let is_answered = self.reaches(from, to);
        let placement = self.placement();
        let subset = self.replica_at(to).store().differences(from, comparison, placement);
        let covers = |key| subset.contains(key, (from, to), placement);
        let is_foreign = |key| placement.is_owner(from, key) && !placement.is_owner(to, key);
        // `to` asks for the data that it lacks, now or after further steps.
        let pushes =
            |key| is_answered && comparison.lists(key) && covers(key) && self.lacks_key_of(to, from, key);
        // `from` receives the data that it lacks in the last step, or by an offer of keys that are in no
        // tree.
        let pulls = |key| {
            ((comparison.is_last() || is_answered) && covers(key)
                || comparison.is_root() && is_answered && is_foreign(key))
                && self.lacks_key_of(from, to, key)
        };
        let exchange = comparison.exchange;
        self.key_ids().any(|key| exchange.pushes() && pushes(key) || exchange.pulls() && pulls(key))
    }

    /// True if `to` holds data that `from` has asked for and lacks.
    fn answer_brings_new_data(&self, (from, to): (NodeId, NodeId), wanted: &KeySubset) -> bool {
        let placement = self.placement();
        let covers = |key| wanted.contains(key, (from, to), placement);
        self.reaches(to, from) && self.key_ids().any(|key| covers(key) && self.lacks_key_of(from, to, key))
    }

    fn lacks_key_of(&self, node: NodeId, from: NodeId, key: KeyId) -> bool {
        self.is_new_to(node, key, self.held(from, key))
    }

    pub(super) fn contents_of(&self, node: NodeId) -> Vec<(KeyId, &KeyState)> {
        self.key_ids().map(|key| (key, self.held(node, key))).filter(|(_, held)| !held.is_empty()).collect()
    }

    /// True if `node` would store any of these states if it received all of them.
    pub(crate) fn are_new_together(&self, node: NodeId, coming: &[(KeyId, &KeyState)]) -> bool {
        let replica = self.replica_at(node);
        let coming = coming.iter().copied().chain(replica.leaderless().held_back());
        let ready = replica.store().deliverable_together(coming, self.placement(), self.settings());
        ready.iter().any(|(key, held)| self.would_store(node, *key, held))
    }

    fn contents_bring_new_data(&self, node: NodeId, contents: &[(KeyId, KeyState)]) -> bool {
        let coming: Vec<(KeyId, &KeyState)> = contents.iter().map(|(key, held)| (*key, held)).collect();
        self.are_new_together(node, &coming)
    }

    /// True if a replica would store data once it has received all hints and repeated writes for it.
    pub(super) fn handoff_may_change_data(&self) -> bool {
        self.node_ids().filter(|target| self.is_up(*target)).any(|target| {
            let mut coming = Vec::new();
            for replica in self.replicas_up() {
                let (from, state) = (replica.id, replica.leaderless());
                if self.retransmits() && self.reaches(from, target) {
                    coming.extend(state.unacknowledged_writes());
                }
                if self.can_deliver_hint(from, target) {
                    let is_fresh = |(to, key, _): &_| !self.is_hint_expired(from, *to, *key);
                    coming.extend(state.hints().filter(is_fresh));
                    coming.extend(state.potential_hints().filter(|_| self.stores_hints()));
                }
            }
            coming.retain(|(to, ..)| *to == target);
            let coming: Vec<_> = coming.into_iter().map(|(_, key, held)| (key, held)).collect();
            !coming.is_empty() && self.are_new_together(target, &coming)
        })
    }

    /// True if a hint, or a write that may become one, will bring its target new data.
    pub(super) fn hints_may_change_data(&self) -> bool {
        self.replicas_up().any(|replica| {
            let (from, state) = (replica.id, replica.leaderless());
            let is_fresh = |(to, key, _): &_| !self.is_hint_expired(from, *to, *key);
            let potential = state.potential_hints().filter(|_| self.stores_hints());
            state
                .hints()
                .filter(is_fresh)
                .chain(potential)
                .any(|(to, key, held)| self.can_deliver_hint(from, to) && self.is_new_to(to, key, held))
        })
    }

    /// True if a replica will store, send or delete a hint, whether its target needs it or not.
    pub fn hints_may_move(&self) -> bool {
        self.replicas_up().any(|replica| {
            let (from, state) = (replica.id, replica.leaderless());
            let moves = |(to, key, _): (NodeId, KeyId, &KeyState)| {
                self.can_deliver_hint(from, to) || self.is_hint_expired(from, to, key)
            };
            state.hints().any(moves) || self.stores_hints() && state.potential_hints().next().is_some()
        })
    }

    pub(super) fn stores_hints(&self) -> bool {
        self.settings().protocol.hints().is_some()
    }

    /// True if a hint is older than the grace of tombstones. Its holder will delete it.
    fn is_hint_expired(&self, holder: NodeId, target: NodeId, key: KeyId) -> bool {
        let rules = self.settings().protocol.tombstones();
        let since = self.replica_at(holder).leaderless().hint_since(target, key);
        rules
            .zip(since)
            .is_some_and(|(rules, since)| self.monotonic().0.saturating_sub(since.0) >= rules.gc_grace.0)
    }

    /// True if `holder` can send hints to `target`: it reaches it, and believes it up or will learn that it
    /// is.
    pub fn can_deliver_hint(&self, holder: NodeId, target: NodeId) -> bool {
        self.can_reach(holder, target) && self.will_believe_up(holder, target)
    }

    /// Holder and target of each hint that matches and has new data for its target. The holder may be down.
    fn useful_hints(
        &self,
        matches: impl Fn(KeyId, &KeyState) -> bool + Clone,
    ) -> impl Iterator<Item = (NodeId, NodeId)> {
        self.nodes().iter().flat_map(move |node| {
            let (holder, matches) = (node.replica.id, matches.clone());
            node.replica.leaderless().hints().filter_map(move |(to, key, held)| {
                let is_useful = matches(key, held)
                    && self.is_new_to(to, key, held)
                    && !self.is_hint_expired(holder, to, key);
                is_useful.then_some((holder, to))
            })
        })
    }

    /// True if any hint has new data for its target.
    pub fn has_useful_hint(&self) -> bool {
        self.useful_hints(|_, _| true).next().is_some()
    }

    /// True if a replica keeps `write` as a hint for a target that lacks it.
    pub fn is_hinted(&self, write: &Version) -> bool {
        self.hints_of(write).next().is_some()
    }

    /// Holder and target of each hint with `write`, if the target lacks it.
    pub fn hints_of(&self, write: &Version) -> impl Iterator<Item = (NodeId, NodeId)> {
        self.useful_hints(|key, held| key == write.key && held.contains(write))
    }
}
