//! The text output of `laggard run` and `laggard check`.

use std::sync::Arc;

use super::args::ReportFormat;
use laggard_explain::{
    cause::loss_summary,
    diagnosis::DiagnosisSubject,
    sentences::{outdated_entry_text, short_duration, stranded_text},
    stage::{self, Requirement, StageResult, is_stage},
};
use laggard_export::json_document;
use laggard_practice::ProblemError;
use laggard_run::{
    ExpectationResult, Outcome, RunReport, Timeline,
    check::{AnomalyKind, Availability, Verdict, convergence_blocker},
    is_cut_off, rest_limit,
};
use laggard_sim::{
    Fact, RunPosition, Seed, SharedSort, SimDuration, protocol::program::Program,
    scenario::Scenario,
};
use laggard_support::{
    files::{YAML_EXTENSIONS, has_extension},
    text::pluralize,
};
use serde_json::json;

use super::{
    args::CheckArgs,
    edition,
    error::{CliError, CliResult, EXIT_REFUSED, exit_code},
    given::load_with_seed,
    long_run::with_progress_message,
    output::print,
    program::with_program,
    questions::check_questions,
    script_warnings::script_warnings,
    story::{Story, Verbosity},
};
use crate::{
    course::lessons::{lesson_name, unintroduced_terms},
    presets::{builtin_text, lesson_names, problems_of},
};

/// The number of lost writes that the summary explains.
const MAX_LOSSES: usize = 8;

/// A finished run, with the lines that `laggard run` prints for it.
#[derive(Debug)]
pub struct RunText {
    /// The title with the seed, and the caveat of the preset's system.
    pub heading: Vec<String>,
    /// The events, and the sentences of the script.
    pub events: Vec<String>,
    /// The totals, the lost writes, the checks that did not hold, and the verdict.
    pub summary: Vec<String>,
    /// The run that the lines describe.
    pub report: RunReport,
    /// The result of the program, if the run is a stage.
    stage: Option<StageResult>,
}

impl RunText {
    fn outcome(&self) -> Outcome {
        match self.stage {
            Some(StageResult::Passed) => Outcome::Holds,
            Some(StageResult::Failed(_)) => Outcome::Violated,
            Some(StageResult::NotGraded(_)) => Outcome::Unknown,
            None => self.report.outcome(),
        }
    }

    /// Returns true if `laggard why` has something to explain.
    fn has_problem(&self) -> bool {
        match &self.stage {
            Some(result) => result.failure().is_some(),
            None => DiagnosisSubject::worst(&self.report.timeline).is_some(),
        }
    }
}

/// Runs a preset, prints its events and a verdict, and returns the exit status. If something
/// went wrong, it suggests `why_command`.
pub(super) fn run(
    scenario: &Arc<Scenario>,
    seed: Seed,
    verbosity: Verbosity,
    why_command: &str,
) -> u8 {
    let text = with_progress_message(&scenario.title, scenario, || {
        run_text(scenario, seed, verbosity)
    });
    if verbosity == Verbosity::Quiet {
        print(&format!("{}\n", text.summary.join("\n")));
        return exit_code(text.outcome());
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
    exit_code(text.outcome())
}

/// Runs a preset, and returns what `laggard run` prints.
pub fn run_text(scenario: &Arc<Scenario>, seed: Seed, verbosity: Verbosity) -> RunText {
    let mut heading = vec![format!("{}  (seed {})", scenario.title, seed.0)];
    heading.extend(scenario.caveat.map(str::to_owned));

    let mut story = Story::new(verbosity);
    let observe = |timeline: &Timeline, fact: &Fact| story.observe(timeline, fact);
    let report = match verbosity {
        Verbosity::Verbose => laggard_explain::trace(scenario, seed, observe),
        Verbosity::Quiet | Verbosity::Story => laggard_explain::run(scenario, seed, observe),
    };
    let stage = is_stage(scenario).then(|| StageResult::of_report(&report));
    let mut summary = summary_lines(&report, story.dropped_client_messages);
    summary.extend(match &stage {
        Some(result) => stage_lines(result, &report.timeline),
        None => check_lines(&report),
    });
    // The hint of a stage follows only a failure.
    let hint = stage::hint(scenario).filter(|_| stage.is_some() || scenario.stage.is_some());
    let mut said = report.said.clone();
    said.pop_if(|(_, prompt)| Some(prompt.text()) == hint);
    RunText {
        heading,
        summary,
        events: story.finish(&said),
        report,
        stage,
    }
}

/// Returns the result of a stage, and what to do next.
fn stage_lines(result: &StageResult, run: &Timeline) -> Vec<String> {
    let simulation = run.simulation();
    let mut lines = vec![result.to_string()];
    if let Some(failure) = result.failure() {
        lines.extend(failure.details().map(|sentence| format!("  {sentence}")));
        let place = match failure
            .node
            .filter(|_| failure.kind == Requirement::NoError)
        {
            Some(node) => format!(", in the program at {}", simulation.names().replica(node)),
            None => String::new(),
        };
        lines.push(format!("  This was at {}{place}.", failure.position.time));
    }
    lines.extend(result.advice(simulation.scenario()));
    lines
}

/// Returns the totals of a run and its lost writes.
fn summary_lines(report: &RunReport, dropped_client_messages: u64) -> Vec<String> {
    let simulation = report.timeline.simulation();
    let ledger = report.timeline.ledger();
    let tally = ledger.tally;
    let mut lines = Vec::new();

    let end = simulation.position().time.to_string();
    let outdated = ledger.outdated_cache_entries(simulation);
    if simulation.converged() && !outdated.is_empty() {
        lines.push(format!(
            "The run ends at {end}, and the cache DIFFERS from the replicas."
        ));
    } else if simulation.converged() {
        lines.push(format!("The run ends at {end}, and the replicas agree."));
    } else {
        lines.push(format!("The run ends at {end}, and the replicas DIFFER."));
        if let Some(blocker) = convergence_blocker(simulation) {
            lines.push(format!(
                "It is not known whether they will agree until {blocker}."
            ));
        }
    }
    if !simulation.settled() && !is_cut_off(&report.timeline) {
        lines.push(unsettled_text(&report.timeline));
    }

    let initial_values = match ledger.lost_initial_values() {
        0 => String::new(),
        count => format!(" and {}", pluralize(count, "initial value")),
    };
    lines.push(format!(
        "{}{initial_values} ({} lost), {} ({} stale), {}, {} between replicas ({} dropped).",
        pluralize(tally.writes, "acknowledged write"),
        ledger.lost_writes(simulation),
        pluralize(tally.reads, "read"),
        tally.stale_reads,
        pluralize(tally.refused + tally.timed_out, "error"),
        pluralize(tally.sent, "message"),
        tally.lost + tally.partition + tally.down,
    ));
    if dropped_client_messages > 0 {
        let messages = pluralize(dropped_client_messages, "message");
        lines.push(format!(
            "The network dropped {messages} between clients and replicas."
        ));
    }
    if let Some(sides) = ledger.availability_by_side(simulation) {
        let Availability {
            answered,
            ended: all,
        } = ledger.availability();
        lines.push(format!(
            "Operations answered: {answered} of {all}. During partitions: {sides}."
        ));
    }
    lines.extend(lost_write_lines(report));
    lines.extend(wrong_update_lines(report));
    for entry in outdated.iter().take(MAX_LOSSES) {
        let text = outdated_entry_text(entry, &simulation.names());
        lines.push(format!("  outdated {text}"));
    }
    lines.extend(laggard_explain::broken_guarantees_text(&report.timeline));
    lines.extend(laggard_explain::simplification_lines(&report.timeline));
    lines
}

/// Returns the checks that did not hold, and the verdict.
fn check_lines(report: &RunReport) -> Vec<String> {
    let mut lines = Vec::new();

    lines.extend(
        report
            .changed
            .iter()
            .map(|finding| check_line("changed", finding)),
    );
    for finding in &report.findings {
        if !finding.verdict.holds() {
            lines.push(expectation_text(finding));
        }
    }
    if !report.changed.is_empty() {
        let checks = pluralize(report.changed.len() as u64, "check");
        lines.push(format!(
            "--set changed the result of {checks} about the original run."
        ));
    }
    if !report.findings.is_empty() || report.changed.is_empty() {
        lines.push(verdict_text(&report.findings));
    }
    lines
}

/// Says how long a run has waited for data that may still change.
fn unsettled_text(timeline: &Timeline) -> String {
    let simulation = timeline.simulation();
    let limit = rest_limit(timeline);
    if simulation.settings().program().is_none() {
        let limit = short_duration(limit);
        return format!(
            "Data may still change. The program looked only {limit} beyond the script; a final \
             `pause` makes it look further."
        );
    }
    let seconds = limit.as_nanos() / SimDuration::secs(1).as_nanos();
    let advice = "Add a final `pause` to the script to wait longer.";
    if simulation.converged() {
        format!("Data may still change after {seconds} s. {advice}")
    } else {
        format!("There is no agreement after {seconds} s, and data may still change. {advice}")
    }
}

fn lost_write_lines(report: &RunReport) -> Vec<String> {
    let simulation = report.timeline.simulation();
    let ledger = report.timeline.ledger();
    let names = simulation.names();
    let mut lines = Vec::new();

    for loss in ledger.losses(simulation).iter().take(MAX_LOSSES) {
        let write = names.numbered_write(loss.name, &loss.value);
        let cause = loss_summary(&report.timeline, loss.key, loss.write);
        lines.push(format!("  lost     {write}: {cause}"));
    }
    for write in ledger.stranded_writes(simulation).iter().take(MAX_LOSSES) {
        let write = names.write(write);
        let why = match simulation.newest_primary() {
            Some(newest) => stranded_text(newest, &names),
            None => String::new(),
        };
        lines.push(format!("  stranded {write}: {why}"));
    }
    lines
}

/// Returns a line for each update that was lost or counted twice.
fn wrong_update_lines(report: &RunReport) -> Vec<String> {
    report
        .timeline
        .ledger()
        .anomalies()
        .iter()
        .filter(|anomaly| {
            matches!(
                anomaly.kind,
                AnomalyKind::LostUpdate | AnomalyKind::CountedTwice
            )
        })
        .take(MAX_LOSSES)
        .map(|anomaly| format!("  {}", anomaly.told()))
        .collect()
}

/// Returns the last line of a run, which counts the preset's claims and expectations.
fn verdict_text(findings: &[ExpectationResult]) -> String {
    let total = findings.len();
    let held = findings
        .iter()
        .filter(|finding| finding.verdict.holds())
        .count();
    let failed = findings
        .iter()
        .filter(|finding| matches!(finding.verdict, Verdict::Violated(_)))
        .count();
    let checks = pluralize(total as u64, "check");

    if total == 0 {
        "The preset has no checks.".to_owned()
    } else if held == total {
        format!("OK: {held} of {checks} passed.")
    } else if failed > 0 {
        format!("FAILED: {failed} of {checks} failed.")
    } else {
        format!(
            "UNKNOWN: {} of {checks} could not be decided.",
            total - held
        )
    }
}

/// Returns the line that reports one claim or expectation.
fn expectation_text(finding: &ExpectationResult) -> String {
    let label = match finding.verdict {
        Verdict::Holds => "holds",
        Verdict::Unknown(_) => "unknown",
        Verdict::Violated(_) => "FAILS",
    };
    check_line(label, finding)
}

fn check_line(label: &str, finding: &ExpectationResult) -> String {
    let place = match finding.line {
        Some(line) => format!(" (line {line})"),
        None => String::new(),
    };
    match &finding.verdict {
        Verdict::Holds => format!("  {label:<8} {}{place}", finding.what),
        Verdict::Unknown(why) => format!("  {label:<8} {}{place}: {why}", finding.what),
        Verdict::Violated(evidence) => {
            let why = evidence
                .iter()
                .map(|piece| with_position(&piece.text, piece.position));
            format!(
                "  {label:<8} {}{place}: {}",
                finding.what,
                why.collect::<Vec<_>>().join("; ")
            )
        }
    }
}

/// Appends the position to a piece of evidence, unless it is the start of the run.
fn with_position(text: &str, position: RunPosition) -> String {
    if position == RunPosition::default() {
        text.to_owned()
    } else {
        format!("{text} at {} (step {})", position.time, position.step)
    }
}

/// Checks each preset, prints the checks that did not hold, and returns the worst exit status.
pub(super) fn check(args: &CheckArgs) -> CliResult {
    args.output.write(|format| check_presets(args, format))
}

fn check_presets(args: &CheckArgs, format: ReportFormat) -> CliResult {
    let mut results = Vec::new();
    let presets = edition::expand_presets(&args.presets, |name| builtin_text(name).is_some())?;
    let program = args.code.load()?;
    let mut worst = Outcome::Holds;
    let mut is_any_refused = false;
    let mut course = Vec::new();
    for preset in &presets {
        let loaded = load_for_check(preset, args.seed.value, program.as_ref());
        let (scenario, seed) = match loaded.inspect_err(CliError::print) {
            Ok(loaded) => loaded,
            Err(error) => {
                results.push(
                    json!({"preset": preset, "result": "invalid", "error": error.to_string()}),
                );
                is_any_refused = true;
                continue;
            }
        };
        let mut report = with_progress_message(preset, &scenario, || {
            laggard_explain::run(&scenario, seed, |_, _| {})
        });
        report.findings.extend(check_questions(&scenario.script));
        report.findings.extend(check_tasks(&scenario, seed));
        let warnings = script_warnings(&scenario, &report);
        match format {
            ReportFormat::Text => print_check(preset, &report, &warnings),
            ReportFormat::Json => results.push(check_json(preset, &report, &warnings)),
        }
        worst = worst.max(report.outcome());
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
    let early_terms: Vec<String> = unintroduced_terms(&course)
        .iter()
        .map(ToString::to_string)
        .collect();
    if !early_terms.is_empty() {
        worst = Outcome::Violated;
    }
    if format == ReportFormat::Json {
        print(&json_document(
            &json!({"presets": results, "terms_used_too_early": early_terms}),
        ));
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

fn failed_checks(report: &RunReport) -> Vec<String> {
    let findings = report.findings.iter();
    findings
        .filter(|finding| !finding.verdict.holds())
        .map(expectation_text)
        .collect()
}

fn print_check(preset: &str, report: &RunReport, warnings: &[String]) {
    let word = match report.outcome() {
        Outcome::Holds => "ok",
        Outcome::Violated => "FAILS",
        Outcome::Unknown => "unknown",
    };
    let failures = failed_checks(report);
    let count = report.findings.len();
    print(&format!(
        "{word:<8} {preset}: {} of {count} hold\n",
        count - failures.len()
    ));
    for failure in failures {
        print(&format!("{failure}\n"));
    }
    for warning in warnings {
        print(&format!("  warning  {warning}\n"));
    }
}

fn check_json(preset: &str, report: &RunReport, warnings: &[String]) -> serde_json::Value {
    let result = match report.outcome() {
        Outcome::Holds => "holds",
        Outcome::Violated => "violated",
        Outcome::Unknown => "unknown",
    };
    let failures = failed_checks(report);
    json!({"preset": preset, "result": result, "checks": report.findings.len(), "failures": failures, "warnings": warnings})
}

fn load_for_check(
    preset: &str,
    seed: Option<u64>,
    program: Option<&Arc<dyn Program>>,
) -> CliResult<(Arc<Scenario>, Seed)> {
    let (scenario, seed) = load_with_seed(preset, seed)?;
    Ok((with_program(scenario, program)?, seed))
}

/// Judges the goal of a lesson and the claims of a level.
fn check_tasks(scenario: &Scenario, seed: Seed) -> Vec<ExpectationResult> {
    let mut results = Vec::new();
    if let Some(goal) = &scenario.goal {
        let verdict = laggard_live::check_goal(scenario, goal, seed);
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
            let own = problems.iter().filter(|problem| !problem.is_built_in);
            own.map(|problem| judged(&problem.title, problem.check(seed).err()))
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
