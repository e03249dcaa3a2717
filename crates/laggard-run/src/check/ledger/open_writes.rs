//! Follows each write of a key until it has a time to consistency, or has disappeared. The terms
//! are defined in [`consistency`](super::consistency).

use std::{iter, sync::Arc};

use laggard_sim::{
    NodeId, NodeSet, OperationId, RunPosition, SimTime, Simulation, WriteId,
    data::{Version, VersionVector},
};

use super::write_record::WriteRequest;

/// The most writes of one key that are followed at a time.
const MAX_WRITES: usize = 512;

/// A write that has not been on all replicas of its key so far.
#[derive(Debug, Clone)]
pub(super) struct OpenWrite {
    pub(super) version: Arc<Version>,
    pub(super) op: OperationId,
    pub(super) accepted: RunPosition,
    pub(super) request: Option<WriteRequest>,
    /// Its rank among the acknowledged writes of the key.
    pub(super) rank: Option<u64>,
    /// The nodes that have it, or a write that supersedes it.
    pub(super) holders: NodeSet,
    /// False from the moment when some node has it and no owner awaits it.
    pub(super) may_lag: bool,
}

impl OpenWrite {
    /// Returns true if `node` lags behind this write. A node that holds the winner of their conflict
    /// does not, unless a partition keeps it from all that have the write.
    fn is_awaited_by(&self, node: NodeId, simulation: &Simulation) -> bool {
        if self.holders.contains(node) {
            return false;
        }
        let key = self.version.key;
        let rule = simulation.settings().conflict_resolution(key);
        let partitions = simulation.partitions();
        let mut holders = simulation
            .node_ids()
            .filter(|holder| self.holders.contains(*holder));
        !simulation.held(node, key).reflects(&self.version, rule)
            || (!partitions.active().is_empty()
                && holders.all(|holder| partitions.blocks(holder, node)))
    }
}

/// The writes of one key that have no time to consistency.
#[derive(Debug, Clone, Default)]
pub(super) struct OpenWrites {
    /// The oldest is first. A write that has disappeared stays until the key is written again.
    pub(super) writes: Vec<OpenWrite>,
    /// The number of writes that have disappeared, and have left `writes`.
    pub(super) disappeared: u64,
    /// The number of writes that were given up because of [`MAX_WRITES`].
    pub(super) untracked: u64,
    /// When the oldest of `writes` was accepted that some node has and some owner awaits.
    pub(super) lagging_since: Option<SimTime>,
}

impl OpenWrites {
    pub(super) fn push(&mut self, write: OpenWrite) {
        if self.writes.len() == MAX_WRITES {
            // The oldest writes give the longest times, and the newest supersede the others.
            self.writes.remove(MAX_WRITES / 2);
            self.untracked += 1;
        }
        self.writes.push(write);
    }

    /// Brings `lagging_since` up to date. Returns its old value if that has changed.
    pub(super) fn update_lag(
        &mut self,
        owners: &[NodeId],
        simulation: &Simulation,
    ) -> Option<SimTime> {
        let mut since = None;
        for write in &mut self.writes {
            if !write.may_lag || write.holders.is_empty() {
                continue;
            }
            write.may_lag = owners
                .iter()
                .any(|node| write.is_awaited_by(*node, simulation));
            if write.may_lag {
                since = Some(write.accepted.time);
                break;
            }
        }
        if since == self.lagging_since {
            return None;
        }
        std::mem::replace(&mut self.lagging_since, since)
    }

    pub(super) fn acknowledge(&mut self, id: WriteId, rank: u64) {
        if let Some(write) = self.writes.iter_mut().rfind(|write| write.version.id == id) {
            write.rank = Some(rank);
        }
    }

    /// Removes the writes that all `owners` have, and returns each with the time of its acceptance.
    pub(super) fn take_complete(
        &mut self,
        owners: &[NodeId],
    ) -> impl Iterator<Item = (WriteId, SimTime)> {
        self.writes
            .extract_if(.., |write| {
                owners.iter().all(|node| write.holders.contains(*node))
            })
            .map(|write| (write.version.id, write.accepted.time))
    }
}

/// A summary of some writes, which tells whether one of them supersedes an earlier write.
pub(super) struct Successors {
    contexts: VersionVector,
    /// The latest request of each writer. The first is apart, so that one writer needs no allocation.
    first_request: Option<WriteRequest>,
    other_requests: Vec<WriteRequest>,
}

impl Successors {
    pub(super) const NONE: Self = Self {
        contexts: VersionVector::EMPTY,
        first_request: None,
        other_requests: Vec::new(),
    };

    pub(super) fn add(&mut self, write: &OpenWrite) {
        self.contexts.join(&write.version.context);
        let Some(request) = write.request else { return };
        let first = self.first_request.get_or_insert(request);
        match iter::once(first)
            .chain(&mut self.other_requests)
            .find(|known| known.has_writer_of(&request))
        {
            Some(known) => known.acks = known.acks.max(request.acks),
            None => self.other_requests.push(request),
        }
    }

    pub(super) fn supersede(&self, write: &OpenWrite) -> bool {
        if self.contexts.covers(write.version.dot) {
            return true;
        }
        let (Some(request), Some(rank)) = (&write.request, write.rank) else {
            return false;
        };
        self.first_request
            .iter()
            .chain(&self.other_requests)
            .any(|later| later.has_writer_of(request) && rank <= later.acks)
    }
}
