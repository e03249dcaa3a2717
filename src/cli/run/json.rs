//! `laggard run --format json`: prints a run as JSON lines while it plays.

use std::sync::Arc;

use laggard_explain::script_warnings::ScriptWarnings;
use laggard_export::run_lines::{fact_line, header_line, result_lines};
use laggard_sim::{Seed, scenario::Scenario};

use crate::cli::{args::WorkArg, error::exit_code, input::warn_of_changed_story, output::print};

/// Plays the script, prints its lines and returns the exit status and the warnings.
pub(super) fn run(scenario: &Arc<Scenario>, seed: Seed, work: WorkArg) -> (u8, Vec<String>) {
    print(&header_line(scenario, seed));
    let mut warnings = ScriptWarnings::new(scenario);
    let report = work.play(&scenario.title, scenario, || {
        laggard_explain::trace(scenario, seed, |timeline, fact| {
            warnings.observe(timeline, fact);
            print(&fact_line(fact, timeline));
        })
    });
    warn_of_changed_story(&report);
    let status = exit_code(report.outcome());
    for line in result_lines(&report, status) {
        print(&line);
    }
    (status, warnings.finish(&report))
}
