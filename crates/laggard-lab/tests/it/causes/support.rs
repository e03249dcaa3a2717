//! Helpers that explain a run in words.

use laggard_lab::{
    Narrator, Snapshot,
    diagnosis::{DiagnosisResult, DiagnosisSubject},
    sentences::CauseStep,
};
use laggard_run::Timeline;

/// The two parts of an explanation, each as one text.
pub(super) struct Explained {
    pub(super) cause: String,
    pub(super) details: String,
}

pub(super) fn explained(timeline: &Timeline, subject: &DiagnosisSubject) -> Explained {
    let findings = DiagnosisResult::default();
    let explanation = Narrator { timeline }.explanation(subject, None, &findings);
    let cause = Snapshot::plain_cause(timeline, &explanation).expect("a cause");
    let steps: Vec<String> = cause.steps.iter().map(CauseStep::text).collect();
    Explained {
        cause: steps.join("\n"),
        details: explanation.facts.join("\n"),
    }
}
