//! Plays every built-in preset to its end on the screen.

use laggard_testkit::built_in;

use super::stage::Stage;
use crate::{
    presets::builtin_presets,
    tui::{frame::caption::Caption, keys::KeymapLayer},
};

const SIZES: [(u16, u16); 5] = [(40, 28), (60, 18), (80, 24), (120, 36), (200, 55)];
/// After this many key presses without progress, the script counts as stuck.
const PATIENCE: usize = 60;

/// Checks what every frame has: the clock, the key for help, and the whole caption unless a panel hides it.
fn check_frames(name: &str, stage: &mut Stage) {
    for (width, height) in SIZES {
        let text = stage.text(width, height);
        let place = format!("{name} at {width}x{height}\n{text}");
        let header = text.lines().next().unwrap_or_default();
        let endings: &[&str] = if stage.snapshot().is_idle {
            &["clock idle"]
        } else {
            &["s", "min", " h"]
        };
        assert!(endings.iter().any(|end| header.ends_with(end)), "{place}");
        assert!(text.ends_with("? help"), "{place}");
        if text.contains("Replicas") {
            let headline = Caption::new(&stage.ui, &stage.snapshot()).headline;
            let mut words = headline
                .lead
                .split_whitespace()
                .chain(headline.rest.split_whitespace());
            assert!(
                !headline.lead.is_empty() && words.all(|word| text.contains(word)),
                "{place}"
            );
        }
        if stage.snapshot().view.settings.regions().is_some() {
            assert!(!text.to_lowercase().contains("primar"), "{place}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_preset_can_be_played_through_and_looked_at_at_every_size() {
    for (name, _) in builtin_presets() {
        let mut stage = Stage::new(built_in(name));
        let steps = stage.snapshot().script.steps;
        let mut stuck = 0;
        check_frames(name, &mut stage);
        while stage.snapshot().script.next < steps {
            let next = stage.snapshot().script.next;
            stage.keys(if stage.ui.layer() == KeymapLayer::Question {
                "⏎"
            } else {
                "n"
            });
            stage.wait(1_500);
            if stage.snapshot().script.next == next {
                stuck += 1;
            } else {
                stuck = 0;
            }
            assert!(
                stuck < PATIENCE,
                "{name} does not get on at step {next}\n{}",
                stage.text(80, 24)
            );
            // A stale read stops the clock.
            if stuck % 3 == 2 && !stage.snapshot().is_running() {
                stage.keys(" ");
            }
            if next.is_multiple_of(4) {
                check_frames(name, &mut stage);
            }
        }
        check_frames(name, &mut stage);
    }
}
