//! The Events tab: its table, its filter and its keys.

use laggard_term::platform::events::{MouseButton, MouseEventKind};
use laggard_widgets::events::RunRows;

use super::driver::Driver;
use crate::tui::{
    keys::{Action, KeymapLayer},
    state::{SidePanel, View},
};

fn chosen(driver: &Driver) -> Option<usize> {
    driver.ui.views.events.table.selected(&RunRows::of(
        &driver.snapshot(),
        &driver.ui.views.events.table,
    ))
}

#[test]
fn enter_explains_and_again_goes_to_the_moment_and_e_says_why_there() {
    let mut driver = Driver::after(3, "w|2r |||||⇥⇥▲▲⏎");
    assert!(driver.ui.views.events.is_explaining);
    let text = driver.text(120, 36);
    for word in [
        "to read, key user123, level ONE (1 must answer)",
        "asked: lon",
        "STALE by 1 version: it misses v2",
    ] {
        assert!(text.contains(word), "no {word} in\n{text}");
    }
    assert!(!driver.snapshot().playhead.is_in_past());
    driver.keys("⏎");
    assert!(
        driver.snapshot().playhead.is_in_past(),
        "{}",
        driver.status()
    );
    assert_eq!(
        (
            driver.snapshot().view.position.time.to_string(),
            driver.ui.selection.replica.index()
        ),
        ("1 s".into(), 1)
    );
    driver.keys("e");
    assert_eq!(
        (driver.ui.view, driver.ui.side_panel),
        (View::Replicas, SidePanel::Explanation)
    );
    driver.assert_shows(&["from lon, which did not have your write"]);
}

#[test]
fn the_table_takes_its_own_keys_and_leaves_the_others_to_the_main_layer() {
    let mut driver = Driver::after(3, "wwwwwwwwwwwwwwwwwwwwww⇥⇥");
    driver.text(80, 24);
    assert_eq!(
        (driver.ui.layer(), chosen(&driver)),
        (KeymapLayer::Table, Some(21))
    );
    driver.act(KeymapLayer::Table, Action::Up);
    assert_eq!(chosen(&driver), Some(20));
    driver.act(KeymapLayer::Table, Action::PageUp);
    let page = chosen(&driver).expect("one");
    assert!(page < 15, "{page}");
    driver.act(KeymapLayer::Table, Action::ToFirst);
    assert_eq!(chosen(&driver), Some(0));
    driver.act(KeymapLayer::Table, Action::PageDown);
    driver.act(KeymapLayer::Table, Action::Down);
    assert_eq!(chosen(&driver), Some(21 - page));
    // The selection stays on its row when an operation is added.
    driver.keys("w");
    assert_eq!(chosen(&driver), Some(21 - page));
    driver.act(KeymapLayer::Table, Action::ToLast);
    driver.keys("r");
    assert_eq!(chosen(&driver), Some(23), "the newest is followed");
    assert_eq!(driver.snapshot().operations.operations.len(), 24);
    driver.run("previous-view");
    assert_eq!(
        (driver.ui.view, driver.ui.layer()),
        (View::Timeline, KeymapLayer::Main)
    );
}

#[test]
fn a_filter_applies_while_it_is_typed_and_dropped_by_escape() {
    let mut driver = Driver::after(3, "w2r3r/lost");
    driver.assert_shows(&["/lost: 0 of 3"]);
    driver.assert_shows(&["No row matches"]);
    driver.act(KeymapLayer::Prompt, Action::EraseAll);
    driver.keys("read");
    driver.assert_shows(&["/read: 2 of 3"]);
    driver.keys("⏎r");
    assert!(
        driver.text(80, 24).contains("/read: 3 of 4"),
        "new ones are asked, too"
    );
    driver.keys("⎋");
    assert!(!driver.ui.views.events.table.is_filtered() && driver.ui.view == View::Events);
    driver.keys("⎋");
    assert_eq!(driver.ui.view, View::Replicas);
    driver.keys("/k");
    driver.act(KeymapLayer::Prompt, Action::Complete);
    assert_eq!(driver.ui.views.events.table.filter_text(), "key:");
}

#[test]
fn a_click_chooses_a_row_and_the_wheel_scrolls() {
    let mut driver = Driver::after(3, "wwwwww⇥⇥");
    driver.text(80, 24);
    let (place, third) = driver.ui.frame.list.items[2];
    let mut mouse = |kind| {
        driver.mouse(kind, place.x + 5, place.y);
        chosen(&driver)
    };
    assert_eq!(mouse(MouseEventKind::Down(MouseButton::Left)), Some(third));
    assert_eq!(mouse(MouseEventKind::ScrollDown), Some(third + 3));
    assert_eq!(mouse(MouseEventKind::ScrollUp), Some(third));
    mouse(MouseEventKind::Down(MouseButton::Left));
    assert!(driver.ui.views.events.is_explaining);
}

#[test]
fn the_chosen_row_is_on_the_screen_however_many_lines_the_events_take() {
    let mut driver = Driver::after(3, "2pw1w|||Pg||||||||||⇥⇥");
    for _ in 0..12 {
        driver.buffer(40, 28);
        let items = &driver.ui.frame.list.items;
        assert!(
            items
                .iter()
                .any(|(_, index)| Some(*index) == chosen(&driver))
        );
        driver.keys("▲");
    }
}
