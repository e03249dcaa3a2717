//! The player gives the same run whatever its budget of steps.

use std::sync::Arc;

use laggard_run::{Player, Progress, Timeline};
use laggard_testkit::scenario;

const PRESET: &str = "
title: Slices
network: {latency: 300ms}
data: {x: 0}
script:
  - write: {at: a, key: x, value: 1}
  - until: converged
  - pause: 2s
  - write: {at: b, key: x, value: 2}
";

/// Plays the preset with `slice` steps at a time, and returns the run and the number of pauses.
fn play_in_slices(slice: u64) -> (Timeline, usize) {
    let scenario = scenario(PRESET);
    let seed = scenario.seed;
    let mut timeline = Timeline::new(Arc::new(scenario), seed);
    let mut player = Player::of_script(&timeline);
    let mut budget = slice;
    let mut pauses = 0;
    loop {
        match player.advance(&mut timeline, &mut budget) {
            Progress::Ended => return (timeline, pauses),
            Progress::Halted(halt) => panic!("the run has halted: {halt:?}"),
            Progress::OutOfSteps => {
                budget = slice;
                pauses += 1;
            }
            Progress::Moved | Progress::StepDone(_) | Progress::ScriptEnded => {}
        }
    }
}

#[test]
fn playing_in_slices_equals_playing_at_once() {
    let facts = |timeline: &Timeline| {
        let facts: Vec<_> = timeline.fact_log().facts().collect();
        format!("{facts:?}")
    };
    let (whole, _) = play_in_slices(u64::MAX);
    assert!(whole.simulation().converged());
    for slice in [1, 3] {
        let (sliced, pauses) = play_in_slices(slice);
        assert!(pauses > 0);
        assert_eq!(sliced.position(), whole.position());
        assert_eq!(facts(&sliced), facts(&whole));
    }
}
