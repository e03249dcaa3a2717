//! Fog of war on the screen.

use laggard_lab::sentences::Refusal;

use super::{
    pictures::monitored,
    stage::{Stage, favourite_colour},
};

/// Returns the screen after pressing `keys` on three replicas without anti-entropy.
fn fog(keys: &str) -> String {
    without_anti_entropy(keys).text(80, 24)
}

fn without_anti_entropy(keys: &str) -> Stage {
    let mut scenario = favourite_colour(3);
    scenario.settings.anti_entropy = None;
    Stage::played(scenario, keys)
}

#[test]
fn the_others_are_what_they_last_said_and_nothing_else_shows() {
    // Green reaches every replica and is acknowledged. Then red is written behind a partition.
    let text = fog("w|||||1p2w|||1:fog⏎");
    assert!(
        text.contains("only what ams can know")
            && text.contains("received messages from 2 of 2 others"),
        "{text}"
    );
    let seen = fog("w|||||1p2w|||1");
    assert!(seen.contains('┃') && seen.contains("version 3"), "{seen}");
    for hidden in ["┃", "PARTITION", "STALE", "behind", "version 3", "wrote"] {
        assert!(
            !text.contains(hidden),
            "{hidden:?} is no knowledge of ams\n{text}"
        );
    }
    assert_eq!(
        text.matches("green").count(),
        3,
        "its own, and what two said\n{text}"
    );
    assert_eq!(text.matches("said ").count(), 2, "{text}");
}

#[test]
fn another_replica_knows_other_things() {
    let text = fog("w|||:fog⏎2");
    assert!(
        text.contains("only what lon can know") && text.contains("no message yet"),
        "{text}"
    );
    assert!(
        text.contains("received messages from 1 of 2 others"),
        "{text}"
    );
}

#[test]
fn the_fog_shows_the_knowledge_of_the_selected_replica() {
    let mut stage = without_anti_entropy("w|||||:fog⏎");
    for (key, name, heard) in [
        ("1", "ams", "2"),
        ("2", "lon", "1"),
        ("3", "nyc", "1"),
        ("1", "ams", "2"),
    ] {
        stage.keys(key);
        let text = stage.text(80, 24);
        assert!(
            text.contains(&format!("only what {name} can know")),
            "{text}"
        );
        assert!(
            text.contains(&format!("received messages from {heard} of 2 others")),
            "{name}\n{text}"
        );
    }
}

#[test]
fn another_view_and_an_explanation_lift_the_fog() {
    for keys in [
        ":fog⏎⇥",
        ":fog⏎e",
        ":fog⏎K",
        ":fog⏎⏎",
        ":fog⏎:fog⏎:fog⏎",
        ":fog⏎:fog⏎⇥",
        ":fog⏎:fog⏎e",
    ] {
        let text = fog(keys);
        assert!(!text.contains("can know"), "{keys}\n{text}");
    }
}

#[test]
fn where_replicas_do_not_say_what_they_hold_there_is_no_fog_and_the_screen_says_so() {
    let mut stage = Stage::new(monitored());
    stage.keys(":fog⏎");
    let text = stage.text(80, 24);
    assert!(text.contains("There is no fog here"), "{text}");
}

#[test]
fn in_fog_no_list_tells_what_the_replica_cannot_know() {
    let mut stage = without_anti_entropy("w:fog⏎");
    for key in ["d", ":verdicts⏎", ":next-anomaly⏎", "/"] {
        stage.keys(key);
        assert!(
            matches!(stage.refusal(), Some(Refusal::HiddenByFog { .. })),
            "{key}: {}",
            stage.status()
        );
        let text = stage.text(80, 24);
        assert!(
            text.contains("the fog hides") && !text.contains("v2"),
            "{key}\n{text}"
        );
    }
    stage.keys(":fog⏎:fog⏎d");
    stage.assert_shows(&["v2"]);
}

#[test]
fn a_client_knows_what_it_was_answered_and_nothing_else() {
    // Green is written behind a partition; blue is read on the other side.
    let text = fog("1pw2r||:fog⏎:fog⏎");
    assert!(text.contains("only what you can know"), "{text}");
    assert!(text.contains("have come from 2 of 3 replicas"), "{text}");
    assert_eq!(
        (
            text.matches("took it").count(),
            text.matches("read 0 s ago").count()
        ),
        (1, 1),
        "{text}"
    );
    assert!(text.contains("no answer from it"), "{text}");
    for hidden in ["┃", "PARTITION", "STALE", "behind", "version 3", "wrote"] {
        assert!(
            !text.contains(hidden),
            "{hidden:?} is no knowledge of a client\n{text}"
        );
    }
    let text = fog("2c:fog⏎:fog⏎2r|");
    assert!(
        text.contains("from 0 of 3"),
        "one who is down says nothing: {text}"
    );
    let text = fog(":write-level⏎:write-level⏎:write-level⏎:write-level⏎:fog⏎:fog⏎w");
    assert!(text.contains("A request is still open"), "{text}");
}
