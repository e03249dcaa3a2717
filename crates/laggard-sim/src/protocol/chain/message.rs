//! The messages between the replicas of a chain.

use std::sync::Arc;

use crate::protocol::message_info::{BYTES_OF_ENTRY, BYTES_OF_VERSION};
use crate::{
    base::{OperationId, WriteId},
    data::Version,
    protocol::{
        ClientRequest, MessageHeader, MessageInfo, MessageKind, OperationOutcome,
        message_info::channel,
    },
};

/// A message between two replicas of a chain.
#[derive(Debug, Clone)]
pub struct ChainMessage {
    /// The number of the sender's configuration. Data from another configuration is ignored.
    pub configuration: u64,
    /// The message's seed key, if it differs from the seed key of the request or timer that caused
    /// the message.
    pub own_cause: Option<u64>,
    pub body: ChainMessageBody,
}

#[derive(Debug, Clone)]
pub enum ChainMessageBody {
    /// A client's request, forwarded to the head or the tail.
    Forward(Arc<ClientRequest>),
    /// The answer for the client.
    ForwardReply {
        op: OperationId,
        answer: OperationOutcome,
    },
    /// Writes that travel down the chain. `first` is the number of the first one, counted from 1.
    Writes {
        first: u64,
        writes: Arc<[ChainWrite]>,
    },
    /// Tells the predecessor that the tail has all writes up to this number. A joining replica
    /// sends it to the tail to report its own progress.
    Acknowledge { writes: u64 },
    /// A replica outside the chain asks the tail for all data.
    RequestSnapshot,
    /// Tells the receiver to replace its data by `contents`, the state after this many writes.
    Snapshot {
        writes: u64,
        contents: Arc<[Arc<Version>]>,
    },
}

/// A write that travels down the chain, with the request that the tail answers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChainWrite {
    pub version: Arc<Version>,
    pub request: Arc<ClientRequest>,
    /// True if an earlier entry has brought the version. This one only leads to the answer.
    pub is_repeated: bool,
}

impl MessageInfo for ChainMessage {
    fn list_bytes(&self) -> usize {
        match &self.body {
            ChainMessageBody::Writes { writes, .. } => writes.len() * BYTES_OF_ENTRY,
            ChainMessageBody::Snapshot { contents, .. } => contents.len() * BYTES_OF_VERSION,
            _ => 0,
        }
    }

    fn forwarded_request(&self) -> Option<&ClientRequest> {
        match &self.body {
            ChainMessageBody::Forward(request) => Some(request),
            _ => None,
        }
    }

    fn header(&self) -> MessageHeader {
        let (channel, kind) = match self.body {
            ChainMessageBody::Forward(_) => (channel::REQUESTS, MessageKind::Forward),
            ChainMessageBody::ForwardReply { .. } => (channel::REQUESTS, MessageKind::ForwardReply),
            ChainMessageBody::Writes { .. } => (channel::REPLICATION, MessageKind::Write),
            ChainMessageBody::Acknowledge { .. } => (channel::REPLICATION, MessageKind::WriteAck),
            ChainMessageBody::RequestSnapshot => (channel::REPLICATION, MessageKind::Psync),
            ChainMessageBody::Snapshot { .. } => (channel::REPLICATION, MessageKind::FullResync),
        };
        let carries = match &self.body {
            ChainMessageBody::ForwardReply {
                answer: OperationOutcome::Found(held),
                ..
            } => held.newest(),
            _ => self.versions().map(|version| version.id).max(),
        };
        MessageHeader {
            own_cause: self.own_cause,
            carries,
            ..MessageHeader::on_channel(channel, kind)
        }
    }

    fn carries_single_version(&self) -> bool {
        self.versions().take(2).count() == 1
    }

    fn carries_write(&self, write: &Version) -> bool {
        self.versions().any(|version| version.id == write.id)
    }

    fn list_writes(&self, writes: &mut Vec<WriteId>) {
        writes.extend(self.versions().map(|version| version.id));
    }
}

impl ChainMessage {
    /// Returns the versions that the receiver would store.
    pub fn versions(&self) -> impl Iterator<Item = &Arc<Version>> {
        let (writes, contents): (&[ChainWrite], &[Arc<Version>]) = match &self.body {
            ChainMessageBody::Writes { writes, .. } => (writes, &[]),
            ChainMessageBody::Snapshot { contents, .. } => (&[], contents),
            _ => (&[], &[]),
        };
        writes.iter().map(|write| &write.version).chain(contents)
    }
}
