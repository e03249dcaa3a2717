//! The events of a run. Replicas report some of them and the simulation adds the others. Each is
//! recorded as a fact.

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

/// Something that happened during a run.
// An explicit tag is faster to test than a niche. It fixes the order of the fields, which are
// arranged to fit into 48 bytes.
#[derive(Debug, Clone, PartialEq)]
#[repr(u8)]
pub enum EventKind {
    /// A client submitted an operation.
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
    /// A coordinator did extra work, such as a read repair.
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
        /// The client operation that caused it, if the message names one.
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
    /// A replica's state of a key changed.
    Stored {
        node: NodeId,
        key: KeyId,
        write: WriteId,
        content: u64,
        over: Option<(WriteId, CausalOrder)>,
    },
    /// A replica received a version, but hides it until the version's dependencies have arrived.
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
    /// An operation went to another replica, because the first could not meet the client's session
    /// guarantee.
    Redirected {
        op: OperationId,
        from: NodeId,
        to: NodeId,
        guarantee: SessionGuarantee,
    },
    /// An operation waits until its replica can meet the client's session guarantee.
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
    /// A replica discarded a write that it had stored.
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
    /// A replica stored a hint: a write that it keeps for an unreachable replica.
    HintStored {
        holder: NodeId,
        target: NodeId,
        key: KeyId,
        write: WriteId,
        over: Option<(WriteId, CausalOrder)>,
    },
    /// The target of a hint acknowledged it.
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
    /// A partition ended.
    PartitionHealed { id: PartitionId, dropped: u64 },
    /// A node crashed, froze, recovered or changed its state in another way.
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
    /// The link lost the message at random.
    Lost,
    /// This partition dropped the message.
    Partition(PartitionId),
    /// The receiver was down.
    Down,
    /// The receiver is frozen, and its queue of waiting messages is full.
    InboxFull,
    /// The message waited at the frozen receiver for longer than the timeout.
    Expired,
}

impl EventKind {
    /// True if some replica's data has changed.
    pub fn changes_data(&self) -> bool {
        matches!(self, Self::Stored { .. } | Self::Discarded { .. })
    }
}
