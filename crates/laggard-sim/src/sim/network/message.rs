//! A message in flight, and one that the user holds back.

use std::sync::Arc;

use crate::{
    base::{MessageId, NodeId, OperationId, SimTime, WriteId},
    data::{Timestamp, Version},
    net::MessageSeedKey,
    protocol::{MessageKind, ProtocolMessage, program::MessageContent},
};

#[derive(Debug, Clone)]
pub(crate) struct NetworkMessage {
    pub(crate) id: MessageId,
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(in crate::sim) sent: SimTime,
    pub(crate) lost: bool,
    /// The operation or round that caused the message. It identifies the message in its random
    /// draws.
    pub(in crate::sim) cause: u64,
    /// The sender's last timestamp.
    pub(in crate::sim) stamp: Timestamp,
    pub(in crate::sim) label: MessageSummary,
    /// The size of the list in `body`, in whole kilobytes.
    pub(in crate::sim) kilobytes: u16,
    pub(crate) body: ProtocolMessage,
}

/// The part of a message that facts show.
#[derive(Debug, Clone, Copy)]
pub(in crate::sim) struct MessageSummary {
    pub(in crate::sim) kind: MessageKind,
    pub(in crate::sim) carries: Option<WriteId>,
    /// The client operation that caused it, if the message names one.
    pub(in crate::sim) op: Option<OperationId>,
}

impl NetworkMessage {
    /// Returns the content of a program's message.
    #[inline]
    pub(in crate::sim) fn content(&self) -> Option<Arc<MessageContent>> {
        if let ProtocolMessage::Program(body) = &self.body {
            Some(Arc::clone(&body.content))
        } else {
            None
        }
    }

    /// Returns true if the receiver is to store this write.
    pub(crate) fn carries_write(&self, write: &Version) -> bool {
        self.label.carries.is_some_and(|newest| newest >= write.id)
            && self.body.carries_write(write)
    }

    /// Returns the key that, together with the link, identifies the message in its random draws.
    pub(in crate::sim) fn seed_key(&self) -> MessageSeedKey {
        let Self {
            label, cause, body, ..
        } = self;
        MessageSeedKey {
            kind: label.kind.seed_key(),
            cause: *cause,
            attempt: u64::from(body.header().attempt),
        }
    }
}

/// A message that the user holds back.
#[derive(Debug, Clone)]
pub(in crate::sim) struct HeldMessage {
    pub(in crate::sim) since: SimTime,
    /// The time at which it would have arrived.
    pub(in crate::sim) due: SimTime,
    pub(in crate::sim) message: NetworkMessage,
}
