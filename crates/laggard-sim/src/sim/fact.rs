//! Facts: the events of a run, in the past tense. The simulation writes them as records, and never reads them.
//!
//! ```text
//! record        its facts
//! Read          Asked, Answered
//! Write         Asked, Accepted, Stored, Answered      a Sent follows for each other replica
//! Copy          Delivered, Stored, Sent
//! Ack           Delivered
//! Fact          itself                                 all other steps
//! ```

use std::sync::Arc;

use crate::{
    action::{ConsistencyLevel, KeyOperation},
    base::{ClientId, KeyId, MessageId, NodeId, OperationId, RunPosition, SimTime, WriteId},
    data::{CausalOrder, KeyState, Version},
    protocol::{EventKind, MessageKind, OperationOutcome},
};

#[derive(Debug, Clone, PartialEq)]
pub struct Fact {
    pub at: RunPosition,
    pub kind: EventKind,
}

/// What a step writes. Each of the four most frequent steps needs one record for all its facts.
#[derive(Debug, Clone)]
pub enum StepRecord {
    Fact(Fact),
    /// A read at level ONE has found this state at once.
    Read(AskedOperation, KeyState),
    /// A write at level ONE has made this version, and is acknowledged at once.
    Write(AskedOperation, Arc<Version>, ReplacedWrite),
    Copy(StoredCopy),
    Ack(LateAck),
}

/// A client asks a replica.
#[derive(Debug, Clone, Copy)]
pub struct AskedOperation {
    pub at: RunPosition,
    pub op: OperationId,
    pub client: ClientId,
    pub node: NodeId,
    pub key: KeyId,
}

/// The write that a replica held before, and the relation of the new one to it.
pub type ReplacedWrite = Option<(WriteId, CausalOrder)>;

/// A write arrives at a replica and wins there by its stamp. The replica acknowledges it.
#[derive(Debug, Clone, Copy)]
pub struct StoredCopy {
    pub at: RunPosition,
    pub message: MessageId,
    pub from: NodeId,
    pub to: NodeId,
    pub op: OperationId,
    pub key: KeyId,
    pub write: WriteId,
    pub over: ReplacedWrite,
    pub ack: MessageId,
    pub ack_arrives: SimTime,
}

/// An acknowledgement arrives that its coordinator no longer waits for.
#[derive(Debug, Clone, Copy)]
pub struct LateAck {
    pub at: RunPosition,
    pub message: MessageId,
    pub from: NodeId,
    pub to: NodeId,
    pub op: OperationId,
}

/// A record fills one line of the processor's cache.
const _: () = assert!(size_of::<StepRecord>() <= 64);

impl StepRecord {
    /// The position right after its step.
    #[inline]
    pub fn at(&self) -> RunPosition {
        match *self {
            Self::Fact(Fact { at, .. })
            | Self::Read(AskedOperation { at, .. }, _)
            | Self::Write(AskedOperation { at, .. }, ..)
            | Self::Copy(StoredCopy { at, .. })
            | Self::Ack(LateAck { at, .. }) => at,
        }
    }

    /// Visits its facts in their order.
    #[inline]
    pub fn visit_facts(&self, mut visit: impl FnMut(&Fact)) {
        match self {
            Self::Fact(fact) => visit(fact),
            _ => self.make_facts(&mut |fact| visit(&fact)),
        }
    }

    /// Appends its facts.
    pub fn push_facts(&self, facts: &mut Vec<Fact>) {
        self.make_facts(&mut |fact| facts.push(fact));
    }

    #[expect(clippy::too_many_lines, reason = "one arm for each kind of record")]
    fn make_facts(&self, take: &mut dyn FnMut(Fact)) {
        use EventKind::{Accepted, Answered, Asked, Delivered, Sent, Stored};
        let asked = |&AskedOperation {
                         op,
                         client,
                         node,
                         key,
                         ..
                     }: &_,
                     action: KeyOperation| Asked {
            op,
            client,
            node,
            key,
            level: ConsistencyLevel::One,
            required: 1,
            action: action.into(),
        };
        let stored = |node, key, write, over| Stored {
            node,
            key,
            write,
            content: KeyState::digest_of_write(write),
            over,
        };
        let mut add = |kind| {
            take(Fact {
                at: self.at(),
                kind,
            });
        };
        match *self {
            Self::Fact(ref fact) => add(fact.kind.clone()),
            Self::Read(ref read, ref found) => {
                add(asked(read, KeyOperation::Read));
                add(Answered {
                    op: read.op,
                    outcome: OperationOutcome::Found(found.clone()),
                });
            }
            Self::Write(ref write @ AskedOperation { op, node, key, .. }, ref version, over) => {
                add(asked(write, KeyOperation::write(version.value.clone())));
                add(Accepted {
                    op,
                    node,
                    version: Arc::clone(version),
                });
                add(stored(node, key, version.id, over));
                add(Answered {
                    op,
                    outcome: OperationOutcome::Written(version.id),
                });
            }
            Self::Copy(StoredCopy {
                message,
                from,
                to,
                op,
                key,
                write,
                over,
                ack,
                ack_arrives: arrives,
                ..
            }) => {
                let op = Some(op);
                let kind = MessageKind::WriteAck;
                add(Delivered {
                    message,
                    from,
                    to,
                    kind: MessageKind::Write,
                    carries: Some(write),
                    op,
                });
                add(stored(to, key, write, over));
                add(Sent {
                    message: ack,
                    from: to,
                    to: from,
                    kind,
                    carries: None,
                    arrives,
                    op,
                });
            }
            Self::Ack(LateAck {
                message,
                from,
                to,
                op,
                ..
            }) => {
                add(Delivered {
                    message,
                    from,
                    to,
                    kind: MessageKind::WriteAck,
                    carries: None,
                    op: Some(op),
                });
            }
        }
    }
}
