//! A printed time can be given to `--at`.

use std::sync::Arc;

use laggard_sim::{SimTime, units::parse_time};
use laggard_testkit::{expect_at_least, random_preset, runs, sample, scenario, seeds};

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
