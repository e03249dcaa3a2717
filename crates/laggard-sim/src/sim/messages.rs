//! Sending and delivery. Loss is drawn when a message is sent and happens when it would arrive; partitions
//! and crashes are checked on arrival. The user can deliver, drop, duplicate, delay or hold a message on its
//! way.

use super::{
    DropReason, EventKind, NodeStatus, ScheduledEvent, Simulation,
    message::{HeldMessage, MessageSummary, NetworkMessage, SentMessage},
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
        let MessageHeader {
            kind,
            channel,
            attempt,
            own_cause,
            carries,
            op,
            asks,
        } = body.header();
        if let Some(question) = asks.filter(|_| self.tracks_knowledge) {
            self.nodes[from.index()].knowledge.record_request(question);
        }
        let physical = self.clock(from);
        self.nodes[from.index()]
            .replica
            .stamp_message(self.settings.clocks, physical);
        let label = MessageSummary { kind, carries, op };
        let sent = self.transmit(
            (from, to, channel),
            label,
            (own_cause.unwrap_or(cause), attempt),
            || body,
        );
        self.record_sent((from, to), label, sent);
    }

    /// Draws the fate of a message, and puts it on its way with the sender's last timestamp. The caller records that.
    #[expect(
        clippy::inline_always,
        reason = "the message is then built where it stays"
    )]
    #[inline(always)]
    pub(super) fn transmit(
        &mut self,
        (from, to, channel): (NodeId, NodeId, Option<u8>),
        label: MessageSummary,
        (cause, attempt): (u64, u32),
        body: impl FnOnce() -> ProtocolMessage,
    ) -> SentMessage {
        let name = MessageSeedKey {
            kind: label.kind as u64,
            cause,
            attempt: u64::from(attempt),
        };
        let DeliveryPlan {
            arrives,
            lost,
            duplicate,
        } = match channel {
            Some(channel) => {
                self.network
                    .plan_stream_delivery(self.seed, (from, to, channel), name, self.now)
            }
            None => self
                .network
                .plan_delivery(self.seed, from, to, name, self.now),
        };
        let sent = self.now;
        let stamp = self.nodes[from.index()].replica.last_timestamp();
        let message = move |id| NetworkMessage {
            id,
            from,
            to,
            sent,
            lost,
            cause,
            stamp,
            label,
            body: body(),
        };
        if let Some(copy) = duplicate {
            return self.schedule_with_copy(message(self.next_message), [copy, arrives]);
        }
        let id = self.next_message_id();
        self.schedule_arrival(arrives, || message(id));
        (id, arrives)
    }

    #[cold]
    fn schedule_with_copy(
        &mut self,
        message: NetworkMessage,
        [copy, original]: [SimTime; 2],
    ) -> SentMessage {
        self.send_again(
            NetworkMessage {
                lost: false,
                ..message.clone()
            },
            copy,
        );
        self.schedule_again(message, original)
    }

    /// Sends a message again, under the next id.
    pub(super) fn send_again(&mut self, message: NetworkMessage, arrives: SimTime) {
        let NetworkMessage {
            from, to, label, ..
        } = message;
        let sent = self.schedule_again(message, arrives);
        self.record_sent((from, to), label, sent);
    }

    fn schedule_again(&mut self, message: NetworkMessage, arrives: SimTime) -> SentMessage {
        let id = self.next_message_id();
        let sent = self.now;
        self.schedule_arrival(arrives, || NetworkMessage {
            id,
            sent,
            ..message
        });
        (id, arrives)
    }

    #[inline]
    fn next_message_id(&mut self) -> MessageId {
        let next = MessageId(self.next_message.0.wrapping_add(1));
        std::mem::replace(&mut self.next_message, next)
    }

    #[inline]
    pub(super) fn record_sent(
        &mut self,
        ends: (NodeId, NodeId),
        label: MessageSummary,
        sent: SentMessage,
    ) {
        self.record_with(|| label.sent(ends, sent));
    }

    pub(super) fn on_arrival(&mut self, message: &NetworkMessage) {
        if !self.stalled_connections.is_empty()
            && let Some(patience) = self.settings.protocol.connection_timeout()
            && let Some(next) =
                self.stalled_connections
                    .retry_time(message, (self.now, patience), &self.partitions)
        {
            return self.schedule_arrival(next, || message.clone());
        }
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
                let id = message.id;
                let to = message.to;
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
            self.send_again(
                NetworkMessage {
                    lost: false,
                    ..message.clone()
                },
                next,
            );
        }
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
        });
    }

    pub(super) fn deliver(&mut self, message: &NetworkMessage) {
        if self.tracks_knowledge {
            self.record_knowledge(message);
        }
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
        self.record_with(|| EventKind::Delivered {
            message: id,
            from,
            to,
            kind,
            carries,
            op,
        });
        #[cfg(feature = "testing")]
        if self.deliver_with_bug(message) {
            return;
        }
        if !self.is_idle_gossip(message) {
            self.run_replica(
                to,
                cause,
                ReplicaEvent::Message {
                    from,
                    body,
                    stamp: Some(stamp),
                },
            );
        }
    }

    pub(super) fn find_held(&self, id: MessageId) -> Option<usize> {
        self.held_messages
            .iter()
            .position(|held| held.message.id == id)
    }

    /// Removes a message: returns it, its arrival time, and since when the user holds it.
    fn take(&mut self, id: MessageId) -> Option<(NetworkMessage, SimTime, Option<SimTime>)> {
        if let Some(place) = self.find_held(id) {
            let HeldMessage {
                since,
                due,
                message,
            } = self.held_messages.remove(place);
            return Some((message, due, Some(since)));
        }
        let wanted = |event: &ScheduledEvent| matches!(event, ScheduledEvent::Arrival(message) if message.id == id);
        match self.queue.take(wanted)? {
            (arrives, ScheduledEvent::Arrival(message)) => Some((message, arrives, None)),
            _ => None,
        }
    }

    pub(super) fn apply_message_fault(&mut self, id: MessageId, fault: MessageFault) {
        let Some((mut message, due, held)) = self.take(id) else {
            return;
        };
        let now = self.now;
        let ends = (message.from, message.to);
        if fault == MessageFault::Duplicate {
            self.send_again(message.clone(), due.max(now));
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
            None => self.held_messages.push(HeldMessage {
                since: held.unwrap_or(now),
                due,
                message,
            }),
        }
        self.record(EventKind::MessageFault {
            message: id,
            from: ends.0,
            to: ends.1,
            fault,
        });
    }
}
