//! Runs a scenario without a screen, and explains each step that fails.

use std::sync::Arc;

use laggard_preset::{WithChanges as _, steps_before_read};
use laggard_run::{
    RunDetail, RunOptions, RunReport, Timeline,
    check::Verdict,
    is_cut_off, run_with,
    script::{StepFailure, StepResult},
};
use laggard_sim::{
    Fact, Seed,
    action::Condition,
    scenario::{Scenario, StepAction},
};
use laggard_support::distinct;

use crate::{
    quiescence::{EndlessWait, never_converges_text, why_never},
    statistics::{LatencyRecorder, RunCount, RunFigures},
};

/// Runs a scenario to its end and passes every fact to `on_fact`.
pub fn run(
    scenario: &Arc<Scenario>,
    seed: Seed,
    on_fact: impl FnMut(&Timeline, &Fact),
) -> RunReport {
    let options = RunOptions {
        describe_failure,
        ..RunOptions::default()
    };
    run_with(scenario, seed, options, on_fact)
}

/// Works like [`run`], but performs every event, so `on_fact` also gets the heartbeats of quiet time.
pub fn trace(
    scenario: &Arc<Scenario>,
    seed: Seed,
    on_fact: impl FnMut(&Timeline, &Fact),
) -> RunReport {
    trace_within(scenario, seed, RunOptions::default().max_steps, on_fact)
}

/// Works like [`trace`], but cuts the run off after `max_steps`.
pub fn trace_within(
    scenario: &Arc<Scenario>,
    seed: Seed,
    max_steps: u64,
    on_fact: impl FnMut(&Timeline, &Fact),
) -> RunReport {
    let options = RunOptions {
        max_steps,
        detail: RunDetail::Trace,
        describe_failure,
    };
    run_with(scenario, seed, options, on_fact)
}

/// Runs a scenario to its end, and returns its figures and its number of steps.
pub fn measure(scenario: &Arc<Scenario>, seed: Seed) -> (RunFigures, u64) {
    let mut latencies = LatencyRecorder::new(steps_before_read(scenario));
    let options = RunOptions {
        detail: RunDetail::Figures,
        describe_failure,
        ..RunOptions::default()
    };
    let report = run_with(scenario, seed, options, |run, fact| {
        latencies.observe(run, fact);
    });

    let mut figures = latencies.finish(&report.timeline);
    figures[RunCount::FailedSteps] = report.failed_steps;
    let is_incomplete =
        report.step_positions.len() < scenario.script.len() || is_cut_off(&report.timeline);
    figures[RunCount::CutOff] = u64::from(is_incomplete);
    for finding in &report.findings {
        match finding.verdict {
            Verdict::Holds => {}
            Verdict::Violated(_) => figures[RunCount::FailedExpectations] += 1,
            Verdict::Unknown(_) => figures[RunCount::UnknownExpectations] += 1,
        }
    }

    (figures, report.timeline.simulation().performed_steps())
}

/// Returns why the step that has just ended failed, or `None` if it did not.
///
/// A `compare` step fails if its changes do not fit the preset, which the script runner cannot know.
pub fn describe_failure(step: &StepResult, timeline: &Timeline) -> Option<String> {
    match &step.failed {
        Some(failure) => Some(failure_text(failure, timeline)),
        None => comparison_error(step, timeline),
    }
}

/// Returns the error of a `compare` step whose changes do not fit the preset.
fn comparison_error(step: &StepResult, timeline: &Timeline) -> Option<String> {
    let scenario = timeline.simulation().scenario();
    let StepAction::Compare(change) = &scenario.script.get(step.step)?.action else {
        return None;
    };
    let error = scenario.with_changes(&change.set).err()?;
    Some(error.to_string())
}

/// Describes a failure. For a condition that never held, it adds why the replicas do not converge,
/// or which outcome a user's program produced in place of the allowed ones.
fn failure_text(failure: &StepFailure, timeline: &Timeline) -> String {
    let StepFailure::ConditionNeverHeld {
        condition, until, ..
    } = failure
    else {
        return failure.to_string();
    };
    if let Some(EndlessWait::NeverConverges { repairs, .. }) = why_never(condition, timeline) {
        return never_converges_text(timeline, &repairs);
    }
    if timeline.simulation().settings().program().is_some()
        && let Some(evidence) = unmet_choice(condition, timeline)
    {
        let failure = StepFailure::ConditionNeverHeld {
            condition: condition.clone(),
            until: *until,
            evidence,
        };
        return failure.to_string();
    }
    failure.to_string()
}

/// Says what was seen, if the first unmet part of `condition` allows several outcomes.
fn unmet_choice(condition: &Condition, timeline: &Timeline) -> Option<String> {
    match condition {
        Condition::All(parts) => {
            let unmet = parts.iter().find(|part| !timeline.meets(part))?;
            unmet_choice(unmet, timeline)
        }
        Condition::Any(_) => {
            let seen = distinct(observations(condition, timeline)?).join(" and ");
            Some(format!("{seen}, which is none of the allowed outcomes"))
        }
        _ => None,
    }
}

/// Returns what each part of `condition` looks at, or `None` if a part has no such description.
fn observations(condition: &Condition, timeline: &Timeline) -> Option<Vec<String>> {
    let (Condition::All(parts) | Condition::Any(parts)) = condition else {
        return Some(vec![timeline.observation(condition)?]);
    };
    let mut seen = Vec::new();
    for part in parts {
        seen.extend(observations(part, timeline)?);
    }
    Some(seen)
}
