//! Anomalies on the screen: their marks and badges, the list of verdicts, and stopping the clock at
//! one.

use std::collections::BTreeSet;

use laggard_explain::EventCategory;
use laggard_term::theme::ASCII;
use laggard_view::PlayheadCount;

use super::driver::{Driver, rows};
use crate::tui::state::ListKind;

/// Writes green at ams and reads blue at lon, which is stale and breaks read-your-writes.
fn stale_read() -> Driver {
    Driver::after(3, "w|2r")
}

#[test]
fn an_anomaly_that_is_ahead_is_known_after_going_back_and_gone_with_its_future() {
    let mut driver = stale_read();
    let broken = driver.snapshot().anomaly_counts().so_far;
    assert!(broken >= 1);
    driver.rewind();
    assert_eq!(
        driver.snapshot().anomaly_counts(),
        PlayheadCount {
            so_far: 0,
            total: broken
        }
    );
    // This write starts a new branch, which has no anomaly.
    driver.keys("w");
    assert_eq!(
        driver.snapshot().anomaly_counts(),
        PlayheadCount {
            so_far: 0,
            total: 0
        }
    );
    driver.keys(":branches⏎⏎");
    assert_eq!(
        driver.snapshot().anomaly_counts(),
        PlayheadCount {
            so_far: broken,
            total: broken
        },
        "the old future has it still"
    );
}

#[test]
fn a_read_that_breaks_a_promise_says_so_in_words() {
    let mut driver = stale_read();
    let snapshot = driver.snapshot();
    let read = &snapshot.recent.events[0];
    assert_eq!(read.category, EventCategory::StaleRead);
    assert!(
        read.text.contains("breaks read your writes"),
        "{}",
        read.text
    );
    driver.ui.view = crate::tui::state::View::Events;
    assert!(driver.text(200, 55).contains("breaks read your writes"));
}

#[test]
fn what_would_have_prevented_it_is_tried() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys("w|2r");
    driver.rewind();
    driver.keys(":verdicts⏎stale read ahead⏎");
    driver.keys("e");
    let snapshot = driver.snapshot();
    let explanation = snapshot.diagnosis.explanation.lines.join("\n");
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
fn the_details_say_what_held_what_broke_and_what_nobody_tested() {
    let mut driver = stale_read();
    driver.keys("⏎");
    let text = driver.text(120, 36);
    assert!(
        text.contains("read your writes     ✗ broken once")
            && text.contains("monotonic writes     ? not tested yet"),
        "{text}"
    );
    driver.glyphs(&ASCII);
    let text = driver.text(120, 36);
    assert!(
        text.contains("read your writes     x broken once") && text.is_ascii(),
        "{text}"
    );
    driver.open_setting("read your writes");
    let text = driver.text(120, 36);
    assert!(text.contains("x broken once"), "{text}");
}

#[test]
fn the_list_of_verdicts_stops_the_clock_at_an_anomaly() {
    let mut driver = Driver::after(3, "w:verdicts⏎");
    driver.keys("until your writes⏎");
    assert!(driver.snapshot().clock.breakpoint.is_some());
    driver.keys("2r|");
    let snapshot = driver.snapshot();
    assert!(!snapshot.clock.is_running() && snapshot.clock.breakpoint.is_none());
    assert!(
        driver.status().contains("read your writes broken"),
        "{}",
        driver.status()
    );
    let last = snapshot
        .run()
        .known_anomalies()
        .iter()
        .next_back()
        .expect("one");
    assert_eq!(
        last.position, snapshot.view.position,
        "the clock stands right after it"
    );
}

#[test]
fn at_a_healthy_replica_of_a_run_with_an_anomaly_e_shows_the_same_panel_as_enter() {
    let [explained, inspected] = ["w2re1", "w2r1⏎"].map(|keys| {
        let mut screen = rows(&Driver::after(3, keys).buffer(80, 24));
        // The last row has the key hints.
        screen.pop();
        screen
    });
    assert_eq!(explained, inspected);
}

#[test]
#[ignore = "needs time"]
fn the_last_entry_of_an_explanation_opens_the_same_list_as_v() {
    let [from_entry, from_key] = ["▼▼▼⏎", "V"].map(|keys| {
        let mut driver = Driver::built_in("favorite-color");
        driver.keys(&format!("w|2re{keys}"));
        let list = driver
            .ui
            .overlay
            .list_of(ListKind::Compare)
            .expect("the list");
        list.entries
            .iter()
            .map(|entry| entry.text.clone())
            .collect::<BTreeSet<_>>()
    });
    assert_eq!(from_entry, from_key);
    assert!(from_key.contains("a session token") && from_key.contains("siblings"));
}
