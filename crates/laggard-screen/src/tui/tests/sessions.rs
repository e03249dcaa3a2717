//! No work is lost: undo returns to the run before the settings, and earlier sessions can be resumed.

use std::fs;

use laggard_session::JournalFolder;
use laggard_testkit::{TestRng, built_in, rng, runs, scenario};
use laggard_view::caption::CaptionKind;
use rand::{RngExt as _, seq::IndexedRandom};

use super::driver::Driver;
use crate::tui::{files::resume::SessionResumer, keys::Action, state::SettingRow};

/// The numbers of ended sessions, and of runs in each, that the book promises to keep.
const KEPT: usize = 20;
const PRESET: &str = "{title: Small, clients: [{name: ann, at: a}], data: {x: 0}}";

/// Returns what determines the shown run.
pub(super) fn run_of(driver: &Driver) -> String {
    let snapshot = driver.snapshot();
    let log = snapshot.run().log().iter();
    let commands: Vec<_> = log
        .map(|logged| (logged.position, &logged.command))
        .collect();
    format!("{} {commands:?}", snapshot.scenario.text)
}

fn journal_count(folder: &JournalFolder) -> usize {
    fs::read_dir(&folder.0).expect("a folder").count()
}

fn open_preset(driver: &mut Driver, name: &str) {
    let request = driver
        .ui
        .open_preset(name.into(), built_in(name), &driver.snapshot());
    driver.request(request);
}

fn visit_settings(driver: &mut Driver, rng: &mut TestRng) {
    driver.keys("K");
    for _ in 0..rng.random_range(1..6) {
        let rows = SettingRow::all(&driver.snapshot());
        let count = if rng.random() { 2 } else { rows.len() };
        driver.ui.settings.chosen = rows[rng.random_range(0..count)];
        driver.keys(["►", "►►", "◄", "►|"].choose(rng).expect("keys"));
    }
    driver.keys("⎋");
}

/// Acts at random, and checks that each way to another run is one action.
fn act(driver: &mut Driver, folder: &JournalFolder, rng: &mut TestRng) {
    driver.keys(["+w", "2w|", "+p", "wr|"].choose(rng).expect("keys"));
    let before = run_of(driver);
    let name = driver.ui.preset.clone();
    let journals = journal_count(folder);
    if rng.random_ratio(1, 5) {
        open_preset(driver, "quorum");
    } else {
        visit_settings(driver, rng);
    }
    let after = run_of(driver);
    if after != before {
        driver.keys("u");
        assert_eq!((run_of(driver), &driver.ui.preset), (before, &name));
        if rng.random() {
            let effects = driver.ui.on_action(Action::Redo, &driver.snapshot());
            driver.obey(effects);
            assert_eq!(run_of(driver), after);
            // A preset that is only opened has no journal.
            if driver.ui.preset.is_some() {
                driver.keys("w");
            }
        }
    }
    assert!(journal_count(folder) <= journals + 1);
}

/// Returns the runs that repeated use of `:resume` reaches.
pub(super) fn resumed_runs(folder: &JournalFolder) -> Vec<String> {
    let mut driver = Driver::with_journals(scenario(PRESET), folder);
    let mut resumer = SessionResumer::new(Some(folder), &mut driver.ui);
    let mut runs = Vec::new();
    while resumer.resume(&driver.handle).is_ok() {
        driver.settle();
        while driver.snapshot().session.replay_status.is_some() {
            driver.wait(1);
        }
        runs.push(run_of(&driver));
    }
    runs
}

#[test]
fn undo_returns_from_the_settings_and_every_kept_session_can_be_resumed() {
    let mut rng = rng();
    for _ in 0..runs(1, 4) {
        let home = tempfile::tempdir().expect("a folder");
        let folder = JournalFolder(home.path().into());
        let mut killed = Vec::new();
        for _ in 0..runs(1, 10).min(10) {
            // Two programs run at once.
            let mut drivers = [(); 2].map(|()| Driver::with_journals(scenario(PRESET), &folder));
            for turn in 0..8 {
                act(&mut drivers[turn % 2], &folder, &mut rng);
            }
            assert_eq!(folder.ended_sessions(None).count(), killed.len());
            killed.extend(drivers.iter().map(run_of));
        }
        let journals = journal_count(&folder);
        let mut resumed = resumed_runs(&folder);
        assert_eq!(resumed.len(), journals);
        for run in killed {
            let index = resumed.iter().position(|other| *other == run);
            resumed.swap_remove(index.unwrap_or_else(|| panic!("lost: {run}")));
        }
    }
}

#[test]
fn a_kept_comparison_is_a_run_like_any_other_and_can_be_resumed() {
    for keys in ["w2re|⏎|||||", "w2re|⏎", "w|| ,,2w|:branches⏎beside⏎|"] {
        let home = tempfile::tempdir().expect("a folder");
        let folder = JournalFolder(home.path().into());
        let mut driver = Driver::with_journals(built_in("favorite-color"), &folder);
        driver.keys(keys);
        let before = run_of(&driver);
        let other = driver.snapshot().comparison.clone().expect("a comparison");
        driver.keys("k");
        let kept = driver.snapshot();
        assert_eq!(kept.view.settings, other.other.view.settings, "{keys}");
        assert!(
            kept.run().log().starts_with(other.other.run().log()),
            "{keys}"
        );
        let after = run_of(&driver);

        driver.keys("3wu");
        assert_eq!(run_of(&driver), after, "{keys}");
        driver.keys("u");
        assert_eq!(run_of(&driver), before, "{keys}");
        driver.keys(":redo⏎3w|");
        let last = run_of(&driver);
        drop(driver);
        assert!(resumed_runs(&folder).contains(&last), "{keys}");
    }
}

#[test]
fn the_run_before_a_stray_change_can_be_resumed_after_a_kill() {
    let home = tempfile::tempdir().expect("a folder");
    let folder = JournalFolder(home.path().into());
    let mut driver = Driver::with_journals(scenario(PRESET), &folder);
    let mut runs = ["w2r", "K►⎋"].map(|keys| {
        driver.keys(keys);
        run_of(&driver)
    });
    drop(driver);
    // The run that was resumed last comes first the next time.
    for _ in 0..2 {
        runs.reverse();
        assert_eq!(resumed_runs(&folder), runs);
    }
}

#[test]
fn undo_returns_from_a_preset_to_the_middle_of_a_lesson() {
    let mut driver = Driver::built_in("lesson-ring");
    driver.keys("n|n|||");
    let before = driver.snapshot().script.said.clone();
    open_preset(&mut driver, "cart");
    driver.keys("u");
    assert!(before.is_some());
    assert_eq!(driver.snapshot().script.said, before);
}

#[test]
fn many_new_runs_evict_no_other_session_and_use_bounded_space() {
    let home = tempfile::tempdir().expect("a folder");
    let folder = JournalFolder(home.path().into());
    for _ in 0..KEPT + 2 {
        Driver::with_journals(scenario(PRESET), &folder).keys("w");
    }
    let mut driver = Driver::with_journals(scenario(PRESET), &folder);
    driver.keys(&"K►⎋K◄⎋".repeat(KEPT / 2 + 2));
    assert_eq!(folder.ended_sessions(None).count(), KEPT);
    assert_eq!(journal_count(&folder), 2 * KEPT);
}

#[test]
fn a_visit_that_ends_where_it_began_gives_the_old_run_back() {
    let home = tempfile::tempdir().expect("a folder");
    let folder = JournalFolder(home.path().into());
    let mut driver = Driver::with_journals(scenario(PRESET), &folder);
    driver.keys("w|");
    let before = run_of(&driver);
    driver.keys("K▼▼►▲▲►►◄◄▼▼◄⎋");
    assert_eq!((run_of(&driver), journal_count(&folder)), (before, 1));
}

#[test]
fn a_new_run_keeps_the_settings_and_does_not_report_them_as_news() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys("+l+⎋:read your writes⏎:primary⏎⎋");
    let snapshot = driver.snapshot();
    assert_eq!(snapshot.view.clients[0].policy.guarantees.len(), 1);
    assert_eq!(snapshot.caption().kind, CaptionKind::Start);
}

#[test]
fn redo_restores_a_whole_visit_even_from_a_moment_within_it() {
    let mut driver = Driver::after(3, "wK▼▼►|||▼►⎋");
    let after = run_of(&driver);
    driver.keys("u,:redo⏎");
    assert_eq!(run_of(&driver), after);
}
