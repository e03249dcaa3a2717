//! Kinds of messages by name, and the questions that each protocol answers about its messages.

use crate::{
    base::{KeyId, OperationId, WriteId},
    data::{KeyState, Version},
};

/// A message of any protocol.
pub trait MessageInfo {
    fn as_info(&self) -> &(dyn MessageInfo + 'static)
    where
        Self: Sized + 'static,
    {
        self
    }

    fn header(&self) -> MessageHeader<'_>;

    /// True if the message travels on an open connection. The sender repeats it if a partition swallows it.
    fn is_streamed(&self) -> bool {
        false
    }

    /// True if the message certainly carries one version and no more.
    fn carries_single_version(&self) -> bool {
        false
    }

    /// True if the receiver is to store this write.
    fn carries_write(&self, _write: &Version) -> bool {
        false
    }
}

#[derive(Debug, Clone, Copy)]
pub struct MessageHeader<'a> {
    pub kind: MessageKind,
    /// The connection between two machines on which the message travels: 1 for writes, 2 for clients'
    /// requests and their answers, 3 for elections. A lost message delays only the later ones on its
    /// connection. `None`: no connection, no order.
    pub channel: Option<u8>,
    /// How often the same message was sent before. Part of its seed key.
    pub attempt: u32,
    /// The seed key of the message, where it is not that of the request or timer that caused it.
    pub own_cause: Option<u64>,
    /// The newest write on board, for the label of the message; `None` if it carries no data.
    pub carries: Option<WriteId>,
    /// The client's operation for which the message was sent, if the message names it.
    pub op: Option<OperationId>,
    /// If the answer will not repeat the key: the key, and the least that the receiver holds of it when it
    /// answers.
    pub asks: Option<(CorrelationId, KeyId, &'a KeyState)>,
}

impl MessageHeader<'_> {
    /// True on the connection for writes, whose receiver relies on their order.
    pub(crate) fn is_on_replication_channel(&self) -> bool {
        self.channel == Some(1)
    }

    pub(super) fn of(kind: MessageKind) -> Self {
        let channel = None;
        let attempt = 0;
        let own_cause = None;
        let carries = None;
        let op = None;
        let asks = None;
        Self {
            kind,
            channel,
            attempt,
            own_cause,
            carries,
            op,
            asks,
        }
    }

    pub(super) fn on_channel(channel: u8, kind: MessageKind) -> Self {
        Self {
            channel: Some(channel),
            ..Self::of(kind)
        }
    }
}

/// What a message reveals about its sender's data.
#[derive(Debug, Clone, Copy)]
pub enum MessageContents<'a> {
    Nothing,
    /// The sender holds this state of the key.
    OneKey(KeyId, &'a KeyState),
    /// The sender holds these states.
    ManyKeys(&'a [(KeyId, KeyState)]),
    /// The sender now holds the data that the request brought.
    Acknowledged(CorrelationId),
    /// The sender holds this state of the key that the request named.
    Reply(CorrelationId, &'a KeyState),
    /// The sender's state of the key that the request named has this digest.
    Digest(CorrelationId, u64),
}

/// Connects an answer with its request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum CorrelationId {
    /// The hint's seed key, and its key.
    Hint(u64, KeyId),
    Op(OperationId),
}

/// Each kind, its name on the screen, and its traffic. The order is part of every message's seed key: add new
/// kinds at the end.
macro_rules! message_kinds {
    ($($kind:ident $name:literal $traffic:ident,)*) => {
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum MessageKind { $($kind,)* }

        impl MessageKind {
            pub fn name(self) -> &'static str {
                match self { $(Self::$kind => $name,)* }
            }

            /// True for background traffic between replicas. The screen hides it as long as it brings no new data.
            pub fn is_gossip(self) -> bool {
                match self { $(Self::$kind => matches!(TrafficKind::$traffic, TrafficKind::Gossip),)* }
            }
        }
    };
}

enum TrafficKind {
    Work,
    Gossip,
}

message_kinds! {
    Write "write" Work,
    WriteAck "ack" Work,
    Read "read" Work,
    ReadReply "reply" Work,
    Sync "gossip" Gossip,
    SyncReply "gossip reply" Gossip,
    Hint "hint" Work,
    HintAck "hint ack" Work,
    Heartbeat "heartbeat" Gossip,
    Psync "resync?" Work,
    PartialResync "partial resync" Work,
    FullResync "full resync" Work,
    Stream "stream" Work,
    StreamAck "offset" Gossip,
    GetAck "offset?" Work,
    Ping "ping" Gossip,
    Reset "reset" Work,
    NotPrimary "not primary" Work,
    Forward "request" Work,
    ForwardReply "answer" Work,
    Probe "probe" Gossip,
    Report "report" Gossip,
    AskDown "down?" Gossip,
    Opinion "opinion" Gossip,
    RequestVote "vote?" Work,
    Vote "vote" Work,
    FailoverCommand "order" Work,
    Digest "digest" Work,
    Repair "repair" Work,
    RepairAck "repair ack" Work,
    RegionResync "since?" Work,
    RegionWrites "replicate" Work,
    RegionAck "taken" Gossip,
    RegionPing "alive" Gossip,
    GlobalOffset "everywhere" Gossip,
    ConfirmLeader "leader?" Work,
    LeaderConfirmed "leader" Work,
    Compare "compare" Gossip,
    Connect "connect" Gossip,
    Close "close" Gossip,
}
