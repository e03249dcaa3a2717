//! The law of the table of seeds, over random presets of every system.

use std::sync::Arc;

use laggard_explain::{diagnosis::DiagnosisSubject, rerun::anomaly_count};
use laggard_preset::WithChanges as _;
use laggard_report::{FixScope, ManyRuns};
use laggard_run::check::AnomalyKind;
use laggard_search::sweep::SeedRange;
use laggard_sim::{Seed, action::SessionGuarantee, scenario::Scenario};
use laggard_testkit::{expect_at_least, printed_changes, random_preset, runs, scenario, seeds};

const SEEDS: SeedRange = SeedRange { first: 1, last: 6 };

/// Returns the anomalies of this kind in all [`SEEDS`], and the number of chances for one.
fn rate(kind: AnomalyKind, preset: &Arc<Scenario>) -> (u64, u64) {
    let mut anomalies = 0;
    let mut chances = 0;
    for seed in SEEDS.first..=SEEDS.last {
        let run = laggard_run::run(preset, Seed(seed)).timeline;
        let count = |kind| anomaly_count(&run, kind);
        anomalies += match kind {
            AnomalyKind::Broken(_) => SessionGuarantee::ALL
                .map(AnomalyKind::Broken)
                .map(count)
                .iter()
                .sum(),
            AnomalyKind::SplitBrain => count(kind).min(1),
            _ => count(kind),
        };
        let tally = &run.ledger().tally;
        let writes = tally.writes + run.ledger().lost_initial_values();
        chances += match kind {
            AnomalyKind::StaleRead => tally.reads,
            AnomalyKind::LostWrite | AnomalyKind::LostUpdate => writes,
            AnomalyKind::SplitBrain => 1,
            _ => tally.reads + writes + count(AnomalyKind::Unavailable),
        };
    }
    (anomalies, chances)
}

#[test]
fn each_fix_in_a_table_of_seeds_lowers_the_rate_of_the_anomaly() {
    let mut compared = 0;
    for seed in seeds(runs(17, 70)) {
        let text = random_preset(seed);
        let preset = Arc::new(scenario(&text));
        let run = laggard_run::run(&preset, preset.seed).timeline;
        let Some(DiagnosisSubject::Anomaly(anomaly)) = DiagnosisSubject::worst(&run) else {
            continue;
        };
        let Ok(answer) =
            ManyRuns::on_one_thread(SEEDS, FixScope::Named).text(&mut run.copy(None), "")
        else {
            panic!("no answer for\n{text}");
        };
        let (before, chances_before) = rate(anomaly.kind, &preset);
        for set in printed_changes(&answer) {
            let changed = Arc::new(preset.with_changes(&set).expect("a valid fix"));
            let (after, chances_after) = rate(anomaly.kind, &changed);
            assert!(
                after == 0 || after * chances_before < before * chances_after,
                "{set:?}\n{answer}\n{text}"
            );
            compared += 1;
        }
    }
    expect_at_least(compared, 35, "fixes");
}
