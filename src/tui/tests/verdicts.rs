//! Anomalies on the screen: their marks and badges, the list of verdicts, and stopping the clock at
//! one.

use laggard_explain::EventCategory;
use laggard_live::PlayheadCount;
use laggard_term::theme::ASCII;

use super::stage::Stage;
use crate::tui::{
    keys::{Action, KeymapLayer},
    state::{ListKind, Overlay},
};

/// Writes green at ams and reads blue at lon, which is stale and breaks read-your-writes.
fn stale_read() -> Stage {
    Stage::after(3, "w|2r")
}

#[test]
fn an_anomaly_that_is_ahead_is_known_after_going_back_and_gone_with_its_future() {
    let mut stage = stale_read();
    let broken = stage.snapshot().anomaly_counts().so_far;
    assert!(broken >= 1);
    stage.act(KeymapLayer::Main, Action::ToStart);
    assert_eq!(
        stage.snapshot().anomaly_counts(),
        PlayheadCount {
            so_far: 0,
            total: broken
        }
    );
    // This write starts a new branch, which has no anomaly.
    stage.keys("w");
    assert_eq!(
        stage.snapshot().anomaly_counts(),
        PlayheadCount {
            so_far: 0,
            total: 0
        }
    );
    stage.keys(":branches⏎⏎");
    assert_eq!(
        stage.snapshot().anomaly_counts(),
        PlayheadCount {
            so_far: broken,
            total: broken
        },
        "the old future has it still"
    );
}

#[test]
fn a_read_that_breaks_a_promise_says_so_in_words() {
    let mut stage = stale_read();
    let snapshot = stage.snapshot();
    let read = &snapshot.events[0];
    assert_eq!(read.category, EventCategory::StaleRead);
    assert!(
        read.text.contains("breaks read your writes"),
        "{}",
        read.text
    );
    stage.ui.view = crate::tui::state::View::Events;
    assert!(stage.text(200, 55).contains("breaks read your writes"));
}

#[test]
fn what_would_have_prevented_it_is_tried() {
    let mut stage = Stage::built_in("favorite-color");
    stage.keys("w|2r");
    stage.act(KeymapLayer::Main, Action::ToStart);
    stage.act(KeymapLayer::Main, Action::NextAnomaly);
    stage.keys("e");
    let snapshot = stage.snapshot();
    let explanation = snapshot.explanation.lines.join("\n");
    let line = |begins: &str| {
        explanation
            .lines()
            .find(|line| line.starts_with(begins))
            .unwrap_or_else(|| panic!("{explanation}"))
    };
    assert!(
        line("To prevent it").contains("Reads and writes at QUORUM"),
        "{explanation}"
    );
    assert!(
        !explanation.contains("hybrid logical clocks"),
        "{explanation}"
    );
    assert!(
        !explanation.contains("Trying"),
        "all is known: {explanation}"
    );
}

#[test]
fn enter_on_what_would_have_prevented_it_shows_both_runs() {
    let mut stage = Stage::built_in("favorite-color");
    stage.keys("w|2r");
    stage.keys("e⏎");
    let text = stage.text(120, 36);
    assert!(text.contains("with reads and writes at QUORUM"), "{text}");
    let reads = text
        .lines()
        .find(|line| line.contains("stale reads"))
        .unwrap_or_default();
    let counts = reads
        .split_whitespace()
        .filter(|word| word.parse::<u32>().is_ok());
    assert_eq!(counts.collect::<Vec<_>>(), ["1", "0"], "{text}");
}

#[test]
fn the_details_say_what_held_what_broke_and_what_nobody_tested() {
    let mut stage = stale_read();
    stage.keys("⏎");
    let text = stage.text(120, 36);
    assert!(
        text.contains("read your writes     ✗ broken once")
            && text.contains("monotonic writes     ? not tested yet"),
        "{text}"
    );
    stage.glyphs(&ASCII);
    let text = stage.text(120, 36);
    assert!(
        text.contains("read your writes     x broken once") && text.is_ascii(),
        "{text}"
    );
    stage.keys(":session⏎");
    let text = stage.text(120, 36);
    assert!(text.contains("x broken once"), "{text}");
}

#[test]
fn g_pressed_again_offers_what_to_run_until() {
    let mut stage = Stage::after(3, "pwg");
    assert!(stage.snapshot().run_until.is_none(), "it never comes");
    stage = Stage::after(3, "wgg");
    assert!(matches!(
        stage.ui.overlay,
        Overlay::Choice(ListKind::RunUntil, _)
    ));
    stage.keys("your writes⏎");
    assert!(stage.snapshot().breakpoint.is_some());
    stage.keys("2r|");
    let snapshot = stage.snapshot();
    assert!(!snapshot.is_running() && snapshot.breakpoint.is_none());
    assert!(
        stage.status().contains("read your writes broken"),
        "{}",
        stage.status()
    );
    let last = snapshot
        .run
        .known_anomalies()
        .iter()
        .next_back()
        .expect("one");
    assert_eq!(
        last.position, snapshot.view.position,
        "the clock stands right after it"
    );
}
