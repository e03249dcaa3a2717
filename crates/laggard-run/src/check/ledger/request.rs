//! What the ledger notes about an operation when the operation begins.

use laggard_sim::{ClientId, KeyId, NodeId, OperationId, RunPosition, SimTime};

use super::client_history::PastLengths;

/// An operation, with the state of the ledger when it began.
#[derive(Debug, Clone, Copy)]
pub(super) struct OperationRequest {
    pub(super) op: OperationId,
    pub(super) client: ClientId,
    pub(super) node: NodeId,
    /// The replica that answers. It is `node` until that replica relays the answer of another.
    pub(super) source: NodeId,
    pub(super) key: KeyId,
    pub(super) position: RunPosition,
    pub(super) by_workload: bool,
    /// The index of its side of a partition.
    pub(super) side: Option<usize>,
    /// The acknowledged writes of its key.
    pub(super) acks: Acknowledgements,
    /// The lengths of its client's two pasts: the client's earlier writes and its earlier reads.
    pub(super) past_lengths: PastLengths,
}

/// The acknowledged writes of one key up to some instant.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Acknowledgements {
    pub(super) count: u64,
    /// When the last one was acknowledged.
    pub(super) last: Option<SimTime>,
}
