//! A snapshot of every preset and of 100 random sessions. Each run has two digests: one of what was
//! simulated, and one of how it was judged.
//!
//! A refactoring must leave the snapshot unchanged. After an intended change, explain it in the
//! commit message and update the snapshot with
//! `INSTA_UPDATE=always cargo test -p laggard-lab --test it laws::unchanged`.

use std::{cell::RefCell, fmt::Write as _, hash::Hasher, sync::Arc};

use fnv::FnvHasher;
use laggard_run::Timeline;
use laggard_sim::{KeyId, NodeId};

use crate::laws::generate::{for_plans, make};

/// A 64-bit FNV-1a hash, which is the same on every machine and with every compiler.
struct Digest(FnvHasher);

impl Digest {
    fn new() -> Self {
        Self(FnvHasher::default())
    }

    fn take(&mut self, numbers: impl IntoIterator<Item = u64>) {
        for number in numbers {
            self.0.write(&number.to_le_bytes());
        }
    }
}

/// Adds the current state of a run to both digests. `simulated` gets the position, the counters and
/// the replicas' data. `judged` gets the staleness, the lost writes and the anomalies.
fn take(simulated: &mut Digest, judged: &mut Digest, timeline: &Timeline) {
    let simulation = timeline.simulation();
    let ledger = timeline.ledger();
    let position = timeline.position();
    let tally = ledger.tally;
    simulated.take([
        position.step,
        position.at.0,
        tally.sent,
        tally.delivered,
        tally.lost,
        tally.partition,
    ]);
    simulated.take([
        tally.down,
        tally.reads,
        tally.writes,
        tally.refused,
        tally.timed_out,
    ]);
    for key in (0..simulation.keys().len()).map(|key| KeyId(u32::try_from(key).expect("few"))) {
        for node in (0..simulation.scenario().replicas.len()).map(NodeId::at) {
            simulated.take([simulation.held(node, key).digest()]);
            let behind = ledger.staleness(key, simulation.held(node, key), simulation);
            judged.take([behind.map_or(0, |staleness| staleness.versions)]);
        }
    }
    judged.take([
        tally.stale_reads,
        ledger.lost_writes(simulation),
        ledger.anomalies().count(),
    ]);
}

#[test]
fn presets_and_random_sessions_go_as_they_went_before() {
    let told = RefCell::new(String::new());
    let tell = |name: &str, simulated: &Digest, judged: &Digest| {
        writeln!(
            told.borrow_mut(),
            "{name:<22} {:016x} {:016x}",
            simulated.0.finish(),
            judged.0.finish()
        )
        .expect("a String");
    };
    for name in laggard_testkit::preset_names() {
        let scenario = Arc::new(
            laggard_preset::parse(name, laggard_testkit::preset_text(name).as_bytes())
                .expect("built in"),
        );
        let mut simulated = Digest::new();
        let mut judged = Digest::new();
        let report = laggard_lab::run(&scenario, scenario.seed, |timeline, fact| {
            simulated.take([fact.at.step, fact.at.at.0, timeline.position().step]);
        });
        take(&mut simulated, &mut judged, &report.timeline);
        tell(name, &simulated, &judged);
    }
    let number = std::cell::Cell::new(0);
    for_plans(100, 15, 60, |plan| {
        let mut timeline = Timeline::new(Arc::new(plan.scenario), plan.seed);
        let mut simulated = Digest::new();
        let mut judged = Digest::new();
        for step in &plan.moves {
            make(&mut timeline, step);
            take(&mut simulated, &mut judged, &timeline);
        }
        number.set(number.get() + 1);
        tell(&format!("session {}", number.get()), &simulated, &judged);
        Ok(())
    });
    if std::env::var_os("LAWS_SEED").is_none() {
        insta::assert_snapshot!(told.into_inner());
    }
}
