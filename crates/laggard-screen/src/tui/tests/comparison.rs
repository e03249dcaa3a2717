//! Comparing two runs side by side.

use laggard_explain::sentences::short_duration;
use laggard_session::SessionRequest;
use laggard_sim::{SimDuration, SimTime, action::OperationKind, scenario::PresetChange};
use laggard_testkit::{expect_at_least, for_draws, runs, sample, scenario};
use laggard_view::{CompareWith, ComparisonKind, Snapshot};
use proptest::{collection::vec, sample::select};

use super::driver::Driver;
use crate::tui::{
    keys::{Action, KeymapLayer},
    state::{ListChoice, ListEntry, ListKind, Overlay, View},
};

/// Compares a run of three replicas at read level ONE with the same run at read level ALL, and
/// presses `keys`.
fn comparison(keys: &str) -> Driver {
    let mut driver = Driver::comparable(3, "");
    driver.act(KeymapLayer::Main, Action::Compare);
    driver.keys("read level all⏎");
    driver.keys(keys);
    driver
}

#[test]
fn a_key_compares_and_ends_it() {
    let mut driver = Driver::comparable(3, "");
    driver.act(KeymapLayer::Main, Action::Compare);
    assert!(matches!(
        driver.ui.overlay,
        Overlay::Choice(ListKind::Compare, _)
    ));
    driver.keys("read level all⏎");
    assert_eq!(driver.ui.view, View::Replicas);
    assert!(driver.snapshot().comparison.is_some());
    driver.act(KeymapLayer::Main, Action::Compare);
    assert_eq!(driver.ui.view, View::Replicas);
    assert!(driver.snapshot().comparison.is_none());
}

#[test]
fn the_other_side_goes_back_and_forth_with_the_playhead() {
    let mut driver = comparison("w||||||");
    let distinct_values = |driver: &Driver| {
        let snapshot = driver.snapshot();
        let comparison = snapshot.comparison.as_ref().expect("beside");
        assert_eq!(
            comparison.other.view.position.time,
            snapshot.view.position.time
        );
        comparison.other.focus.convergence.groups.len()
    };
    assert_eq!(distinct_values(&driver), 1);
    driver.keys(" ");
    driver.rewind();
    driver.keys(".");
    assert_eq!(distinct_values(&driver), 2);
}

#[test]
fn the_other_side_goes_on_where_this_one_has_nothing_more_to_do() {
    let mut driver = Driver::comparable(3, "");
    driver.act(KeymapLayer::Main, Action::Compare);
    driver.keys("latency⏎");
    let has_other_converged = |driver: &Driver| {
        driver
            .snapshot()
            .comparison
            .as_ref()
            .expect("beside")
            .other
            .focus
            .convergence
            .converged()
    };
    driver.keys("w|||");
    driver.keys("||||||");
    assert!(has_other_converged(&driver));
}

#[test]
fn an_abandoned_branch_is_compared_with_the_present_one() {
    let mut driver = Driver::comparable(3, "w|| ,,2w|:branches⏎");
    driver.keys("beside⏎");
    assert_eq!(driver.ui.view, View::Replicas);
    let kind = driver
        .snapshot()
        .comparison
        .as_ref()
        .map(|comparison| comparison.kind.clone());
    assert!(
        matches!(kind, Some(ComparisonKind::Branch { .. })),
        "{kind:?}"
    );
    assert!(driver.text(120, 36).contains("the branch from"));
}

/// Compares a run with one whose links are slower or lossy, and writes. Stops when the main run has
/// converged.
fn converged_beside(change: &str) -> Driver {
    let preset = "{title: t, cluster: {replicas: 3}, network: {latency: 2s}, data: {x: blue}}";
    let scenario = scenario(preset);
    let mut driver = Driver::new(scenario);
    let other = CompareWith::Change(PresetChange::new(change, change));
    driver.request(SessionRequest::Comparison(Some(other)));
    driver.keys("w||| ");
    let snapshot = driver.snapshot();
    assert!(snapshot.focus.convergence.converged() && !has_other_converged(&snapshot));
    driver
}

fn has_other_converged(snapshot: &Snapshot) -> bool {
    let comparison = snapshot.comparison.as_ref().expect("beside");
    comparison.other.focus.convergence.converged()
}

#[test]
fn running_until_convergence_waits_for_both_runs() {
    let mut driver = converged_beside("network.latency=6s");
    driver.keys("g");
    assert!(
        driver.snapshot().clock.run_until.is_some(),
        "{}",
        driver.status()
    );
    driver.keys("|||||");
    let snapshot = driver.snapshot();
    assert!(has_other_converged(&snapshot));
    assert_eq!(snapshot.view.position.time, SimTime(SimDuration::secs(6).0));
    driver.keys("g");
    assert_eq!(driver.status(), "nothing to wait for: all replicas agree");
}

#[test]
fn an_other_run_that_never_converges_is_not_called_converged() {
    let mut driver = converged_beside("network.loss=100%");
    driver.keys("g");
    driver.assert_shows(&["the other run never will"]);
}

#[test]
fn a_key_may_be_added_before_and_during_a_comparison() {
    for keys in ["w|2rW1 key=x⏎e|⏎", "w|2re|⏎W1 key=x⏎"] {
        let mut driver = Driver::launched("favorite-color");
        driver.keys(keys);
        driver.text(80, 24);
        let snapshot = driver.snapshot();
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
    let mut driver = Driver::played(scenario(preset), "n||n||n||Vreads from primary");
    let Overlay::Choice(_, list) = &driver.ui.overlay else {
        panic!("V opens a list");
    };
    let reads_from_primary = |entry: &&ListEntry| match &entry.choice {
        ListChoice::Compare(CompareWith::Change(change)) => {
            change.set[0] == "primary.reads_from=primary"
        }
        _ => false,
    };
    assert_eq!(list.entries.iter().filter(reads_from_primary).count(), 1);
    driver.keys("⏎");
    driver.wait_secs(5);
    driver.assert_shows(&["Both runs have 1 failed request"]);
}

#[test]
fn a_branch_that_numbers_its_keys_differently_shows_the_same_key() {
    let mut driver = Driver::after(3, "W1 key=x⏎W1 key=y⏎⏮W2 key=y⏎Vbranch⏎..");
    let snapshot = driver.snapshot();
    let other = &snapshot.comparison.as_ref().expect("a comparison").other;
    assert_ne!(other.focus.key, snapshot.focus.key);
    assert_eq!(&*other.view.keys[other.focus.key.index()], "y");
    driver.text(80, 24);
}

/// Returns the duration of the slowest operation of a kind, if all of them have succeeded.
fn slowest_if_all_served(snapshot: &Snapshot, kind: OperationKind) -> Option<String> {
    let score = snapshot.score();
    let (served, failed, slowest) = match kind {
        OperationKind::Read => (score.reads(), score.failed_reads, score.slowest_read),
        OperationKind::Write => (score.writes, score.failed_writes, score.slowest_write),
    };
    (served > 0 && failed == 0).then(|| short_duration(slowest))
}

/// Checks the durations in the result of a comparison. Returns false if there is no result yet.
fn check_durations(snapshot: &Snapshot) -> bool {
    let Some(result) = snapshot.comparison_result() else {
        return false;
    };
    let other = &snapshot.comparison.as_ref().expect("a comparison").other;
    let mut expected = Vec::new();
    for kind in [OperationKind::Read, OperationKind::Write] {
        if let Some(here) = slowest_if_all_served(snapshot, kind)
            && let Some(there) = slowest_if_all_served(other, kind)
            && here != there
        {
            expected.push(format!("{there} instead of {here}"));
        }
    }
    expected.dedup();
    let rest = result.rest;
    assert_eq!(rest.matches("instead").count(), expected.len(), "{rest}");
    assert!(expected.iter().all(|text| rest.contains(text)), "{rest}");
    true
}

#[test]
fn the_result_compares_durations_only_where_every_such_operation_was_served() {
    let gestures = select(&["1w", "3w", "1r", "3r", "3p", "P", "2c", "2C"][..]);
    let mut results = 0;
    for change in sample(
        ["read level all", "write level all", "write level quorum"],
        1,
    ) {
        for_draws(runs(2, 20), &vec(gestures.clone(), 0..5), |gestures| {
            let mut driver = Driver::comparable(3, &format!("V{change}⏎"));
            // At ALL, the first two operations are served, and the next two fail.
            for gesture in ["1w", "1r", "3p", "1w", "1r"].into_iter().chain(gestures) {
                driver.keys(gesture);
                for _ in 0..3 {
                    if !driver.snapshot().clock.is_running() {
                        driver.keys(" ");
                    }
                    driver.wait(12_000);
                }
                results += usize::from(check_durations(&driver.snapshot()));
            }
            Ok(())
        });
    }
    expect_at_least(results, 6, "results of a comparison");
}
