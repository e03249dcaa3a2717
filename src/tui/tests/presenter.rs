//! The options that the palette switches: the presenter's remote, motion and the mouse.

use laggard_run::script::LessonPrompt;
use laggard_term::{guard::MouseCapture, platform::events::KeyCode};
use strum::VariantArray;

use super::{pictures::lesson, stage::Stage};
use crate::{
    presets::lesson_names,
    tui::{
        keys::{self, Action, KeymapLayer},
        state::{Effect, Motion, Toggle},
    },
};

/// Types `words` into the palette, and accepts the best match.
fn choose(stage: &mut Stage, words: &str) {
    stage.keys(":");
    stage.keys(words);
    stage.keys("⏎");
}

fn with_remote(mut stage: Stage) -> Stage {
    stage.ui.options.remote = Toggle::On;
    stage
}

#[test]
fn the_palette_switches_the_remote_and_the_header_says_so() {
    let mut stage = Stage::after(3, "");
    choose(&mut stage, "presenter's remote: on");
    assert_eq!(stage.ui.layer(), KeymapLayer::Remote);
    assert!(
        stage
            .text(80, 24)
            .lines()
            .next()
            .is_some_and(|head| head.contains("REMOTE"))
    );
    choose(&mut stage, "presenter's remote: off");
    assert_eq!(stage.ui.layer(), KeymapLayer::Main);
    assert!(!stage.text(80, 24).contains("REMOTE"));
}

#[test]
fn forward_alone_plays_the_first_minute() {
    let mut stage = with_remote(Stage::after(3, ""));
    let forward = |stage: &mut Stage| stage.code(KeyCode::PageDown);
    forward(&mut stage);
    assert_eq!(
        stage.snapshot().tally.writes + stage.snapshot().view.open.len() as u64,
        1,
        "it writes"
    );
    stage.wait(500);
    for _ in 0..40 {
        forward(&mut stage);
        stage.wait(3_000);
        if !stage.snapshot().view.partitions.is_empty() {
            break;
        }
    }
    let snapshot = stage.snapshot();
    assert!(
        !snapshot.view.partitions.is_empty(),
        "it comes to the partition: {}",
        stage.status()
    );
    assert!(snapshot.convergence.groups.len() < 3);
}

#[test]
fn forward_goes_through_a_script_and_answers_its_question() {
    let mut stage = with_remote(Stage::new(lesson()));
    stage.code(KeyCode::PageDown);
    assert!(matches!(
        stage.snapshot().script.said,
        Some(LessonPrompt::Text(_))
    ));
    stage.code(KeyCode::PageDown);
    assert_eq!(stage.ui.layer(), KeymapLayer::RemoteQuestion);
    stage.keys("b");
    assert_eq!(stage.ui.question.marked, Some(1), "a letter still answers");
    stage.code(KeyCode::PageDown);
    assert_eq!(stage.ui.layer(), KeymapLayer::Remote);
    assert_eq!(stage.snapshot().script.next, 3);
}

#[test]
fn back_goes_an_event_back_and_forward_returns() {
    let mut stage = with_remote(Stage::after(3, "w||"));
    stage.code(KeyCode::PageUp);
    let past = stage.snapshot();
    assert!(past.is_in_past());
    stage.code(KeyCode::PageDown);
    assert!(stage.snapshot().view.position > past.view.position);
}

#[test]
fn in_every_lesson_forward_returns_to_each_sentence_that_back_has_left() {
    for name in laggard_testkit::sample(lesson_names(), 5) {
        let mut stage = with_remote(Stage::built_in(&name));
        let place = |stage: &Stage| {
            let snapshot = stage.snapshot();
            (snapshot.script.said.clone(), snapshot.view.position)
        };
        let mut places = Vec::new();
        while places.len() < stage.snapshot().script.prompt_counts.total {
            stage.code(KeyCode::PageDown);
            stage.wait_for_script();
            places.push(place(&stage));
        }
        for back in [1, 2, places.len()] {
            for _ in 0..back {
                stage.code(KeyCode::PageUp);
            }
            for expected in &places[places.len() - back..] {
                stage.code(KeyCode::PageDown);
                assert_eq!(place(&stage), *expected, "{name}, {back} back");
            }
        }
    }
}

#[test]
fn its_dot_and_b_pause_and_all_other_keys_are_as_ever() {
    let mut stage = with_remote(Stage::after(3, ""));
    for key in [".", "b"] {
        let before = stage.snapshot().is_running();
        stage.keys(key);
        assert_ne!(stage.snapshot().is_running(), before, "{key}");
    }
    stage.keys("2w");
    assert_eq!(stage.ui.selection.replica.index(), 1);
    assert!(!stage.snapshot().run.log().is_empty());
    stage.keys("W.b⏎");
    assert!(
        stage
            .snapshot()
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
            let event = super::stage::key_event(layer, entry.action);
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
    let mut stage = Stage::after(3, "");
    for motion in [Motion::Off, Motion::Reduced, Motion::Full] {
        choose(&mut stage, &format!("motion {}", motion.name()));
        assert_eq!(stage.ui.options.motion, motion);
        assert!(
            stage
                .status()
                .starts_with(&format!("motion {}", motion.name())),
            "{}",
            stage.status()
        );
    }
}

#[test]
fn the_palette_takes_the_mouse_and_gives_it_back() {
    let mut stage = Stage::after(3, "");
    for mouse in [MouseCapture::Off, MouseCapture::On] {
        let word = if mouse == MouseCapture::On {
            "mouse on"
        } else {
            "mouse off"
        };
        choose(&mut stage, word);
        assert_eq!(stage.ui.options.mouse, mouse);
        assert!(matches!(stage.effects.pop(), Some(Effect::Mouse(switched)) if switched == mouse));
        assert!(stage.status().starts_with(word), "{}", stage.status());
    }
}
