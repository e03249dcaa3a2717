//! Facts: the events of a run, in the past tense. The simulation writes them and never reads them.

use std::sync::Arc;

use crate::{
    action::{ConsistencyLevel, SharedOperation},
    base::{ClientId, KeyId, NodeId, OperationId, RunPosition},
    data::{KeyState, Version},
    protocol::{EventKind, OperationOutcome},
};

#[derive(Debug, Clone, PartialEq)]
pub struct Fact {
    pub at: RunPosition,
    pub kind: EventKind,
}

/// The fact [`EventKind::Asked`]. In a busy run most operations are *instant*: their replica answers in the same step. The ledger
/// and the history take the facts of those together.
#[derive(Debug, Clone, Copy)]
pub(crate) struct AskedOperation<'a> {
    pub(crate) at: RunPosition,
    pub(crate) op: OperationId,
    pub(crate) client: ClientId,
    pub(crate) node: NodeId,
    pub(crate) key: KeyId,
    pub(crate) level: ConsistencyLevel,
    pub(crate) required: u16,
    pub(crate) action: &'a SharedOperation,
}

impl<'a> AskedOperation<'a> {
    #[inline]
    pub(crate) fn of(fact: &'a Fact) -> Option<Self> {
        let EventKind::Asked { op, client, node, key, level, required, ref action } = fact.kind else {
            return None;
        };
        Some(Self { at: fact.at, op, client, node, key, level, required, action })
    }

    /// The step is a whole read, with this result.
    #[inline]
    pub(crate) fn instant_read(step: &'a [Fact]) -> Option<(Self, &'a KeyState)> {
        let [asked, Fact { kind: EventKind::Answered { op, outcome: OperationOutcome::Found(found) }, .. }] =
            step
        else {
            return None;
        };
        Some((Self::of(asked).filter(|it| it.op == *op && it.action.is_read())?, found))
    }

    /// The first four facts of the step are a whole write of this version. The third says that the replica has stored it.
    #[inline]
    pub(crate) fn instant_write(step: &'a [Fact]) -> Option<(Self, &'a Arc<Version>)> {
        use EventKind::{Accepted, Answered, Stored};
        let [asked, accepted, Fact { kind: Stored { .. }, .. }, answered, ..] = step else { return None };
        let (write, Accepted { op, node, version }) = (Self::of(asked)?, &accepted.kind) else { return None };
        let is_acknowledged = matches!(answered.kind,
            Answered { op, outcome: OperationOutcome::Written(id) } if (op, id) == (write.op, version.id));
        (is_acknowledged && (*op, *node) == (write.op, write.node)).then_some((write, version))
    }
}

/// A fact fills one line of the processor's cache.
const _: () = assert!(size_of::<Fact>() <= 64);
