//! Scenarios that need Rust, because they loop over settings or inspect more than a preset can.
//!
//! The tests of `docs/rules.md#scenarios` are named by number, here and in `tests/cases`, so
//! `cargo test scenario_05` runs those of scenario 5.

mod agreeing_verdicts;
mod anomalies;
mod background;
mod busy_clients;
mod cases;
mod clocks;
mod committed_reads;
mod conflicts;
mod couchdb;
mod expiry;
mod failover;
mod frozen;
mod initial_values;
mod joining;
mod level_changes;
mod members;
mod misses;
mod mongodb;
mod one_log;
mod real_systems;
mod regions;
mod relayed_reads;
mod repair;
mod retries;
mod routes;
mod spreading;
mod stories;
mod support;
mod verdicts;
mod waiting_reads;

use std::fs;

use laggard_testkit::repository;

#[test]
fn every_scenario_is_found_by_its_number() {
    let source = include_str!("scenarios/conflicts.rs");
    let cases = case_file_names();
    for number in 1..=18 {
        let name = format!("scenario_{number:02}");
        let test = format!("fn {name}_");
        let has_test = source.contains(&test);
        let has_case = cases.iter().any(|case| case.starts_with(&name));
        assert!(has_test || has_case, "nothing is named {name}");
    }
}

fn case_file_names() -> Vec<String> {
    let subjects = fs::read_dir(repository().join("tests/cases")).expect("the folder of cases");
    subjects
        .flatten()
        .filter_map(|subject| fs::read_dir(subject.path()).ok())
        .flatten()
        .flatten()
        .map(|file| file.file_name().display().to_string())
        .collect()
}
