//! The verdicts on small random presets of every system, with caches, retries and new members.

use std::sync::Arc;

use laggard_run::{
    Timeline,
    check::{AnomalyKind, Verdict},
};
use laggard_sim::{
    OperationOutcome,
    action::{Condition, HistoryModel},
};
use laggard_testkit::{random_preset, runs};

use super::verdicts::is_violated_by_values;

fn for_presets(mut check: impl FnMut(&Timeline, &str)) {
    for seed in 0..runs(48, 2_000) {
        let text = random_preset(seed.into());
        let scenario = laggard_preset::parse("random", text.as_bytes()).expect("a valid preset");
        let scenario = Arc::new(scenario);
        let report = laggard_explain::run(&scenario, scenario.seed, |_, _| {});
        check(&report.timeline, &text);
    }
}

/// A known gap: the run's checker leaves out a read that finds no version of a key which somebody
/// has deleted, so it misses a violation that only this read shows.
fn has_unjudged_read(run: &Timeline) -> bool {
    let operations = || run.history().operations.iter();
    operations().any(|read| {
        let mut writes = operations().filter_map(|operation| operation.accepted.as_ref());
        matches!(&read.answer, Some(OperationOutcome::Found(found)) if found.is_empty())
            && writes
                .any(|write| write.version.key == read.key && write.version.value.is_tombstone())
    })
}

#[test]
fn a_run_and_its_exported_history_are_equally_linearizable() {
    for_presets(|run, text| {
        let Ok(is_violated) = is_violated_by_values(run.history(), run.simulation()) else {
            return;
        };
        match run.judge(&Condition::History(HistoryModel::Linearizable)) {
            Verdict::Holds => assert!(!is_violated || has_unjudged_read(run), "{text}"),
            Verdict::Violated(evidence) => assert!(is_violated, "{evidence:?}\n{text}"),
            Verdict::Unknown(_) => {}
        }
    });
}

#[test]
fn a_lost_update_follows_a_read_that_lacks_another_clients_acknowledged_write() {
    for_presets(|run, text| {
        let operations = || run.history().operations.iter();
        let anomalies = run.ledger().anomalies().iter();
        for lost in anomalies.filter(|anomaly| anomaly.kind == AnomalyKind::LostUpdate) {
            let update = operations()
                .find(|operation| Some(operation.op) == lost.op)
                .expect(text);
            let overwritten = operations()
                .find(|operation| operation.write() == lost.write)
                .expect(text);
            let client = update.client;
            assert_ne!(client, overwritten.client, "{text}");
            for write in [update, overwritten] {
                assert!(
                    write.answer.as_ref().is_some_and(OperationOutcome::is_ok),
                    "{text}"
                );
            }

            let read = operations()
                .filter(|operation| {
                    (operation.client, operation.key) == (client, update.key)
                        && operation.op < update.op
                })
                .rfind(|operation| {
                    operation
                        .answer
                        .as_ref()
                        .is_some_and(OperationOutcome::is_ok)
                })
                .expect(text);
            assert!(read.act.is_read(), "{text}");
            assert!(
                read.versions()
                    .iter()
                    .all(|version| Some(version.id) != lost.write),
                "{text}"
            );
        }
    });
}

#[test]
fn an_outdated_entry_that_lacks_a_write_has_a_named_race() {
    for_presets(|run, text| {
        for entry in run.ledger().outdated_cache_entries(run.simulation()) {
            assert!(
                entry.race.is_some() || entry.missed.is_none(),
                "{entry:?}\n{text}"
            );
        }
    });
}
