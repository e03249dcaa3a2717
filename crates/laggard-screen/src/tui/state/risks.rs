//! The question what could go wrong with the same operations: when the explanation panel asks it,
//! and the words around the solver's answers.

use laggard_explain::diagnosis::DiagnosisSubject;
use laggard_run::check::{Verdict, VerdictSubject};
use laggard_solver::{Finding, Risk, RiskAnswer, RiskReport};
use laggard_view::{Snapshot, sentences::Refusal};

use super::{ListChoice, ListEntry, SidePanel, Ui, refusal};
use crate::course::lessons::untaught_terms;

/// The question about all risks, as it is typed.
pub(crate) const ANY_RISK: &str = "what could go wrong";
const NOTHING_WRONG: &str = "Nothing went wrong in this run.";

/// The answers that the panel shows.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ShownRisks<'a> {
    report: &'a RiskReport,
    snapshot: &'a Snapshot,
    /// The risk that the user has named or moved to.
    wanted: Option<Risk>,
}

impl Ui {
    /// Returns true if the explanation panel needs the answers. It does if the user has asked for
    /// them, or if it has nothing else to explain.
    pub(crate) fn asks_risks(&self, snapshot: &Snapshot) -> bool {
        self.side_panel == SidePanel::Explanation
            && self.check_risks(snapshot).is_ok()
            && (self.explanation.is_about_risks || has_nothing_to_explain(snapshot))
    }

    /// Fails if the answers would do the work that the user has been set.
    pub(crate) fn check_risks(&self, snapshot: &Snapshot) -> Result<(), Refusal> {
        let has_task = self.exercise.is_active() || snapshot.session.goal_attempt.is_some();
        if has_task || snapshot.script.has_question() {
            return Err(refusal(
                "that could give the answer away, so ask it afterwards",
            ));
        }
        Ok(())
    }

    pub(crate) fn shown_risks<'a>(&self, snapshot: &'a Snapshot) -> Option<ShownRisks<'a>> {
        let report = snapshot.diagnosis.risks.as_ref()?;
        self.asks_risks(snapshot).then_some(ShownRisks {
            report,
            snapshot,
            wanted: self.explanation.risk,
        })
    }
}

impl<'a> ShownRisks<'a> {
    pub(crate) fn answers(self) -> &'a [RiskAnswer] {
        &self.report.answers
    }

    /// Returns the index of the wanted answer, or else of the first one that has a bad run.
    pub(crate) fn chosen(self) -> usize {
        let answers = self.answers().iter();
        let wanted = answers.clone().position(|it| Some(it.risk) == self.wanted);
        wanted
            .or_else(|| answers.clone().position(has_bad_run))
            .unwrap_or(0)
    }

    pub(crate) fn chosen_answer(self) -> Option<&'a RiskAnswer> {
        self.answers().get(self.chosen())
    }

    /// Returns the sentences above the answers.
    pub(crate) fn opening(self) -> String {
        let has_answers = !self.answers().is_empty();
        let is_missing = |risk: &Risk| self.answers().iter().all(|it| it.risk != *risk);
        let sentences = [
            self.wanted
                .filter(|risk| has_answers && is_missing(risk))
                .map(Risk::needs_text),
            self.has_gone_well().then_some(NOTHING_WRONG),
            has_answers.then_some(RiskReport::HEADING),
        ];
        let sentences: Vec<_> = sentences.into_iter().flatten().collect();
        sentences.join(" ")
    }

    pub(crate) fn closing(self) -> &'a str {
        &self.report.closing
    }

    /// Returns everything as plain lines.
    pub(crate) fn lines(self) -> Vec<String> {
        let rows = self
            .answers()
            .iter()
            .map(|it| format!("{}: {}.", it.risk.name(), it.text));
        let mut lines = vec![self.opening()];
        lines.extend(rows.chain([self.closing().to_owned()]));
        lines.retain(|line| !line.is_empty());
        lines
    }

    fn has_gone_well(self) -> bool {
        // Replicas differ for a while in every run.
        let is_broken = |subject, verdict: &Verdict| {
            subject != VerdictSubject::Convergence && matches!(verdict, Verdict::Violated(_))
        };
        let needs_no_fault =
            |it: &RiskAnswer| matches!(&it.finding, Finding::Can(bad) if bad.moves == 0);
        let snapshot = self.snapshot;
        snapshot.anomaly_counts().total == 0
            && !self.answers().iter().any(needs_no_fault)
            && !snapshot
                .findings
                .verdicts
                .iter()
                .any(|it| is_broken(it.subject, &it.verdict))
    }
}

pub(crate) fn has_bad_run(answer: &RiskAnswer) -> bool {
    matches!(answer.finding, Finding::Can(_))
}

/// Returns the entry of the search for the question that `phrases.yaml` calls `name`.
pub(crate) fn risk_entry(name: &str) -> Option<ListEntry> {
    let risk = Risk::ALL.into_iter().find(|risk| question(*risk) == name);
    let text = "Try the same operations with lost messages, a partition or a crash.";
    (risk.is_some() || name == ANY_RISK)
        .then(|| ListEntry::new(ListChoice::Risks(risk), name, text))
}

/// Returns the risk that a verdict of this kind is about.
pub(super) fn risk_of(subject: VerdictSubject) -> Option<Risk> {
    match subject {
        VerdictSubject::StaleReads => Some(Risk::StaleRead),
        VerdictSubject::LostWrites => Some(Risk::LostWrite),
        VerdictSubject::Linearizable => Some(Risk::NotLinearizable),
        _ => None,
    }
}

fn question(risk: Risk) -> &'static str {
    match risk {
        Risk::StaleRead => "can a read be stale",
        Risk::ReadGoesBack => "can a read go back",
        Risk::LostWrite => "can a write be lost",
        Risk::NotLinearizable => "is it always linearizable",
    }
}

/// Returns true if the explanation has only the state of a healthy replica. A lesson's sentence
/// about a read keeps the panel for that read.
fn has_nothing_to_explain(snapshot: &Snapshot) -> bool {
    let explanation = &snapshot.diagnosis.explanation;
    matches!(explanation.subject, Some(DiagnosisSubject::Replica(..)))
        && explanation.cause.is_none()
        && explanation.choice_count() == 0
        && snapshot.anomaly_counts().total == 0
        && !snapshot.view.runs_program()
        && !has_untaught_name(snapshot)
        && !snapshot
            .diagnosis
            .reported_read
            .is_some_and(|read| read.is_judged)
}

/// Returns true if the name of a risk has a term that the course teaches only later.
fn has_untaught_name(snapshot: &Snapshot) -> bool {
    let untaught = untaught_terms(&snapshot.scenario, snapshot.script.next);
    let mut names = Risk::ALL.into_iter().map(Risk::name);
    names.any(|name| untaught.iter().any(|term| term.is_in(name)))
}
