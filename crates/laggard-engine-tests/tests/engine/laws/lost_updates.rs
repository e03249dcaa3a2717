//! Lost updates, compared with an application that really loses them.

use std::{collections::BTreeMap, sync::Arc};

use laggard_run::{Timeline, check::AnomalyKind};
use laggard_sim::{ClientId, KeyId, Seed, SimDuration, action::Command, data::Value};
use laggard_testkit::{
    expect_at_least, for_draws,
    generate::{Dice, Move, play_move, play_moves},
    runs,
};
use proptest::prelude::*;

/// Stores in which every acknowledged write replaces the one before it.
const STORES: [&str; 6] = [
    "system: postgres",
    "system: redis",
    "system: mongodb",
    "system: dynamodb",
    "cluster: {replication: {chain: {}}}",
    "cluster: {replication: {leaderless: {write: all}}}",
];
const CLIENTS: usize = 3;
const KEY: KeyId = KeyId(0);

fn start(store: &str, rest: &str) -> Timeline {
    let text = format!(
        "title: Updates\n{store}\nnetwork: {{latency: 5ms}}\n\
         clients: [{{name: ann}}, {{name: ben}}, {{name: cat}}]\ndata: {{x: 0}}\n{rest}"
    );
    let scenario = laggard_testkit::scenario(&text);
    Timeline::new(Arc::new(scenario), Seed(1))
}

fn perform(timeline: &mut Timeline, command: Command) {
    play_moves(
        timeline,
        &[
            Move::Apply(command),
            Move::Advance(SimDuration::millis(100)),
        ],
    );
}

fn lost_updates(timeline: &Timeline) -> u64 {
    timeline
        .ledger()
        .anomalies()
        .count_of(AnomalyKind::LostUpdate)
}

#[test]
fn an_update_is_lost_exactly_if_the_key_has_changed_since_its_read() {
    let moves = prop::collection::vec(prop::collection::vec(any::<u16>(), 2), 10..=30);
    let mut all_lost = 0;
    for store in STORES {
        for_draws(runs(3, 60), &moves, |moves| {
            let mut timeline = start(store, "");
            let mut current = 0;
            let mut last_reads = BTreeMap::new();
            let mut expected = 0;
            for draws in &moves {
                let mut dice = Dice::new(draws);
                let client = ClientId::at(dice.below(CLIENTS));
                if dice.below(2) == 0 {
                    perform(&mut timeline, Command::read(client, KEY));
                    last_reads.insert(client, current);
                    continue;
                }
                if last_reads
                    .remove(&client)
                    .is_some_and(|read| read != current)
                {
                    expected += 1;
                }
                current += 1;
                perform(
                    &mut timeline,
                    Command::write(client, KEY, Value::Number(current)),
                );
                prop_assert_eq!(lost_updates(&timeline), expected, "{}", store);
            }
            all_lost += expected;
            Ok(())
        });
    }
    expect_at_least(all_lost, 100, "lost updates");
}

#[test]
fn a_workload_loses_no_update() {
    for store in STORES {
        let mut timeline = start(store, "workload: {rate: 100/s, reads: 50%}");
        play_move(&mut timeline, &Move::Advance(SimDuration::secs(1)));
        assert!(timeline.ledger().tally.writes > 10, "{store}");
        assert_eq!(lost_updates(&timeline), 0, "{store}");
    }
}
