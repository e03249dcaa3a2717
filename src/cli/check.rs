//! `laggard check`: finds the mistakes in presets, and tests their claims and expectations.

mod json;
mod questions;

use std::sync::Arc;

use laggard_explain::script_warnings::ScriptWarnings;
use laggard_export::json_document;
use laggard_practice::ProblemError;
use laggard_report::{CheckedPreset, FailedCheck};
use laggard_run::{ExpectationResult, Outcome, check::Verdict};
use laggard_screen::{
    course::lessons::{lesson_name, unintroduced_terms},
    presets::{builtin_text, lesson_names, problems_of},
};
use laggard_sim::{
    RunPosition, Seed, SharedSort, protocol::program::Program, scenario::Scenario, work,
};
use laggard_support::files::{YAML_EXTENSIONS, has_extension};

use self::{
    json::{CheckJson, PresetJson},
    questions::check_questions,
};
use super::{
    args::{CheckArgs, ReportFormat},
    edition,
    error::{CliResult, EXIT_REFUSED, exit_code},
    input::{check_story, load_quietly},
    output::print,
    program::with_program,
    stage_warnings::stage_warnings,
};

/// Checks each preset, prints the checks that did not hold, and returns the worst exit status.
pub(super) fn check(args: &CheckArgs) -> CliResult {
    args.output.write(|format| check_presets(args, format))
}

fn check_presets(args: &CheckArgs, format: ReportFormat) -> CliResult {
    let mut results = Vec::new();
    let presets = edition::expand_presets(&args.presets, |name| builtin_text(name).is_some())?;
    let program = args.program.load()?;
    let mut worst = Outcome::Holds;
    let mut is_any_refused = false;
    let mut course = Vec::new();
    for preset in &presets {
        let (scenario, seed) = match load_for_check(preset, args.seed.value, program.as_ref()) {
            Ok(loaded) => loaded,
            Err(error) => {
                error.print();
                results.push(PresetJson::invalid(preset, &error));
                is_any_refused = true;
                continue;
            }
        };
        let checked = args
            .work
            .play(preset, &scenario, || check_preset(&scenario, seed));
        worst = worst.max(checked.outcome);
        match format {
            ReportFormat::Text => print_check(preset, &checked),
            ReportFormat::Json => results.push(PresetJson::checked(preset, checked)),
        }
        if scenario.lesson.is_some() {
            course.push((CourseOrder::of(preset), scenario));
        }
    }

    // A shell's wildcard sorts alphabetically, which puts lesson 10 before lesson 2, so that order
    // is corrected. Any other order is the user's choice.
    if presets.is_sorted() {
        course.shared_sort_by_key(|(order, _)| *order);
    }
    let course: Vec<_> = course.into_iter().map(|(_, scenario)| scenario).collect();
    let early_terms = unintroduced_terms(&course);
    if !early_terms.is_empty() {
        worst = Outcome::Violated;
    }
    if format == ReportFormat::Json {
        print(&json_document(&CheckJson {
            presets: results,
            terms_used_too_early: early_terms,
        }));
    } else {
        for early in early_terms {
            print(&format!("FAILS    {early}\n"));
        }
    }
    if is_any_refused {
        return Ok(EXIT_REFUSED);
    }
    Ok(exit_code(worst))
}

/// Plays a preset, and judges its claims, expectations, questions and tasks.
fn check_preset(scenario: &Arc<Scenario>, seed: Seed) -> CheckedPreset {
    let mut watch = ScriptWarnings::new(scenario);
    let mut report = laggard_explain::run(scenario, seed, |run, fact| watch.observe(run, fact));
    let mut warnings = scenario.doubts.clone();
    warnings.extend(watch.finish(&report));
    warnings.extend(stage_warnings(scenario));
    report.findings.extend(check_questions(&scenario.script));
    let mut tasks = check_tasks(scenario, seed);
    if work::is_spent() {
        for task in &mut tasks {
            task.verdict = Verdict::Unknown("the limit on work was reached".into());
        }
    }
    report.findings.extend(tasks);
    CheckedPreset {
        outcome: report.outcome(),
        checks: report.findings.len(),
        failures: report.findings.iter().filter_map(FailedCheck::of).collect(),
        warnings,
    }
}

fn print_check(preset: &str, checked: &CheckedPreset) {
    let word = match checked.outcome {
        Outcome::Holds => "ok",
        Outcome::Violated => "FAILS",
        Outcome::Unknown => "unknown",
    };
    let total = checked.checks;
    let held = total - checked.failures.len();
    print(&format!("{word:<8} {preset}: {held} of {total} hold\n"));
    for failure in &checked.failures {
        print(&format!("{failure}\n"));
    }
    for warning in &checked.warnings {
        print(&format!("  warning  {warning}\n"));
    }
}

fn load_for_check(
    preset: &str,
    seed: Option<u64>,
    program: Option<&Arc<dyn Program>>,
) -> CliResult<(Arc<Scenario>, Seed)> {
    let scenario = load_quietly(preset).inspect(check_story)?;
    let seed = seed.map_or(scenario.seed, Seed);
    Ok((with_program(scenario, program)?, seed))
}

/// Judges the goal of a lesson and the claims of a level.
fn check_tasks(scenario: &Scenario, seed: Seed) -> Vec<ExpectationResult> {
    let mut results = Vec::new();
    if let Some(goal) = &scenario.goal {
        let verdict = laggard_view::check_goal(scenario, goal, seed);
        results.push(ExpectationResult::other(
            Some(goal.line),
            "the goal",
            verdict,
        ));
    }

    let level = Arc::new(Scenario {
        seed,
        ..scenario.clone()
    });
    results.extend(laggard_game::check_level(&level));
    results.extend(check_problems(scenario, seed));
    results
}

/// Makes a few cases of each problem that the lesson itself defines.
fn check_problems(scenario: &Scenario, seed: Seed) -> Vec<ExpectationResult> {
    let judged = |what: &str, error: Option<ProblemError>| {
        let why = error.map(|error| error.to_string());
        ExpectationResult::other(
            None,
            what,
            Verdict::from_evidence(why, RunPosition::default()),
        )
    };
    match problems_of(scenario) {
        Ok(problems) => {
            let custom = problems.iter().filter(|problem| !problem.is_built_in);
            custom
                .map(|problem| judged(&problem.title, problem.check(seed).err()))
                .collect()
        }
        Err(error) => vec![judged("the problems", Some(error))],
    }
}

/// The sort key of a preset. Lessons of the built-in course sort by their place in the course.
/// Other presets sort by their name, and then by the number at the end of the name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct CourseOrder<'a> {
    place: Option<usize>,
    stem: &'a str,
    number: u64,
}

impl<'a> CourseOrder<'a> {
    fn of(preset: &'a str) -> Self {
        let name = match preset.rsplit_once('.') {
            Some((name, _)) if has_extension(preset, YAML_EXTENSIONS) => name,
            _ => preset,
        };
        let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
        Self {
            place: lesson_names().position(|lesson| lesson_name(&lesson) == lesson_name(preset)),
            stem,
            number: name[stem.len()..].parse().unwrap_or_default(),
        }
    }
}
