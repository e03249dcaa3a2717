//! Two runs side by side, as people press for them.

use crate::{
    lab::ComparisonKind,
    tui::{
        registry::{Action, KeymapLayer},
        ui::{ListKind, Overlay, View},
    },
};

use super::stage::Stage;

/// Three replicas, read level ALL beside ONE.
fn comparison(keys: &str) -> Stage {
    let mut stage = Stage::after(3, "");
    stage.act(KeymapLayer::Main, Action::Compare);
    stage.keys("read level all⏎");
    stage.keys(keys);
    stage
}

#[test]
fn a_key_compares_and_ends_it() {
    let mut stage = Stage::after(3, "");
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
    assert!(text.contains("this run: read level ONE"), "{text}");
    assert!(text.contains("beside it: read level ALL"), "{text}");
}

#[test]
fn one_reads_stale_where_the_other_does_not() {
    let mut stage = comparison("w|2r| |||||");
    let text = stage.text(80, 24);
    let row = text
        .lines()
        .find(|line| line.contains("stale reads"))
        .unwrap_or_default();
    assert!(
        row.contains("1 of 1 (100 %)") && row.contains("0 of 1 (0 %)"),
        "{text}"
    );
}

#[test]
fn the_other_side_goes_back_and_forth_with_the_playhead() {
    let mut stage = comparison("w||||||");
    let there = |stage: &Stage| {
        let snapshot = stage.snapshot();
        let comparison = snapshot.comparison.as_ref().expect("beside");
        assert_eq!(comparison.other.view.position.at, snapshot.view.position.at);
        comparison.other.convergence.groups.len()
    };
    assert_eq!(there(&stage), 1);
    stage.keys(" ");
    stage.act(KeymapLayer::Main, Action::ToStart);
    stage.keys(".");
    assert_eq!(there(&stage), 2);
}

#[test]
fn the_other_side_goes_on_where_this_one_has_nothing_more_to_do() {
    let mut stage = Stage::after(3, "");
    stage.act(KeymapLayer::Main, Action::Compare);
    stage.keys("latency⏎");
    let comparison = |stage: &Stage| {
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
    assert!(comparison(&stage));
}

#[test]
fn an_abandoned_future_stands_beside_the_line() {
    let mut stage = Stage::after(3, "w|| ,,2w|:branches⏎");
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
    assert!(stage.text(120, 36).contains("branch, parted at"));
}
