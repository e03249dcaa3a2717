//! Parses and plays the presets of tests.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
};

use laggard_run::RunReport;
use laggard_sim::{Seed, scenario::Scenario};

use laggard_testkit_core::preset_text;

/// Parses a preset.
///
/// # Panics
///
/// Panics if the preset is invalid, and prints it with its problems.
#[track_caller]
pub fn scenario(yaml: &str) -> Scenario {
    parse("case.yaml", yaml)
}

/// Returns the built-in preset `name`. The tests of one process share the work of parsing it.
///
/// # Panics
///
/// Panics if there is no such preset.
#[track_caller]
pub fn built_in(name: &str) -> Scenario {
    parse_once(name, preset_text(name))
}

/// Parses a preset that many tests, or many cases of a law, have in common.
#[track_caller]
pub(crate) fn parse_once(name: &str, yaml: &str) -> Scenario {
    static PARSED: Mutex<BTreeMap<String, Scenario>> = Mutex::new(BTreeMap::new());
    let cache = || PARSED.lock().expect("nothing panics under the lock");

    if let Some(scenario) = cache().get(yaml) {
        return scenario.clone();
    }
    let scenario = parse(name, yaml);
    cache().insert(yaml.to_owned(), scenario.clone());
    scenario
}

/// Runs a preset to its end, with its own seed.
///
/// # Panics
///
/// Panics if the preset is invalid, or unless all its claims and expectations hold.
#[track_caller]
pub fn play(yaml: &str) -> RunReport {
    play_scenario(scenario(yaml))
}

/// Works like [`play`], for a preset that is already parsed.
#[track_caller]
pub fn play_scenario(scenario: Scenario) -> RunReport {
    let seed = scenario.seed;
    play_with_seed(&Arc::new(scenario), seed)
}

/// Works like [`play_scenario`], with another seed.
#[track_caller]
pub fn play_with_seed(scenario: &Arc<Scenario>, seed: Seed) -> RunReport {
    let report = laggard_run::run(scenario, seed);
    let yaml = &scenario.text;
    for finding in &report.findings {
        assert!(finding.verdict.holds(), "{seed:?}: {finding:?}\n{yaml}");
    }
    report
}

/// Returns the problems of an invalid preset, as they are printed.
///
/// # Panics
///
/// Panics if the preset is valid.
#[track_caller]
pub fn problems(yaml: &str) -> String {
    match laggard_preset::parse("case.yaml", yaml.as_bytes()) {
        Ok(_) => panic!("the preset is valid:\n{yaml}"),
        Err(problems) => problems.to_string(),
    }
}

#[track_caller]
fn parse(name: &str, yaml: &str) -> Scenario {
    match laggard_preset::parse(name, yaml.as_bytes()) {
        Ok(scenario) => scenario,
        Err(problems) => panic!("{problems}\n{yaml}"),
    }
}
