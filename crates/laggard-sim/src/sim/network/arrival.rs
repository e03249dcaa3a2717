//! Describes the message that arrives next, so that a search can decide whether to lose it.

use crate::{
    action::NodeStatus,
    base::{MessageId, NodeId, OperationId, SimTime, WriteId},
    protocol::MessageKind,
    sim::{Simulation, simulation::ScheduledEvent},
};

/// A message whose arrival is the next event.
#[derive(Debug, Clone, Copy)]
pub struct NextArrival {
    /// The message's id.
    pub id: MessageId,
    /// The time of the arrival.
    pub time: SimTime,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// What the message is for.
    pub kind: MessageKind,
    /// The newest write that it carries, if any.
    pub carries: Option<WriteId>,
    /// The operation for which it was sent, if any.
    pub op: Option<OperationId>,
    /// How often it was sent before.
    pub attempt: u32,
    /// True if it has data that its receiver lacks.
    pub brings_data: bool,
}

impl Simulation {
    /// Returns the message that arrives in the next step. Returns `None` if another event comes
    /// first, or if that message is dropped anyway.
    pub fn next_arrival(&self) -> Option<NextArrival> {
        let (time, ScheduledEvent::Arrival(message)) = self.queue.peek()? else {
            return None;
        };
        let is_dropped = message.lost
            || self.partitions.blocks(message.from, message.to)
            || self.status(message.to) == NodeStatus::Crashed;
        (!is_dropped).then(|| NextArrival {
            id: message.id,
            time,
            from: message.from,
            to: message.to,
            kind: message.label.kind,
            carries: message.label.carries,
            op: message.label.op,
            attempt: message.body.header().attempt,
            brings_data: self.carries_new_data(message),
        })
    }
}
