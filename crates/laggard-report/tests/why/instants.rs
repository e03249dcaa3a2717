//! A replay with a changed setting keeps a command's place among the events of its instant.

use std::sync::Arc;

use laggard_explain::fixes::FixOutcome;
use laggard_run::{CommandSource, Timeline, check::AnomalyKind};
use laggard_sim::{
    ClientId, KeyId, NodeId, Seed, SimDuration, SimTime,
    action::{ClientOperation, Command, KeyOperation, SessionGuarantee},
    data::Value,
};
use laggard_testkit::{UnlessHalted as _, scenario};

use crate::support::{tested, try_everything};

const TWO_FAR_REPLICAS: &str = "
title: A write reaches d and e at one instant
cluster: {replicas: [a, b, c, d, e], replication: {primary: {}}}
network:
  latency: 5ms
  links: [{between: [a, d], latency: 50ms}, {between: [a, e], latency: 50ms}]
clients: [{name: writer}, {name: reader}]
data: {x: 0}
";

const WRITER: ClientId = ClientId(0);
const READER: ClientId = ClientId(1);
const A: NodeId = NodeId(0);
const D: NodeId = NodeId(3);
const E: NodeId = NodeId(4);

fn submit(timeline: &mut Timeline, client: ClientId, node: NodeId, action: KeyOperation) {
    let operation = ClientOperation {
        node: Some(node),
        ..ClientOperation::new(client, KeyId(0), action)
    };
    timeline
        .apply(Command::Submit(operation), CommandSource::Program)
        .expect("a valid command");
}

/// A majority needs neither `d` nor `e`, so waiting for it only adds steps. It would look like a
/// fix if the reads came before both arrivals, or after both.
#[test]
fn reads_stay_between_two_arrivals_of_the_same_instant() {
    let mut timeline = Timeline::new(Arc::new(scenario(TWO_FAR_REPLICAS)), Seed(1));
    timeline
        .advance_to(SimTime::ZERO + SimDuration::millis(7))
        .unless_halted();
    let write = KeyOperation::write(Value::Number(1));
    submit(&mut timeline, WRITER, A, write);
    let arrival = timeline.position().time + SimDuration::millis(50);
    while timeline.simulation().held(D, KeyId(0)) != timeline.simulation().held(A, KeyId(0)) {
        assert!(timeline.step_within(arrival).unless_halted());
    }
    submit(&mut timeline, READER, D, KeyOperation::Read);
    submit(&mut timeline, READER, E, KeyOperation::Read);

    let kind = AnomalyKind::Broken(SessionGuarantee::MonotonicReads);
    let report = try_everything(kind, &mut timeline);
    assert_eq!(
        tested(&report, "acks=majority").outcome,
        FixOutcome::NoEffect
    );
}
