//! The operations and the writes whose calls explain a failure.

use std::sync::Arc;

use laggard_run::{
    Timeline,
    check::{explain, run_history::RunOperation},
};
use laggard_sim::{
    KeyId, NodeId, OperationId, RunPosition, SimDuration, SimTime, WriteId,
    data::{KeyState, Version},
};

use crate::{
    answers::has_succeeded,
    conflicts::undecided_by_program,
    program_words::{writer, written},
    subject::DiagnosisSubject,
};

/// The search begins this long before the first operation, so that it sees a recent election.
const LEAD_TIME: SimDuration = SimDuration::secs(60);
/// Of a longer proof, only the latest operations are followed.
const MAX_OPERATIONS: usize = 6;

/// What a search for calls follows.
#[derive(Debug, Clone, PartialEq)]
pub struct CallQuestion {
    /// The operations whose answers matter.
    pub operations: Vec<OperationId>,
    /// The write that is lost, or that a replica should have shown or returned.
    pub missed: Option<WriteId>,
    /// The position of the failure.
    pub end: RunPosition,
    pub(super) start: SimTime,
    pub(super) node: NodeId,
    pub(super) key: KeyId,
    /// The operation that went wrong.
    pub(super) witness: Option<OperationId>,
    /// The write that was shown or returned instead.
    pub(super) rival: Option<WriteId>,
    /// What each of the operations wrote or returned, if anything.
    pub(super) values: Vec<(OperationId, Arc<Version>)>,
}

/// Where and when a checker has found a failure, and the operations and the write that it concerns.
pub(crate) struct FailureSite<'a> {
    pub(crate) position: RunPosition,
    pub(crate) node: NodeId,
    pub(crate) key: KeyId,
    pub(crate) witness: Option<OperationId>,
    pub(crate) missed: Option<WriteId>,
    pub(crate) proof: &'a [OperationId],
}

impl CallQuestion {
    /// Returns `None` if no program is the protocol, or if nothing is wrong with `subject`.
    pub fn about(run: &Timeline, subject: &DiagnosisSubject) -> Option<Self> {
        let simulation = run.simulation();
        simulation.settings().program()?;
        let of_replica = |node, key| {
            Some(FailureSite {
                position: run.position(),
                node,
                key,
                witness: None,
                missed: Some(missing_write(run, node, key)?),
                proof: &[],
            })
        };
        let site = match subject {
            DiagnosisSubject::Replica(node, key) => of_replica(*node, *key)?,
            DiagnosisSubject::Anomaly(anomaly) => FailureSite {
                position: anomaly.position,
                node: anomaly.node,
                key: anomaly.lagging_key(),
                witness: anomaly.op,
                missed: anomaly.dependency.map(|(_, write)| write).or(anomaly.write),
                proof: &[],
            },
            DiagnosisSubject::Violation(violation) => {
                let proof = &violation.operations;
                let reads = operations(run, proof).filter(|it| it.found().is_some());
                match reads.max_by_key(|read| read.returned) {
                    Some(read) => FailureSite {
                        position: read.returned?.position.max(violation.position),
                        node: *read.contacts.last()?,
                        key: read.key,
                        witness: Some(read.op),
                        missed: None,
                        proof,
                    },
                    None => simulation
                        .node_ids()
                        .find_map(|node| of_replica(node, violation.key))?,
                }
            }
            DiagnosisSubject::CacheEntry(..) => return None,
        };
        Self::of_site(run, &site)
    }

    /// Returns `None` if the run remembers no operation that the failure concerns.
    pub(crate) fn of_site(run: &Timeline, site: &FailureSite<'_>) -> Option<Self> {
        let &FailureSite {
            node,
            key,
            witness,
            proof,
            ..
        } = site;
        let proof = &proof[proof.len().saturating_sub(MAX_OPERATIONS)..];
        let found = witness.and_then(|op| run.history().operation(op)?.found());
        let shown = site.missed.map(|_| run.simulation().held(node, key));
        let rival = found.or(shown).and_then(KeyState::newest);
        let missed = site.missed.or_else(|| {
            let others =
                operations(run, proof).filter(|it| it.key == key && Some(it.op) != witness);
            let values =
                others.filter_map(|it| Some((has_succeeded(it), it.returned, value_of(it)?.id)));
            let (.., latest) = values.filter(|(.., write)| Some(*write) != rival).max()?;
            Some(latest)
        });

        let writers = missed
            .into_iter()
            .chain(rival)
            .filter_map(|write| writer(run, write));
        let mut ids: Vec<_> = writers.map(|it| it.op).chain(witness).collect();
        ids.extend(proof);
        ids.sort();
        ids.dedup();
        let first = operations(run, &ids).map(|it| it.invoked.time()).min()?;
        Some(Self {
            missed,
            end: site.position,
            start: SimTime::ZERO + first.since(first.min(SimTime::ZERO + LEAD_TIME)),
            node,
            key,
            witness,
            rival,
            values: operations(run, &ids)
                .filter_map(|it| Some((it.op, Arc::clone(value_of(it)?))))
                .collect(),
            operations: ids,
        })
    }

    /// Returns the write that `op` made or returned.
    pub(super) fn write_of(&self, op: OperationId) -> Option<WriteId> {
        let (_, version) = self.values.iter().find(|(other, _)| *other == op)?;
        Some(version.id)
    }

    pub(super) fn version(&self, write: WriteId) -> Option<&Version> {
        let mut versions = self.values.iter().map(|(_, version)| &**version);
        versions.find(|version| version.id == write)
    }
}

fn operations<'a>(
    run: &'a Timeline,
    ids: &'a [OperationId],
) -> impl Iterator<Item = &'a RunOperation> {
    ids.iter().filter_map(|op| run.history().operation(*op))
}

fn value_of(operation: &RunOperation) -> Option<&Arc<Version>> {
    written(operation).or_else(|| operation.found()?.versions().first())
}

/// Returns a write that makes `node` stale, or one that another replica has chosen instead.
fn missing_write(run: &Timeline, node: NodeId, key: KeyId) -> Option<WriteId> {
    let simulation = run.simulation();
    if let Some(staleness) = explain(node, key, simulation, run.ledger()).staleness {
        return staleness.missing.last().copied();
    }
    let conflict = undecided_by_program(simulation, node, key)?;
    simulation.held(conflict.with, key).newest()
}
