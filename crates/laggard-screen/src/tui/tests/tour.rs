//! Plays every built-in preset to its end on the screen.

use laggard_testkit::built_in;

use super::driver::Driver;
use crate::{
    presets::builtin_presets,
    tui::{
        frame::{caption::Caption, question::QuestionWidget},
        keys::KeymapLayer,
    },
};

const SIZES: [(u16, u16); 5] = [(40, 28), (60, 18), (80, 24), (120, 36), (200, 55)];
/// After this many key presses without progress, the script counts as stuck.
const PATIENCE: usize = 60;

/// Checks what every frame has: the clock, the key for help, and the whole caption unless a panel or a
/// question takes its place.
fn check_frames(name: &str, driver: &mut Driver) {
    for (width, height) in SIZES {
        let text = driver.text(width, height);
        let place = format!("{name} at {width}x{height}\n{text}");
        let header = text.lines().next().unwrap_or_default();
        let endings: &[&str] = if driver.snapshot().clock.is_idle {
            &["clock idle"]
        } else {
            &["s", "min", " h"]
        };
        assert!(endings.iter().any(|end| header.ends_with(end)), "{place}");
        assert!(text.ends_with("? help"), "{place}");
        let has_question = QuestionWidget::of(&driver.ui, &driver.snapshot()).is_some();
        if text.contains("Replicas") && !has_question {
            let headline = Caption::new(&driver.ui, &driver.snapshot()).headline;
            let mut words = headline
                .lead
                .split_whitespace()
                .chain(headline.rest.split_whitespace());
            assert!(
                !headline.lead.is_empty() && words.all(|word| text.contains(word)),
                "{place}"
            );
        }
        if driver.snapshot().view.settings.regions().is_some() {
            assert!(!text.to_lowercase().contains("primar"), "{place}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_preset_can_be_played_through_and_looked_at_at_every_size() {
    for (name, _) in builtin_presets() {
        let mut driver = Driver::new(built_in(name));
        let steps = driver.snapshot().script.steps;
        let mut stuck = 0;
        check_frames(name, &mut driver);
        while driver.snapshot().script.next < steps {
            let next = driver.snapshot().script.next;
            driver.keys(if driver.ui.layer() == KeymapLayer::Question {
                "⏎"
            } else {
                "n"
            });
            driver.wait(1_500);
            if driver.snapshot().script.next == next {
                stuck += 1;
            } else {
                stuck = 0;
            }
            assert!(
                stuck < PATIENCE,
                "{name} does not get on at step {next}\n{}",
                driver.text(80, 24)
            );
            // A stale read stops the clock.
            if stuck % 3 == 2 && !driver.snapshot().clock.is_running() {
                driver.keys(" ");
            }
            if next.is_multiple_of(4) {
                check_frames(name, &mut driver);
            }
        }
        check_frames(name, &mut driver);
    }
}
