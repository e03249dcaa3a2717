//! Shortens presets that last for hours, so that they take minutes.

use std::time::Duration;

use laggard_sim::{
    SimDuration,
    action::Condition,
    scenario::{Scenario, StepAction, StepTiming},
};

use crate::model::to_duration;

/// Durations of at least this length are divided by sixty.
const LONG: Duration = Duration::from_secs(600);

/// Returns a copy of the scenario in which each hour takes a minute. This affects long pauses,
/// claims about elapsed time, and the time for which hints are kept.
pub(crate) fn hours_as_minutes(scenario: &Scenario) -> Scenario {
    let mut scenario = scenario.clone();
    for step in &mut scenario.script {
        if let StepTiming::After(span) | StepTiming::Since { span, .. } = &mut step.timing {
            shorten(span);
        }
        if let StepAction::Pause(span) = &mut step.action {
            shorten(span);
        }
        if let Some(claim) = &mut step.claim {
            shorten_elapsed(claim);
        }
    }
    if let Some(hints) = scenario
        .settings
        .leaderless_mut()
        .and_then(|policy| policy.hints.as_mut())
    {
        shorten(&mut hints.window);
    }
    scenario
}

fn shorten(span: &mut SimDuration) {
    if to_duration(*span) >= LONG {
        span.0 /= 60;
    }
}

fn shorten_elapsed(condition: &mut Condition) {
    match condition {
        Condition::Elapsed(span) => shorten(span),
        Condition::All(parts) | Condition::Any(parts) => parts.iter_mut().for_each(shorten_elapsed),
        Condition::Not(inner) => shorten_elapsed(inner),
        _ => {}
    }
}
