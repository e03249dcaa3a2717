//! Background work of a leaderless cluster: hints, tombstones, gossip and clean shutdowns.

use std::sync::Arc;

use laggard_sim::{
    ClientId, EventKind, KeyId, NodeId, Seed, SimDuration, Simulation,
    action::{ClientOperation, Command},
    data::Value,
};

use crate::{
    scenarios::support::{held_at, play, play_case, scenario, values},
    support::write_action,
};

#[test]
fn scenario_05_each_hint_is_delivered_once() {
    let report = play_case("leaderless/scenario_05-hint-is-delivered-at-the-replay");
    let facts = report.timeline.fact_log().facts();
    let deliveries = facts.filter(|fact| matches!(fact.kind, EventKind::HintDelivered { .. }));
    assert_eq!(deliveries.count(), 2);
}

// A replica that misses a delete for longer than `gc_grace` brings the value back, unless it is
// repaired first (`docs/rules.md#tombstones`).

#[test]
fn a_delete_that_is_repaired_within_the_grace_stays_done() {
    let report = play(
        "title: No zombie
cluster:
  replicas: [a, b, c]
  replication: {leaderless: {write: quorum, tombstones: {gc_grace: 10s, compact_every: 1s}}}
data: {x: 1}
script:
  - isolate: c
  - delete: {at: a, key: x}
  - pause: 3s
  - heal: all
  - repair: c
  - pause: 20s
  - read: {at: c, key: x}
    claim: {read: last, stale: false}
expect:
  - lost_writes: 0
  - converged
",
    );
    let simulation = report.timeline.simulation();
    for replica in ["a", "b", "c"] {
        assert!(
            held_at(simulation, replica, "x").is_empty(),
            "{:?}",
            values(held_at(simulation, replica, "x"))
        );
    }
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
        simulation.advance_to(
            simulation.position().time + SimDuration::millis(100 * tenth),
            &mut Vec::new(),
        );
        assert_eq!(simulation.messages().count(), 0);

        let write = Command::Submit(ClientOperation {
            client: ClientId(0),
            node: Some(NodeId(0)),
            key: KeyId(0),
            action: write_action(Value::Number(1)),
            level: None,
            wait: None,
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

/// A crash loses unsynced writes, and the other replicas notice the crash only after a timeout. A
/// clean shutdown syncs the disk and informs the other replicas.
#[test]
fn a_clean_shutdown_saves_what_a_crash_loses_and_the_others_know_at_once() {
    let run = |how: &str| {
        let report = play(&format!(
            "title: Down
cluster:
  replicas: [a, b, c]
  replication: {{leaderless: {{write: one, read: one, failure_detector: {{timeout: 5s}}, durability: {{snapshot: 1h}}}}}}
data: {{x: 1}}
script:
  - isolate: a
  - write: {{at: a, key: x, value: 2}}
  - heal: all
  - {how}: a
  - pause: 1s
"
        ));
        let simulation = report.timeline.simulation();
        let known = [1, 2].map(|by| simulation.believes_up(NodeId(by), NodeId(0)));
        (values(held_at(simulation, "a", "x")), known)
    };

    assert_eq!(run("stop"), (vec!["2".into()], [false, false]));
    assert_eq!(run("crash"), (vec!["1".into()], [true, true]));
}
