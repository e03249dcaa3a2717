//! The most frequent steps of leaderless replication, done in place: without a request, a list of outputs and a table of open
//! operations. Each gives the same facts and the same state as the general way; `tests.rs` compares them.
//!
//! ```text
//! a read at ONE      the coordinator answers from its own copy
//! a write at ONE     the coordinator stores it, answers, and sends it to the other replicas
//! a write arrives    the replica stores it and acknowledges
//! a late ack         nothing happens
//! a round of gossip  the replica sends its contents
//! gossip, no news    nothing happens
//! ```

#[cfg(test)]
mod tests;

use std::sync::Arc;

use super::{EventKind, NetworkMessage, OperationOutcome, Simulation, message::MessageSummary};
use crate::{
    action::{
        AntiEntropy, CausalContext, ClientOperation, ConsistencyLevel::One, DigestKind, KeyOperation,
        LeaderlessPolicy, SharedOperation, WritePropagation,
    },
    base::{ClientId, KeyId, NodeId, OperationId},
    data::{ClockKind, KeyState, MergeOutcome, Value, Version},
    protocol::{CorrelationId, MessageKind, ProtocolMessage, leaderless::LeaderlessMessage},
};

impl Simulation {
    /// The rules, if shortcuts may apply. Logical clocks count every message, so they need the general way.
    #[inline]
    fn plain_policy(&self) -> Option<&LeaderlessPolicy> {
        #[cfg(test)]
        if self.injected_bug.is_some() {
            return None;
        }
        self.settings.leaderless().filter(|_| self.settings.clocks == ClockKind::Physical)
    }

    /// True if [`Self::answer_at_once`] may perform this operation at `node`.
    #[inline]
    pub(super) fn is_coordinator_enough(&self, request: &ClientOperation, node: NodeId) -> bool {
        let Some(policy) = self.plain_policy() else { return false };
        let (client, key) = (&self.clients[request.client.index()], request.key);
        let is_plain = match &request.action {
            KeyOperation::Read => policy.tombstones.is_none() && !policy.repairs_every_read(),
            KeyOperation::Write { value, stamp: None, .. } => {
                self.settings.conflict_resolution(key).uses_timestamps()
                    && !value.is_tombstone()
                    && policy.hints.is_none()
                    && policy.retransmit.is_none()
                    && self.settings.propagation == WritePropagation::Direct
                    && self.waiting_operations == 0
                    && !self.replica_at(node).leaderless().holds_back()
            }
            KeyOperation::Write { .. } | KeyOperation::Update(_) => false,
        };
        is_plain
            && client.policy.guarantees.is_empty()
            && request.level.unwrap_or_else(|| client.level(&request.action, &self.settings)) == One
            && request.wait.is_none()
            && self.is_up(node)
            && self.is_owner(node, key)
    }

    #[inline]
    pub(super) fn answer_at_once(
        &mut self,
        (op, cause): (OperationId, u64),
        ClientOperation { client, key, action, .. }: ClientOperation,
        node: NodeId,
    ) {
        let asked = |action| EventKind::Asked { op, client, node, key, level: One, required: 1, action };
        if let KeyOperation::Write { value, context, .. } = &action {
            self.record_with(|| asked(SharedOperation::compact(&action)));
            return self.write_at_once((op, cause), (client, node, key), value, context);
        }
        self.record_with(|| asked(SharedOperation::read()));
        let (replica, session) =
            (&self.nodes[node.index()].replica, &mut self.clients[client.index()].session);
        let found = replica.held(key).clone();
        session.observe_clock(replica.last_timestamp());
        session.record_read(key, &found, self.settings.conflict_resolution(key));
        self.record_with(|| EventKind::Answered { op, outcome: OperationOutcome::Found(found) });
    }

    #[inline(never)]
    fn write_at_once(
        &mut self,
        (op, cause): (OperationId, u64),
        (client, node, key): (ClientId, NodeId, KeyId),
        value: &Value,
        context: &CausalContext,
    ) {
        let (id, clock, nodes) = (self.next_write, self.clock(node), self.placement().nodes);
        self.next_write.0 += 1;
        let (replica, session) =
            (&mut self.nodes[node.index()].replica, &mut self.clients[client.index()].session);
        let seen = (*context != CausalContext::None).then(|| session.context_for(key, context));
        let version = Arc::new(replica.next_plain_version((id, key, value.clone()), seen, clock, nodes));
        session.observe_clock(version.stamp);
        session.record_write(&version, self.settings.conflict_resolution(key));
        self.record_with(|| EventKind::Accepted { op, node, version: Arc::clone(&version) });
        let held = KeyState::One(version);
        self.store_at_once(node, key, &held);
        self.record_with(|| EventKind::Answered { op, outcome: OperationOutcome::Written(id) });
        let mut others = std::mem::take(&mut self.receivers);
        self.placement().list_owners(key, &mut others);
        if self.tracks_knowledge && others.len() > 1 {
            self.nodes[node.index()].knowledge.record_request((CorrelationId::Op(op), key, &held));
        }
        let label = MessageSummary { kind: MessageKind::Write, carries: Some(id), op: Some(op) };
        for to in others.iter().copied().filter(|to| *to != node) {
            let write = || {
                LeaderlessMessage::Write { op, key, held: held.clone(), attempt: 0, instead_of: None }.into()
            };
            self.transmit((node, to, None), label, (cause, 0), write);
        }
        self.receivers = others;
    }

    /// Opens a round of anti-entropy. Returns false if it needs the general way.
    pub(super) fn gossip_at_once(&mut self, node: NodeId, settings: AntiEntropy) -> bool {
        let is_plain = self.plain_policy().is_some() && settings.digest == DigestKind::Full;
        let (nodes, parts) = (self.placement().nodes, self.nodes[node.index()].replica.leaderless_parts());
        let Some((replica, store)) = parts.filter(|_| is_plain) else { return false };
        let contents = store.shared_contents();
        let Some(newest) = contents.iter().filter_map(|(_, held)| held.newest()).max() else { return false };
        let ((round, exchange), peers) = replica.next_round(settings, (node, nodes), self.seed);
        let carries = exchange.pushes().then_some(newest);
        let label = MessageSummary { kind: MessageKind::Sync, carries, op: None };
        for to in peers {
            let sync = || LeaderlessMessage::Sync { round, exchange, contents: Arc::clone(&contents) }.into();
            self.transmit((node, to, None), label, (round, 0), sync);
        }
        true
    }

    /// Handles a delivered message. Returns false if it needs the general way.
    #[inline]
    pub(super) fn handle_at_once(&mut self, message: &NetworkMessage) -> bool {
        let &NetworkMessage { from, to, cause, .. } = message;
        let (ProtocolMessage::Leaderless(body), Some(_)) = (&message.body, self.plain_policy()) else {
            return false;
        };
        let replica = self.nodes[to.index()].replica.leaderless();
        let is_plain = |version: &Version| version.dependencies.is_none() && !version.value.is_tombstone();
        match *body {
            LeaderlessMessage::WriteAck { op, .. } => !replica.awaits_acks(op),
            LeaderlessMessage::Sync { ref contents, .. } => {
                !replica.holds_back() && self.replica_at(to).store().holds_exactly(contents)
            }
            LeaderlessMessage::Write { op, key, ref held, attempt, instead_of: None }
                if matches!(held, KeyState::One(version) if is_plain(version))
                    && !replica.holds_back()
                    && self.waiting_operations == 0
                    && self.is_owner(to, key) =>
            {
                self.store_at_once(to, key, held);
                let label = MessageSummary { kind: MessageKind::WriteAck, carries: None, op: Some(op) };
                let ack = || LeaderlessMessage::WriteAck { op, attempt }.into();
                self.transmit((to, from, None), label, (cause, attempt), ack);
                true
            }
            _ => false,
        }
    }

    /// Merges a single version into a replica's store.
    fn store_at_once(&mut self, node: NodeId, key: KeyId, held: &KeyState) {
        let KeyState::One(version) = held else { return };
        let (write, replica) = (version.id, &mut self.nodes[node.index()].replica);
        match replica.merge(key, held, self.settings.conflict_resolution(key)) {
            MergeOutcome::Unchanged => {}
            MergeOutcome::Rejected { winner, relation } => {
                self.record(EventKind::Rejected { node, key, write, winner, relation });
            }
            MergeOutcome::Stored { over } => {
                let content = replica.held(key).digest();
                self.record_with(|| EventKind::Stored { node, key, write, content, over });
            }
        }
    }
}
