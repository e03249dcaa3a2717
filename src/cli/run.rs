//! `laggard run`: plays a preset without a screen, and prints its events and its verdict.

mod json;

use std::sync::Arc;

use laggard_report::{Verbosity, run_text};
use laggard_sim::{Seed, scenario::Scenario};

use super::{
    args::{ReportFormat, RunArgs},
    error::{CliResult, OnlyForText, exit_code},
    input::{apply_seed, load, print_warnings},
    output::{flush, print},
    stage_warnings::stage_warnings,
    why,
};

/// `laggard run`.
pub(super) fn run_preset(args: &RunArgs) -> CliResult {
    args.output.write(|format| print_run(args, format))
}

fn print_run(args: &RunArgs, format: ReportFormat) -> CliResult {
    let scenario = args.program.apply(&load(&args.preset)?, &args.set.values)?;
    let scenario = apply_seed(
        args.story.apply(scenario, &args.program)?,
        args.seed.value.map(Seed),
    )?;
    let seed = args.seed.value.map_or(scenario.seed, Seed);
    let (status, warnings) = match format {
        ReportFormat::Json if args.verbosity() != Verbosity::Normal => {
            return Err(OnlyForText("--quiet or --verbose").into());
        }
        ReportFormat::Json => json::run(&scenario, seed, args.work),
        ReportFormat::Text => print_text(&scenario, seed, args),
    };
    // They come last, so that a long log does not push them out of sight.
    flush();
    print_warnings(&warnings);
    print_warnings(&stage_warnings(&scenario));
    Ok(status)
}

/// Runs a preset, prints its events and a verdict, and returns the exit status and the warnings.
/// If something went wrong, it suggests `laggard why`.
fn print_text(scenario: &Arc<Scenario>, seed: Seed, args: &RunArgs) -> (u8, Vec<String>) {
    let verbosity = args.verbosity();
    let why_command = why::command(args);
    let text = args.work.play(&scenario.title, scenario, || {
        run_text(scenario, seed, verbosity)
    });
    if verbosity == Verbosity::Quiet {
        print(&format!("{}\n", text.summary.join("\n")));
        return (exit_code(text.outcome()), text.warnings);
    }
    for line in text.heading.iter().chain(&text.events) {
        print(&format!("{line}\n"));
    }
    print(&format!("\n{}\n", text.summary.join("\n")));
    if text.has_problem() {
        let answer = match scenario.settings.program() {
            Some(_) => "the cause",
            None => "the cause and the fixes",
        };
        print(&format!("\nFor {answer}: {why_command}\n"));
    }
    (exit_code(text.outcome()), text.warnings)
}
