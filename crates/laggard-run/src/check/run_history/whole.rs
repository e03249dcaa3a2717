//! A run as its clients saw it, with the findings on each operation: stale, refused, lost, or
//! a broken guarantee. Everything here was judged by the ledger and its log of anomalies; this only puts it together by
//! operation.

use std::{collections::BTreeMap, sync::Arc};

use laggard_history::HistoryOutcome;
use laggard_sim::{
    ChunkedList, ClientId, KeyId, NodeId, OperationId, OperationOutcome, PartitionId, RunPosition,
    WriteId,
    action::{
        Command, ConsistencyLevel, KeyOperation, NodeFault, SessionGuarantee, SharedOperation,
    },
    data::Version,
    net::PartitionShape,
};

use super::nodes::Nodes;
use crate::check::{Anomalies, Anomaly, AnomalyKind, Staleness};

/// A place on the axis of a history. Several things share a step: `order` counts invocations, returns and faults from
/// 0, in the order of their facts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Point {
    pub order: u64,
    pub at: RunPosition,
}

/// One operation of a client, from its invocation to its outcome.
#[derive(Debug, Clone, PartialEq)]
pub struct RunOperation {
    pub op: OperationId,
    pub client: ClientId,
    pub key: KeyId,
    pub act: SharedOperation,
    pub level: ConsistencyLevel,
    /// How many replicas had to answer.
    pub required: u16,
    pub invoked: Point,
    /// `None`: its client was still waiting when the run ended.
    pub returned: Option<Point>,
    /// What its client was told.
    pub answer: Option<OperationOutcome>,
    /// The replica that its client asked first, and those that it was redirected to, in order.
    pub contacts: Nodes,
    /// The coordinator; `None` if it is unknown, as for a primary's read.
    pub coordinator: Option<NodeId>,
    /// Replicas that were asked to read or to take the write, the coordinator included where it is one. Under a
    /// primary only the coordinator is told of.
    pub asked: Nodes,
    /// Those of them that had answered the coordinator when the client had its answer.
    pub answered: Nodes,
    /// What a write became, even if that was after its client had given up.
    pub accepted: Option<Accepted>,
    /// How far behind what a read returned was.
    pub staleness: Option<Arc<Staleness>>,
}

/// A write with its version.
#[derive(Debug, Clone, PartialEq)]
pub struct Accepted {
    pub at: RunPosition,
    pub version: Arc<Version>,
}

/// Something that befell the cluster.
#[derive(Debug, Clone, PartialEq)]
pub struct Fault {
    pub at: Point,
    pub kind: FaultKind,
}

#[derive(Debug, Clone, PartialEq)]
pub enum FaultKind {
    /// Some replicas can no longer reach others.
    Partition {
        id: PartitionId,
        name: Option<Arc<str>>,
        shape: PartitionShape,
    },
    /// They can again; `killed` messages had died of it.
    Healed { id: PartitionId, killed: u64 },
    /// A fault of a replica; `count` as in `EventKind::NodeFault`.
    Node {
        node: NodeId,
        fault: NodeFault,
        count: u32,
    },
    /// A knob, a clock, a link, a client's rules, the workload.
    Turned(Arc<Command>),
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct RunHistory {
    /// By invocation; what it has forgotten, [`ChunkedList::forgotten`] counts.
    pub operations: ChunkedList<RunOperation>,
    pub faults: ChunkedList<Fault>,
    /// Grows with every change: a history with the same number of the same run is the same.
    pub revision: u64,
}

impl RunHistory {
    /// The operation of that name, while it is kept.
    pub fn operation(&self, op: OperationId) -> Option<&RunOperation> {
        self.operations.get(self.place_of(op)?)
    }

    /// Operations are numbered one after the other: mostly a name tells the place, counted from the newest.
    pub(super) fn place_of(&self, op: OperationId) -> Option<usize> {
        let younger = self.operations.last()?.op.0.checked_sub(op.0)? as usize;
        let is_there = |place: usize| {
            self.operations
                .get(place)
                .is_some_and(|operation| operation.op == op)
        };
        let guess = self.operations.len().checked_sub(younger + 1);
        if guess.is_some_and(is_there) {
            return guess;
        }
        Some(
            self.operations
                .partition_point(|operation| operation.op < op),
        )
        .filter(|place| is_there(*place))
    }
}

impl RunOperation {
    /// `Fail` if certainly nothing was done, `Unknown` if that is uncertain: no answer in time, the coordinator
    /// crashed, or the run ended first.
    pub fn outcome(&self) -> HistoryOutcome {
        match &self.answer {
            Some(answer) if answer.is_ok() => HistoryOutcome::Ok,
            Some(answer) if answer.is_refusal() => HistoryOutcome::Fail,
            Some(_) | None => HistoryOutcome::Unknown,
        }
    }

    /// The writes that it is about: its own, or those that a read returned.
    pub fn versions(&self) -> &[Arc<Version>] {
        match (&self.answer, &self.accepted) {
            (Some(OperationOutcome::Found(held)), _) => held.versions(),
            (_, Some(accepted)) => std::slice::from_ref(&accepted.version),
            (_, None) => &[],
        }
    }

    pub fn write(&self) -> Option<WriteId> {
        self.accepted.as_ref().map(|accepted| accepted.version.id)
    }
}

/// How an operation stands at the moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Standing<'a> {
    /// Its client still waits.
    Waiting,
    /// A read that missed nothing that was acknowledged before it began.
    Fresh,
    Stale(&'a Staleness),
    /// A write that was done.
    Acknowledged,
    /// It did not happen.
    Refused,
    /// It may have happened, may still happen, or never.
    Unknown,
}

impl RunOperation {
    pub fn standing(&self) -> Standing<'_> {
        if self.answer.is_none() {
            return Standing::Waiting;
        }
        match (self.outcome(), &*self.act, &self.staleness) {
            (HistoryOutcome::Fail, ..) => Standing::Refused,
            (HistoryOutcome::Unknown, ..) => Standing::Unknown,
            (HistoryOutcome::Ok, _, Some(staleness)) => Standing::Stale(staleness),
            (HistoryOutcome::Ok, KeyOperation::Read, None) => Standing::Fresh,
            (HistoryOutcome::Ok, _, None) => Standing::Acknowledged,
        }
    }
}

/// The anomalies of each operation, oldest first.
#[derive(Debug, Clone, Default)]
pub struct Wrongs(BTreeMap<OperationId, Vec<Arc<Anomaly>>>);

impl Wrongs {
    /// A lost write belongs to its own operation; other anomalies without an operation belong to none.
    pub fn of(history: &RunHistory, log: &Anomalies) -> Self {
        let lost = |anomaly: &Anomaly| anomaly.kind == AnomalyKind::LostWrite;
        let mut writes: BTreeMap<WriteId, OperationId> = BTreeMap::new();
        if log.iter().any(|anomaly| lost(anomaly)) {
            writes = history
                .operations
                .iter()
                .filter_map(|one| Some((one.write()?, one.op)))
                .collect();
        }
        let mut wrongs: BTreeMap<OperationId, Vec<Arc<Anomaly>>> = BTreeMap::new();
        for anomaly in log.iter() {
            let op = if lost(anomaly) {
                anomaly.write.and_then(|write| writes.get(&write).copied())
            } else {
                anomaly.op
            };
            if let Some(op) = op {
                wrongs.entry(op).or_default().push(Arc::clone(anomaly));
            }
        }
        Self(wrongs)
    }

    pub fn by(&self, op: OperationId) -> &[Arc<Anomaly>] {
        self.0.get(&op).map_or(&[], Vec::as_slice)
    }

    /// Whether an acknowledged write of its was lost.
    pub fn lost(&self, op: OperationId) -> bool {
        self.by(op)
            .iter()
            .any(|anomaly| anomaly.kind == AnomalyKind::LostWrite)
    }

    /// The promises that it broke, in their order.
    pub fn broken(&self, op: OperationId) -> impl Iterator<Item = SessionGuarantee> {
        self.by(op).iter().filter_map(|anomaly| {
            if let AnomalyKind::Broken(guarantee) = anomaly.kind {
                Some(guarantee)
            } else {
                None
            }
        })
    }
}
