//! A printed time can be given to `--at`.

use std::sync::Arc;

use laggard_sim::{SimTime, units::parse_time};
use laggard_testkit::{expect_at_least, random_preset, runs, sample, scenario, seeds};

use super::ask;

#[test]
fn a_printed_time_leads_to_the_last_event_that_is_printed_with_it() {
    let mut rounded = 0;
    for text in seeds(runs(20, 500)).map(random_preset) {
        let preset = Arc::new(scenario(&text));
        let mut run = laggard_explain::run(&preset, preset.seed, |_, _| {}).timeline;
        let facts = run.fact_log().facts();
        let mut events: Vec<_> = facts.map(|fact| fact.position).rev().take(200).collect();
        events.dedup();
        for event in sample(events, 8) {
            let printed = event.time.to_string();
            let time = SimTime(parse_time(&printed).expect(&printed));
            run.seek_printed_time(time);
            assert!(run.position().step >= event.step, "{printed}\n{text}");
            assert_eq!(run.position().time.to_string(), printed, "{text}");
            rounded += u32::from(time < event.time);
        }
    }
    expect_at_least(rounded, 100, "times that lose digits in print");
}

#[test]
fn at_accepts_hours_minutes_and_seconds_as_they_are_printed() {
    let preset = "title: A late write
cluster: {replicas: [a, b]}
network: {latency: 1s}
script: [{pause: 3h}, {write: {key: x, value: 1, at: a}, after: 1150.4ms}]";
    let output = ask(preset, &["b", "--at", "3 h 0 min 1.15 s"]);
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(text.contains("3 h 0 min 1.15 s  You wrote"), "{output:?}");
}
