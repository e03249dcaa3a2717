//! The reads and writes that the ledger follows in order to find lost updates.

use std::{collections::BTreeMap, sync::Arc};

use laggard_sim::{
    ClientId, KeyId, OperationId, RunPosition, WriteId,
    action::{CausalContext, KeyOperation},
    data::{KeyState, Version},
};

use super::request::OperationRequest;

/// The *updates* of a run, which are the writes that follow their client's own read of the key.
#[derive(Debug, Clone, Default)]
pub(super) struct Updates {
    /// The reads that are still the latest operation of their client on their key.
    pub(super) reads: BTreeMap<(ClientId, KeyId), BasisRead>,
    /// The read before each update that has no answer yet.
    pub(super) open: BTreeMap<OperationId, BasisRead>,
    /// The acknowledged updates that have replaced a write whose own client still waits.
    pub(super) undecided: Vec<AcknowledgedUpdate>,
}

/// The read from which a client may compute its next write.
#[derive(Debug, Clone)]
pub(super) struct BasisRead {
    pub(super) answered: RunPosition,
    pub(super) found: KeyState,
}

#[derive(Debug, Clone)]
pub(super) struct AcknowledgedUpdate {
    pub(super) request: OperationRequest,
    pub(super) read: BasisRead,
    pub(super) version: Arc<Version>,
    /// The writes that it has replaced unread, the newest first.
    pub(super) replaced: Vec<WriteId>,
}

impl Updates {
    /// The size of a clone, in units of about fifty bytes.
    pub(super) fn weight(&self) -> usize {
        self.reads.len() + self.open.len() + 4 * self.undecided.len()
    }

    /// Makes a write an update if it has no condition and directly follows its client's read.
    #[inline]
    pub(super) fn on_request(&mut self, request: &OperationRequest, action: &KeyOperation) {
        let KeyOperation::Write { context, .. } = action else {
            return;
        };
        let Some(read) = self.reads.remove(&(request.client, request.key)) else {
            return;
        };
        let is_plain = matches!(context, CausalContext::Last | CausalContext::Vector(_));
        if is_plain && !request.by_workload {
            self.open.insert(request.op, read);
        }
    }
}
