//! Plays the keys of the README and of the tutorials, quickly and with pauses, and
//! checks what these texts promise.

mod reader;

use std::{fs, path::Path};

use laggard_live::Snapshot;

use super::stage::{Stage, values};
use crate::tui::state::Effect;

/// The seconds that a reader takes for each key.
const PACES: [u64; 3] = [0, 1, 5];

/// The tutorials whose runs need Python.
const WITH_PYTHON: [&str; 2] = ["own-replica.md", "consistent-replica.md"];

fn launched() -> Stage {
    Stage::launched("favorite-color")
}

/// Returns the run on the right of a comparison.
fn other_run(stage: &Stage) -> Snapshot {
    let comparison = stage.snapshot().comparison.clone();
    comparison.expect("a comparison").other.clone()
}

/// Lets `seconds` pass, and asserts that the clock has stopped.
#[track_caller]
fn wait_for_pause(stage: &mut Stage, seconds: u64) {
    stage.wait(seconds * 1_000);
    assert!(!stage.snapshot().is_running(), "{}", stage.text(80, 24));
}

#[test]
fn the_keys_of_every_tutorial_lead_to_what_it_quotes() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/tutorials");
    for entry in fs::read_dir(folder).expect("a folder") {
        let path = entry.expect("an entry").path();
        let page = fs::read_to_string(&path).expect("a page");
        if WITH_PYTHON.iter().any(|name| path.ends_with(name)) {
            continue;
        }
        let has_keys = page.to_lowercase().contains("press `");
        for pace in PACES {
            let quotes = reader::follow(&page, pace);
            assert_eq!(quotes > 0, has_keys, "{}", path.display());
        }
    }
}

#[test]
#[ignore = "needs Python"]
fn the_keys_of_the_tutorial_on_an_own_replica_lead_to_what_it_quotes() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/tutorials");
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

#[test]
fn the_five_keys_of_the_readme_do_what_its_table_says() {
    for pace in PACES {
        let mut stage = launched();
        stage.keys_slowly("w", pace);
        assert_eq!(stage.values(), ["green", "blue", "blue"]);
        stage.keys_slowly("2r", pace);
        stage.assert_shows(&["► 2 lima", "STALE", "Ann saved green and then read blue."]);
        stage.keys_slowly("e", pace);
        stage.assert_shows(&[
            "Why did Ann read color = \"blue\"?",
            "Reads and writes at QUORUM",
        ]);

        stage.keys_slowly("p", pace);
        stage.wait(3_000);
        stage.assert_shows(&["PARTITION", "running"]);
        assert_eq!(stage.values(), ["green", "blue", "green"], "{pace} s");

        stage.keys_slowly("P", pace);
        stage.wait(15_000);
        assert_eq!(stage.values(), ["green"; 3], "{pace} s");
    }
}

#[test]
fn the_keys_of_the_readme_work_from_top_to_bottom_in_one_run() {
    let rows: [(&str, &[&str]); 6] = [
        ("w2repP", &["3 tokyo"]),
        ("K►►⎋", &["5 cairo"]),
        ("1p2p", &["PARTITION", "available"]),
        ("3l5+⎋", &["slow: "]),
        ("1w3wP||||||||||||||||||||", &["LOST"]),
        (":primary⏎⎋", &["PRIMARY", "5 cairo"]),
    ];
    for pace in PACES {
        let mut stage = launched();
        for (keys, shown) in rows {
            stage.keys_slowly(keys, pace);
            stage.assert_shows(shown);
        }
    }
}

#[test]
fn the_last_write_wins_after_the_keys_of_the_readme() {
    for pace in PACES {
        let mut stage = launched();
        stage.keys_slowly("w2repw3wP", pace);
        let dropped = stage.snapshot().tally.partition;
        assert_eq!(
            dropped > 0,
            pace > 0,
            "a cut drops a message when it is due"
        );

        stage.keys_slowly("g", pace);
        stage.wait(15_000);
        stage.assert_shows(&["later timestamp"]);
        assert_eq!(stage.values(), ["lilac"; 3], "{pace} s");
    }
}

#[test]
fn the_tutorial_shows_a_stale_read_and_agreement_three_seconds_later() {
    for pace in PACES {
        let mut stage = launched();
        stage.assert_shows(&["► 1 oslo", "2 lima", "3 tokyo"]);
        stage.keys_slowly(" w", pace);
        stage.assert_shows(&["PAUSED", "Ann saved green at oslo."]);
        assert_eq!(stage.snapshot().view.messages.len(), 2, "{pace} s");
        stage.keys_slowly("2r", pace);
        stage.assert_shows(&["STALE", "Ann saved green and then read blue."]);

        stage.keys_slowly("g", pace);
        wait_for_pause(&mut stage, 3);
        assert_eq!(stage.values(), ["green"; 3], "{pace} s");
    }
}

#[test]
fn the_tutorial_loses_a_write_in_a_partition_and_keeps_it_with_siblings() {
    for pace in PACES {
        let mut stage = launched();
        stage.keys_slowly("2pw3w", pace);
        stage.assert_shows(&["PARTITION", "conflict"]);
        assert_eq!(stage.values()[1..], ["green", "red"], "{pace} s");

        stage.keys_slowly("P", pace);
        wait_for_pause(&mut stage, 10);
        assert_eq!(stage.values()[1..], ["red", "red"], "{pace} s");
        stage.assert_shows(&["Cleo saved green, and that acknowledged write is lost."]);

        stage.keys_slowly("e", pace);
        stage.assert_shows(&[
            "Why was Cleo's write of color = \"green\" lost?",
            "Siblings",
        ]);
        stage.keys_slowly("⏎", pace);
        stage.assert_shows(&["with siblings"]);
        assert_eq!(values(&other_run(&stage))[1], "green+red", "{pace} s");

        stage.wait(10_000);
        stage.assert_shows(&["The change prevents 1 lost write."]);
        let other = other_run(&stage);
        assert_eq!(values(&other), ["green+red"; 3], "{pace} s");
        assert!(other.losses.is_empty(), "{pace} s");
        assert_eq!(stage.values(), ["red"; 3], "{pace} s");

        stage.keys_slowly("V⇥", pace);
        assert!(stage.snapshot().comparison.is_none());
        stage.assert_shows(&["v2 LOST"]);
        stage.keys_slowly("q", pace);
        assert!(matches!(stage.effects[..], [Effect::Quit]));
    }
}

#[test]
fn at_quorum_only_the_larger_side_of_the_tutorial_gets_an_acknowledgement() {
    for pace in PACES {
        let mut stage = launched();
        stage.keys_slowly("K▼▼►▼►⎋2pw3w", pace);
        stage.wait(7_000);
        stage.assert_shows(&[
            "write waits for 2 · read asks 2",
            "Ben wrote  red  OK",
            "but Cleo got no OK for green.",
        ]);
    }
}
