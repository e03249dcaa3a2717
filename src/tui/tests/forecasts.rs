//! Measured and predicted staleness, and running until a replica holds a chosen value.

use laggard_sim::{
    action::{PrimaryPolicy, Protocol},
    data::ConflictResolution,
};

use super::stage::{Stage, favourite_colour};
use crate::tui::{
    keys::{Action, KeymapLayer},
    state::{Overlay, PromptKind},
};

#[test]
fn the_metrics_count_only_writes_that_every_replica_has_and_say_so() {
    let mut stage = Stage::after(3, "⇥⇥⇥");
    stage.assert_shows(&["Press w to write.", "no reads yet"]);
    stage.keys("w|2r");
    stage.assert_shows(&["Not counted: 1 write", "A chart", "100 %, 1 of 1"]);
    stage.keys(" |||r");
    stage.assert_shows(&[
        "median           2 s",
        "slowest          2 s",
        "50 %, 1 of 2",
        "time since the write",
    ]);
    assert!(!stage.text(80, 24).contains("Not counted"));
}

#[test]
fn the_99th_percentile_appears_with_the_hundredth_write() {
    let mut stage = Stage::after(3, &format!("{}|||⇥⇥⇥", "w".repeat(99)));
    stage.assert_shows(&["Of 99 writes.", "slowest"]);
    stage.keys("w|||");
    stage.assert_shows(&["Of 100 writes.", "99th percentile  2 s"]);
}

#[test]
fn turning_a_level_turns_the_prediction() {
    let missed = |stage: &Stage| match &*stage.snapshot().forecast() {
        Ok(forecast) => forecast.stale_at(laggard_sim::SimDuration::ZERO),
        Err(why) => panic!("{why}"),
    };
    let mut stage = Stage::after(3, "");
    assert!(missed(&stage).abs_diff(667) < 23);
    stage.open_setting("write level");
    assert!(
        stage.text(200, 55).contains("% stale right after a write"),
        "{}",
        stage.text(200, 55)
    );
    stage.keys("►►");
    assert_eq!(missed(&stage), 0, "W = 3");
    assert!(stage.text(200, 55).contains("Predicted: 0 %"));
}

#[test]
fn where_the_model_does_not_apply_nothing_is_predicted() {
    let mut scenario = favourite_colour(3);
    scenario.settings.protocol = Protocol::Primary(Box::new(PrimaryPolicy::of(3)));
    scenario.settings.conflicts = ConflictResolution::LogOrder;
    scenario.settings.anti_entropy = None;
    let mut stage = Stage::new(scenario);
    stage.keys("K▼▼");
    assert!(stage.snapshot().forecast().is_err());
    assert!(!stage.text(200, 55).contains("Predicted"));
}

#[test]
fn time_runs_until_a_replica_holds_the_value_that_was_chosen() {
    let mut stage = Stage::after(3, "w2 gg");
    stage.keys("or another⏎");
    assert!(
        matches!(&stage.ui.overlay, Overlay::Prompt(prompt) if prompt.kind == PromptKind::Until
            && prompt.text().starts_with("lon holds ")),
        "{:?}",
        stage.ui.overlay
    );
    // Tab cycles through the values that the replicas hold.
    stage.keys("⇥⇥");
    assert!(
        matches!(&stage.ui.overlay, Overlay::Prompt(prompt) if prompt.text() == "lon holds green")
    );
    stage.keys("⏎");
    assert!(stage.snapshot().is_running(), "{}", stage.status());
    stage.wait_secs(4);
    let snapshot = stage.snapshot();
    assert!(!snapshot.is_running());
    assert_eq!(
        snapshot.view.position.time.as_nanos(),
        2_000_000_000,
        "where the write comes to lon"
    );
    assert!(
        stage.status().contains("lon holds green"),
        "{}",
        stage.status()
    );
    for (typed, says) in [
        ("green", "for example: lon holds green"),
        ("oslo holds green", "no replica oslo"),
        ("lon keeps green", "holds or lacks"),
        ("lon holds green key=cart", "no key cart"),
    ] {
        let mut stage = Stage::after(3, "w2 gg");
        stage.keys("or another⏎");
        stage.act(KeymapLayer::Prompt, Action::EraseAll);
        stage.keys(typed);
        stage.keys("⏎");
        assert!(stage.status().contains(says), "{typed}: {}", stage.status());
    }
}
