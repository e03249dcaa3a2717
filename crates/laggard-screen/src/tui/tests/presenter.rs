//! The options that the palette switches: the presenter's remote, motion and the mouse.

use laggard_run::script::LessonPrompt;
use laggard_term::{guard::MouseCapture, platform::events::KeyCode};
use strum::VariantArray;

use super::{driver::Driver, pictures::lesson};
use crate::{
    presets::lesson_names,
    tui::{
        keys::{self, Action, KeymapLayer},
        state::{Effect, Motion, Toggle},
    },
};

/// Types `words` into the palette, and accepts the best match.
fn choose(driver: &mut Driver, words: &str) {
    driver.keys(":");
    driver.keys(words);
    driver.keys("⏎");
}

fn with_remote(mut driver: Driver) -> Driver {
    driver.ui.options.remote = Toggle::On;
    driver
}

#[test]
fn the_palette_switches_the_remote_and_the_header_says_so() {
    let mut driver = Driver::after(3, "");
    choose(&mut driver, "presenter's remote: on");
    assert_eq!(driver.ui.layer(), KeymapLayer::Remote);
    assert!(
        driver
            .text(80, 24)
            .lines()
            .next()
            .is_some_and(|head| head.contains("REMOTE"))
    );
    choose(&mut driver, "presenter's remote: off");
    assert_eq!(driver.ui.layer(), KeymapLayer::Main);
    assert!(!driver.text(80, 24).contains("REMOTE"));
}

#[test]
fn forward_alone_plays_the_first_minute() {
    let mut driver = with_remote(Driver::after(3, ""));
    let forward = |driver: &mut Driver| driver.code(KeyCode::PageDown);
    forward(&mut driver);
    assert_eq!(
        driver.snapshot().findings.tally.writes + driver.snapshot().view.open.len() as u64,
        1,
        "it writes"
    );
    driver.wait(500);
    for _ in 0..40 {
        forward(&mut driver);
        driver.wait(3_000);
        if !driver.snapshot().view.partitions.is_empty() {
            break;
        }
    }
    let snapshot = driver.snapshot();
    assert!(
        !snapshot.view.partitions.is_empty(),
        "it comes to the partition: {}",
        driver.status()
    );
    assert!(snapshot.focus.convergence.groups.len() < 3);
}

#[test]
fn forward_goes_through_a_script_and_answers_its_question() {
    let mut driver = with_remote(Driver::new(lesson()));
    driver.code(KeyCode::PageDown);
    assert!(matches!(
        driver.snapshot().script.said,
        Some(LessonPrompt::Text(_))
    ));
    driver.code(KeyCode::PageDown);
    assert_eq!(driver.ui.layer(), KeymapLayer::RemoteQuestion);
    driver.keys("b");
    assert_eq!(driver.ui.question.marked, Some(1), "a letter still answers");
    driver.code(KeyCode::PageDown);
    assert_eq!(driver.ui.layer(), KeymapLayer::Remote);
    assert_eq!(driver.snapshot().script.next, 3);
}

#[test]
fn back_goes_an_event_back_and_forward_returns() {
    let mut driver = with_remote(Driver::after(3, "w||"));
    driver.code(KeyCode::PageUp);
    let past = driver.snapshot();
    assert!(past.playhead.is_in_past());
    driver.code(KeyCode::PageDown);
    assert!(driver.snapshot().view.position > past.view.position);
}

#[test]
fn in_every_lesson_forward_returns_to_each_sentence_that_back_has_left() {
    for name in laggard_testkit::sample(lesson_names(), 5) {
        let mut driver = with_remote(Driver::built_in(&name));
        let place = |driver: &Driver| {
            let snapshot = driver.snapshot();
            (snapshot.script.said.clone(), snapshot.view.position)
        };
        let mut places = Vec::new();
        while places.len() < driver.snapshot().script.prompt_counts.total {
            driver.code(KeyCode::PageDown);
            driver.wait_for_script();
            places.push(place(&driver));
        }
        for back in [1, 2, places.len()] {
            for _ in 0..back {
                driver.code(KeyCode::PageUp);
            }
            for expected in &places[places.len() - back..] {
                driver.code(KeyCode::PageDown);
                assert_eq!(place(&driver), *expected, "{name}, {back} back");
            }
        }
    }
}

#[test]
fn its_dot_and_b_pause_and_all_other_keys_are_as_ever() {
    let mut driver = with_remote(Driver::after(3, ""));
    for key in [".", "b"] {
        let before = driver.snapshot().clock.is_running();
        driver.keys(key);
        assert_ne!(driver.snapshot().clock.is_running(), before, "{key}");
    }
    driver.keys("2w");
    assert_eq!(driver.ui.selection.replica.index(), 1);
    assert!(!driver.snapshot().run().log().is_empty());
    driver.keys("W.b⏎");
    assert!(
        driver
            .snapshot()
            .recent
            .events
            .iter()
            .any(|event| event.text.contains(".b")),
        "a line is typed as ever"
    );
}

#[test]
fn no_hint_names_a_key_that_the_remote_has_taken() {
    assert_eq!(keys::key_in(KeymapLayer::Remote, Action::StepForward), None);
    assert_eq!(
        keys::key_in(KeymapLayer::Remote, Action::Write).as_deref(),
        Some("w")
    );
    for &layer in KeymapLayer::VARIANTS {
        for entry in &*keys::TABLE {
            let Some(key) = keys::key_in(layer, entry.action) else {
                continue;
            };
            if !entry.is_bound_in(layer) {
                continue;
            }
            let event = super::driver::key_event(layer, entry.action);
            if keys::lookup(layer, event).is_none_or(|action| !action.is_kind_of(entry.action)) {
                // The action's first key runs another action here, so the hint must name a
                // different key.
                assert_ne!(
                    Some(key),
                    keys::keys_of(entry.action)
                        .split(' ')
                        .next()
                        .map(str::to_owned)
                );
            }
        }
    }
}

#[test]
fn the_palette_sets_the_motion() {
    let mut driver = Driver::after(3, "");
    for motion in [Motion::Off, Motion::Reduced, Motion::Full] {
        choose(&mut driver, &format!("motion {}", motion.name()));
        assert_eq!(driver.ui.options.motion, motion);
        assert!(
            driver
                .status()
                .starts_with(&format!("motion {}", motion.name())),
            "{}",
            driver.status()
        );
    }
}

#[test]
fn the_palette_takes_the_mouse_and_gives_it_back() {
    let mut driver = Driver::after(3, "");
    for mouse in [MouseCapture::Off, MouseCapture::On] {
        let word = if mouse == MouseCapture::On {
            "mouse on"
        } else {
            "mouse off"
        };
        choose(&mut driver, word);
        assert_eq!(driver.ui.options.mouse, mouse);
        assert!(matches!(driver.effects.pop(), Some(Effect::Mouse(switched)) if switched == mouse));
        assert!(driver.status().starts_with(word), "{}", driver.status());
    }
}
