//! Programs that behave like one copy are never accused, whatever their cards show meanwhile.

use laggard_run::check::AnomalyKind;
use laggard_sim::{RandomPurpose, Seed};
use laggard_testkit::{
    expect_at_least,
    programs::{Register, with_program},
    runs, scenario, seeds,
};

fn busy_preset(seed: u64) -> String {
    let mut dice = Seed(seed).stream(RandomPurpose::Workload, [0, 0]);
    let replicas = 2 + dice.index(4);
    let timeout = 1 + dice.index(6);
    let keys = ["x", "x, y"][dice.index(2)];
    let isolated = ["a", "b"][dice.index(2)];
    let seconds = 8 + dice.below(runs(2, 40).into());
    format!(
"title: Overlapping operations
seed: {seed}
cluster: {{replicas: {replicas}, replication: {{leaderless: {{timeout: {timeout}s}}}}}}
network: {{latency: {{uniform: {{min: 5ms, max: 400ms}}}}, loss: 10%, duplicate: 5%}}
clients: [{{name: ann, at: a}}, {{name: ben, at: b}}, {{name: cy, at: b}}, {{name: di, route: random}}]
workload: {{rate: 4/s, reads: 50%, keys: [{keys}], stop: {seconds}s}}
script: [{{isolate: {isolated}, after: 2s}}, {{heal: all, after: 3s}}]")
}

#[test]
fn a_correct_register_has_no_stale_read_no_lost_write_and_no_broken_guarantee() {
    let mut reads = 0;
    let mut timeouts = 0;
    for seed in seeds(runs(2, 34)) {
        let text = busy_preset(seed);
        for register in [Register::Atomic, Register::Regular, Register::Log] {
            let scenario = with_program(scenario(&text), register);
            let run = laggard_explain::run(&scenario, scenario.seed, |_, _| {}).timeline;
            let ledger = run.ledger();
            assert_eq!(
                run.simulation().program_failure(),
                None,
                "{register:?}\n{text}"
            );
            let accusation = ledger
                .anomalies()
                .iter()
                .find(|anomaly| match anomaly.kind {
                    AnomalyKind::Unavailable => false,
                    AnomalyKind::Broken(_) => register != Register::Regular,
                    _ => true,
                });
            assert!(accusation.is_none(), "{register:?}: {accusation:?}\n{text}");
            assert_eq!(
                ledger.lost_writes(run.simulation()),
                0,
                "{register:?}\n{text}"
            );
            reads += ledger.tally.reads;
            timeouts += ledger.tally.timed_out;
        }
    }
    expect_at_least(reads, 340, "answered reads");
    expect_at_least(timeouts, 34, "timeouts");
}
