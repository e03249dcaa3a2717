//! Helpers that play a preset, and explain the run in words.

use std::sync::Arc;

use laggard_explain::{
    Narrator,
    cause::CauseStep,
    diagnosis::{DiagnosisResult, DiagnosisSubject},
};
use laggard_run::{Timeline, check::AnomalyKind};
use laggard_sim::{Seed, scenario::Scenario};
use laggard_testkit::sample;

/// The two parts of an explanation, each as one text.
pub(super) struct Explained {
    pub(super) cause: String,
    pub(super) details: String,
}

pub(super) fn explained(timeline: &Timeline, subject: &DiagnosisSubject) -> Explained {
    let findings = DiagnosisResult::default();
    let explanation = Narrator { timeline }.explanation(subject, None, &findings);
    let cause = explanation.cause.expect("a cause");
    let steps: Vec<String> = cause.steps.iter().map(CauseStep::text).collect();
    Explained {
        cause: steps.join("\n"),
        details: explanation.facts.join("\n"),
    }
}

pub(super) fn scenario(preset: &str) -> Scenario {
    laggard_preset::parse("case.yaml", preset.as_bytes())
        .unwrap_or_else(|problems| panic!("{problems}"))
}

/// Plays a scenario to its end under a sample of 20 seeds.
pub(super) fn runs(scenario: Scenario) -> impl Iterator<Item = Timeline> {
    let scenario = Arc::new(scenario);
    sample(1..=20, 5)
        .map(move |seed| laggard_explain::run(&scenario, Seed(seed), |_, _| {}).timeline)
}

/// Plays a preset, rewinds it to its first anomaly of `kind`, and returns that anomaly.
pub(super) fn at_first(kind: AnomalyKind, preset: &str) -> (Timeline, DiagnosisSubject) {
    let mut timeline = runs(scenario(preset)).next().expect("a run");
    let anomalies = timeline.ledger().anomalies().of(kind);
    let anomaly = Arc::clone(&anomalies.expect("an anomaly").first);
    timeline.seek(anomaly.position);
    (timeline, DiagnosisSubject::Anomaly(anomaly))
}
