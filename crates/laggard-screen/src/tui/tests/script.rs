//! The screen follows the script: it shows the key, the client and the replica that a step is
//! about.

use std::sync::Arc;

use laggard_run::script::LessonPrompt;
use laggard_testkit::scenario;
use laggard_view::{KeyAtReplica, Snapshot};

use super::{driver::Driver, truth::text_of};
use crate::tui::keys::Action;

/// Plays the next step of the script to its end.
fn play_step(driver: &mut Driver) {
    driver.keys("⎋");
    driver.request(laggard_session::SessionRequest::NextStep);
    while driver.snapshot().clock.run_until.is_some() {
        driver.wait(1_000);
    }
}

/// Plays the script up to the sentence that contains `words`.
#[track_caller]
fn play_until(driver: &mut Driver, words: &str) {
    let said = |snapshot: &Snapshot| {
        let said = snapshot
            .script
            .said
            .as_ref()
            .map(|said| said.text().to_owned());
        said.is_some_and(|said| said.contains(words))
    };
    while !said(&driver.snapshot()) {
        let script = &driver.snapshot().script;
        assert!(script.next < script.steps, "it never says {words:?}");
        play_step(driver);
    }
}

/// Returns the selected key, client and replica, as `key, client at replica`.
fn shown(driver: &Driver) -> String {
    let snapshot = driver.snapshot();
    let client = &snapshot.view.clients[usize::from(driver.ui.selection.client.0)].name;
    let key = &snapshot.view.keys[snapshot.focus.key.index()];
    format!(
        "{key}, {client} at {}",
        snapshot.view.replica_name(driver.ui.selection.replica)
    )
}

#[test]
fn what_a_step_speaks_of_is_what_the_screen_shows() {
    let mut driver = Driver::built_in("split-brain");
    play_until(&mut driver, "both hold a confirmed ticket");
    assert_eq!(shown(&driver), "seat12a, bob at nyc");
    play_until(&mut driver, "Who sits in 12A?");
    assert_eq!(shown(&driver), "seat12a, alice at ams", "who will read");
    play_until(&mut driver, "Bob wrote half a second later");
    assert_eq!(
        shown(&driver),
        "seat12a, alice at ams",
        "a sentence tells of what was last"
    );
    play_until(&mut driver, "Bob's side has only two of the three");
    assert_eq!(shown(&driver), "seat12b, bob at nyc");
    play_until(&mut driver, "Who sits in 12B?");
    assert_eq!(shown(&driver), "seat12b, alice at ams");
}

#[test]
fn a_question_and_its_answer_show_the_key_that_is_asked_about() {
    let preset = "\
title: Two keys
data: {coupon: unused, order: open}
script:
  - predict: What is the coupon?
    choices: {a: used, b: unused}
  - write: {key: order, value: paid}
  - {read: {key: coupon}, answer: b}
  - {say: It is unused., claim: {replica: a, key: order, holds: paid}}
  - {say: The order is paid., claim: {replica: a, key: order, holds: paid}}
";
    let scenario = scenario(preset);
    let mut driver = Driver::new(scenario);
    for (words, key) in [
        ("What is the coupon?", "coupon"),
        ("It is unused.", "coupon"),
        ("The order is paid.", "order"),
    ] {
        play_until(&mut driver, words);
        assert!(
            shown(&driver).starts_with(key),
            "{words} {}",
            shown(&driver)
        );
    }
}

#[test]
fn the_selection_of_the_user_lasts_until_the_script_names_another() {
    let mut driver = Driver::built_in("split-brain");
    play_until(&mut driver, "both hold a confirmed ticket");
    driver.keys("2a");
    assert_eq!(shown(&driver), "seat12b, bob at lon");
    driver.wait(1_000);
    assert_eq!(shown(&driver), "seat12b, bob at lon");
    play_step(&mut driver);
    assert_eq!(shown(&driver), "seat12a, alice at ams");
}

/// Returns the text of a replica's card at 80x24.
fn card(driver: &mut Driver, name: &str) -> String {
    let buffer = driver.buffer(80, 24);
    let view = &driver.snapshot().view;
    let place = view
        .replicas
        .iter()
        .position(|replica| &*replica.name == name)
        .expect("a replica");
    text_of(&buffer, driver.ui.frame.cards[place])
}

#[track_caller]
fn assert_card(driver: &mut Driver, name: &str, words: &[&str]) {
    let card = card(driver, name);
    for words in words {
        assert!(
            card.contains(words),
            "{words:?}\n{card}\n{}",
            driver.text(80, 24)
        );
    }
}

#[test]
fn a_write_that_was_not_acknowledged_does_not_look_accepted() {
    let mut driver = Driver::built_in("split-brain");
    play_until(&mut driver, "times out");
    driver.assert_shows(&["bob  TIMEOUT", "alice  OK"]);
    driver.keys("⏎");
    driver.assert_shows(&["Details of nyc", "unacknowledged"]);
    driver.keys("1");
    assert!(
        !driver.text(80, 24).contains("unacknowledged"),
        "Alice has her ticket"
    );
}

#[test]
fn both_sides_that_wrote_are_in_conflict_on_the_cards_and_in_the_events() {
    let mut driver = Driver::built_in("cart");
    play_until(&mut driver, "Bob's side has not");
    for name in ["ams", "lon", "nyc"] {
        assert_card(&mut driver, name, &["conflict"]);
    }
    let logged =
        |event: &Arc<laggard_explain::EventLine>| event.text.ends_with("IN CONFLICT with v2");
    assert!(driver.snapshot().recent.events.iter().any(logged));
    while driver.snapshot().script.next < driver.snapshot().script.steps {
        play_step(&mut driver);
    }
    assert!(!card(&mut driver, "ams").contains("conflict"));
}

/// Returns the index of the script's next step.
fn next(driver: &Driver) -> usize {
    driver.snapshot().script.next
}

#[test]
fn after_a_step_back_the_script_continues_from_there() {
    let mut driver = Driver::built_in("favorite-color");
    play_until(&mut driver, "Oslo has stored green");
    let after = next(&driver);
    let there = driver.snapshot().view.position;
    while next(&driver) == after {
        driver.keys(",");
    }
    assert_eq!(next(&driver), after - 2, "the write comes next");
    play_step(&mut driver);
    assert_eq!(
        driver.snapshot().script.said,
        None,
        "a write says nothing, least of all what was true before it"
    );
    play_step(&mut driver);
    let snapshot = driver.snapshot();
    assert_eq!((next(&driver), snapshot.view.position), (after, there));
    driver.assert_shows(&["Oslo has stored green"]);
    assert!(snapshot.run().branches().is_empty(), "it is the same story");
    play_until(&mut driver, "Which color does he see?");
}

/// A sentence that is true in the preset's own run may be false after the user has changed the run.
#[test]
fn a_sentence_is_marked_if_the_run_has_gone_another_way() {
    let mut driver = Driver::built_in("favorite-color");
    play_until(&mut driver, "Oslo has stored green");
    assert!(!driver.snapshot().script.changed_by_user);
    let play_to_end = |driver: &mut Driver, by_hand: &str| {
        driver.keys(by_hand);
        let mut marks = Vec::new();
        while next(driver) < driver.snapshot().script.steps {
            play_step(driver);
            let script = &driver.snapshot().script;
            if let Some(LessonPrompt::Text(_)) = script.said {
                let text = driver.text(120, 36);
                let shown_marks = ["This run differs from the script.", "You changed this run."]
                    .map(|mark| text.contains(mark));
                let fails = script
                    .claim_result
                    .as_ref()
                    .is_some_and(|claim| !claim.holds);
                assert_eq!(
                    shown_marks,
                    [fails && !script.changed_by_user, script.changed_by_user],
                    "{text}"
                );
                marks.push((fails, script.changed_by_user));
            }
        }
        marks
    };
    assert!(
        play_to_end(&mut driver, "3r")
            .iter()
            .all(|marks| *marks == (false, false)),
        "a read changes nothing"
    );
    let mut driver = Driver::built_in("favorite-color");
    play_step(&mut driver);
    let marks = play_to_end(&mut driver, "3w");
    assert!(marks.iter().all(|(_, is_changed)| *is_changed), "{marks:?}");
    assert!(marks.iter().any(|(fails, _)| *fails), "{marks:?}");
}

#[test]
fn undoing_a_step_of_the_script_rewinds_the_script() {
    let mut driver = Driver::built_in("favorite-color");
    play_until(&mut driver, "Oslo has stored green");
    let after = next(&driver);
    driver.keys("u");
    assert_eq!(
        (next(&driver), driver.snapshot().run().log().len()),
        (after - 2, 0)
    );
    play_until(&mut driver, "Oslo has stored green");
    assert_eq!(
        (next(&driver), driver.snapshot().run().log().len()),
        (after, 1)
    );
    // Undoing the user's own command leaves the script where it is.
    driver.keys("3pu");
    assert_eq!(next(&driver), after);
}

#[test]
fn cards_stay_in_their_columns_while_a_script_plays() {
    for name in ["favorite-color", "quorum", "cart"] {
        let mut driver = Driver::built_in(name);
        let cards = |driver: &mut Driver| {
            driver.text(80, 24);
            let cards = driver.ui.frame.cards.iter();
            // Compare only the columns of the cards, because a question, a fork or a bracket takes
            // rows from them.
            cards.map(|card| (card.x, card.width)).collect::<Vec<_>>()
        };
        let before = cards(&mut driver);
        let partition = |driver: &Driver| !driver.snapshot().view.partitions.is_empty();
        while next(&driver) < driver.snapshot().script.steps {
            play_step(&mut driver);
            assert!(
                partition(&driver) || cards(&mut driver) == before,
                "{name}\n{}",
                driver.text(80, 24)
            );
        }
    }
}

#[test]
fn a_message_moves_and_two_messages_on_one_link_are_both_seen() {
    let mut driver = Driver::after(2, "w");
    let mut places = std::collections::BTreeSet::new();
    for _ in 0..18 {
        driver.wait(100);
        driver.frame();
        let text = driver.text(80, 24);
        places.extend(text.lines().find_map(|row| row.find("v2 ►")));
    }
    assert!(places.len() > 4, "{places:?}\n{}", driver.text(80, 24));
    let mut driver = Driver::after(2, "ww·");
    driver.assert_shows(&["v2", "v3"]);
}

#[test]
fn the_user_chooses_the_key_without_the_actor_until_the_script_names_one() {
    let mut driver = Driver::built_in("split-brain");
    play_until(&mut driver, "both hold a confirmed ticket");
    let before = driver.snapshot();
    assert!(driver.ui.on_action(Action::NextKey, &before).is_empty());
    driver.settle();
    assert!(
        Arc::ptr_eq(before.run(), driver.snapshot().run()),
        "the same copy of the run answers"
    );
    assert_eq!(shown(&driver), "seat12b, bob at nyc");
    assert_eq!(&*driver.ui.class.state().screen.key, "seat12b");
    driver.keys("e");
    assert_eq!(
        driver.snapshot().diagnosis.explained,
        Some(KeyAtReplica {
            node: driver.ui.selection.replica,
            key: driver.snapshot().focus.key
        })
    );
    play_until(&mut driver, "Who sits in 12A?");
    assert_eq!(
        shown(&driver),
        "seat12a, alice at ams",
        "also if the script names the same key as before"
    );
}
