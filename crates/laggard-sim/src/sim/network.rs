//! Sending and delivering messages. Whether a link loses a message is drawn when the message is
//! sent, but the loss takes effect when the message would arrive. Partitions and crashes are
//! checked on arrival. The user can deliver, drop, duplicate, delay or hold a message in flight.
//!
//! ```text
//! message      a message in flight
//! description  identifies a message without its id
//! arrival      the message that arrives next
//! index        finds the messages that carry a write
//! connections  TCP connections that a partition stalls
//! jobs         replication jobs that wait after an interruption
//! broken_jobs  the state of those jobs
//! ```

pub(super) mod arrival;
pub(super) mod broken_jobs;
pub(super) mod connections;
pub(super) mod description;
pub(super) mod index;
mod jobs;
pub(super) mod message;

use self::message::{HeldMessage, MessageSummary};
use super::{
    EventQueue, NetworkMessage, Simulation, clients::balancer::Balancer, simulation::ScheduledEvent,
};
use crate::{
    action::{CopyFault, MessageFault, NodeStatus, OperationKind},
    base::{MessageId, NodeId, PartitionId, SimDuration, SimTime},
    data::{KeyState, Version},
    net::{Connection, DeliveryPlan, MessageSeedKey},
    protocol::{
        DropReason, EventKind, MessageHeader, MessageInfo as _, MessageKind, ProtocolMessage,
        ReplicaEvent,
    },
};

/// The most messages that wait at a frozen replica. Later ones are lost, as at a full socket
/// buffer.
pub(super) const MAX_INBOX: usize = 4_096;

/// The longest delay of an index's request for missed writes. The latency of its link is the lag of
/// the index, which only the writes should take.
const INDEX_REQUEST_DELAY: SimDuration = SimDuration::millis(10);

/// The largest event queue that is scanned to find the messages that carry a write. A longer queue
/// gets an index.
const MAX_SEARCHED: usize = 256;

impl Simulation {
    /// Sends a replica's message. `cause` identifies the event that made the replica send it.
    pub(super) fn send(&mut self, from: NodeId, to: NodeId, body: ProtocolMessage, cause: u64) {
        if self.waits_for_job(from, to, &body) || self.topology.has_left(to) {
            return;
        }
        let MessageHeader {
            kind,
            channel,
            attempt,
            own_cause,
            carries,
            op,
        } = body.header();

        let physical = self.clock(from);
        let sender = &mut self.nodes[from.index()].replica;
        sender.stamp_message(self.settings.clocks, physical);
        let stamp = sender.last_timestamp();

        let cause = own_cause.unwrap_or(cause);
        let seed_key = MessageSeedKey {
            kind: kind.seed_key(),
            cause,
            attempt: u64::from(attempt),
        };
        let DeliveryPlan {
            arrives,
            lost,
            duplicate,
        } = match channel {
            Some(channel) => self.network.plan_stream_delivery(
                self.seed,
                Connection { from, to, channel },
                seed_key,
                self.now,
            ),
            None => self
                .network
                .plan_delivery(self.seed, from, to, seed_key, self.now),
        };

        let arrives = if kind == MessageKind::RegionResync && self.settings.is_index(from) {
            arrives.min(self.now + INDEX_REQUEST_DELAY)
        } else {
            arrives
        };

        let message = NetworkMessage {
            id: self.next_message,
            from,
            to,
            sent: self.now,
            lost,
            cause,
            stamp,
            label: MessageSummary { kind, carries, op },
            kilobytes: u16::try_from(body.list_bytes() / 1_000).unwrap_or(u16::MAX),
            body,
        };
        if let Some(copy_arrives) = duplicate {
            self.transmit_copy(&message, copy_arrives);
        }
        self.transmit(message, arrives);
    }

    /// Puts `message` in flight under the next id, and records that it was sent now.
    #[inline]
    fn transmit(&mut self, mut message: NetworkMessage, arrives: SimTime) {
        message.id = self.next_message;
        message.sent = self.now;
        self.next_message.0 = message.id.0.wrapping_add(1);
        let MessageSummary { kind, carries, op } = message.label;
        self.record(EventKind::Sent {
            message: message.id,
            from: message.from,
            to: message.to,
            kind,
            carries,
            arrives,
            op: self.operation_of(op),
            content: message.content(),
        });
        self.schedule_arrival(arrives, message);
    }

    /// Sends a copy of `message` that the link does not lose.
    #[cold]
    fn transmit_copy(&mut self, message: &NetworkMessage, arrives: SimTime) {
        let copy = NetworkMessage {
            lost: false,
            ..message.clone()
        };
        self.transmit(copy, arrives);
    }

    pub(super) fn on_arrival(&mut self, message: &NetworkMessage) {
        self.kilobytes_in_flight -= u64::from(message.kilobytes);
        if !self.stalled_connections.is_empty()
            && let Some(patience) = self.settings.protocol.connection_timeout()
            && let Some(next) =
                self.stalled_connections
                    .retry_time(message, self.now, patience, &self.partitions)
        {
            return self.schedule_arrival(next, message.clone());
        }

        let target = &mut self.nodes[message.to.index()];
        let reason = if message.lost {
            Some(DropReason::Lost)
        } else if let Some(partition) = self.partitions.drop_message(message.from, message.to) {
            Some(DropReason::Partition(partition))
        } else if target.status == NodeStatus::Crashed {
            Some(DropReason::Down)
        } else if target.status.queues_messages() && target.inbox.len() >= MAX_INBOX {
            Some(DropReason::InboxFull)
        } else {
            None
        };
        match reason {
            Some(DropReason::Partition(cut)) => self.on_partition(message, cut),
            Some(DropReason::Down) => {
                self.record_drop(message, DropReason::Down);
                self.send_kernel_reply(message);
            }
            Some(reason) => self.record_drop(message, reason),
            None if target.status.queues_messages() => {
                let id = message.id;
                let to = message.to;
                target.inbox.push(message.clone());
                self.record(EventKind::Queued { message: id, to });
                self.send_kernel_reply(message);
            }
            None => self.deliver(message),
        }
    }

    /// Sends the reply that a machine's kernel gives while its SQL server has crashed or is frozen.
    fn send_kernel_reply(&mut self, message: &NetworkMessage) {
        if let ProtocolMessage::Sql(body) = &message.body
            && !Balancer::of(self).is_some_and(|balancer| balancer.is_host_gone(message.to))
            && let Some(reply) = body.kernel_reply(self.status(message.to))
        {
            self.send(
                message.to,
                message.from,
                Box::new(reply).into(),
                message.cause,
            );
        }
    }

    /// Drops a message at a partition. If the message carries writes and its connection survives,
    /// TCP sends it again.
    fn on_partition(&mut self, message: &NetworkMessage, partition: PartitionId) {
        self.record_drop(message, DropReason::Partition(partition));
        if message.body.is_streamed()
            && let Some(patience) = self.settings.protocol.connection_timeout()
            && let Some(next) = self.stalled_connections.stall(message, self.now, patience)
            && message.label.carries.is_some()
        {
            self.transmit_copy(message, next);
        }
    }

    /// Returns true if `message` is older than its timeout. As in Cassandra, a read repair has the
    /// timeout of a write.
    pub(super) fn has_expired(&self, message: &NetworkMessage) -> bool {
        let kind = match message.label.kind {
            MessageKind::Read | MessageKind::ReadReply | MessageKind::Digest => OperationKind::Read,
            MessageKind::Forward | MessageKind::ForwardReply => self
                .operation_of(message.label.op)
                .and_then(|op| self.open.get(op))
                .map_or(OperationKind::Write, |open| open.action.kind()),
            _ => OperationKind::Write,
        };
        self.now.since(message.sent) > self.settings.timeout_of(kind)
    }

    pub(super) fn record_drop(&mut self, message: &NetworkMessage, reason: DropReason) {
        let &NetworkMessage {
            id,
            from,
            to,
            label: MessageSummary { kind, carries, .. },
            ..
        } = message;
        self.record(EventKind::Dropped {
            message: id,
            from,
            to,
            kind,
            carries,
            reason,
            content: message.content(),
        });
    }

    #[inline]
    pub(super) fn deliver(&mut self, message: &NetworkMessage) {
        if self.topology.changed.is_some() {
            self.deliver_among_members(message);
        } else {
            self.hand_to_replica(message);
        }
    }

    pub(super) fn hand_to_replica(&mut self, message: &NetworkMessage) {
        let &NetworkMessage {
            id,
            from,
            to,
            cause,
            stamp,
            label,
            ref body,
            ..
        } = message;
        let MessageSummary { kind, carries, op } = label;
        self.record(EventKind::Delivered {
            message: id,
            from,
            to,
            kind,
            carries,
            op: self.operation_of(op),
            content: message.content(),
        });
        #[cfg(debug_assertions)]
        if let Some(bug) = self.injected_bug
            && bug.deliver(self, message)
        {
            return;
        }
        let stamp = Some(stamp);
        let before = self.replica_at(to).digest();
        self.run_replica(to, cause, ReplicaEvent::Message { from, body, stamp });
        if self.catches_up() {
            self.note_acknowledgement(message);
            if self.replica_at(to).digest() != before {
                self.pass_on_new_data(message);
            }
        }
    }

    /// Returns the oldest message that `copy` names. A hold passes over the messages that are held
    /// already, and any other fault prefers them.
    pub fn find_copy(&self, copy: &CopyFault) -> Option<MessageId> {
        let is_named = |message: &&NetworkMessage| {
            let ProtocolMessage::Leaderless(body) = &message.body else {
                return false;
            };
            let versions = body.state_of(copy.key).map(KeyState::all_versions);
            message.to == copy.to
                && versions.unwrap_or_default().iter().any(|version| {
                    copy.value.as_ref().is_none_or(|it| *it == version.value)
                        && body.carries_write(version)
                })
        };
        let held = self.held_messages().filter(is_named).map(|it| it.id).min();
        let arrivals = self.arrivals().map(|(_, message)| message);
        let in_flight = arrivals.filter(is_named).map(|it| it.id).min();
        if copy.fault == MessageFault::Hold {
            in_flight
        } else {
            held.or(in_flight)
        }
    }

    pub(super) fn find_held(&self, id: MessageId) -> Option<usize> {
        self.held_messages
            .iter()
            .position(|held| held.message.id == id)
    }

    /// Removes a message in flight or on hold.
    fn take(&mut self, id: MessageId) -> Option<TakenMessage> {
        if let Some(index) = self.find_held(id) {
            let HeldMessage {
                since,
                due,
                message,
            } = self.held_messages.remove(index);
            return Some(TakenMessage {
                message,
                due,
                held_since: Some(since),
            });
        }
        let is_wanted =
            |event: &ScheduledEvent| event.message().is_some_and(|message| message.id == id);
        match self.queue.take(is_wanted)? {
            (due, ScheduledEvent::Arrival(message)) => {
                self.kilobytes_in_flight -= u64::from(message.kilobytes);
                Some(TakenMessage {
                    message,
                    due,
                    held_since: None,
                })
            }
            _ => None,
        }
    }

    pub(super) fn apply_message_fault(&mut self, id: MessageId, fault: MessageFault) {
        let Some(TakenMessage {
            mut message,
            due,
            held_since,
        }) = self.take(id)
        else {
            return;
        };
        let now = self.now;
        let NetworkMessage { from, to, .. } = message;
        let is_held = held_since.is_some();
        if fault == MessageFault::Duplicate {
            self.transmit(message.clone(), due.max(now));
        }

        // `None` puts the message on hold, or leaves it there.
        let arrives = match fault {
            MessageFault::Deliver => Some(now),
            MessageFault::Drop => {
                message.lost = true;
                Some(now)
            }
            MessageFault::Duplicate if is_held => None,
            MessageFault::Duplicate => Some(due),
            MessageFault::Delay(span) if is_held => Some(now + span),
            MessageFault::Delay(span) => Some(due + span),
            MessageFault::Hold => None,
        };
        match arrives {
            Some(at) => self.schedule_arrival(at, message),
            None => self.held_messages.push(HeldMessage {
                since: held_since.unwrap_or(now),
                due,
                message,
            }),
        }
        self.record(EventKind::MessageFault {
            message: id,
            from,
            to,
            fault,
        });
    }

    /// Returns the messages that the user holds back.
    pub(crate) fn held_messages(&self) -> impl Iterator<Item = &NetworkMessage> {
        self.held_messages.iter().map(|held| &held.message)
    }

    #[inline]
    pub(super) fn schedule_arrival(&mut self, arrives: SimTime, message: NetworkMessage) {
        self.kilobytes_in_flight += u64::from(message.kilobytes);
        let slot = self.queue.push(arrives, ScheduledEvent::Arrival(message));
        if self.message_index.is_built() {
            self.index_message(slot);
        }
    }

    #[inline(never)]
    fn index_message(&mut self, slot: u32) {
        if let Some(message) = self.queue.get(slot).and_then(ScheduledEvent::message) {
            self.message_index
                .add(slot, message, self.queue.messages_by_slot());
        }
    }

    /// Returns every message in flight that carries `write`, and perhaps some others. Messages that
    /// the user holds back are left out.
    pub(crate) fn carriers(&self, write: &Version) -> impl Iterator<Item = &NetworkMessage> {
        let all = || self.queue.messages_by_slot();
        // Exactly one of these two iterators exists. Chaining them avoids a box.
        let is_short = self.queue.slot_count() <= MAX_SEARCHED;
        let scanned = is_short.then(|| all().map(|(_, message)| message));
        let indexed = (!is_short).then(|| self.message_index.of(write.id, all));

        let scanned = scanned
            .into_iter()
            .flatten()
            .filter(|message| message.label.carries >= Some(write.id));
        let indexed = indexed.into_iter().flatten().filter_map(|entry| {
            // The slot may hold another event by now.
            let message = self.queue.get(entry.slot)?.message()?;
            (message.id == entry.message).then_some(message)
        });
        scanned.chain(indexed)
    }

    /// Returns the messages in flight with their arrival times, without those that the user holds
    /// back.
    pub(crate) fn arrivals(&self) -> impl Iterator<Item = (SimTime, &NetworkMessage)> {
        self.queue
            .iter()
            .filter_map(|(at, event)| Some((at, event.message()?)))
    }

    /// Returns true if the link does not lose this message, no partition drops it, and its receiver
    /// runs.
    pub(super) fn will_arrive(&self, message: &NetworkMessage) -> bool {
        !message.lost && !self.partitions.blocks(message.from, message.to) && self.is_up(message.to)
    }
}

/// A message that was taken out of the network, to apply a fault to it.
struct TakenMessage {
    message: NetworkMessage,
    /// The time at which it arrives, or would have arrived if it had not been held.
    due: SimTime,
    held_since: Option<SimTime>,
}

impl ScheduledEvent {
    /// Returns the message that arrives with this event, if any.
    fn message(&self) -> Option<&NetworkMessage> {
        if let Self::Arrival(message) = self {
            Some(message)
        } else {
            None
        }
    }
}

impl EventQueue<ScheduledEvent> {
    /// Returns the messages in flight with their slots.
    fn messages_by_slot(&self) -> impl Iterator<Item = (u32, &NetworkMessage)> {
        self.slots()
            .filter_map(|(slot, event)| Some((slot, event.message()?)))
    }
}
