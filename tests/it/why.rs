//! Tests of `laggard why` and `--set` that need the program or a session. The others are in
//! `laggard-report`.

mod form;
mod names;
mod pasted;
mod replay;
mod whole_run;

use std::process::Output;

use laggard_explain::{EventCategory, Narrator};
use laggard_sim::Seed;
use laggard_testkit::scenario;

use crate::binary::{RunToEnd as _, laggard};

fn run(preset: &str, arguments: &[&str]) -> Output {
    laggard(["run", "-"])
        .args(arguments)
        .write_stdin(preset)
        .finish()
}

/// Returns the number of printed lines and the number of messages that the run dropped.
fn lines_and_stopped_messages(preset: &str, seed: u64) -> (usize, u64) {
    let output = run(preset, &["--seed", &seed.to_string()]);
    let text = String::from_utf8(output.stdout).expect("UTF-8");
    let mut dropped = 0;
    laggard_explain::run(&scenario(preset).into(), Seed(seed), |timeline, fact| {
        let line = Narrator { timeline }.line(fact);
        if line.is_some_and(|line| line.category == EventCategory::MessageDropped) {
            dropped += 1;
        }
    });
    (text.lines().count(), dropped)
}

#[test]
fn a_repeated_background_event_is_printed_once_and_then_counted() {
    let preset = include_str!("../cases/primary/cut-off-for-hours.yaml");
    let elects = preset
        .replace("cut_off: refuse", "election: members")
        .replace("3h", "20m");
    let runs = laggard_testkit::sample(1..=20, 10)
        .map(|seed| (preset, seed))
        .chain([(&*elects, 1)]);
    for (preset, seed) in runs {
        let (lines, dropped) = lines_and_stopped_messages(preset, seed);
        assert!(
            lines < 100 && dropped > 200,
            "seed {seed}: {lines} lines for {dropped} messages of {preset}"
        );
    }
}
