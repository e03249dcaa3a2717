//! Finds the cause and tests the fixes for a question. It lays nothing out.

use laggard_explain::{
    Explanation, Narrator,
    calls::{CallQuestion, CallSearch},
    cause::{Cause, CauseDepth},
    diagnosis::{Diagnosis, DiagnosisResult, DiagnosisSubject, RepairPlan},
    fixes::{FixReport, SearchState},
    stage::StageResult,
};
use laggard_run::Timeline;
use laggard_solver::{RiskAnswer, RiskSearch};

use super::{
    FixScope, WhyError,
    question::{Detail, parse_question},
    risks::Risks,
};

/// The answer to a question, with the results of its experiments.
pub struct WhyAnswer {
    /// The result of a stage, which precedes the cause.
    pub opening: Vec<String>,
    /// See [`details`](super::question::WhyQuestion::details).
    pub(super) details: Vec<Detail>,
    /// True if the question named no subject, so that the answer leaves the details out.
    pub(super) is_brief: bool,
    pub(super) scope: FixScope,
    pub findings: DiagnosisResult,
    pub explanation: Explanation,
    /// How the run fits a consistency model although it breaks a session guarantee.
    pub(super) fitting_model: Option<String>,
    /// A sentence about what else is still wrong, and how to ask about it.
    pub lasting: Option<String>,
    /// What stands in place of the fixes, if the search has found nothing to try them on.
    pub(super) no_fix: Option<&'static str>,
    /// What could have gone wrong, if that was searched.
    pub(super) risks: Option<Risks>,
}

impl WhyAnswer {
    /// Answers the question `what` at the playhead of `timeline`.
    ///
    /// # Errors
    ///
    /// Fails if `what` names nothing that can be explained.
    pub fn of(timeline: &mut Timeline, what: &str, scope: FixScope) -> Result<Self, WhyError> {
        // The question may rewind the run, which hides its later operations.
        let simplifications = laggard_explain::simplification_lines(timeline);
        let fitting_model = match scope {
            FixScope::Named => None,
            FixScope::All => laggard_explain::fit_despite_sessions_text(timeline),
        };
        let question =
            parse_question(timeline, what).map_err(|source| WhyError::InvalidQuestion {
                what: what.to_owned(),
                source,
            })?;
        let mut findings = DiagnosisResult::default();
        let mut explanation = Explanation::default();
        if let Some(subject) = &question.subject {
            // A fix is judged by what clients get, and a question about a replica names no client.
            let mut diagnosis = match subject {
                DiagnosisSubject::Replica(..) if !what.is_empty() => {
                    Diagnosis::without_fixes(timeline, subject)
                }
                _ => Diagnosis::new(timeline, subject),
            };
            if scope == FixScope::All {
                diagnosis.try_everything();
            }
            // The cause matters most, so it gets its share of the work first.
            let cause =
                Cause::find_for_answer(timeline, subject, question.read, CauseDepth::Reruns);
            findings = diagnosis.finish();
            explanation =
                Narrator { timeline }.explanation_with(cause, subject, question.read, &findings);
            add_calls(
                &mut explanation,
                timeline,
                CallQuestion::about(timeline, subject),
            );
        }
        explanation.add_simplifications(&simplifications);
        let is_problem = match &question.subject {
            Some(DiagnosisSubject::Anomaly(_)) => true,
            subject => subject.is_some() && what.is_empty(),
        };
        let is_untried = is_problem && findings.fixes.state == SearchState::Harmless;
        Ok(Self {
            opening: Vec::new(),
            details: question.details,
            is_brief: what.is_empty(),
            scope,
            findings,
            explanation,
            fitting_model,
            lasting: question.lasting,
            no_fix: is_untried.then_some(FixReport::NO_FIX),
            risks: None,
        })
    }

    /// Explains the result of a stage, and rewinds `timeline` to its failure. Returns `None` if a call
    /// of the program has failed.
    pub fn of_stage(result: &StageResult, timeline: &mut Timeline) -> Option<Self> {
        if timeline.simulation().program_failure().is_some() {
            return None;
        }
        let Some(failure) = result.failure() else {
            // A stage may allow an anomaly, which is still worth explaining.
            let answer = Self::of(timeline, "", FixScope::Named).ok()?;
            return Some(Self {
                opening: vec![result.to_string()],
                ..answer
            });
        };
        timeline.seek(failure.position);
        let mut explanation = failure.explanation(timeline);
        add_calls(&mut explanation, timeline, failure.call_question(timeline));
        let mut answers = explanation
            .cause
            .iter()
            .flat_map(|cause| cause.answer.sentences());
        let opening = if answers.any(|sentence| *sentence == failure.finding) {
            result.to_string()
        } else {
            format!("{result} {}", failure.finding)
        };
        Some(Self {
            opening: vec![opening],
            details: Vec::new(),
            is_brief: true,
            scope: FixScope::Named,
            findings: DiagnosisResult::default(),
            explanation,
            fitting_model: None,
            lasting: None,
            no_fix: None,
            risks: None,
        })
    }

    /// Returns true if the question was about the worst problem, and the run has none.
    pub fn finds_nothing(&self) -> bool {
        self.is_brief && self.explanation.subject.is_none() && self.opening.is_empty()
    }

    /// Adds what could have gone wrong with the operations of `timeline`, if the question named no
    /// subject and nothing did go wrong. `command` has asked the question, and the answer extends it
    /// to one that saves a bad run.
    pub fn search_risks(&mut self, timeline: &Timeline, command: &str) {
        let has_failed = timeline.simulation().program_failure().is_some();
        if (self.finds_nothing() || self.finds_only_lag()) && !has_failed {
            self.risks = Some(Risks {
                report: RiskSearch::new(timeline).finish(),
                command: command.to_owned(),
            });
        }
    }

    /// Returns the answers of [`Self::search_risks`].
    pub fn risks(&self) -> &[RiskAnswer] {
        self.risks.as_ref().map_or(&[], |it| &it.report.answers)
    }

    /// Returns true if the worst problem is a replica that catches up by itself, and does no harm.
    fn finds_only_lag(&self) -> bool {
        self.is_brief
            && matches!(
                self.explanation.subject,
                Some(DiagnosisSubject::Replica(..))
            )
            && matches!(self.findings.repair, Some(RepairPlan::ByItself(_)))
            && self.findings.repair_effect.is_none()
    }

    /// Returns the kind of the anomaly that is explained, if the subject is one.
    pub(crate) fn anomaly_kind(&self) -> Option<laggard_run::check::AnomalyKind> {
        match &self.explanation.subject {
            Some(DiagnosisSubject::Anomaly(anomaly)) => Some(anomaly.kind),
            _ => None,
        }
    }

    /// Returns the whole answer as sentences, without any layout.
    pub fn sentences(&self) -> Vec<String> {
        let mut sentences = self.opening.clone();
        sentences.extend(self.details.iter().flat_map(Detail::sentences));
        sentences.extend_from_slice(&self.explanation.lines);
        sentences.extend(self.no_fix.map(str::to_owned));
        sentences.extend(self.lasting.iter().chain(&self.fitting_model).cloned());
        sentences.extend(self.risks.iter().flat_map(Risks::sentences));
        sentences
    }
}

fn add_calls(explanation: &mut Explanation, timeline: &Timeline, question: Option<CallQuestion>) {
    if let Some(question) = question {
        let calls = CallSearch::new(timeline, question).finish();
        explanation.add_calls(calls, &timeline.simulation().names());
    }
}
