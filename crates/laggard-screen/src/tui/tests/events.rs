//! The Events tab: its table, its filter and its keys.

use laggard_term::platform::events::{MouseButton, MouseEventKind};
use laggard_testkit::{built_in, scenario};
use laggard_widgets::events::RunRows;

use super::{
    driver::{Driver, favourite_colour},
    pictures::hinting,
};
use crate::tui::{
    keys::{Action, KeymapLayer},
    state::{SidePanel, View},
};

/// Returns the rows of the table, without its heading.
fn rows(driver: &mut Driver, width: u16, height: u16) -> Vec<String> {
    let text = driver.text(width, height);
    let begin = text
        .lines()
        .position(|line| line.contains("time  ") && line.contains("verdict"))
        .expect("titles");
    text.lines()
        .skip(begin + 1)
        .map(str::to_owned)
        .filter(|line| line.contains("s "))
        .collect()
}

fn chosen(driver: &Driver) -> Option<usize> {
    driver.ui.views.events.table.selected(&RunRows::of(
        &driver.snapshot(),
        &driver.ui.views.events.table,
    ))
}

#[test]
fn each_row_shows_the_level_and_the_verdict_of_its_operation() {
    let mut driver = Driver::after(3, "w|2r⇥⇥");
    let text = driver.text(80, 24);
    let write = text
        .lines()
        .find(|line| line.contains("write  green v2"))
        .expect("the write");
    assert!(write.contains("ONE") && write.contains("visible"), "{text}");
    let read = text
        .lines()
        .find(|line| line.contains("read  blue v1"))
        .expect("the read");
    for word in [" 1 s", "ONE", "lon", "STALE, breaks read your writes"] {
        assert!(read.contains(word), "no {word} in {read}");
    }
}

#[test]
fn a_lost_write_is_marked_on_the_write_and_a_refused_one_says_why() {
    let mut driver = Driver::after(3, "2pw1w|||Pg||||||||||⇥⇥");
    let text = driver.text(80, 24);
    assert!(
        text.lines()
            .any(|line| line.contains("v2") && line.contains("LOST")),
        "{text}"
    );
    let mut driver = Driver::new(favourite_colour(3));
    driver.keys(":write level⏎►►⎋2c3c1w⇥⇥");
    let text = driver.text(120, 36);
    assert!(text.contains("REFUSED: too few replicas"), "{text}");
}

#[test]
fn a_pending_operation_differs_from_one_with_an_unknown_outcome() {
    let mut scenario = hinting();
    scenario.settings.timeout = laggard_sim::SimDuration::secs(2);
    let mut driver = Driver::new(scenario);
    driver.keys(":write level⏎►►⎋1pw⇥⇥");
    driver.assert_shows(&["waiting"]);
    driver.keys("|||");
    driver.assert_shows(&["TIMEOUT 1/3"]);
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
fn where_it_is_wide_intervals_are_bars_and_faults_are_marks_among_them() {
    let mut driver = Driver::after(3, ":write level⏎►►⎋w|2p3c|||⇥⇥");
    assert!(!driver.text(107, 36).contains("├"), "no room");
    let text = driver.text(110, 36);
    let begin = text
        .lines()
        .position(|line| line.contains("verdict"))
        .expect("titles");
    let titles = text.lines().nth(begin).expect("one");
    let fault = text.lines().find(|line| line.contains("A partition"));
    assert!(titles.contains("0 s"), "{text}");
    assert!(fault.is_some_and(|line| line.ends_with('×')), "{text}");
    assert!(
        rows(&mut driver, 110, 36)
            .iter()
            .any(|row| row.contains('├') || row.contains('►')),
        "{text}"
    );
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
fn each_write_says_what_became_of_it() {
    let mut driver = Driver::after(3, "2pw1w|||P|||||||||⇥⇥");
    let text = driver.text(80, 24);
    assert!(
        text.contains("LOST: overwritten") && text.contains("visible"),
        "{text}"
    );
    let mut driver = Driver::after(3, "1pw||⇥⇥/kind:write⏎");
    driver.assert_shows(&["stranded"]);
    driver.keys("⏎");
    let text = driver.text(80, 24);
    assert!(
        text.contains("Stranded: few replicas or none show it"),
        "{text}"
    );
    // A write is superseded by a later write that has seen it.
    let mut driver = Driver::after(3, "w||||1w|||||⇥⇥");
    driver.assert_shows(&["superseded"]);
}

#[test]
fn events_stand_between_the_operations_and_no_operation_is_listed_twice() {
    let mut driver = Driver::after(3, "3pw|||P2r⇥⇥");
    let text = driver.text(80, 24);
    let line_of = |words: &str| {
        let found = text.lines().position(|line| line.contains(words));
        found.unwrap_or_else(|| panic!("no {words} in\n{text}"))
    };
    let lines = ["A partition", "write  green v2", "healed", "read  "].map(line_of);
    assert!(lines.is_sorted(), "{text}");
    assert!(!text.contains("wrote"), "{text}");

    driver.keys("▲⏎");
    driver.assert_shows(&["At 3 s: The partition that", "Caused by: P"]);
    driver.keys("⏎");
    assert!(driver.snapshot().playhead.is_in_past());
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

#[test]
fn a_long_series_of_routine_events_is_folded_until_enter_is_pressed() {
    let mut driver = Driver::after(6, "w|||⇥⇥");
    let folded = "5 events of single copies";
    driver.assert_shows(&[folded]);
    driver.keys("⏎");
    assert_eq!(driver.text(80, 24).matches(" stored ").count(), 5);
    driver.keys("⎋");
    driver.assert_shows(&[folded]);
}

#[test]
fn the_columns_grow_for_long_levels_values_and_names_of_caches() {
    let shop = "title: A shop
cache: {instances: [first-web-server, second-web-server]}
clients: [{name: ann, cache: first-web-server}]
data: {price: 10}";
    for preset in [
        built_in("cosmos-levels"),
        built_in("user-profile"),
        scenario(shop),
    ] {
        let text = Driver::played(preset, "r|r|⇥⇥").text(200, 50);
        assert!(text.contains(" read ") && !text.contains('…'), "{text}");
    }
}
