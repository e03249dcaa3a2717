//! The events of a run, in the past tense. Replicas report some of them; the simulation adds the others, and records each
//! as a fact.

use std::sync::Arc;

use super::{
    CoordinatorAction, Liveness, MessageKind, OperationOutcome,
    primary::{DiscardReason, ReplicationEvent},
};
use crate::{
    action::{
        Command, ConsistencyLevel, MessageFault, NodeFault, SessionGuarantee, SharedOperation,
    },
    base::{ClientId, KeyId, MessageId, NodeId, OperationId, PartitionId, SimTime, WriteId},
    data::{CausalOrder, Version},
};

// A plain tag is quicker to test. The fields keep their order then, and fit into 48 bytes.
#[derive(Debug, Clone, PartialEq)]
#[repr(u8)]
pub enum EventKind {
    /// A client submitted an operation; `required` replicas must answer.
    Asked {
        op: OperationId,
        client: ClientId,
        node: NodeId,
        key: KeyId,
        level: ConsistencyLevel,
        required: u16,
        action: SharedOperation,
    },
    /// The coordinator gave a write its version.
    Accepted {
        op: OperationId,
        node: NodeId,
        version: Arc<Version>,
    },
    /// A coordinator did more than ask and answer.
    CoordinatorActed {
        op: OperationId,
        node: NodeId,
        key: KeyId,
        effort: CoordinatorAction,
    },
    /// A message was sent.
    Sent {
        message: MessageId,
        from: NodeId,
        to: NodeId,
        kind: MessageKind,
        carries: Option<WriteId>,
        arrives: SimTime,
        /// The client operation that caused it, if the message names one.
        op: Option<OperationId>,
    },
    /// A message reached its receiver.
    Delivered {
        message: MessageId,
        from: NodeId,
        to: NodeId,
        kind: MessageKind,
        carries: Option<WriteId>,
        /// As in [`Self::Sent`].
        op: Option<OperationId>,
    },
    /// A message reached a frozen replica and waits there.
    Queued { message: MessageId, to: NodeId },
    /// A message will never arrive, or found no running replica.
    Dropped {
        message: MessageId,
        from: NodeId,
        to: NodeId,
        kind: MessageKind,
        carries: Option<WriteId>,
        reason: DropReason,
    },
    /// A replica's state of a key changed; `content` is its new digest, `over` is the version that was replaced, with the new one's
    /// relation to it.
    Stored {
        node: NodeId,
        key: KeyId,
        write: WriteId,
        content: u64,
        over: Option<(WriteId, CausalOrder)>,
    },
    /// A replica received a version, but hides it until the replica reflects its dependencies; `waits_for` is
    /// the first missing one.
    HeldBack {
        node: NodeId,
        key: KeyId,
        write: WriteId,
        waits_for: WriteId,
    },
    /// A replica received a version that lost to the one it holds.
    Rejected {
        node: NodeId,
        key: KeyId,
        write: WriteId,
        winner: WriteId,
        relation: CausalOrder,
    },
    /// A replica may not serve an operation by its client's `guarantee`, so the operation goes to another
    /// one.
    Redirected {
        op: OperationId,
        from: NodeId,
        to: NodeId,
        guarantee: SessionGuarantee,
    },
    /// As [`Self::Redirected`], but the operation waits until the replica may serve it.
    Deferred {
        op: OperationId,
        node: NodeId,
        guarantee: SessionGuarantee,
    },
    /// The replica of a sticky session was down, so the load balancer bound the session to another.
    SessionMoved {
        client: ClientId,
        from: NodeId,
        to: NodeId,
    },
    /// A replica gave up a write that it had. `content` is the digest of the key's state afterwards,
    /// `instead` the write that it now holds.
    Discarded {
        node: NodeId,
        key: KeyId,
        write: WriteId,
        why: DiscardReason,
        content: u64,
        instead: Option<WriteId>,
    },
    /// A member of a replica set changed, or its monitor noticed something.
    Replication {
        node: NodeId,
        news: ReplicationEvent,
    },
    /// An operation ended for its client.
    Answered {
        op: OperationId,
        outcome: OperationOutcome,
    },
    /// A replica keeps a write for an unreachable one; `over` is the write that it replaced there.
    HintStored {
        holder: NodeId,
        target: NodeId,
        key: KeyId,
        write: WriteId,
        over: Option<(WriteId, CausalOrder)>,
    },
    /// The target of a hint has it.
    HintDelivered {
        holder: NodeId,
        target: NodeId,
        key: KeyId,
        write: WriteId,
    },
    /// A replica changed its belief about another, rightly or wrongly.
    LivenessChanged {
        by: NodeId,
        about: NodeId,
        belief: Liveness,
    },
    /// A replica deleted a tombstone and holds nothing of the key.
    Purged {
        node: NodeId,
        key: KeyId,
        write: WriteId,
    },
    /// A replica threw away a hint that was too old to be safe.
    HintExpired {
        holder: NodeId,
        target: NodeId,
        key: KeyId,
        write: WriteId,
    },
    /// A partition began.
    PartitionStarted { id: PartitionId },
    /// A partition ended, after it had dropped `dropped` messages.
    PartitionHealed { id: PartitionId, dropped: u64 },
    /// `count`: see [`NodeFault::info`].
    NodeFault {
        node: NodeId,
        fault: NodeFault,
        count: u32,
    },
    /// The user delivered, dropped, duplicated, delayed or held a message.
    MessageFault {
        message: MessageId,
        from: NodeId,
        to: NodeId,
        fault: MessageFault,
    },
    /// The user changed a setting, a clock, the keys, the clients or the workload.
    ConfigChanged(Arc<Command>),
}

/// The reason why a message did not arrive.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DropReason {
    Lost,
    Partition(PartitionId),
    /// The receiver was down.
    Down,
    /// The receiver is frozen, and its queue of waiting messages is full.
    InboxFull,
    /// It waited at the frozen receiver for longer than the timeout.
    Expired,
}

impl EventKind {
    /// True if some replica's data has changed.
    pub fn changes_data(&self) -> bool {
        matches!(self, Self::Stored { .. } | Self::Discarded { .. })
    }
}
