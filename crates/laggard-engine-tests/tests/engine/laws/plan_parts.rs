//! The scenarios and moves from which a law builds plans of its own.

use std::sync::Arc;

use laggard_sim::{
    ClientId, KeyId, NodeId, Seed, SimDuration, Simulation,
    action::{
        ClientOperation, Command, ConsistencyLevel, KeyOperation, LeaderlessPolicy, NodeFault,
        Protocol, ReplicationFactor,
    },
    data::Value,
    net::PartitionShape,
    scenario::Scenario,
};
use laggard_testkit::generate::{Move, Plan};

use crate::support::write_action;

/// Returns an operation of client 0 on key 0, with replica `at` as its coordinator.
pub(crate) fn submit(at: u16, action: KeyOperation, level: ConsistencyLevel) -> Command {
    Command::Submit(ClientOperation {
        node: Some(NodeId(at)),
        level: Some(level),
        ..ClientOperation::new(ClientId(0), KeyId(0), action)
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
