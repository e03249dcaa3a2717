//! Parses and plays the presets of tests.

use std::sync::Arc;

use laggard_run::RunReport;
use laggard_sim::scenario::Scenario;

use crate::presets::preset_text;

/// Parses a preset.
///
/// # Panics
///
/// Panics if the preset is invalid, and prints it with its problems.
#[track_caller]
pub fn scenario(yaml: &str) -> Scenario {
    parse("case.yaml", yaml)
}

/// Parses the built-in preset `name`.
///
/// # Panics
///
/// Panics if there is no such preset.
#[track_caller]
pub fn built_in(name: &str) -> Scenario {
    parse(name, preset_text(name))
}

/// Runs a preset to its end, with its own seed.
///
/// # Panics
///
/// Panics if the preset is invalid, or unless all its claims and expectations hold.
#[track_caller]
pub fn play(yaml: &str) -> RunReport {
    let scenario = Arc::new(scenario(yaml));
    let report = laggard_run::run(&scenario, scenario.seed);
    for finding in &report.findings {
        assert!(finding.verdict.holds(), "{finding:?}\n{yaml}");
    }
    report
}

#[track_caller]
fn parse(name: &str, yaml: &str) -> Scenario {
    match laggard_preset::parse(name, yaml.as_bytes()) {
        Ok(scenario) => scenario,
        Err(problems) => panic!("{problems}\n{yaml}"),
    }
}
