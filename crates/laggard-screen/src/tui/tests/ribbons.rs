//! The ribbons of the timeline show the right colours, hide the answer to an open question, and let
//! the user travel in time.

use std::sync::Arc;

use laggard_run::Timeline;
use laggard_sim::{KeyId, RunPosition, Seed, SimTime, action::NodeStatus};
use laggard_term::{
    platform::events::{KeyCode, MouseButton, MouseEventKind},
    theme::{ColourDepth, Theme, ThemeKind, UNICODE},
};
use laggard_testkit::{UnlessHalted as _, built_in, sample, scenario};
use laggard_view::{Snapshot, paused_snapshot};
use laggard_widgets::ribbons::{Ribbons, RibbonsLayout};
use ratatui::{buffer::Buffer, layout::Rect, style::Color, widgets::StatefulWidget};

use super::{
    driver::{Driver, rows},
    walk::{Extra, SYSTEMS, improvised},
};
use crate::tui::state::{Ui, View};

fn layout(driver: &Driver) -> RibbonsLayout {
    driver.ui.frame.ribbons.clone().expect("ribbons")
}

fn render(ui: &Ui, snapshot: &Snapshot, area: Rect) -> (Buffer, Option<RibbonsLayout>) {
    let mut buffer = Buffer::empty(area);
    let mut layout = None;
    Ribbons::new(snapshot, ui.styles()).render(area, &mut buffer, &mut layout);
    (buffer, layout)
}

/// Compares each column with a plain replay up to the column's last instant.
fn assert_true_colours(name: &str, timeline: &Timeline) -> usize {
    let key = timeline.simulation().scenario().focus;
    let snapshot = paused_snapshot(timeline, key, None);
    let mut ui = Ui::new(Theme::new(ThemeKind::Dark, ColourDepth::True), &UNICODE);
    ui.assign_colours(&snapshot);
    let (buffer, layout) = render(&ui, &snapshot, Rect::new(0, 0, 100, 40));
    let layout = layout.expect("ribbons");
    let is_thinned = snapshot.chart().is_thinned;
    let mut replay = timeline.restarted();
    let mut compared = 0;
    for column in 0..=layout.axis.column(timeline.end().time) {
        if layout.axis.period(column).is_empty() {
            continue;
        }
        let last = SimTime(layout.axis.period(column).end.0.saturating_sub(1));
        let is_last_column = last >= timeline.end().time;
        let until = if is_last_column {
            timeline.end()
        } else {
            RunPosition::end_of_instant(last)
        };
        replay.replay_to(timeline, until);
        if is_thinned && !is_last_column {
            continue;
        }
        for lane in &layout.rows.lanes {
            let [node] = lane.nodes[..] else { continue };
            let cell = &buffer[(layout.area.x + column, lane.rows.start)];
            let simulation = replay.simulation();
            if node.index() >= simulation.replicas().len() {
                assert_eq!(
                    cell.bg,
                    Color::Reset,
                    "{name}: {node:?} has not joined at {last}"
                );
                continue;
            }
            let expected = match simulation.held(node, key).versions() {
                _ if simulation.status(node) == NodeStatus::Crashed => None,
                [version]
                    if timeline.simulation().has_had_workload()
                        && !version.value.is_tombstone() =>
                {
                    ui.styles()
                        .past_fill(&version.value.to_string(), version.number)
                        .bg
                }
                [version] => ui.styles().fill(&version.value.to_string()).bg,
                _ => continue,
            };
            assert_eq!(
                cell.bg,
                expected.unwrap_or_default(),
                "{name}: {node:?} at {last}"
            );
            compared += 1;
        }
    }
    compared
}

#[test]
fn in_every_preset_each_column_has_the_colour_of_the_value_held_then() {
    let mut compared = 0;
    for (name, _) in crate::presets::builtin_presets() {
        let scenario = Arc::new(built_in(name));
        let report = laggard_explain::run(&scenario, scenario.seed, |_, _| {});
        compared += assert_true_colours(name, &report.timeline);
    }
    assert!(compared > 5_000, "{compared}");
}

/// Returns the text of the strip on a screen of 120 by 36.
fn strip(driver: &mut Driver) -> String {
    let text = driver.text(120, 36);
    let area = layout(driver).area;
    let rows: Vec<_> = text
        .lines()
        .skip(area.y.into())
        .take(area.height.into())
        .collect();
    rows.join("\n")
}

#[test]
fn the_strip_names_values_operations_and_faults() {
    for (keys, words) in [
        ("w|2r", &["blue v1", "green", "wrote", "STALE", "now"][..]),
        ("|2c||3:freeze⏎||·", &["× down", "frozen"]),
        ("2p|w|1w|||Pg||||||||", &["━", "partition", "LOST"]),
    ] {
        let strip = strip(&mut Driver::after(3, keys));
        assert!(words.iter().all(|word| strip.contains(word)), "{strip}");
    }
    let mut driver = Driver::built_in("favorite-color");
    driver.keys(":primary⏎⎋1w|c2:promote⏎||");
    let strip = strip(&mut driver);
    assert!(strip.contains("promoted"), "{strip}");
}

#[test]
fn a_partition_sorts_the_ribbons() {
    let mut driver = Driver::after(3, "2p|w|·");
    strip(&mut driver);
    let lanes = layout(&driver).rows.lanes;
    assert!(lanes.iter().map(|lane| lane.nodes[0].index()).eq([0, 2, 1]));
}

#[test]
fn the_wait_before_the_first_event_takes_no_room_and_the_axis_has_only_times() {
    let mut driver = Driver::built_in("favorite-color");
    driver.wait_secs(30).keys("3pw|1w+||P");
    let strip = strip(driver.wait_secs(14));
    assert_eq!(layout(&driver).axis.start(), SimTime(30_000_000_000));
    let times = strip.lines().last().expect("a row").replace("idle", "");
    assert!(
        times
            .chars()
            .all(|sign| sign.is_ascii_digit() || " .s".contains(sign)),
        "{strip}"
    );
}

#[test]
fn ribbons_stand_under_the_cards_only_on_a_tall_screen() {
    let mut driver = Driver::after(3, "w|");
    driver.text(80, 24);
    assert_eq!(driver.ui.frame.ribbons, None);
    driver.text(120, 36);
    assert!(layout(&driver).area.y >= driver.ui.frame.cards[0].bottom());
}

#[test]
fn the_ribbons_appear_with_the_first_operation_and_move_no_card() {
    let opening = built_in("favorite-color");
    let cached = |replicas| improvised(replicas, SYSTEMS[1], Extra::Cache("latency: 500ms"));
    let designs = ["", ":primary⏎", ":quorum⏎", "K►►⎋"].map(|keys| (opening.clone(), keys));
    let below_cache = [1, 2, 3].map(|replicas| (cached(replicas), ""));
    for (preset, design) in sample(designs.into_iter().chain(below_cache), 1) {
        for (width, height) in [(120, 36), (150, 44), (200, 50)] {
            let mut driver = Driver::new(preset.clone());
            driver.keys(design);
            driver.buffer(width, height);
            assert_eq!(driver.ui.frame.ribbons, None, "{design}");
            let cards = driver.ui.frame.cards.clone();
            driver.keys("w|");
            driver.buffer(width, height);
            assert!(driver.ui.frame.ribbons.is_some(), "{design}");
            assert_eq!(driver.ui.frame.cards, cards, "{design}");
        }
    }
}

#[test]
fn many_replicas_are_grouped_and_no_size_panics() {
    for (replicas, keys) in [
        (1, "w|"),
        (3, "2p|w|1w|||P|||3c|"),
        (12, "2pw||3r"),
        (200, "w|||"),
    ] {
        let driver = Driver::after(replicas, keys);
        let snapshot = driver.snapshot();
        for width in [0, 1, 5, 16, 17, 18, 25, 40, 81] {
            for height in 0..30 {
                let area = Rect::new(3, 2, width, height);
                let (_, layout) = render(&driver.ui, &snapshot, area);
                let Some(layout) = layout else {
                    assert!(width < 25 || height < 3);
                    continue;
                };
                let shown: usize = layout.rows.lanes.iter().map(|lane| lane.nodes.len()).sum();
                assert_eq!(shown, replicas);
            }
        }
    }
}

#[test]
fn a_click_goes_to_an_anomaly_exactly_and_a_drag_never_beyond_the_end() {
    let mut driver = Driver::after(3, "||w|2r |p|| ");
    let anomaly = driver
        .snapshot()
        .run()
        .known_anomalies()
        .positions()
        .next()
        .expect("one");
    let end = driver.snapshot().playhead.branch_end;
    driver.buffer(120, 40);
    let ribbons = layout(&driver);
    let row = ribbons.rows.lanes[0].rows.start;
    let left = MouseButton::Left;
    driver.mouse(MouseEventKind::Down(left), ribbons.x(anomaly.time), row);
    assert_eq!(driver.snapshot().view.position, anomaly);
    assert_eq!(driver.ui.selection.replica, ribbons.rows.lanes[0].nodes[0]);
    assert!(driver.text(120, 40).contains("partition"));
    let drawn = ribbons.drawn.clone();
    let after = RibbonsLayout {
        drawn,
        ..layout(&driver)
    };
    assert_eq!(after, ribbons, "travel moves no column");
    driver.mouse(MouseEventKind::Drag(left), 0, 0);
    assert_eq!(driver.snapshot().view.position.time, ribbons.axis.start());
    driver.mouse(MouseEventKind::Drag(left), 119, 0);
    assert_eq!(driver.snapshot().view.position, end);

    driver.mouse(MouseEventKind::Down(left), ribbons.x(anomaly.time), row);
    driver.keys("w");
    assert!(
        !driver.text(120, 40).contains('━'),
        "the partition is on the old branch"
    );
}

#[test]
fn an_open_question_hides_its_replica_and_the_verdicts() {
    let mut questions = 0;
    let mut driver = Driver::built_in("lesson-replicas");
    for _ in 0..30 {
        driver.keys("n");
        driver.wait_for_script();
        let snapshot = driver.snapshot();
        let Some(hidden) = snapshot.hidden_replica() else {
            continue;
        };
        questions += 1;
        let (buffer, layout) = render(&driver.ui, &snapshot, Rect::new(0, 0, 80, 12));
        let text = rows(&buffer);
        let lanes = layout.expect("ribbons").rows.lanes;
        let lane = lanes
            .iter()
            .find(|lane| lane.nodes == [hidden])
            .expect("its ribbon");
        let ribbon = &text[usize::from(lane.rows.start)];
        assert!(ribbon.ends_with('?'), "{ribbon}");
        let text = text.join("\n");
        assert!(
            !text.contains("STALE") && !text.contains("differed"),
            "{text}"
        );
    }
    assert!(questions > 0);
}

#[test]
fn under_load_a_frame_changes_only_the_newest_columns() {
    let preset = "{title: Busy, cluster: {replicas: 5}, network: {latency: 400ms}, workload: {rate: 200/s, reads: 50%, keys: 3}}";
    let scenario = scenario(preset);
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(1));
    let mut ui = Ui::new(Theme::new(ThemeKind::Dark, ColourDepth::True), &UNICODE);
    let mut series = laggard_view::SnapshotSeries::default();
    let mut last: Option<Buffer> = None;
    let mut changed = 0;
    for frame in 0..100 {
        timeline
            .advance_to(SimTime(10_100_000_000 + frame * 15_000_000))
            .unless_halted();
        let snapshot = series.take(&timeline, KeyId(0));
        ui.assign_colours(&snapshot);
        let (buffer, _) = render(&ui, &snapshot, Rect::new(0, 0, 194, 20));
        changed += last.map_or(0, |last| last.diff(&buffer).len());
        last = Some(buffer);
    }
    assert!(changed < 100 * 20, "{changed} cells");
    let text = rows(&last.expect("a frame")).join("\n");
    assert!(!text.contains(['▼', '╰']), "{text}");
}

#[test]
fn the_events_tab_lists_the_oldest_first_and_enter_goes_to_the_chosen_one() {
    let mut driver = Driver::after(3, "|w|2r ||· ⇥⇥");
    assert_eq!(driver.ui.view, View::Events);
    let text = driver.text(80, 24);
    let line = |words: &str| text.lines().position(|row| row.contains(words));
    let write = line("write  green v2").unwrap_or_else(|| panic!("{text}"));
    assert!(Some(write) < line("read  blue v1"), "{text}");
    assert!(
        text.lines()
            .nth(write)
            .is_some_and(|row| row.contains("ams"))
    );
    for _ in 0..10 {
        driver.code(KeyCode::Up);
    }
    driver.code(KeyCode::Down);
    driver.keys("⏎⏎");
    assert_eq!(driver.snapshot().view.position.time, SimTime(2_000_000_000));
    assert_eq!(driver.ui.selection.replica.index(), 1);
}

#[test]
fn under_traffic_the_users_write_keeps_its_mark() {
    let preset =
        "{title: Busy, network: {latency: 1s}, data: {x: 0}, workload: {rate: 100/s, reads: 10%}}";
    let mut driver = Driver::played(scenario(preset), "|||Wmine⏎||·⇥");
    assert!(driver.snapshot().chart().is_thinned);
    driver.assert_shows(&["▼ Client wrote", "traffic not marked"]);
}

#[test]
fn siblings_lie_above_each_other_for_as_long_as_they_are_held() {
    let mut driver = Driver::built_in("favorite-color");
    driver.theme(ThemeKind::Dark, ColourDepth::True);
    driver.keys(":siblings⏎⎋1wi3w");
    driver.wait_secs(15);
    let buffer = driver.buffer(120, 50);
    let ribbons = layout(&driver);
    let snapshot = driver.snapshot();
    for lane in &ribbons.rows.lanes {
        let since = snapshot
            .chart()
            .holdings_of(lane.nodes[0])
            .last()
            .expect("a state")
            .from;
        for x in ribbons.x_at(since)..=ribbons.x(snapshot.clock.shown_time) {
            assert_ne!(
                buffer[(x, lane.rows.start)].bg,
                buffer[(x, lane.rows.end - 1)].bg
            );
        }
    }
}

#[test]
fn cut_links_are_listed_and_part_no_ribbons() {
    let mut driver = Driver::after(5, "1l4x⎋1l5x⎋2l4x⎋2l5x⎋1w|||·");
    let text = driver.text(120, 50);
    let list = text.lines().find(|row| row.contains("Still cut"));
    assert_eq!(list.map(|row| row.matches('↔').count()), Some(4), "{text}");
    let area = layout(&driver).area;
    assert!(
        text.lines()
            .skip(area.y.into())
            .all(|row| !row.contains('━')),
        "{text}"
    );
}

#[test]
fn after_a_rewind_a_row_of_time_can_be_clicked_and_dragged() {
    let mut driver = Driver::after(3, "|w|3p||P|· ");
    driver.text(80, 24);
    assert!(driver.ui.frame.time_row.is_none());
    let cards = driver.ui.frame.cards.clone();
    let end = driver.snapshot().playhead.branch_end;
    driver.rewind();
    driver.assert_shows(&["●╌", "╌partition╌", "╌heal╌", "5 s ago", "Space replay"]);
    assert_eq!(driver.ui.frame.cards, cards);

    let track = driver
        .ui
        .frame
        .time_row
        .as_ref()
        .expect("a row of time")
        .area;
    driver.mouse(MouseEventKind::Down(MouseButton::Left), track.x, track.y);
    let mut visited = Vec::new();
    for x in (track.x..track.right()).rev() {
        driver.mouse(MouseEventKind::Drag(MouseButton::Left), x, track.y);
        driver.text(80, 24);
        visited.insert(0, driver.snapshot().view.position);
    }
    assert!(visited.is_sorted(), "{visited:?}");
    assert_eq!(visited.last(), Some(&end));
    assert_eq!(driver.snapshot().playhead.branch_end, end);
    for logged in driver.snapshot().run().log() {
        assert!(visited.iter().any(|at| at.time == logged.position.time));
    }
}
