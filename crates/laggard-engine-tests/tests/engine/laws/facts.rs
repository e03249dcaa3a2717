//! Reads the operations of a run from its facts, without the help of the ledger.

use std::{collections::BTreeMap, sync::Arc};

use laggard_sim::{
    EventKind, Fact, KeyId, NodeId, OperationId, OperationOutcome,
    action::{ClusterSettings, ConsistencyLevel, RequiredResponses},
    data::{KeyState, Version},
};
use laggard_testkit::generate::{Plan, run};

/// One operation, reconstructed from the facts. Its times are step numbers.
#[derive(Debug, Clone)]
pub(crate) struct Operation {
    pub(crate) key: KeyId,
    pub(crate) block_for: RequiredResponses,
    pub(crate) asked: u64,
    /// The step in which the write got its timestamp. This is later than `asked` if it was
    /// forwarded.
    pub(crate) stamped: u64,
    pub(crate) answered: Option<u64>,
    pub(crate) version: Option<Arc<Version>>,
    pub(crate) found: Option<KeyState>,
}

/// Returns the operations of a run, with quorum sizes for N = 3.
pub(crate) fn operations(facts: &[Fact]) -> BTreeMap<OperationId, Operation> {
    operations_of(facts, |level, _| {
        ClusterSettings::plain(3).block_for(level, None)
    })
}

/// Returns the operations of a run. `block_for` computes the responses that a level needs at a
/// coordinator.
pub(crate) fn operations_of(
    facts: &[Fact],
    block_for: impl Fn(ConsistencyLevel, NodeId) -> RequiredResponses,
) -> BTreeMap<OperationId, Operation> {
    let mut operations = BTreeMap::new();
    for Fact { position, kind } in facts {
        match kind {
            EventKind::Asked {
                op,
                key,
                level,
                node,
                ..
            } => {
                let block_for = block_for(*level, *node);
                let asked = position.step;
                let operation = Operation {
                    key: *key,
                    block_for,
                    asked,
                    stamped: asked,
                    answered: None,
                    version: None,
                    found: None,
                };
                operations.insert(*op, operation);
            }
            EventKind::Accepted { op, version, .. } => {
                let operation = operations.get_mut(op).expect("asked before");
                operation.version = Some(Arc::clone(version));
                operation.stamped = position.step;
            }
            EventKind::Answered {
                op,
                outcome: OperationOutcome::Written(_),
            } => {
                operations.get_mut(op).expect("asked before").answered = Some(position.step);
            }
            EventKind::Answered {
                op,
                outcome: OperationOutcome::Found(held),
            } => {
                let operation = operations.get_mut(op).expect("asked before");
                operation.answered = Some(position.step);
                operation.found = Some(held.clone());
            }
            _ => {}
        }
    }
    operations
}

/// Plays the plan, and returns all its facts.
pub(crate) fn all_facts(plan: &Plan) -> Vec<Fact> {
    let mut facts = Vec::new();
    run(plan, |_, new| facts.extend_from_slice(new));
    facts
}

/// Returns the values of each successful read, in the order in which the reads began.
pub(crate) fn values_read(facts: &[Fact]) -> Vec<Vec<String>> {
    let values = |held: &KeyState| {
        held.versions()
            .iter()
            .map(|version| version.value.to_string())
            .collect()
    };
    operations(facts)
        .into_values()
        .filter_map(|operation| operation.found.as_ref().map(values))
        .collect()
}

/// Returns the outcomes of all operations, in the order of their answers.
pub(crate) fn outcomes(facts: &[Fact]) -> Vec<OperationOutcome> {
    let outcome = |fact: &Fact| match &fact.kind {
        EventKind::Answered { outcome, .. } => Some(outcome.clone()),
        _ => None,
    };
    facts.iter().filter_map(outcome).collect()
}
