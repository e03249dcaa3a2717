//! Sending and delivery. Loss is drawn when a message is sent and happens when it would arrive; partitions
//! and crashes are checked on arrival. The user can deliver, drop, duplicate, delay or hold a message on its
//! way.

use super::{
    DropReason, EventKind, NodeStatus, ScheduledEvent, Simulation,
    message::{HeldMessage, MessageSummary, NetworkMessage},
};
use crate::{
    action::MessageFault,
    base::{MessageId, NodeId, PartitionId, SimTime},
    net::{DeliveryPlan, MessageSeedKey},
    protocol::{MessageHeader, ProtocolMessage, ReplicaEvent},
};

/// Messages that wait at a frozen replica. As with a socket's buffer, later ones are lost.
const MAX_INBOX: usize = 4_096;

impl Simulation {
    /// Sends a replica's message. `cause` identifies the event that made the replica send it.
    pub(super) fn send(&mut self, (from, to): (NodeId, NodeId), body: ProtocolMessage, cause: u64) {
        let MessageHeader { kind, channel, attempt, own_cause, carries, op, asks } = body.header();
        if let Some(question) = asks.filter(|_| self.tracks_knowledge) {
            self.nodes[from.index()].knowledge.record_request(question);
        }
        let physical = self.clock(from);
        self.nodes[from.index()].replica.stamp_message(self.settings.clocks, physical);
        let seed_key = (own_cause.unwrap_or(cause), attempt);
        self.transmit((from, to, channel), MessageSummary { kind, carries, op }, seed_key, || body);
    }

    /// Draws the fate of a message, and puts it on its way with the sender's last timestamp.
    #[inline]
    pub(super) fn transmit(
        &mut self,
        (from, to, channel): (NodeId, NodeId, Option<u8>),
        label: MessageSummary,
        (cause, attempt): (u64, u32),
        body: impl FnOnce() -> ProtocolMessage,
    ) {
        let name = MessageSeedKey { kind: label.kind as u64, cause, attempt: u64::from(attempt) };
        let DeliveryPlan { arrives, lost, duplicate } = match channel {
            Some(channel) => {
                self.network.plan_stream_delivery(self.seed, (from, to, channel), name, self.now)
            }
            None => self.network.plan_delivery(self.seed, from, to, name, self.now),
        };
        let (sent, stamp) = (self.now, self.nodes[from.index()].replica.last_timestamp());
        let message =
            move |id| NetworkMessage { id, from, to, sent, lost, cause, stamp, label, body: body() };
        if let Some(copy) = duplicate {
            return self.dispatch_twice(message(self.next_message), [copy, arrives]);
        }
        let id = self.announce((from, to), label, arrives);
        self.schedule_arrival(arrives, || message(id));
    }

    #[cold]
    fn dispatch_twice(&mut self, message: NetworkMessage, [copy, original]: [SimTime; 2]) {
        self.dispatch(NetworkMessage { lost: false, ..message.clone() }, copy);
        self.dispatch(message, original);
    }

    /// Sends a message again, under the next id.
    pub(super) fn dispatch(&mut self, message: NetworkMessage, arrives: SimTime) {
        let (id, sent) = (self.announce((message.from, message.to), message.label, arrives), self.now);
        self.schedule_arrival(arrives, || NetworkMessage { id, sent, ..message });
    }

    /// Records that a message is sent, and returns its id.
    #[inline]
    fn announce(
        &mut self,
        (from, to): (NodeId, NodeId),
        label: MessageSummary,
        arrives: SimTime,
    ) -> MessageId {
        let (message, MessageSummary { kind, carries, op }) = (self.next_message, label);
        self.next_message.0 = message.0.wrapping_add(1);
        self.in_flight += 1;
        self.record_with(|| EventKind::Sent { message, from, to, kind, carries, arrives, op });
        message
    }

    #[inline]
    pub(super) fn on_arrival(&mut self, message: &NetworkMessage) {
        let has_no_obstacle =
            !message.lost && self.partitions.active().is_empty() && self.stalled_connections.is_empty();
        if has_no_obstacle && self.is_up(message.to) {
            self.in_flight -= 1;
            self.deliver(message);
        } else {
            self.pass_obstacles(message);
        }
    }

    #[inline(never)]
    fn pass_obstacles(&mut self, message: &NetworkMessage) {
        if !self.stalled_connections.is_empty()
            && let Some(patience) = self.settings.protocol.connection_timeout()
            && let Some(next) =
                self.stalled_connections.retry_time(message, (self.now, patience), &self.partitions)
        {
            return self.schedule_arrival(next, || message.clone());
        }
        self.in_flight -= 1;
        let target = &mut self.nodes[message.to.index()];
        let reason = if message.lost {
            Some(DropReason::Lost)
        } else if let Some(partition) = self.partitions.drop_message(message.from, message.to) {
            Some(DropReason::Partition(partition))
        } else if target.status == NodeStatus::Crashed {
            target.dropped += 1;
            Some(DropReason::Down)
        } else if target.status.queues_messages() && target.inbox.len() >= MAX_INBOX {
            target.dropped += 1;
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
                let (id, to) = (message.id, message.to);
                target.inbox.push(message.clone());
                self.record(EventKind::Queued { message: id, to });
                self.send_kernel_reply(message);
            }
            None => self.deliver(message),
        }
    }

    /// Drops a message at a partition. If it carries writes and its connection survives, TCP sends it again.
    fn on_partition(&mut self, message: &NetworkMessage, partition: PartitionId) {
        self.record_drop(message, DropReason::Partition(partition));
        if message.body.is_streamed()
            && let Some(patience) = self.settings.protocol.connection_timeout()
            && let Some(next) = self.stalled_connections.stall(message, self.now, patience)
            && message.label.carries.is_some()
        {
            self.dispatch(NetworkMessage { lost: false, ..message.clone() }, next);
        }
    }

    pub(super) fn record_drop(&mut self, message: &NetworkMessage, reason: DropReason) {
        let &NetworkMessage { id, from, to, label: MessageSummary { kind, carries, .. }, .. } = message;
        self.record(EventKind::Dropped { message: id, from, to, kind, carries, reason });
    }

    #[inline]
    pub(super) fn deliver(&mut self, message: &NetworkMessage) {
        let &NetworkMessage { id, from, to, label: MessageSummary { kind, carries, op }, .. } = message;
        self.record_with(|| EventKind::Delivered { message: id, from, to, kind, carries, op });
        if self.tracks_knowledge {
            self.record_knowledge(message);
        }
        #[cfg(test)]
        if self.deliver_with_bug(message) {
            return;
        }
        if !self.handle_at_once(message) {
            self.hand_to_replica(message);
        }
    }

    #[inline(never)]
    fn hand_to_replica(&mut self, message: &NetworkMessage) {
        let &NetworkMessage { from, to, cause, stamp, ref body, .. } = message;
        self.run_replica(to, cause, ReplicaEvent::Message { from, body, stamp: Some(stamp) });
    }

    pub(super) fn find_held(&self, id: MessageId) -> Option<usize> {
        self.held_messages.iter().position(|held| held.message.id == id)
    }

    /// Removes a message: returns it, its arrival time, and since when the user holds it.
    fn take(&mut self, id: MessageId) -> Option<(NetworkMessage, SimTime, Option<SimTime>)> {
        if let Some(place) = self.find_held(id) {
            let HeldMessage { since, due, message } = self.held_messages.remove(place);
            return Some((message, due, Some(since)));
        }
        let wanted =
            |event: &ScheduledEvent| matches!(event, ScheduledEvent::Arrival(message) if message.id == id);
        match self.queue.take(wanted)? {
            (arrives, ScheduledEvent::Arrival(message)) => Some((message, arrives, None)),
            _ => None,
        }
    }

    pub(super) fn apply_message_fault(&mut self, id: MessageId, fault: MessageFault) {
        let Some((mut message, due, held)) = self.take(id) else { return };
        let (now, ends) = (self.now, (message.from, message.to));
        if fault == MessageFault::Duplicate {
            self.dispatch(message.clone(), due.max(now));
        }
        let arrives = match fault {
            MessageFault::Deliver => Some(now),
            MessageFault::Drop => {
                message.lost = true;
                Some(now)
            }
            MessageFault::Duplicate => held.is_none().then_some(due),
            MessageFault::Delay(span) => Some(if held.is_some() { now } else { due } + span),
            MessageFault::Hold => None,
        };
        match arrives {
            Some(at) => self.schedule_arrival(at, || message),
            None => self.held_messages.push(HeldMessage { since: held.unwrap_or(now), due, message }),
        }
        self.record(EventKind::MessageFault { message: id, from: ends.0, to: ends.1, fault });
    }
}
