//! Comparing two runs side by side.

use laggard_live::{CompareWith, ComparisonKind, LaboratoryRequest, Snapshot};
use laggard_sim::{SimDuration, SimTime, scenario::PresetChange};
use laggard_testkit::scenario;

use super::stage::Stage;
use crate::tui::{
    keys::{Action, KeymapLayer},
    state::{ListChoice, ListEntry, ListKind, Overlay, View},
};

/// Compares a run of three replicas at read level ONE with the same run at read level ALL, and
/// presses `keys`.
fn comparison(keys: &str) -> Stage {
    let mut stage = Stage::comparable(3, "");
    stage.act(KeymapLayer::Main, Action::Compare);
    stage.keys("read level all⏎");
    stage.keys(keys);
    stage
}

#[test]
fn a_key_compares_and_ends_it() {
    let mut stage = Stage::comparable(3, "");
    stage.act(KeymapLayer::Main, Action::Compare);
    assert!(matches!(
        stage.ui.overlay,
        Overlay::Choice(ListKind::Compare, _)
    ));
    stage.keys("read level all⏎");
    assert_eq!(stage.ui.view, View::Replicas);
    assert!(stage.snapshot().comparison.is_some());
    stage.act(KeymapLayer::Main, Action::Compare);
    assert_eq!(stage.ui.view, View::Replicas);
    assert!(stage.snapshot().comparison.is_none());
}

#[test]
fn both_sides_say_which_setting_they_have() {
    let mut stage = comparison("");
    let text = stage.text(120, 36);
    assert!(text.contains("read level one"), "{text}");
    assert!(text.contains("read level all"), "{text}");
}

#[test]
fn one_reads_stale_where_the_other_does_not() {
    let mut stage = comparison("w|2r| |||||");
    let text = stage.text(80, 24);
    let row = text
        .lines()
        .find(|line| line.contains("stale reads"))
        .unwrap_or_default();
    assert!(row.contains(" 1  │") && row.ends_with(" 0"), "{text}");
}

#[test]
fn the_other_side_goes_back_and_forth_with_the_playhead() {
    let mut stage = comparison("w||||||");
    let distinct_values = |stage: &Stage| {
        let snapshot = stage.snapshot();
        let comparison = snapshot.comparison.as_ref().expect("beside");
        assert_eq!(
            comparison.other.view.position.time,
            snapshot.view.position.time
        );
        comparison.other.convergence.groups.len()
    };
    assert_eq!(distinct_values(&stage), 1);
    stage.keys(" ");
    stage.act(KeymapLayer::Main, Action::ToStart);
    stage.keys(".");
    assert_eq!(distinct_values(&stage), 2);
}

#[test]
fn the_other_side_goes_on_where_this_one_has_nothing_more_to_do() {
    let mut stage = Stage::comparable(3, "");
    stage.act(KeymapLayer::Main, Action::Compare);
    stage.keys("latency⏎");
    let has_other_converged = |stage: &Stage| {
        stage
            .snapshot()
            .comparison
            .as_ref()
            .expect("beside")
            .other
            .convergence
            .converged()
    };
    stage.keys("w|||");
    stage.keys("||||||");
    assert!(has_other_converged(&stage));
}

#[test]
fn an_abandoned_branch_is_compared_with_the_present_one() {
    let mut stage = Stage::comparable(3, "w|| ,,2w|:branches⏎");
    stage.keys("beside⏎");
    assert_eq!(stage.ui.view, View::Replicas);
    let kind = stage
        .snapshot()
        .comparison
        .as_ref()
        .map(|comparison| comparison.kind.clone());
    assert!(
        matches!(kind, Some(ComparisonKind::Branch { .. })),
        "{kind:?}"
    );
    assert!(stage.text(120, 36).contains("the branch from"));
}

#[test]
fn the_clock_stops_where_an_answer_first_differs_and_only_there() {
    // At ALL the write takes longer, but its answer is the same.
    let mut stage = Stage::comparable(3, "Vwrite level all⏎w||||||||");
    assert!(stage.snapshot().is_running(), "{}", stage.status());
    // Behind a partition, the write at ALL times out.
    stage.keys("3p1w");
    for _ in 0..40 {
        stage.wait(1_000);
    }
    let snapshot = stage.snapshot();
    assert!(!snapshot.is_running());
    assert!(snapshot.view.position.time <= SimTime(SimDuration::secs(38).0));
    assert!(
        stage.status().contains("write succeeds in this run, and "),
        "{}",
        stage.status()
    );
    stage.keys(" w");
    for _ in 0..40 {
        stage.wait(1_000);
    }
    assert!(stage.snapshot().is_running(), "{}", stage.status());
}

#[test]
fn a_stale_answer_differs_from_one_that_is_still_awaited() {
    let stage = comparison("w|2r");
    let sentence = "read returns blue in this run, and still waits in the other.";
    assert!(stage.status().ends_with(sentence), "{}", stage.status());
}

#[test]
fn a_difference_in_the_past_does_not_stop_the_clock() {
    let mut stage = Stage::comparable(3, "w|2r |||||Vread level all⏎||");
    assert!(stage.snapshot().comparison.is_some() && stage.snapshot().is_running());
    assert!(
        stage
            .text(80, 24)
            .contains("two runs on one clock · 3 copies · write waits for 1\n")
    );
}

#[test]
fn the_runs_are_stacked_where_their_cards_would_be_too_narrow() {
    let mut stage = Stage::comparable(5, "Vread level all⏎");
    let mut is_side_by_side = |width| {
        let text = stage.text(width, 30);
        text.lines()
            .any(|row| row.contains("level one") && row.contains("level all"))
    };
    assert!(!is_side_by_side(80));
    assert!(is_side_by_side(140));
}

/// Compares a run with one whose links are slower or lossy, and writes. Stops when the main run has
/// converged.
fn converged_beside(change: &str) -> Stage {
    let preset = "{title: t, cluster: {replicas: 3}, network: {latency: 2s}, data: {x: blue}}";
    let scenario = scenario(preset);
    let mut stage = Stage::new(scenario);
    let other = CompareWith::Change(PresetChange::new(change, change));
    stage.request(LaboratoryRequest::Comparison(Some(other)));
    stage.keys("w||| ");
    let snapshot = stage.snapshot();
    assert!(snapshot.convergence.converged() && !has_other_converged(&snapshot));
    stage
}

fn has_other_converged(snapshot: &Snapshot) -> bool {
    let comparison = snapshot.comparison.as_ref().expect("beside");
    comparison.other.convergence.converged()
}

#[test]
fn running_until_convergence_waits_for_both_runs() {
    let mut stage = converged_beside("network.latency=6s");
    stage.keys("g");
    assert!(stage.snapshot().run_until.is_some(), "{}", stage.status());
    stage.keys("|||||");
    let snapshot = stage.snapshot();
    assert!(has_other_converged(&snapshot));
    assert_eq!(snapshot.view.position.time, SimTime(SimDuration::secs(6).0));
    stage.keys("g");
    assert_eq!(stage.status(), "nothing to wait for: all replicas agree");
}

#[test]
fn an_other_run_that_never_converges_is_not_called_converged() {
    let mut stage = converged_beside("network.loss=100%");
    stage.keys("g");
    stage.assert_shows(&["the other run never will"]);
}

#[test]
fn a_fix_plays_to_its_end_and_states_its_result() {
    let mut stage = Stage::launched("favorite-color");
    stage.keys("w|2re|⏎");
    assert!(stage.snapshot().is_running() && stage.snapshot().comparison_result().is_none());
    stage.wait_secs(15);
    stage.assert_shows(&[
        "read blue  STALE",
        "read green",
        "took 4 s",
        "The change prevents 1 stale read.",
        "up to 4 s instead of 0 s",
    ]);
    stage.keys("p");
    assert!(!stage.text(80, 24).contains("The change"));
}

#[test]
fn the_result_names_what_a_change_makes_worse() {
    let mut stage = Stage::comparable(3, "3p1w|3rVread level all⏎");
    stage.wait_secs(40);
    stage.assert_shows(&["The change prevents 1 stale read, but leads to 1 failed request."]);
}

#[test]
fn a_key_may_be_added_before_and_during_a_comparison() {
    for keys in ["w|2rW1 key=x⏎e|⏎", "w|2re|⏎W1 key=x⏎"] {
        let mut stage = Stage::launched("favorite-color");
        stage.keys(keys);
        stage.text(80, 24);
        let snapshot = stage.snapshot();
        assert!(snapshot.comparison.is_some(), "{keys}");
        assert_eq!(snapshot.view.keys.len(), 2, "{keys}");
    }
}

#[test]
fn a_change_is_listed_once_and_leaves_the_steps_of_other_settings_in_place() {
    let preset = "
title: A read-only primary
cluster: {replicas: [a, b, c], replication: {primary: {}}}
data: {x: old}
script:
  - set: {access: read_only}
  - {write: {at: a, key: x, value: new}, after: 1s}
  - pause: 1s
";
    let mut stage = Stage::played(scenario(preset), "n||n||n||Vreads from primary");
    let Overlay::Choice(_, list) = &stage.ui.overlay else {
        panic!("V opens a list");
    };
    let reads_from_primary = |entry: &&ListEntry| match &entry.choice {
        ListChoice::Compare(CompareWith::Change(change)) => {
            change.set[0] == "primary.reads_from=primary"
        }
        _ => false,
    };
    assert_eq!(list.entries.iter().filter(reads_from_primary).count(), 1);
    stage.keys("⏎");
    stage.wait_secs(5);
    stage.assert_shows(&["Both runs have 1 failed request"]);
}

#[test]
fn a_branch_that_numbers_its_keys_differently_shows_the_same_key() {
    let mut stage = Stage::after(3, "W1 key=x⏎W1 key=y⏎:to-start⏎W2 key=y⏎Vbranch⏎..");
    let snapshot = stage.snapshot();
    let other = &snapshot.comparison.as_ref().expect("a comparison").other;
    assert_ne!(other.focus, snapshot.focus);
    assert_eq!(&*other.view.keys[other.focus.index()], "y");
    stage.text(80, 24);
}
