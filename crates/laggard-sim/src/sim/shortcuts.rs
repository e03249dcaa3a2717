//! The most frequent steps of leaderless replication, done in place: without a request, a list of outputs and a table of open
//! operations. Each gives the same facts and the same state as the general way; `tests.rs` compares them.
//!
//! ```text
//! a read at ONE      the coordinator answers from its own copy
//! a write at ONE     the coordinator stores it, answers, and sends it to the other replicas
//! a write arrives    it has the later stamp: the replica stores it and acknowledges
//! a late ack         nothing happens
//! a round of gossip  the replica sends its contents
//! gossip, no news    nothing happens
//! ```

use std::{mem, sync::Arc};

use super::{
    AskedOperation, Fact, LateAck, NetworkMessage, ScheduledEvent, Simulation, StepRecord,
    StoredCopy, message::MessageSummary,
};
use crate::{
    action::{AntiEntropy, ConsistencyLevel, DigestKind, OperationKind, WritePropagation},
    base::{ClientId, KeyId, NodeId, PushWith},
    data::{ClockKind, ConflictResolution, KeyState, Value, Version},
    protocol::{MessageKind, ProtocolMessage, leaderless::LeaderlessMessage},
};

/// A group of shortcuts, and its index in [`Simulation::shortcuts`].
#[derive(Debug, Clone, Copy)]
pub(super) enum ShortcutKind {
    Messages,
    Reads,
    Writes,
}

impl Simulation {
    /// Works out which shortcuts the settings allow. Logical clocks count every message, so they allow none.
    pub(super) fn choose_shortcuts(&mut self) {
        let is_plain = self.settings.clocks == ClockKind::Physical
            && self.network.never_duplicates()
            && !self.tracks_knowledge;
        #[cfg(feature = "testing")]
        let is_plain = is_plain && self.injected_bug.is_none();
        let is_direct = self.settings.propagation == WritePropagation::Direct;
        self.shortcuts =
            self.settings
                .leaderless()
                .filter(|_| is_plain)
                .map_or([false; 3], |policy| {
                    let reads = policy.tombstones.is_none() && !policy.repairs_every_read();
                    [
                        true,
                        reads,
                        is_direct && policy.hints.is_none() && policy.retransmit.is_none(),
                    ]
                });
    }

    #[inline]
    fn allows(&self, kind: ShortcutKind) -> bool {
        self.shortcuts[kind as usize]
    }

    /// Performs the event in this slot of the queue. Returns false, and leaves it there, if it needs the general way.
    #[inline(always)]
    pub(super) fn take_shortcut(&mut self, slot: u32, records: &mut Vec<StepRecord>) -> bool {
        use LeaderlessMessage::{Write, WriteAck};
        let message = match self.queue.get(slot) {
            Some(ScheduledEvent::Arrival(message)) => message,
            Some(&ScheduledEvent::WorkloadOperation { era }) => {
                mem::forget(self.queue.take_slot(slot));
                self.submit_workload_operation(era, records);
                return true;
            }
            _ => return false,
        };
        let &NetworkMessage {
            id, from, to, lost, ..
        } = message;
        if !self.allows(ShortcutKind::Messages)
            || lost
            || !self.is_up(to)
            || self.partitions.blocks(from, to)
        {
            return false;
        }
        match message.body {
            ProtocolMessage::Leaderless(WriteAck { op, .. })
                if !self.replica_at(to).leaderless().awaits_acks(op) =>
            {
                // It owns nothing, so it needs no call of `drop`.
                mem::forget(self.queue.take_slot(slot));
                records.push_with(|| {
                    StepRecord::Ack(LateAck {
                        at: self.position(),
                        message: id,
                        from,
                        to,
                        op,
                    })
                });
                true
            }
            ProtocolMessage::Leaderless(Write {
                key,
                held: KeyState::One(ref version),
                instead_of: None,
                ..
            }) if is_plain(version)
                && self.is_owner(to, key)
                && self.simply_wins(to, key, version.stamp.time) =>
            {
                self.store_copy(slot, records);
                true
            }
            _ => false,
        }
    }

    /// Stores and acknowledges the write in this slot of the queue.
    #[inline(never)]
    fn store_copy(&mut self, slot: u32, records: &mut Vec<StepRecord>) {
        let Some(ScheduledEvent::Arrival(message)) = self.queue.get_mut(slot) else {
            return;
        };
        let NetworkMessage {
            id,
            from,
            to,
            cause,
            ..
        } = *message;
        let ProtocolMessage::Leaderless(LeaderlessMessage::Write {
            op,
            key,
            ref mut held,
            attempt,
            ..
        }) = message.body
        else {
            return;
        };
        let KeyState::One(version) = mem::take(held) else {
            return;
        };
        // Without its version the message owns nothing.
        mem::forget(self.queue.take_slot(slot));
        let label = MessageSummary {
            kind: MessageKind::WriteAck,
            carries: None,
            op: Some(op),
        };
        let body = || LeaderlessMessage::WriteAck { op, attempt }.into();
        let (ack, ack_arrives) = self.transmit((to, from, None), label, (cause, attempt), body);
        let at = self.position();
        let write = version.id;
        let over = self.nodes[to.index()].replica.overwrite(version);
        records.push_with(|| {
            StepRecord::Copy(StoredCopy {
                at,
                message: id,
                from,
                to,
                op,
                key,
                write,
                over,
                ack,
                ack_arrives,
            })
        });
    }

    /// The next operation, if its replica alone performs it. `level` is that of the request.
    #[expect(clippy::inline_always, reason = "each caller knows the kind")]
    #[inline(always)]
    fn instant_operation(
        &self,
        kind: OperationKind,
        (client, node, key): (ClientId, NodeId, KeyId),
        level: Option<ConsistencyLevel>,
    ) -> Option<AskedOperation> {
        let state = &self.clients[client.index()];
        let is_instant = self.allows(if kind == OperationKind::Read {
            ShortcutKind::Reads
        } else {
            ShortcutKind::Writes
        }) && state.policy.guarantees.is_empty()
            && matches!(
                level.unwrap_or_else(|| state.level(kind, &self.settings)),
                ConsistencyLevel::One
            )
            && self.is_up(node)
            && self.is_owner(node, key);
        is_instant.then(|| AskedOperation {
            at: self.position(),
            op: self.next_op,
            client,
            node,
            key,
        })
    }

    /// True if a write with a stamp of this time replaces the state of `key` at `node`, and changes nothing else.
    #[expect(clippy::inline_always, reason = "as `record_step`")]
    #[inline(always)]
    fn simply_wins(&self, node: NodeId, key: KeyId, time: i64) -> bool {
        let is_later = match self.held(node, key) {
            KeyState::One(held) => held.stamp.time < time,
            held => held.is_empty(),
        };
        is_later
            && self.settings.conflict_resolution(key).uses_timestamps()
            && self.waiting_operations == 0
            && !self.replica_at(node).leaderless().holds_back()
    }

    /// Returns false if the read needs the general way.
    #[expect(clippy::inline_always, reason = "as `record_step`")]
    #[inline(always)]
    pub(super) fn read_at_once(
        &mut self,
        place @ (client, node, key): (ClientId, NodeId, KeyId),
        level: Option<ConsistencyLevel>,
        records: &mut Vec<StepRecord>,
    ) -> bool {
        let Some(read) = self.instant_operation(OperationKind::Read, place, level) else {
            return false;
        };
        self.next_op.0 = read.op.0.wrapping_add(1);
        let replica = &self.nodes[node.index()].replica;
        let session = &mut self.clients[client.index()].session;
        let found = replica.held(key);
        session.observe_clock(replica.last_timestamp());
        session.record_read(key, found, || self.settings.conflict_resolution(key));
        records.push_with(|| StepRecord::Read(read, found.clone()));
        true
    }

    /// The same for [`KeyOperation::write`](crate::action::KeyOperation::write). `cause` identifies it for its random draws.
    #[inline(never)]
    pub(super) fn write_at_once(
        &mut self,
        place @ (client, node, key): (ClientId, NodeId, KeyId),
        (value, level, cause): (&Value, Option<ConsistencyLevel>, u64),
        records: &mut Vec<StepRecord>,
    ) -> bool {
        let (id, clock, nodes) = (self.next_write, self.clock(node), self.placement().nodes);
        let write = self.instant_operation(OperationKind::Write, place, level);
        let Some(write @ AskedOperation { at, op, .. }) =
            write.filter(|_| !value.is_tombstone() && self.simply_wins(node, key, clock.0))
        else {
            return false;
        };
        self.next_op.0 = op.0.wrapping_add(1);
        self.next_write.0 = id.0 + 1;
        let replica = &mut self.nodes[node.index()].replica;
        let session = &mut self.clients[client.index()].session;
        let version = Arc::new(replica.next_plain_version(
            (id, self.version_counts.count_next(key), value.clone()),
            session.context(key),
            clock,
            nodes,
        ));
        session.observe_clock(version.stamp);
        session.record_write(&version, ConflictResolution::LastWriteWins);
        let over = replica.overwrite(Arc::clone(&version));
        records.push_with(|| StepRecord::Write(write, Arc::clone(&version), over));
        let mut others = mem::take(&mut self.receivers);
        self.placement().list_owners(key, &mut others);
        let label = MessageSummary {
            kind: MessageKind::Write,
            carries: Some(id),
            op: Some(op),
        };
        for to in others.iter().copied().filter(|to| *to != node) {
            let held = || KeyState::One(Arc::clone(&version));
            let body = || {
                LeaderlessMessage::Write {
                    op,
                    key,
                    held: held(),
                    attempt: 0,
                    instead_of: None,
                }
                .into()
            };
            let sent = self.transmit((node, to, None), label, (cause, 0), body);
            records.push_with(|| {
                StepRecord::Fact(Fact {
                    at,
                    kind: label.sent((node, to), sent),
                })
            });
        }
        self.receivers = others;
        true
    }

    /// Opens a round of anti-entropy. Returns false if it needs the general way.
    pub(super) fn gossip_at_once(&mut self, node: NodeId, settings: AntiEntropy) -> bool {
        let is_plain = self.allows(ShortcutKind::Messages) && settings.digest == DigestKind::Full;
        let nodes = self.placement().nodes;
        let parts = self.nodes[node.index()].replica.leaderless_parts();
        let Some((replica, store)) = parts.filter(|_| is_plain) else {
            return false;
        };
        let contents = store.shared_contents();
        let Some(newest) = contents.iter().filter_map(|(_, held)| held.newest()).max() else {
            return false;
        };
        let ((round, exchange), peers) = replica.next_round(settings, (node, nodes), self.seed);
        let carries = exchange.pushes().then_some(newest);
        let label = MessageSummary {
            kind: MessageKind::Sync,
            carries,
            op: None,
        };
        for to in peers {
            let sync = || {
                LeaderlessMessage::Sync {
                    round,
                    exchange,
                    contents: Arc::clone(&contents),
                }
                .into()
            };
            let sent = self.transmit((node, to, None), label, (round, 0), sync);
            self.record_sent((node, to), label, sent);
        }
        true
    }

    /// True for gossip that repeats what its receiver holds.
    #[inline]
    pub(super) fn is_idle_gossip(&self, NetworkMessage { to, body, .. }: &NetworkMessage) -> bool {
        let ProtocolMessage::Leaderless(LeaderlessMessage::Sync { contents, .. }) = body else {
            return false;
        };
        let replica = self.replica_at(*to);
        self.allows(ShortcutKind::Messages)
            && !replica.leaderless().holds_back()
            && replica.store().holds_exactly(contents)
    }
}

#[inline]
fn is_plain(version: &Version) -> bool {
    version.dependencies.is_none() && !version.value.is_tombstone()
}
