//! Plays the keys of the README and of the tutorials, quickly and with pauses, and
//! checks what these texts promise.

mod reader;

use std::{fs, sync::Arc};

use laggard_explain::stage::is_stage;
use laggard_preset::file::Citation;
use laggard_testkit::sample;
use laggard_view::Snapshot;

use super::driver::{Driver, values};
use crate::{presets::builtin_presets, tui::state::Effect};

/// The seconds that a reader takes for each key.
const PACES: [u64; 3] = [0, 1, 5];

/// The tutorials whose runs need Python.
const WITH_PYTHON: [&str; 3] = ["own-replica.md", "consistent-replica.md", "raft.md"];

/// The tutorial that gives its keys in tables, as the README does. It has tests of its own.
const WITH_TABLES: &str = "cluster.md";

const README: &str = include_str!("../../../../../README.md");
const CLUSTER_TUTORIAL: &str = include_str!("../../../../../docs/tutorials/cluster.md");

fn launched() -> Driver {
    Driver::launched("favorite-color")
}

/// Returns the run on the right of a comparison.
fn other_run(driver: &Driver) -> Snapshot {
    let comparison = driver.snapshot().comparison.clone();
    comparison.expect("a comparison").other.clone()
}

#[test]
fn the_keys_of_every_tutorial_lead_to_what_it_quotes() {
    let folder = laggard_testkit::repository().join("docs/tutorials");
    for entry in fs::read_dir(folder).expect("a folder") {
        let path = entry.expect("an entry").path();
        let page = fs::read_to_string(&path).expect("a page");
        if path.ends_with(WITH_TABLES) || WITH_PYTHON.iter().any(|name| path.ends_with(name)) {
            continue;
        }
        let has_keys = page.to_lowercase().contains("press `");
        for pace in sample(PACES, 1) {
            let quotes = reader::follow(&page, pace);
            assert_eq!(quotes > 0, has_keys, "{}", path.display());
        }
    }
}

#[test]
#[ignore = "needs Python"]
fn the_keys_of_the_tutorial_on_an_own_replica_lead_to_what_it_quotes() {
    let folder = laggard_testkit::repository().join("docs/tutorials");
    for name in WITH_PYTHON {
        let page = fs::read_to_string(folder.join(name)).expect("a page");
        for pace in PACES {
            assert!(reader::follow(&page, pace) > 0, "{name}");
        }
    }
}

#[test]
#[should_panic(expected = "the screen never shows")]
fn a_tutorial_with_a_false_promise_fails() {
    reader::follow("Run `laggard`, and press `r` to see \"STALE\".", 0);
}

/// Returns `page` from the text `from` up to the text `to`.
fn part_of(page: &'static str, from: &str, to: &str) -> &'static str {
    let (_, rest) = page.split_once(from).expect(from);
    rest.split_once(to).expect(to).0
}

#[test]
fn the_keys_of_the_readme_give_what_it_promises_at_any_pace() {
    let section = part_of(README, "## Read an old", "\n## ");
    for pace in PACES.into_iter().chain([30]) {
        let mut driver = reader::follow_tables(section, "favorite-color", pace);
        driver.wait_secs(5);
        assert_eq!(driver.values(), ["red"; 3], "{pace} s");
    }
}

#[test]
fn the_keys_of_the_tutorial_change_the_cluster_at_any_pace() {
    let section = part_of(CLUSTER_TUTORIAL, "## 1. Add replicas", "\n## ");
    for pace in sample(PACES.into_iter().chain([30]), 1) {
        let driver = reader::follow_tables(section, "favorite-color", pace);
        assert_eq!(driver.values().len(), 5, "{pace} s");
    }
}

#[test]
fn the_keys_of_the_tutorial_show_both_prices_of_a_partition_at_any_pace() {
    let section = part_of(CLUSTER_TUTORIAL, "## 2. See the CAP", "\n## ");
    for pace in sample(PACES, 1) {
        reader::follow_tables(section, "cap", pace);
    }
}

#[test]
fn starting_over_keeps_a_slow_link() {
    let mut driver = launched();
    driver.assert_shows(&["2–3 s"]);
    driver.keys("1l2+⎋wR");
    driver.assert_shows(&["2–4 s", "All three replicas hold blue."]);
}

#[test]
fn a_preset_with_a_story_opens_with_its_subject_its_source_and_the_next_key() {
    for (name, _) in sample(builtin_presets(), 6) {
        let mut driver = Driver::launched(name);
        let scenario = Arc::clone(&driver.snapshot().scenario);
        if scenario.lesson.is_some() || is_stage(&scenario) || scenario.level.is_some() {
            continue;
        }
        let screen = driver.text(80, 24);
        let words = screen.split_whitespace().collect::<Vec<_>>().join(" ");
        let mut wanted = vec![scenario.about.clone(), "Press n".to_owned()];
        wanted.extend(
            Citation::all_in(&scenario.text)
                .first()
                .map(Citation::reference),
        );
        match name {
            "favorite-color" => wanted = vec!["Press w".to_owned()],
            "cap" => wanted = vec!["Press p".to_owned()],
            _ => {}
        }
        for text in wanted {
            assert!(words.contains(text.trim()), "{name}: {text}\n{screen}");
        }
    }
}

#[test]
fn the_tutorial_shows_a_stale_read_and_agreement_three_seconds_later() {
    for pace in PACES {
        let mut driver = launched();
        driver.assert_shows(&["► 1 oslo", "2 lima", "3 tokyo"]);
        driver.keys_slowly(" w", pace);
        driver.assert_shows(&["PAUSED", "Ann saved green at oslo."]);
        assert_eq!(driver.snapshot().view.messages.len(), 2, "{pace} s");
        driver.keys_slowly("2r", pace);
        driver.assert_shows(&["STALE", "Ann saved green and then read blue."]);

        driver.keys_slowly("g", pace);
        driver.wait_secs(3);
        assert_eq!(driver.values(), ["green"; 3], "{pace} s");
    }
}

#[test]
fn the_tutorial_loses_a_write_in_a_partition_and_keeps_it_with_siblings() {
    for pace in PACES {
        let mut driver = launched();
        driver.keys_slowly("2pw3w", pace);
        driver.assert_shows(&["PARTITION", "conflict"]);
        assert_eq!(driver.values()[1..], ["green", "red"], "{pace} s");

        driver.keys_slowly("P", pace);
        driver.wait_secs(4);
        assert_eq!(driver.values()[1..], ["red", "red"], "{pace} s");
        driver.assert_shows(&["Ann saved green, and that acknowledged write is lost."]);

        driver.keys_slowly("e", pace);
        driver.assert_shows(&["Why was Ann's write of color = \"green\" lost?", "Siblings"]);
        driver.keys_slowly("⏎", pace);
        driver.assert_shows(&["with siblings"]);
        assert_eq!(values(&other_run(&driver))[1], "green+red", "{pace} s");

        driver.wait(10_000);
        driver.assert_shows(&["The change prevents 1 lost write."]);
        let other = other_run(&driver);
        assert_eq!(values(&other), ["green+red"; 3], "{pace} s");
        assert!(other.findings.losses.is_empty(), "{pace} s");
        assert_eq!(driver.values(), ["red"; 3], "{pace} s");

        driver.keys_slowly("V⇥", pace);
        assert!(driver.snapshot().comparison.is_none());
        driver.assert_shows(&["green LOST"]);
        driver.keys_slowly("q", pace);
        assert!(matches!(driver.effects[..], [Effect::Quit]));
    }
}

#[test]
fn at_quorum_only_the_larger_side_of_the_tutorial_gets_an_acknowledgement() {
    for pace in PACES {
        let mut driver = launched();
        driver.keys_slowly("K▼▼►▼►⎋2pw3w", pace);
        driver.wait(7_000);
        driver.assert_shows(&[
            "write waits for 2 · read waits for 2",
            "Ben wrote  red  OK",
            "Ben saved red at tokyo, but Ann got ",
        ]);
    }
}
