//! What could go wrong with the same operations. The words are checked in `rows/risks.yaml`.

use std::sync::Arc;

use insta::assert_snapshot;
use laggard_session::{JournalFolder, SessionRequest, encode_session};
use laggard_solver::{Finding, Risk};
use laggard_testkit::built_in;

use super::{
    driver::Driver,
    sessions::{resumed_runs, run_of},
};
use crate::tui::linear::Repl;

/// A write and two reads at QUORUM, and then the question.
const QUORUM_RUN: &str = ":quorum⏎w|||||2r|||||3r|||||||e";

fn chosen_risk(driver: &Driver) -> Option<Risk> {
    let snapshot = driver.snapshot();
    Some(driver.ui.shown_risks(&snapshot)?.chosen_answer()?.risk)
}

#[test]
fn the_answers_and_the_bad_run_fit_a_small_screen() {
    let mut driver = Driver::played(built_in("favorite-color"), QUORUM_RUN);
    driver.keys("|");
    let answers = driver.text(80, 24);
    driver.keys("⏎");
    assert_snapshot!([answers, driver.text(80, 24)].join("\n\n"));
}

#[test]
fn keys_work_during_the_search_and_a_later_answer_leaves_the_choice_alone() {
    let mut driver = Driver::played(built_in("favorite-color"), ":quorum⏎K►►⎋w|||||2r|||||e▼");
    let is_searching = |driver: &Driver| {
        let report = driver.snapshot().diagnosis.risks.clone().expect("a report");
        let mut findings = report.answers.iter().map(|answer| &answer.finding);
        findings.any(|finding| matches!(finding, Finding::Searching))
    };
    assert!(is_searching(&driver));
    let chosen = chosen_risk(&driver);
    assert_eq!(chosen, Some(Risk::LostWrite));
    driver.keys("|");
    assert!(!is_searching(&driver));
    assert_eq!(chosen_risk(&driver), chosen);
}

#[test]
fn the_session_hides_the_answers_during_a_question() {
    let mut driver = Driver::built_in("lesson-quorum");
    driver.play_script_until("What will the savings be");
    let snapshots = driver.handle.snapshots.clone();
    driver
        .handle
        .requests
        .send(SessionRequest::AskRisks(true))
        .expect("the actor lives");
    driver.run_actor();
    let diagnosis = &snapshots.borrow().diagnosis;
    assert!(diagnosis.asks_risks && diagnosis.risks.is_none());
}

#[test]
fn a_bad_run_can_be_saved_and_resumed_and_so_can_the_run_before_it() {
    let home = tempfile::tempdir().expect("a folder");
    let folder = JournalFolder(home.path().into());
    let mut driver = Driver::with_journals(built_in("favorite-color"), &folder);
    driver.keys(QUORUM_RUN);
    let own = run_of(&driver);
    driver.keys("|⏎");
    let bad = run_of(&driver);
    assert_ne!(bad, own);
    encode_session(driver.snapshot().run()).expect("a preset that replays the run");
    driver.keys("u");
    assert_eq!(run_of(&driver), own);
    drop(driver);
    assert_eq!(resumed_runs(&folder), [own, bad]);
}

#[test]
fn line_mode_prints_the_answers_and_plays_one() {
    let scenario = built_in("favorite-color");
    let seed = scenario.seed;
    let mut linear = Repl::new(Arc::new(scenario), seed);
    let lines = "quorum; w; wait 5s; read lima; wait 5s; can a read go back; read tokyo; wait 7s; e; \
                 play stale read; play read goes back; u; status";
    let mut text = String::new();
    for line in lines.split("; ") {
        text.extend(["> ", line, "\n"]);
        let flow = linear.execute(line, &mut |answer| text.extend([answer, "\n"]));
        assert!(flow.is_continue());
    }
    assert_snapshot!(text);
}
