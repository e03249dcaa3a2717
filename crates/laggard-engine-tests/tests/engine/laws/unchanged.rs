//! A snapshot of every preset and of 100 random sessions. Each run has two digests: one of what was
//! simulated, and one of how it was judged.
//!
//! A refactoring must leave the snapshot unchanged. After an intended change, explain it in the
//! commit message and update the snapshot with
//! `INSTA_UPDATE=always cargo test --test engine laws::unchanged`.

use std::{fmt::Write as _, hash::Hasher, sync::Arc};

use fnv::FnvHasher;
use laggard_run::Timeline;
use laggard_testkit::{
    built_in,
    generate::{Protocols, plans, play_move},
};
use proptest::{
    strategy::Strategy,
    test_runner::{Config, RngSeed, TestRunner},
};

/// A 64-bit FNV-1a hash, which is the same on every machine and with every compiler.
struct Digest(FnvHasher);

impl Digest {
    fn new() -> Self {
        Self(FnvHasher::default())
    }

    fn add(&mut self, numbers: impl IntoIterator<Item = u64>) {
        for number in numbers {
            self.0.write(&number.to_le_bytes());
        }
    }
}

/// Adds the current state of a run to both digests. `simulated` gets the position, the counters and
/// the replicas' data. `judged` gets the staleness, the lost writes and the anomalies.
fn add_state(simulated: &mut Digest, judged: &mut Digest, timeline: &Timeline) {
    let simulation = timeline.simulation();
    let ledger = timeline.ledger();
    let position = timeline.position();
    let tally = ledger.tally;
    simulated.add([
        position.step,
        position.time.as_nanos(),
        tally.sent,
        tally.delivered,
        tally.lost,
        tally.partition,
    ]);
    simulated.add([
        tally.down,
        tally.reads,
        tally.writes,
        tally.refused,
        tally.timed_out,
    ]);
    for key in simulation.key_ids() {
        for node in simulation.node_ids() {
            simulated.add([simulation.held(node, key).digest()]);
            let behind = ledger.staleness(key, simulation.held(node, key), simulation);
            judged.add([behind.map_or(0, |staleness| staleness.versions)]);
        }
    }

    judged.add([
        tally.stale_reads,
        ledger.lost_writes(simulation),
        ledger.anomalies().count(),
    ]);
}

#[test]
fn presets_and_random_sessions_go_as_they_went_before() {
    let mut digests = String::new();
    let mut record = |name: &str, simulated: &Digest, judged: &Digest| {
        writeln!(
            digests,
            "{name:<22} {:016x} {:016x}",
            simulated.0.finish(),
            judged.0.finish()
        )
        .expect("a String");
    };

    for name in laggard_testkit::preset_names() {
        let scenario = Arc::new(built_in(name));
        let mut simulated = Digest::new();
        let mut judged = Digest::new();
        let report = laggard_explain::run(&scenario, scenario.seed, |timeline, fact| {
            simulated.add([
                fact.position.step,
                fact.position.time.as_nanos(),
                timeline.position().step,
            ]);
        });
        add_state(&mut simulated, &mut judged, &report.timeline);
        record(name, &simulated, &judged);
    }

    // These sessions are stored output, so `LAWS_SEED` does not change them.
    let mut runner = TestRunner::new(Config {
        rng_seed: RngSeed::Fixed(15),
        ..Config::default()
    });
    let sessions = plans(Protocols::Any, 0..=60);
    for number in 1..=100 {
        let plan = sessions.new_tree(&mut runner).expect("a plan").current();
        let mut timeline = plan.start();
        let mut simulated = Digest::new();
        let mut judged = Digest::new();
        for step in &plan.moves {
            play_move(&mut timeline, step);
            add_state(&mut simulated, &mut judged, &timeline);
        }

        record(&format!("session {number}"), &simulated, &judged);
    }
    insta::assert_snapshot!(digests);
}
