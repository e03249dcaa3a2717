//! The first minutes of somebody who is slow, or presses keys in another order than the advice says.

use crate::{
    base::Seed,
    lab::StatusMessage,
    scenario::{Scenario, lesson_names},
};

use super::stage::Stage;

const SEEDS: std::ops::Range<u64> = 0..20;

fn preset(name: &str, seed: u64) -> Scenario {
    Scenario { seed: Seed(seed), ..Scenario::find(name).expect("built in") }
}

#[test]
fn a_story_begins_the_same_whatever_the_user_did_before() {
    let lessons = lesson_names().into_iter().map(|name| preset(&name, 1));
    for scenario in SEEDS.map(|seed| preset("favorite-color", seed)).chain(lessons) {
        let begin = |keys: &str| {
            let mut stage = Stage::new(scenario.clone());
            stage.keys(keys);
            stage.keys("n");
            stage.wait_for_script();
            stage.snapshot()
        };
        let untouched = begin("");
        for (keys, branches) in [("w", 1), ("w|2r", 1), ("2pw||c", 1), ("w|,", 1), ("|||", 0)] {
            let (begun, name) = (begin(keys), &scenario.title);
            assert_eq!(begun.script.said, untouched.script.said, "{name} after {keys}");
            assert_eq!(begun.view.position, untouched.view.position, "{name} after {keys}");
            assert_eq!(begun.events, untouched.events, "{name} after {keys}");
            assert!(!begun.script.changed_by_user, "{name} after {keys}");
            assert_eq!(begun.branches.len(), branches, "{name} after {keys}: the user's run is kept");
        }
    }
}

#[test]
fn a_story_begins_anew_after_a_write_at_its_beginning_but_keeps_changed_settings() {
    let mut stage = Stage::new(preset("favorite-color", 1));
    stage.keys("nNNwn");
    assert!(stage.snapshot().convergence.converged());
    assert_eq!(stage.snapshot().notification.message, Some(StatusMessage::StoryRestarted));
    let mut stage = Stage::new(preset("favorite-color", 1));
    stage.keys("=n");
    assert!(stage.snapshot().view.latency_percent > 100 && stage.snapshot().branches.is_empty());
}
