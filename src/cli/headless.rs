//! `run` and `check` for people: a line for each event, then the results.

use std::sync::Arc;

use laggard_lab::{Narrator, TimePrecision, sentences::stranded_text};
use laggard_run::{
    ExpectationResult, RunReport,
    check::{Tally, Verdict, convergence_blocker},
    script::LessonPrompt,
};
use laggard_sim::{RunPosition, Seed, SharedSort, scenario::Scenario};

use super::{
    error::{CliError, EXIT_REFUSED},
    given::load_with_seed,
    long_run::with_progress_message,
    output::print,
    repeated_lines::{RunLine, background_pattern, fold_repetitions},
};
use crate::{
    classroom::course::{lesson_name, unintroduced_terms},
    presets::lesson_names,
};

/// The number of lost writes that the summary explains.
const MAX_LOSSES: usize = 8;

/// `laggard run PRESET`.
pub(super) fn run(scenario: &Arc<Scenario>, seed: Seed) -> u8 {
    print(&format!("{}  (seed {})\n", scenario.title, seed.0));
    if let Some(caveat) = scenario.caveat {
        print(&format!("{caveat}\n"));
    }
    let mut events = Vec::new();
    let report = with_progress_message(&scenario.title, scenario, || {
        laggard_lab::run(scenario, seed, |timeline, fact| {
            let line = (Narrator { timeline }).line(fact);
            events.extend(line.map(|line| (background_pattern(&fact.kind, &line.text), line)));
        })
    });
    let precision = TimePrecision::of(events.iter().map(|(_, line)| line.at.at));
    let mut lines: Vec<RunLine> = Vec::new();
    for (pattern, line) in events {
        let cause = line
            .cause
            .map_or_else(String::new, |cause| format!("  [{cause}]"));
        let text = format!("{:>9}  {}{cause}", precision.format(line.at.at), line.text);
        lines.push(RunLine {
            at: line.at,
            text,
            pattern,
        });
    }
    for (at, prompt) in &report.said {
        lines.push(RunLine {
            at: *at,
            text: prompt_text(prompt),
            pattern: None,
        });
    }
    // A stable sort: a prompt comes after the events of its moment, and before later ones.
    lines.shared_sort_by_key(|line| line.at);
    for line in fold_repetitions(&lines) {
        print(&format!("{line}\n"));
    }
    print_summary(&report);
    report.exit_code()
}

fn prompt_text(prompt: &LessonPrompt) -> String {
    match prompt {
        LessonPrompt::Text(text) => format!("           | {text}"),
        LessonPrompt::Question { question, choices } => {
            let choices: Vec<String> = choices
                .iter()
                .map(|c| format!("[{}] {}", c.letter, c.text))
                .collect();
            format!("           ? {question}  {}", choices.join("  "))
        }
    }
}

fn print_summary(report: &RunReport) {
    let simulation = report.timeline.simulation();
    let ledger = report.timeline.ledger();
    let tally = ledger.tally;
    let lost = ledger.lost_writes(simulation);
    let agree = if simulation.converged() {
        "converged"
    } else {
        "DIVERGED"
    };
    let Tally {
        writes,
        reads,
        stale_reads,
        sent,
        ..
    } = tally;
    let failed = tally.refused + tally.timed_out;
    let died = tally.lost + tally.partition + tally.down;
    let operations = format!(
        "{writes} writes, {reads} reads ({stale_reads} stale), {lost} lost writes, {failed} failed"
    );
    print(&format!(
        "{agree} at {}: {operations}; {sent} messages, {died} died\n",
        simulation.position().at
    ));
    if let Some(end) = convergence_blocker(simulation).filter(|_| !simulation.converged()) {
        print(&format!(
            "  open     whether the replicas will agree, until {end}\n"
        ));
    }
    if let Some(sides) = ledger.availability_by_side(simulation) {
        let (answered, all) = ledger.availability();
        print(&format!(
            "  answered {answered} of {all}; while partitioned: {sides}\n"
        ));
    }
    let losses = ledger.losses(simulation);
    for loss in losses.iter().take(MAX_LOSSES) {
        print(&format!(
            "  lost     {} ({}): {}\n",
            loss.value,
            simulation.names().version(loss.name),
            loss.why
        ));
    }
    for write in ledger.stranded_writes(simulation).iter().take(MAX_LOSSES) {
        let why = simulation
            .newest_primary()
            .map(|newest| stranded_text(newest, &simulation.names()));
        print(&format!(
            "  stranded {} ({}): {}\n",
            write.value,
            simulation.names().version(write.name()),
            why.unwrap_or_default()
        ));
    }
    for finding in &report.findings {
        print(&format!("{}\n", expectation_text(finding)));
    }
}

pub(super) fn expectation_text(finding: &ExpectationResult) -> String {
    let place = if finding.line > 0 {
        format!(" (line {})", finding.line)
    } else {
        String::new()
    };
    match &finding.verdict {
        Verdict::Holds => format!("  holds    {}{place}", finding.what),
        Verdict::Unknown(why) => format!("  unknown  {}{place}: {why}", finding.what),
        Verdict::Violated(evidence) => {
            let place_of = |at| {
                if at == RunPosition::default() {
                    String::new()
                } else {
                    format!(" at {at}")
                }
            };
            let why = evidence
                .iter()
                .map(|it| format!("{}{}", it.text, place_of(it.at)));
            format!(
                "  FAILS    {}{place}: {}",
                finding.what,
                why.collect::<Vec<_>>().join("; ")
            )
        }
    }
}

/// `laggard check PRESET…`: returns the worst exit status.
pub(super) fn check(presets: &[String], seed: Option<u64>) -> u8 {
    let mut worst = 0;
    let mut course = Vec::new();
    for preset in presets {
        let Ok((scenario, seed)) = load_with_seed(preset, seed).inspect_err(CliError::print) else {
            worst = EXIT_REFUSED;
            continue;
        };
        let mut report = with_progress_message(preset, &scenario, || {
            laggard_lab::run(&scenario, seed, |_, _| {})
        });
        report.findings.extend(check_tasks(&scenario, seed));
        let held = report
            .findings
            .iter()
            .filter(|finding| finding.verdict.holds())
            .count();
        let word = match report.exit_code() {
            0 => "ok",
            1 => "FAILS",
            _ => "unknown",
        };
        print(&format!(
            "{word:<8} {preset}: {held} of {} hold\n",
            report.findings.len()
        ));
        for finding in report
            .findings
            .iter()
            .filter(|finding| !finding.verdict.holds())
        {
            print(&format!("{}\n", expectation_text(finding)));
        }
        worst = worse_exit_code(worst, report.exit_code());
        if scenario.lesson.is_some() {
            course.push((shell_order(preset), scenario));
        }
    }
    // A shell lists lessons by the alphabet, and the tenth before the second. Any other order is the user's choice.
    if presets.is_sorted() {
        course.shared_sort_by_key(|(name, _)| *name);
    }
    let course: Vec<_> = course.into_iter().map(|(_, scenario)| scenario).collect();
    for early in unintroduced_terms(&course) {
        print(&format!("FAILS    {early}\n"));
        worst = worse_exit_code(worst, 1);
    }
    worst
}

/// Judges the goal of a lesson or a challenge, and the claims of a level. The students' copy of a challenge has no solution.
fn check_tasks(scenario: &Scenario, seed: Seed) -> Vec<ExpectationResult> {
    let goal = scenario
        .goal
        .iter()
        .filter(|goal| !goal.solution.is_empty() || scenario.lesson.is_some());
    let goal = goal.map(|it| {
        ExpectationResult::other(
            it.line,
            "the goal",
            laggard_lab::check_goal(scenario, it, seed),
        )
    });
    let level = laggard_lab::game::check_level(&Arc::new(Scenario {
        seed,
        ..scenario.clone()
    }));
    goal.chain(level)
        .chain(unsavable_challenge(scenario))
        .collect()
}

/// Students hand in what `:save` saves, and that needs a preset whose sections begin their lines.
fn unsavable_challenge(scenario: &Scenario) -> Option<ExpectationResult> {
    scenario.allowed_actions.as_ref()?;
    let start = RunPosition::default();
    laggard_lab::encode_session(scenario, scenario.seed, &[], start).err()?;
    let why = "students cannot save an answer with :save; write one section a line, without quotes, anchors or `...`";
    Some(ExpectationResult::other(
        0,
        "the form of the file",
        Verdict::from_evidence(Some(why.into()), start),
    ))
}

/// Sorts the lessons of the built-in course by their place in it, and others by their name and the number at its end.
fn shell_order(preset: &str) -> (Option<usize>, &str, u64) {
    let place = lesson_names().position(|lesson| lesson_name(&lesson) == lesson_name(preset));
    let name = preset.trim_end_matches(".yaml");
    let text = name.trim_end_matches(|c: char| c.is_ascii_digit());
    (place, text, name[text.len()..].parse().unwrap_or_default())
}

/// Refused is worse than violated, then unknown, then fine.
fn worse_exit_code(a: u8, b: u8) -> u8 {
    let rank = |code| {
        [0, 3, 1]
            .iter()
            .position(|known| *known == code)
            .unwrap_or(3)
    };
    if rank(a) >= rank(b) { a } else { b }
}
