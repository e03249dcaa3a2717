//! Every row of the settings panel accepts each value that it shows.

use laggard_term::platform::events::{KeyCode, MouseButton, MouseEventKind};
use laggard_testkit::{rng, sample};
use rand::seq::SliceRandom;
use ratatui::layout::Rect;

use super::stage::Stage;
use crate::tui::state::SettingRow;

/// A preset for each kind of replication and each system, and the keys that prepare it.
const CLUSTERS: [(&str, &str); 17] = [
    ("favorite-color", ""),
    ("favorite-color", "K▼►⎋"),
    ("favorite-color", "K▼►►⎋"),
    ("favorite-color", ":zones⏎►⎋"),
    ("two-waves", "K⏎7⏎⎋"),
    ("lesson-quorum", ""),
    ("cassandra-zombie", ""),
    ("cassandra-multi-dc", ""),
    ("dynamo-sloppy", ""),
    ("couchdb-notes", ""),
    ("redis-failover", ""),
    ("mongodb-arbiter", ""),
    ("cosmos-levels", ""),
    ("postgres-price", ""),
    ("patroni-follows-nobody", ""),
    ("mariadb-zero-lag", ""),
    ("cache-lagging-standby", ""),
];

pub(super) fn shown_value(stage: &Stage, row: SettingRow) -> Option<String> {
    let choices = stage
        .ui
        .settings
        .choices(row, &stage.ui.selection, &stage.snapshot());
    let current = choices.into_iter().find(|choice| choice.change.is_none())?;
    Some(current.label)
}

/// Chooses a row, draws the screen, and returns the values of that row with their places.
fn drawn_choices(stage: &mut Stage, row: SettingRow) -> Vec<(Rect, String)> {
    stage.ui.settings.chosen = row;
    stage.buffer(80, 24);
    let layout = &stage.ui.frame.settings;
    let (area, _) = layout
        .rows
        .iter()
        .find(|(_, drawn)| *drawn == row)
        .expect("the chosen row");
    layout
        .choices
        .iter()
        .filter(|(place, _)| area.intersects(*place))
        .cloned()
        .collect()
}

#[test]
fn every_row_accepts_each_choice_that_it_shows_and_then_shows_it() {
    let mut rng = rng();
    let mut failures = Vec::new();
    for (preset, keys) in CLUSTERS {
        let mut stage = Stage::built_in(preset);
        stage.keys(&format!("{keys}K"));
        let mut rows = SettingRow::all(&stage.snapshot());
        rows.shuffle(&mut rng);
        for row in sample(rows, 20) {
            for (_, label) in sample(drawn_choices(&mut stage, row), 2) {
                let before = shown_value(&stage, row);
                if before.as_ref() == Some(&label) {
                    continue;
                }
                let drawn = drawn_choices(&mut stage, row);
                let (place, _) = drawn
                    .iter()
                    .find(|(_, other)| *other == label)
                    .expect("the choice");
                stage.mouse(MouseEventKind::Down(MouseButton::Left), place.x, place.y);
                let is_drawn = stage.text(80, 24).contains(&format!("[{label}]"));
                if !is_drawn || shown_value(&stage, row).as_ref() != Some(&label) {
                    failures.push(format!(
                        "{preset} {keys} {row:?} {label}: {}",
                        stage.status()
                    ));
                }
                stage.keys(if row == SettingRow::Target {
                    "◄"
                } else {
                    "u"
                });
                assert_eq!(shown_value(&stage, row), before, "{preset} {row:?} {label}");
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn nothing_happens_behind_the_open_panel() {
    let mut stage = Stage::after(3, "K");
    stage.buffer(80, 24);
    for code in [
        KeyCode::End,
        KeyCode::PageUp,
        KeyCode::PageDown,
        KeyCode::Home,
    ] {
        stage.code(code);
    }
    let y = stage.ui.frame.cards[0].y;
    for x in 0..80 {
        stage.mouse(MouseEventKind::Down(MouseButton::Left), x, y);
    }
    assert!(stage.snapshot().is_running() && stage.snapshot().run.log().is_empty());
    assert!(stage.ui.shows_settings());
    stage.keys("w");
    assert!(!stage.ui.shows_settings());
}

#[test]
fn turning_the_pages_shows_every_row() {
    let mut stage = Stage::built_in("favorite-color");
    stage.keys("K");
    let mut unseen = SettingRow::all(&stage.snapshot());
    for _ in 0..10 {
        stage.buffer(80, 24);
        let shown = &stage.ui.frame.settings.rows;
        unseen.retain(|row| shown.iter().all(|(_, other)| other != row));
        stage.code(KeyCode::PageDown);
    }
    assert_eq!(unseen, []);
}
