//! The list of `V` has every value that a `compare` step accepts, and begins like `e` with the fixes
//! of `laggard why`.

use std::sync::Arc;

use laggard_explain::{
    ShownProblem, diagnosis::DiagnosisSubject, fixes::FixReport, stage::is_stage,
};
use laggard_preset::{
    WithChanges as _,
    settings::{Section, TABLE, alternatives, requests::TRAFFIC},
};
use laggard_report::{FixScope, WhyAnswer};
use laggard_session::SessionRequest;
use laggard_sim::scenario::Scenario;
use laggard_testkit::{built_in, expect_at_least, sample, scenario};
use laggard_view::CompareWith;

use super::driver::Driver;
use crate::{
    presets::builtin_presets,
    tui::{
        keys::KeymapLayer,
        state::{ListChoice, ListEntry, Overlay, search},
        vocabulary::VOCABULARY,
    },
};

fn preset_names() -> impl Iterator<Item = &'static str> {
    builtin_presets().map(|(name, _)| name)
}

/// Opens the list of comparisons, and returns its entries once the fixes are tested.
fn entries_of_v(driver: &mut Driver) -> Vec<ListEntry> {
    // The script may have begun a comparison, which the key would end.
    if driver.snapshot().comparison.is_some() {
        driver.keys("V");
    }
    driver.keys("V");
    wait_for_fixes(driver);
    let Overlay::Choice(_, list) = &driver.ui.overlay else {
        panic!("V opens a list\n{}", driver.text(80, 24));
    };
    list.entries.clone()
}

fn wait_for_fixes(driver: &mut Driver) {
    driver.wait(100);
    while driver.snapshot().diagnosis.explanation.fixes.is_searching() {
        driver.wait(100);
    }
}

/// Returns the preset with the change of `entry`.
fn changed_by(entry: &ListEntry, preset: &Scenario) -> Option<Scenario> {
    let ListChoice::Compare(CompareWith::Change(change)) = &entry.choice else {
        return None;
    };
    preset.with_changes(&change.set).ok()
}

#[test]
#[ignore = "needs time"]
fn every_value_that_a_compare_step_accepts_is_found_by_each_of_its_names() {
    let mut values = 0;
    for name in sample(preset_names(), 20).chain(["favorite-color"]) {
        let mut driver = Driver::built_in(name);
        let snapshot = driver.snapshot();
        let (preset, context) = (&snapshot.scenario, snapshot.setting_context());
        let entries = entries_of_v(&mut driver);
        let runs: Vec<_> = entries.iter().map(|it| changed_by(it, preset)).collect();
        let lasting = alternatives(context);
        for &setting in TABLE {
            let Ok(choices) = setting.choices(context) else {
                continue;
            };
            let others = choices.all().filter(|it| *it != choices.current());
            for choice in others.filter(|choice| choice.change.is_some()) {
                let Ok(wanted) = preset.with_changes(&choice.assignments()) else {
                    continue;
                };
                // The other run repeats this run's commands, so these changes would have no effect.
                if wanted.keys != preset.keys || *setting == TRAFFIC {
                    continue;
                }
                // A step of the script would undo the value, and cannot be overruled.
                let mut lasting = lasting
                    .iter()
                    .filter(|it| it.setting == setting && it.choice == choice);
                if lasting.any(|it| preset.with_changes(&it.change.set).is_err()) {
                    continue;
                }
                let has_value = |run: &Scenario| {
                    if setting.section == Section::Client {
                        run.clients.first() == wanted.clients.first()
                    } else {
                        run.settings == wanted.settings
                            && run.replicas == wanted.replicas
                            && run.network == wanted.network
                    }
                };
                let full_name = format!("{} {}", setting.label, choice.name);
                let everyday = VOCABULARY.values.get(&full_name).into_iter().flatten();
                let names = [&*full_name, setting.label, &*choice.name]
                    .into_iter()
                    .chain(setting.synonyms.split_whitespace())
                    .chain(everyday.map(String::as_str));
                for words in names {
                    let mut found = search(&entries, words).into_iter();
                    assert!(
                        found.any(|at| runs[at].as_ref().is_some_and(has_value)),
                        "in {name}, {words:?} does not find {full_name:?}"
                    );
                }
                values += 1;
            }
        }
    }
    expect_at_least(values, 50, "values of settings");
}

#[test]
fn each_listed_change_can_be_shown_beside_the_run() {
    let preset = "{cluster: {replicas: 3}, data: {colour: blue}}";
    let mut driver = Driver::played(scenario(preset), "3w|1r3p1w|2c");
    let entries = entries_of_v(&mut driver);
    driver.keys("⎋");
    for entry in sample(entries, 2) {
        if let ListChoice::Compare(other) = entry.choice {
            driver.request(SessionRequest::Comparison(Some(other)));
            driver.wait(3_000);
            driver.assert_shows(&["two runs on one clock"]);
        }
    }
}

fn named_fixes(report: &FixReport) -> Vec<String> {
    let named = report.named.iter();
    named.map(|it| it.fix.change.description.clone()).collect()
}

/// Plays the script up to its first sentence after `step` of the simulation.
fn play_beyond(step: u64, driver: &mut Driver) {
    loop {
        let snapshot = driver.snapshot();
        if driver.ui.layer() == KeymapLayer::Question {
            driver.keys("a⏎");
        } else if snapshot.view.position.step < step && snapshot.script.next < snapshot.script.steps
        {
            driver.keys("n");
        } else {
            return;
        }
        driver.wait_for_script();
    }
}

/// Of several anomalies, as under traffic, the screen explains the latest, and
/// `laggard why` the worst.
#[test]
#[ignore = "needs time"]
fn e_and_v_begin_with_the_fixes_of_why_at_the_sentence_after_the_anomaly() {
    let mut compared = 0;
    for name in sample(preset_names(), 8).chain(["comments"]) {
        let preset = Arc::new(built_in(name));
        if is_stage(&preset) {
            continue;
        }
        let mut run = laggard_explain::run(&preset, preset.seed, |_, _| {}).timeline;
        let worst = match DiagnosisSubject::worst(&run) {
            Some(DiagnosisSubject::Anomaly(worst)) if !run.is_by_workload(&worst) => worst,
            _ => continue,
        };
        let mut driver = Driver::built_in(name);
        play_beyond(worst.position.step, &mut driver);
        let snapshot = driver.snapshot();
        if snapshot.view.position.step < worst.position.step {
            continue;
        }
        // The script may have gone on to another problem. A stale read after writes out of order is none.
        let is_replaced = |problem: ShownProblem| match problem.subject {
            DiagnosisSubject::Anomaly(shown) => shown.op > worst.op && worst.dependency.is_none(),
            _ => true,
        };
        if snapshot.shown_problem().is_none_or(is_replaced) {
            continue;
        }
        let why = WhyAnswer::of(&mut run, "", FixScope::Named).expect("an answer");
        let fixes = named_fixes(&why.findings.fixes);

        let entries = entries_of_v(&mut driver);
        let changes = entries.iter().filter(|entry| !entry.is_heading());
        let listed: Vec<_> = changes.take(fixes.len()).map(|it| &*it.text).collect();
        assert_eq!(listed, fixes, "V in {name}");
        driver.keys("⎋e");
        wait_for_fixes(&mut driver);
        let explained = named_fixes(&driver.snapshot().diagnosis.explanation.fixes);
        assert_eq!(explained, fixes, "e in {name}");
        compared += 1;
    }
    expect_at_least(compared, 1, "presets with an anomaly");
}
