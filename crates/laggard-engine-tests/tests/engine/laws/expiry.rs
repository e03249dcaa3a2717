//! Writes with a time to live, under the rules of Redis and with random faults and clocks.

use std::sync::Arc;

use laggard_run::{Timeline, check::AnomalyKind};
use laggard_sim::{
    ClientId, KeyId, NodeId, OperationOutcome, Seed, SimDuration,
    action::{CausalContext, ClientOperation, Command, KeyOperation},
    data::{KeyState, Value},
};
use laggard_testkit::{
    expect_at_least, for_draws,
    generate::{Dice, Move, node, play_move},
    sampled,
};
use proptest::prelude::*;

use super::retries::any_fault;

const PRESET: &str = "title: Tokens
cluster:
  replicas: [a, b, c]
  replication: {primary: {failover: {after: 1s}, durability: {snapshot: 1s}}}
network: {latency: {uniform: {min: 20ms, max: 300ms}}}
clients: [{name: ann}, {name: ben, at: b}, {name: cleo, at: c}]
keys: [one, two]";

/// What a random run may contain besides writes and reads at the primary.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Trouble {
    None,
    FaultsAndClocks,
}

/// Plays a random run. `on_read` gets the run, the replica and the result after each read that is
/// answered at once.
fn play(
    moves: &[Vec<u16>],
    trouble: Trouble,
    mut on_read: impl FnMut(&Timeline, NodeId, &KeyState),
) -> Timeline {
    let scenario = Arc::new(laggard_testkit::scenario(PRESET));
    let mut timeline = Timeline::new(Arc::clone(&scenario), Seed(moves.len() as u64));
    for (number, draws) in (1..).zip(moves) {
        let dice = &mut Dice::new(draws);
        let client = ClientId::at(dice.below(3));
        let key = KeyId::at(dice.below(2));
        let at = match trouble {
            Trouble::None => NodeId(0),
            Trouble::FaultsAndClocks => node(dice, &scenario),
        };
        let ask = |action| {
            Command::Submit(ClientOperation {
                node: Some(at),
                ..ClientOperation::new(client, key, action)
            })
        };
        let command = match (dice.below(10), trouble) {
            (0..3, _) => ask(KeyOperation::Write {
                value: Value::Number(number),
                context: CausalContext::Last,
                stamp: None,
                ttl: dice
                    .pick(&[None, Some(100), Some(700), Some(2_000)])
                    .map(SimDuration::millis),
            }),
            (3, Trouble::FaultsAndClocks) => any_fault(dice, &scenario),
            (4, Trouble::FaultsAndClocks) => Command::Skew {
                node: at,
                offset: dice.pick(&[-1_000_000_000, 0, 1_000_000_000]),
            },
            _ => ask(KeyOperation::Read),
        };
        let op = timeline.simulation().next_op();
        // A refused fault changes nothing.
        play_move(&mut timeline, &Move::Apply(command));
        let answer = timeline
            .history()
            .operation(op)
            .and_then(|operation| operation.answer.as_ref());
        if let Some(OperationOutcome::Found(found)) = answer {
            on_read(&timeline, at, found);
        }
        let pause = SimDuration::millis(1 + dice.below(500) as u64);
        play_move(&mut timeline, &Move::Advance(pause));
    }
    timeline
}

fn moves() -> impl Strategy<Value = Vec<Vec<u16>>> {
    prop::collection::vec(prop::collection::vec(any::<u16>(), 8), 20..=60)
}

#[test]
fn no_read_returns_a_value_after_its_deadline_and_none_hides_it_without_a_reason() {
    let mut hidden = 0;
    for_draws(sampled(150), &moves(), |moves| {
        play(&moves, Trouble::FaultsAndClocks, |timeline, node, found| {
            let simulation = timeline.simulation();
            let [version] = found.versions() else {
                return;
            };
            let now = simulation.position().time.as_nanos().cast_signed() + simulation.skew(node);
            let is_over = version.expires.is_some_and(|deadline| deadline.0 <= now);
            let is_deleted = simulation.held(node, version.key).is_expired();
            assert_eq!(found.shows_nothing(), is_over || is_deleted, "{version:?}");
            if is_over && !is_deleted {
                hidden += 1;
            }
        });
        Ok(())
    });
    expect_at_least(hidden, 50, "reads that hide an expired value");
}

#[test]
fn expiry_alone_causes_no_anomaly() {
    let mut expired = 0;
    for_draws(sampled(100), &moves(), |moves| {
        let timeline = play(&moves, Trouble::None, |_, _, found| {
            if found.is_expired() {
                expired += 1;
            }
        });
        // Two clients can lose an update with or without expiry.
        let anomalies = timeline.ledger().anomalies().iter();
        let anomalies: Vec<_> = anomalies
            .filter(|anomaly| anomaly.kind != AnomalyKind::LostUpdate)
            .collect();
        prop_assert!(anomalies.is_empty(), "{anomalies:?}");
        prop_assert_eq!(timeline.ledger().lost_writes(timeline.simulation()), 0);
        Ok(())
    });
    expect_at_least(expired, 100, "reads of an expired key");
}

#[test]
fn a_write_that_a_replica_still_holds_is_never_reported_as_lost() {
    for_draws(sampled(100), &moves(), |moves| {
        let timeline = play(&moves, Trouble::FaultsAndClocks, |_, _, _| {});
        let simulation = timeline.simulation();
        for anomaly in timeline.ledger().anomalies().iter() {
            if let (AnomalyKind::LostWrite, Some(write)) = (anomaly.kind, anomaly.write) {
                let mut states = simulation
                    .node_ids()
                    .map(|node| simulation.held(node, anomaly.key));
                prop_assert!(states.all(|held| !held.contains_id(write)), "{anomaly:?}");
            }
        }
        Ok(())
    });
}
