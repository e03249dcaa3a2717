//! The text of `laggard run`: the events of a run, its totals and its verdict.

mod event_log;
mod repeated_lines;

use std::sync::Arc;

use laggard_explain::{
    cause::{loss_summary, silent_difference_text},
    diagnosis::DiagnosisSubject,
    script_warnings::ScriptWarnings,
    sentences::{outdated_entry_text, short_duration, stranded_text},
    stage::{self, Requirement, StageResult, is_stage},
    story_check::StoryNotice,
};
use laggard_run::{
    ExpectationResult, Outcome, RunReport, Timeline,
    check::{AnomalyKind, Availability, Verdict, convergence_blocker},
    is_cut_off, rest_limit,
};
use laggard_sim::{Fact, Seed, SimDuration, scenario::Scenario};
use laggard_support::text::pluralize;

use self::event_log::EventLog;
use crate::{check_result::FailedCheck, verbosity::Verbosity};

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
    /// The warnings about the preset that the run has shown, which go to standard error.
    pub warnings: Vec<String>,
    /// The run that the lines describe.
    pub report: RunReport,
    /// The result of the program, if the run is a stage.
    stage: Option<StageResult>,
}

impl RunText {
    /// Returns the verdict of the stage, or else that of the checks.
    pub fn outcome(&self) -> Outcome {
        match self.stage {
            Some(StageResult::Passed) => Outcome::Holds,
            Some(StageResult::Failed(_)) => Outcome::Violated,
            Some(StageResult::NotGraded(_)) => Outcome::Unknown,
            None => self.report.outcome(),
        }
    }

    /// Returns true if `laggard why` has something to explain.
    pub fn has_problem(&self) -> bool {
        match &self.stage {
            Some(result) => result.failure().is_some(),
            None => DiagnosisSubject::worst(&self.report.timeline).is_some(),
        }
    }
}

/// Runs a preset, and returns what `laggard run` prints.
pub fn run_text(scenario: &Arc<Scenario>, seed: Seed, verbosity: Verbosity) -> RunText {
    let mut heading = vec![format!("{}  (seed {})", scenario.title, seed.0)];
    heading.extend(scenario.caveat.clone());

    let mut events = EventLog::new(verbosity);
    let mut warnings = ScriptWarnings::new(scenario);
    let observe = |timeline: &Timeline, fact: &Fact| {
        events.observe(timeline, fact);
        warnings.observe(timeline, fact);
    };
    let report = match verbosity {
        Verbosity::Verbose => laggard_explain::trace(scenario, seed, observe),
        Verbosity::Quiet | Verbosity::Normal => laggard_explain::run(scenario, seed, observe),
    };
    let stage = is_stage(scenario).then(|| StageResult::of_report(&report));
    let mut summary = summary_lines(&report, events.dropped_client_messages);
    summary.extend(StoryNotice::of_report(&report).map(|notice| notice.to_string()));
    summary.extend(match &stage {
        Some(result) => stage_lines(result, &report.timeline),
        None => check_lines(&report),
    });
    // The hint of a stage follows only a failure.
    let mut prompts = report.said.clone();
    if stage.is_some() || scenario.stage.is_some() {
        let hint = stage::hint(scenario);
        prompts.pop_if(|(_, prompt)| Some(prompt.text()) == hint);
    }
    RunText {
        heading,
        summary,
        events: events.finish(&prompts),
        warnings: warnings.finish(&report),
        report,
        stage,
    }
}

/// Returns the result of a stage, and what to do next.
fn stage_lines(result: &StageResult, timeline: &Timeline) -> Vec<String> {
    let simulation = timeline.simulation();
    let mut lines = vec![result.to_string()];
    if let Some(failure) = result.failure() {
        lines.extend(failure.details().map(|sentence| format!("  {sentence}")));
        let place = match failure.node {
            Some(node) if failure.kind == Requirement::NoError => {
                format!(", in the program at {}", simulation.names().replica(node))
            }
            _ => String::new(),
        };
        lines.push(format!("  This was at {}{place}.", failure.position.time));
    }
    lines.extend(result.advice(simulation.scenario()));
    lines
}

/// Returns how a run has ended, its totals and its anomalies.
fn summary_lines(report: &RunReport, dropped_client_messages: u64) -> Vec<String> {
    let simulation = report.timeline.simulation();
    let outdated = report.timeline.ledger().outdated_cache_entries(simulation);
    let mut lines = Vec::new();

    let end = simulation.position().time.to_string();
    if simulation.converged() && !outdated.is_empty() {
        let cache = simulation.names().cache(outdated[0].cache);
        lines.push(format!(
            "The run ends at {end}, and {cache} DIFFERS from the replicas."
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

    lines.extend(total_lines(&report.timeline, dropped_client_messages));
    lines.extend(lost_write_lines(report));
    lines.extend(wrong_update_lines(report));
    for entry in outdated.iter().take(MAX_LOSSES) {
        let text = outdated_entry_text(entry, &simulation.names());
        lines.push(format!("  outdated {text}"));
    }
    lines.extend(laggard_explain::broken_guarantee_lines(&report.timeline));
    lines.extend(laggard_explain::ShortTimer::find(simulation).map(|timer| timer.text(simulation)));
    lines.extend(laggard_explain::simplification_lines(&report.timeline));
    lines
}

/// Returns the numbers of operations and messages.
fn total_lines(timeline: &Timeline, dropped_client_messages: u64) -> Vec<String> {
    let simulation = timeline.simulation();
    let ledger = timeline.ledger();
    let tally = ledger.tally;
    let mut lines = Vec::new();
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
    lines
}

/// Returns the checks that did not hold, and the verdict.
fn check_lines(report: &RunReport) -> Vec<String> {
    let changed = report.changed.iter().map(FailedCheck::changed);
    let failed = report.findings.iter().filter_map(FailedCheck::of);
    let mut lines: Vec<String> = changed
        .chain(failed)
        .map(|check| check.to_string())
        .collect();
    if !report.changed.is_empty() {
        let checks = pluralize(report.changed.len() as u64, "check");
        lines.push(format!(
            "The options changed the result of {checks} about the original run."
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
    let differences = simulation.silent_differences().take(MAX_LOSSES);
    for text in
        differences.filter_map(|(node, key)| silent_difference_text(&report.timeline, node, key))
    {
        lines.push(format!("  differs  {text}"));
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
