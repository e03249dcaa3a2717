//! The verdicts on small random presets of every system, with caches, retries and new members.

use std::sync::Arc;

use laggard_history::HistoryOutcome;
use laggard_run::{
    Timeline,
    check::{AnomalyKind, Loss, Verdict},
};
use laggard_sim::{
    OperationOutcome,
    action::{Condition, HistoryModel, KeyOperation},
    data::ConflictResolution,
    scenario::Scenario,
};
use laggard_testkit::{random_preset, runs, seeds};

use super::verdicts::{has_write_in_a_busy_instant, is_violated_by_values};

/// Returns random scenarios, each with the text of its preset.
pub(super) fn random_scenarios() -> impl Iterator<Item = (Arc<Scenario>, String)> {
    seeds(runs(48, 2_000)).map(|seed| {
        let text = random_preset(seed);
        (Arc::new(laggard_testkit::scenario(&text)), text)
    })
}

fn for_presets(mut check: impl FnMut(&Timeline, &str)) {
    for (scenario, text) in random_scenarios() {
        let report = laggard_explain::run(&scenario, scenario.seed, |_, _| {});
        check(&report.timeline, &text);
    }
}

/// Returns true if the exported history leaves open whether a delete has happened. That includes a
/// delete that was refused after an earlier attempt had ended in a timeout.
fn has_uncertain_delete(run: &Timeline) -> bool {
    run.history().operations.iter().any(|operation| {
        let is_delete =
            matches!(&*operation.act, KeyOperation::Write { value, .. } if value.is_tombstone());
        is_delete && operation.outcome() == HistoryOutcome::Unknown
    })
}

#[test]
fn a_run_and_its_exported_history_are_equally_linearizable() {
    for_presets(|run, text| {
        let Ok(is_violated) = is_violated_by_values(run.history(), run.simulation()) else {
            return;
        };
        match run.judge(&Condition::History {
            model: HistoryModel::Linearizable,
            keys: None,
        }) {
            Verdict::Holds => assert!(
                !is_violated || has_write_in_a_busy_instant(run.history()),
                "{text}"
            ),
            // By its value, a read that found nothing may have seen such a delete. The run knows
            // whether the delete happened.
            Verdict::Violated(_) if has_uncertain_delete(run) => {}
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

/// Returns true if a replica, a message or a hint has a write that was lost.
fn has_reappeared(run: &Timeline, loss: &Loss) -> bool {
    let ledger = run.ledger();
    let simulation = run.simulation();
    let version = match ledger.record(loss.key, loss.write) {
        Some(record) => Some(&*record.version),
        None => ledger.initial_version(loss.key),
    };
    let Some(version) = version.filter(|version| version.id == loss.write) else {
        return false;
    };
    let conflicts = simulation.settings().conflict_resolution(loss.key);
    let is_held = simulation.node_ids().any(|node| {
        let held = simulation.held(node, loss.key);
        if conflicts.uses_log_order() {
            held.reflects(version, ConflictResolution::LogOrder)
        } else {
            held.contains(version)
        }
    });
    is_held || ledger.is_only_on_its_way(loss.key, loss.write, simulation)
}

#[test]
fn the_number_of_lost_writes_falls_only_if_such_a_write_reappears() {
    let mut violations = Vec::new();
    for (scenario, text) in random_scenarios() {
        let mut earlier_count = 0;
        let mut earlier_losses: Vec<Loss> = Vec::new();
        laggard_explain::run(&scenario, scenario.seed, |run, fact| {
            let count = run.ledger().lost_writes(run.simulation());
            let reappeared = earlier_losses
                .iter()
                .filter(|loss| has_reappeared(run, loss));
            if count + (reappeared.count() as u64) < earlier_count {
                violations.push(format!("{earlier_losses:?}\nat {fact:?}\n{text}"));
            }
            earlier_count = count;
            earlier_losses = run.ledger().losses(run.simulation());
        });
    }
    assert!(violations.is_empty(), "{}", violations.join("\n"));
}
