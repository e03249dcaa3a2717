//! Describes the messages in flight without the ids of messages, writes or operations, because
//! those differ between two runs.

use std::sync::Arc;

use crate::{
    base::{ClientId, MessageId, NodeId, SimTime},
    protocol::{MessageKind, ProtocolMessage},
    sim::{NetworkMessage, Simulation, clients::state::CommandSeedKey},
};

/// A message that is in flight or on hold.
#[derive(Debug, Clone)]
pub struct MessageDescription {
    /// Its id in this run.
    pub id: MessageId,
    /// The operation for which it was sent, if a command submitted that operation.
    pub operation: Option<SubmittedOperation>,
    /// Everything else that identifies it.
    pub signature: MessageSignature,
}

/// An operation that a command has submitted.
#[derive(Debug, Clone, Copy)]
pub struct SubmittedOperation {
    /// Its client.
    pub client: ClientId,
    /// The number of operations that commands have given to this client since then.
    pub later_operations: usize,
}

/// The link, the kind and the cause of a message. A duplicate has the signature of its original.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MessageSignature {
    from: NodeId,
    to: NodeId,
    kind: MessageKind,
    attempt: u32,
    cause: MessageCause,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum MessageCause {
    /// An operation of a command, with [`CommandSeedKey::retries`].
    Command { retries: u64 },
    /// A draw of the workload, a round or a term, by its seed key.
    SeedKey(u64),
    /// The seed key only counts the sender's messages, so it shifts as ids do.
    Unknown {
        sent: SimTime,
        text: Option<Arc<str>>,
    },
}

impl Simulation {
    /// Describes every message that is in flight or on hold, in no particular order.
    pub fn message_descriptions(&self) -> impl Iterator<Item = MessageDescription> {
        self.arrivals()
            .map(|(_, message)| message)
            .chain(self.held_messages())
            .map(|message| self.describe_message(message))
    }

    fn describe_message(&self, message: &NetworkMessage) -> MessageDescription {
        let header = message.body.header();
        // Hints and the messages of a chain carry the seed key of their operation themselves.
        let carries_key = matches!(header.kind, MessageKind::Hint | MessageKind::HintAck)
            || matches!(message.body, ProtocolMessage::Chain(_));
        let command = if header.own_cause.is_none() || carries_key {
            CommandSeedKey::decode(message.cause)
        } else {
            None
        };
        let sent = message.sent;
        let cause = match &message.body {
            ProtocolMessage::Program(body) => MessageCause::Unknown {
                sent,
                text: Some(Arc::clone(&body.content.text)),
            },
            ProtocolMessage::Sql(_) => MessageCause::Unknown { sent, text: None },
            ProtocolMessage::Leaderless(_)
            | ProtocolMessage::Primary(_)
            | ProtocolMessage::Chain(_)
            | ProtocolMessage::Heartbeat(_) => match command {
                Some(CommandSeedKey { retries, .. }) => MessageCause::Command { retries },
                None => MessageCause::SeedKey(message.cause),
            },
        };
        MessageDescription {
            id: message.id,
            operation: command.and_then(|key| self.submitted_operation(key)),
            signature: MessageSignature {
                from: message.from,
                to: message.to,
                kind: header.kind,
                attempt: header.attempt,
                cause,
            },
        }
    }

    fn submitted_operation(&self, key: CommandSeedKey) -> Option<SubmittedOperation> {
        let client = self.clients.get(key.client.index())?;
        Some(SubmittedOperation {
            client: key.client,
            later_operations: client.operations_after(key)?,
        })
    }
}
