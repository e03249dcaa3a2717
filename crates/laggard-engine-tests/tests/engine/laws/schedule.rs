//! Helpers for writing a run by hand, and for reading its facts.

use std::{collections::BTreeMap, sync::Arc};

use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, NodeId, OperationId, OperationOutcome, Seed, SimDuration,
    Simulation,
    action::{
        ClientOperation, ClusterSettings, Command, ConsistencyLevel, KeyOperation,
        LeaderlessPolicy, NodeFault, Protocol, ReplicationFactor, RequiredResponses,
    },
    data::{KeyState, Value, Version},
    net::PartitionShape,
    scenario::Scenario,
};
use laggard_testkit::generate::{Move, Plan, run};

use crate::support::write_action;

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

/// Returns an operation of client 0 on key 0, with replica `at` as its coordinator.
pub(crate) fn submit(at: u16, action: KeyOperation, level: ConsistencyLevel) -> Command {
    Command::Submit(ClientOperation {
        client: ClientId(0),
        node: Some(NodeId(at)),
        key: KeyId(0),
        action,
        level: Some(level),
        wait: None,
    })
}

pub(crate) fn write(at: u16, value: &str, level: ConsistencyLevel) -> Command {
    submit(at, write_action(Value::text(value)), level)
}

pub(crate) fn read(at: u16, level: ConsistencyLevel) -> Command {
    submit(at, KeyOperation::Read, level)
}

pub(crate) fn plan_of(scenario: Scenario, moves: Vec<Move>) -> Plan {
    Plan {
        scenario,
        seed: Seed(5),
        moves,
    }
}

pub(crate) fn wait_ms(n: u64) -> Move {
    Move::Advance(SimDuration::millis(n))
}

pub(crate) fn leaderless_policy(scenario: &mut Scenario) -> &mut LeaderlessPolicy {
    let Protocol::Leaderless(rules) = &mut scenario.settings.protocol else {
        unreachable!("leaderless")
    };
    rules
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

/// Returns the nodes that are replicas of key 0, and those that are not.
pub(crate) fn owners(scenario: &Scenario) -> (Vec<u16>, Vec<u16>) {
    let simulation = Simulation::new(Arc::new(scenario.clone()), Seed(5));
    let owners: Vec<u16> = simulation.owners(KeyId(0)).map(|node| node.0).collect();
    let count = u16::try_from(scenario.replicas.len()).expect("a small number");
    let others = (0..count).filter(|node| !owners.contains(node)).collect();
    (owners, others)
}

pub(crate) fn crash(node: u16) -> Move {
    Move::Apply(Command::Fault(NodeFault::Crash, NodeId(node)))
}

pub(crate) fn restart(node: u16) -> Move {
    Move::Apply(Command::Fault(NodeFault::Restart, NodeId(node)))
}

pub(crate) fn isolate(node: u16) -> Move {
    Move::Apply(Command::Partition {
        name: None,
        shape: PartitionShape::Isolate(NodeId(node)),
    })
}

/// Removes the level from an operation, so that the cluster's default applies.
pub(crate) fn at_default_level(command: Command) -> Command {
    match command {
        Command::Submit(operation) => Command::Submit(ClientOperation {
            level: None,
            ..operation
        }),
        other => other,
    }
}

/// Returns two zones, east (0, 1, 2) and west (3, 4, 5), with a copy of every key on all six
/// replicas.
pub(crate) fn two_zones() -> Scenario {
    let mut scenario = Scenario::with_replicas(6);
    for (index, replica) in scenario.replicas.iter_mut().enumerate() {
        replica.zone = Some(if index < 3 { "east" } else { "west" }.into());
    }
    scenario
        .settings
        .set_copies(&ReplicationFactor::PerZone(vec![3, 3]));
    scenario
}
