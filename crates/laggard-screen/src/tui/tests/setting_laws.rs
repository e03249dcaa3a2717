//! Every row of the settings panel accepts each value that it shows.

use laggard_preset::settings::{client::HOME, cluster::REPLICAS};
use laggard_sim::{ClientId, action::Command};
use laggard_term::platform::events::{KeyCode, MouseButton, MouseEventKind};
use laggard_testkit::{rng, runs, sample};
use rand::seq::{IndexedRandom, SliceRandom};
use ratatui::layout::Rect;

use super::driver::{Driver, values};
use crate::tui::state::SettingRow;

/// A preset for each kind of replication and each system, and the keys that prepare it.
pub(super) const CLUSTERS: [(&str, &str); 19] = [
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
    ("cache-per-process", ""),
    ("dynamodb-index", ""),
];

pub(super) fn shown_value(driver: &Driver, row: SettingRow) -> Option<String> {
    let choices = driver.ui.setting_choices(row, &driver.snapshot());
    let current = choices.into_iter().find(|choice| choice.change.is_none())?;
    Some(current.label)
}

/// Chooses a row, draws the screen, and returns the values of that row with their places.
pub(super) fn drawn_choices(driver: &mut Driver, row: SettingRow) -> Vec<(Rect, String)> {
    driver.ui.settings.chosen = row;
    driver.buffer(80, 24);
    let layout = &driver.ui.frame.settings;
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
        let mut driver = Driver::built_in(preset);
        driver.keys(&format!("{keys}K"));
        let mut rows = SettingRow::all(&driver.snapshot());
        rows.shuffle(&mut rng);
        for row in sample(rows, 20) {
            for (_, label) in sample(drawn_choices(&mut driver, row), 2) {
                let before = shown_value(&driver, row);
                if before.as_ref() == Some(&label) {
                    continue;
                }
                let drawn = drawn_choices(&mut driver, row);
                let (place, _) = drawn
                    .iter()
                    .find(|(_, other)| *other == label)
                    .expect("the choice");
                driver.mouse(MouseEventKind::Down(MouseButton::Left), place.x, place.y);
                let is_drawn = driver.text(80, 24).contains(&format!("[{label}]"));
                if !is_drawn || shown_value(&driver, row).as_ref() != Some(&label) {
                    failures.push(format!(
                        "{preset} {keys} {row:?} {label}: {}",
                        driver.status()
                    ));
                }
                driver.keys(match row {
                    SettingRow::Run(_) => "u",
                    SettingRow::Target | SettingRow::Theme => "◄◄◄",
                });
                assert_eq!(
                    shown_value(&driver, row),
                    before,
                    "{preset} {row:?} {label}"
                );
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn nothing_happens_behind_the_open_panel() {
    let mut driver = Driver::after(3, "K");
    driver.buffer(80, 24);
    for code in [
        KeyCode::End,
        KeyCode::PageUp,
        KeyCode::PageDown,
        KeyCode::Home,
    ] {
        driver.code(code);
    }
    let y = driver.ui.frame.cards[0].y;
    for x in 0..80 {
        driver.mouse(MouseEventKind::Down(MouseButton::Left), x, y);
    }
    assert!(driver.snapshot().clock.is_running() && driver.snapshot().run().log().is_empty());
    assert!(driver.ui.shows_settings());
    driver.keys("w");
    assert!(!driver.ui.shows_settings());
}

#[test]
fn turning_the_pages_shows_every_row() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys("K");
    let mut unseen = SettingRow::all(&driver.snapshot());
    for _ in 0..10 {
        driver.buffer(80, 24);
        let shown = &driver.ui.frame.settings.rows;
        unseen.retain(|row| shown.iter().all(|(_, other)| other != row));
        driver.code(KeyCode::PageDown);
    }
    assert_eq!(unseen, []);
}

#[test]
fn the_panel_opens_at_its_first_row_wherever_it_was_closed() {
    for (preset, keys) in sample(CLUSTERS, 6) {
        let mut driver = Driver::built_in(preset);
        driver.keys(&format!("{keys}K"));
        let rows = SettingRow::all(&driver.snapshot());
        for &row in sample(&rows, 8) {
            drawn_choices(&mut driver, row);
            driver.keys("⎋K");
            driver.buffer(80, 24);
            assert_eq!(driver.ui.settings.index_in(&rows), 0, "{preset} {row:?}");
            assert_eq!(driver.ui.frame.settings.first, 0, "{preset} {row:?}");
        }
    }
}

#[test]
fn a_tall_screen_shows_every_row_under_its_heading() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys("K");
    let screen = driver.text(120, 70);
    let drawn = driver.ui.frame.settings.rows.iter().map(|(_, row)| *row);
    assert!(drawn.eq(SettingRow::all(&driver.snapshot())), "{screen}");
    insta::assert_snapshot!(screen);
}

#[test]
fn starting_over_keeps_the_settings_and_nothing_else_and_undo_takes_it_back() {
    let mut rng = rng();
    let actions = ["w", "2w", "r", "3p", "2c", "z", "lx⎋", "l+⎋", "+", "|"];
    for _ in 0..runs(8, 150) {
        let (preset, start) = CLUSTERS.choose(&mut rng).expect("not empty");
        let mut driver = Driver::built_in(preset);
        driver.keys(start);
        let mut rows = SettingRow::all(&driver.snapshot());
        // A new run puts each client at its first home, and says so.
        rows.retain(|row| *row != SettingRow::Run(&HOME));
        let mut input = format!("{preset} {start}");
        for _ in 0..3 {
            let row = *rows.choose(&mut rng).expect("not empty");
            driver.keys("K");
            if row.check(&driver.snapshot()).is_ok() {
                driver.ui.settings.chosen = row;
                driver.keys("►");
                input.extend([":", row.name(), "⏎►⎋"]);
            }
            driver.keys("⎋");
        }
        for keys in actions.sample(&mut rng, 5) {
            driver.keys(keys);
            input += keys;
        }

        // The run may be ahead of its last snapshot, until a key makes the two agree.
        driver.keys("  ");
        let old = driver.snapshot();
        driver.keys("R");
        if old.scenario.lesson.is_some() {
            assert!(driver.refusal().is_some(), "{input}");
            continue;
        }
        let new = driver.snapshot();
        // In a cluster with zones, the row adds a member to the run, and a new run does not keep that.
        if old
            .run()
            .log()
            .iter()
            .any(|logged| matches!(logged.command, Command::Members(_)))
        {
            assert_eq!(
                new.view.replicas.len(),
                old.scenario.replicas.len(),
                "{input}"
            );
            rows.retain(|row| *row != SettingRow::Run(&REPLICAS));
        }
        for row in rows {
            let [before, after] = [&old, &new].map(|run| row.value_for(ClientId(0), run));
            assert_eq!(after, before, "{input}: {row:?}");
        }
        for logged in new.run().log() {
            let is_setting = matches!(
                logged.command,
                Command::Set(_)
                    | Command::SetLink { .. }
                    | Command::SetClient { .. }
                    | Command::Join(_)
                    | Command::Traffic(_)
            );
            assert!(is_setting, "{input}: {:?}", logged.command);
        }
        driver.keys("u");
        let restored = driver.snapshot();
        assert_eq!(restored.run().log(), old.run().log(), "{input}");
        assert_eq!(values(&restored), values(&old), "{input}");
    }
}
