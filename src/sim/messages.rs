//! Sending and delivery. Loss is drawn when a message is sent and happens when it would arrive; partitions
//! and crashes are checked on arrival. The user can deliver, drop, duplicate, delay or hold a message on its
//! way.

use super::{
    CommandError, DropReason, EventKind, NodeStatus, ScheduledEvent, Simulation,
    commands::ensure,
    message::{HeldMessage, MessageSummary, NetworkMessage},
};
use crate::{
    action::MessageFault,
    base::{MessageId, NodeId, SimDuration, SimTime},
    net::{DeliveryOrder, MessageSeedKey},
    protocol::{MessageHeader, ProtocolMessage},
};

/// Messages that wait at a frozen replica. As with a socket's buffer, later ones are lost.
const MAX_INBOX: usize = 4_096;

impl Simulation {
    /// Sends a replica's message. `cause` identifies the event that made the replica send it.
    pub(super) fn send(&mut self, (from, to): (NodeId, NodeId), body: ProtocolMessage, cause: u64) {
        let physical = self.clock(from);
        let sender = &mut self.nodes[from.index()];
        let stamp = sender.replica.stamp_message(self.settings.clocks, physical);
        let MessageHeader { kind, channel, attempt, own_cause, carries, op, asks } = body.header();
        if let Some(question) = asks.filter(|_| self.tracks_knowledge) {
            sender.knowledge.record_request(question);
        }
        let cause = own_cause.unwrap_or(cause);
        let name = MessageSeedKey { kind: kind as u64, cause, attempt: u64::from(attempt) };
        let plan = match channel {
            Some(channel) => {
                self.network.plan_stream_delivery(self.seed, (from, to, channel), name, self.now)
            }
            None => self.network.plan_delivery(self.seed, from, to, name, self.now),
        };
        let (id, sent, lost) = (self.next_message, self.now, plan.lost);
        let label = MessageSummary { kind, carries, op };
        let message = NetworkMessage { id, from, to, sent, lost, cause, stamp, label, body };
        if let Some(copy) = plan.duplicate {
            self.send_duplicate(&message, (copy, false));
        }
        self.dispatch(message, plan.arrives);
    }

    #[cold]
    fn send_duplicate(&mut self, message: &NetworkMessage, (arrives, lost): (SimTime, bool)) {
        self.dispatch(NetworkMessage { lost, ..message.clone() }, arrives);
    }

    /// Gives a message the next id and schedules its arrival.
    #[inline]
    pub(super) fn dispatch(&mut self, mut message: NetworkMessage, arrives: SimTime) {
        (message.id, message.sent) = (self.next_message, self.now);
        self.next_message.0 = self.next_message.0.wrapping_add(1);
        let NetworkMessage { id, from, to, label: MessageSummary { kind, carries, op }, .. } = message;
        self.record(EventKind::Sent { message: id, from, to, kind, carries, arrives, op });
        self.in_flight += 1;
        self.schedule_arrival(arrives, message);
    }

    pub(super) fn on_arrival(&mut self, message: &NetworkMessage) {
        if !self.stalled_connections.is_empty()
            && let Some(next) = self.retry_time(message)
        {
            return self.schedule_arrival(next, message.clone());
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
            Some(reason) => self.record_drop(message, reason),
            None if target.status.queues_messages() => {
                let (id, to) = (message.id, message.to);
                target.inbox.push(message.clone());
                self.record(EventKind::Queued { message: id, to });
            }
            None => self.deliver(message),
        }
    }

    pub(super) fn record_drop(&mut self, message: &NetworkMessage, reason: DropReason) {
        let &NetworkMessage { id, from, to, label: MessageSummary { kind, carries, .. }, .. } = message;
        self.record(EventKind::Dropped { message: id, from, to, kind, carries, reason });
    }

    pub(super) fn deliver(&mut self, message: &NetworkMessage) {
        let &NetworkMessage { id, from, to, label: MessageSummary { kind, carries, op }, .. } = message;
        self.record(EventKind::Delivered { message: id, from, to, kind, carries, op });
        self.record_knowledge(message);
        #[cfg(test)]
        if self.deliver_with_bug(message) {
            return;
        }
        if self.nodes[to.index()].replica.ignores(&message.body, self.settings.clocks) {
            return;
        }
        self.run_replica(to, message.cause, |replica, inputs, out| {
            replica.observe_timestamp(message.stamp, inputs);
            replica.handle_message(from, &message.body, inputs, out);
        });
    }

    fn find_in_flight(&self, id: MessageId) -> Option<&NetworkMessage> {
        self.arrivals().map(|(_, message)| message).find(|message| message.id == id)
    }

    fn find_held(&self, id: MessageId) -> Option<usize> {
        self.held_messages.iter().position(|held| held.message.id == id)
    }

    pub(super) fn check_message_fault(&self, id: MessageId, fault: MessageFault) -> Result<(), CommandError> {
        let is_held = self.find_held(id).is_some();
        ensure(!is_held || fault != MessageFault::Hold, CommandError::AlreadyHeld)?;
        let in_flight = self.find_in_flight(id);
        ensure(is_held || in_flight.is_some(), CommandError::NoSuchMessage)?;
        ensure(fault != MessageFault::Delay(SimDuration::ZERO), CommandError::ZeroDelay)?;
        if let Some(message) = in_flight.or_else(|| self.held_messages().find(|message| message.id == id)) {
            // Requests, answers, votes and probes each stand for themselves: others may overtake them.
            let header = message.body.header();
            ensure(!header.is_on_replication_channel(), CommandError::PartOfStream)?;
            ensure(header.channel.is_none() || fault != MessageFault::Duplicate, CommandError::NoDuplicates)?;
        }
        // Other messages have overtaken a held one already, so the link's order does not matter.
        let Some(message) = in_flight else { return Ok(()) };
        let keeps_order = self.network.profile(message.from, message.to).order == DeliveryOrder::Fifo;
        let may_reorder = !matches!(fault, MessageFault::Drop | MessageFault::Duplicate);
        ensure(!(keeps_order && may_reorder), CommandError::FifoLink)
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
            self.send_duplicate(&message, (due.max(now), message.lost));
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
            Some(at) => self.schedule_arrival(at, message),
            None => self.held_messages.push(HeldMessage { since: held.unwrap_or(now), due, message }),
        }
        self.record(EventKind::MessageFault { message: id, from: ends.0, to: ends.1, fault });
    }
}
