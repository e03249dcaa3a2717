//! Background work of a leaderless cluster: hints and gossip.

use std::sync::Arc;

use laggard_sim::{
    ClientId, EventKind, KeyId, NodeId, Seed, SimDuration, Simulation,
    action::{ClientOperation, Command, KeyOperation},
    data::Value,
};
use laggard_testkit::{UnlessHalted as _, scenario};

use crate::scenarios::support::play_case;

#[test]
fn scenario_05_each_hint_is_delivered_once() {
    let report = play_case("leaderless/scenario_05-hint-is-delivered-at-the-replay");
    let facts = report.timeline.fact_log().facts();
    let deliveries = facts.filter(|fact| matches!(fact.kind, EventKind::HintDelivered { .. }));
    assert_eq!(deliveries.count(), 2);
}

/// Gossip messages between equal replicas are hidden. Such a message stays hidden even if a later
/// write would give its receiver something to reply.
#[test]
fn a_write_shows_two_messages_in_flight_regardless_of_gossip() {
    let yaml = "
title: Gossip and a write
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {anti_entropy: {every: 1s, style: push_pull}}}
network: {latency: 400ms}
data: {x: 0}
";
    let scenario = Arc::new(scenario(yaml));
    for tenth in 10..30 {
        let mut simulation = Simulation::new(Arc::clone(&scenario), Seed(1));
        simulation
            .advance_to(
                simulation.position().time + SimDuration::millis(100 * tenth),
                &mut Vec::new(),
            )
            .unless_halted();
        assert_eq!(simulation.messages().count(), 0);

        let write = Command::Submit(ClientOperation {
            node: Some(NodeId(0)),
            ..ClientOperation::new(ClientId(0), KeyId(0), KeyOperation::write(Value::Number(1)))
        });
        simulation
            .apply(&write, &mut Vec::new())
            .expect("the command is valid");
        assert_eq!(
            simulation.messages().count(),
            2,
            "after {tenth} tenths of a second"
        );
    }
}
