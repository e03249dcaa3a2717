//! The diagnoses in progress. They advance in slices, so that requests never wait for them.

use std::sync::Arc;

use laggard_explain::{
    Explanation, Narrator, ReportedRead, ShownProblem,
    calls::{CallQuestion, CallSearch},
    cause::{Cause, CauseDepth},
    diagnosis::{Diagnosis, DiagnosisResult, DiagnosisSubject, RepairPlan},
    simplification_lines,
    stage::StageFailure,
};
use laggard_run::Timeline;
use laggard_sim::{OperationId, RunPosition};
use laggard_view::{ClockState, KeyAtReplica};

/// The steps that a diagnosis may try before requests are handled again.
const DIAGNOSIS_SLICE: u64 = 4_000;
/// The same for the search for calls, in which each step waits for a user's program.
const CALL_SLICE: usize = 128;

/// Identifies the state of a run, so that an outdated diagnosis can be recognized.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Moment {
    generation: u64,
    position: RunPosition,
    applied_commands: usize,
}

impl Moment {
    fn of(timeline: &Timeline) -> Self {
        Self {
            generation: timeline.generation(),
            position: timeline.position(),
            applied_commands: timeline.applied_commands(),
        }
    }

    /// Returns true if a plan that was made at `earlier` still applies. While the clock runs and
    /// nobody gives a command, it does.
    fn keeps_plan_of(self, earlier: Self, clock: ClockState) -> bool {
        match clock {
            ClockState::Running => self == earlier || self.continues(earlier),
            ClockState::Stopped => self == earlier,
        }
    }

    /// Returns true if only time has passed since `earlier`, without a command or a rewind.
    fn continues(self, earlier: Self) -> bool {
        self.generation == earlier.generation
            && self.applied_commands == earlier.applied_commands
            && self.position > earlier.position
    }
}

/// What the user has asked about.
struct Question {
    subject: DiagnosisSubject,
    /// The read, if the question is about its answer.
    read: Option<OperationId>,
}

/// The diagnosis of the replica or the anomaly that the user asked about.
#[derive(Debug)]
struct SubjectDiagnosis {
    started: Moment,
    subject: DiagnosisSubject,
    diagnosis: Diagnosis,
}

/// The search for the commands that make all replicas agree.
#[derive(Debug)]
struct ConvergenceDiagnosis {
    started: Moment,
    /// A plan is made anew once the run has settled, because other replicas may be behind by then.
    was_settled: bool,
    diagnosis: Diagnosis,
}

/// The search for the calls of a user's program.
#[derive(Debug)]
struct CallDiagnosis {
    started: Moment,
    search: CallSearch,
}

/// A cause, which is kept because it may take experiments to find it.
#[derive(Debug)]
struct KnownCause {
    found: Moment,
    subject: DiagnosisSubject,
    read: Option<OperationId>,
    depth: CauseDepth,
    cause: Option<Cause>,
}

/// The simplifications that the run has met, which are too costly to find for each frame.
#[derive(Debug)]
struct KnownSimplifications {
    found: Moment,
    lines: Vec<String>,
}

#[derive(Debug, Default)]
pub(super) struct ActiveDiagnoses {
    /// The replica and the key that the user asked about.
    pub(super) explained: Option<KeyAtReplica>,
    /// If true, the shown problem is explained instead of that replica, provided there is one.
    pub(super) explains_latest: bool,
    /// The read that is being narrated. A question about its replica and key refers to this read.
    pub(super) reported_read: Option<ReportedRead>,
    /// The problem that the screen showed when the user asked. Later anomalies do not replace it.
    pub(super) kept_problem: Option<ShownProblem>,
    /// The failure of a stage that the screen shows. It comes before any other problem.
    pub(super) stage_failure: Option<Arc<StageFailure>>,
    cause: Option<KnownCause>,
    calls: Option<CallDiagnosis>,
    simplifications: Option<KnownSimplifications>,
    subject: Option<SubjectDiagnosis>,
    convergence: Option<ConvergenceDiagnosis>,
}

impl ActiveDiagnoses {
    pub(super) fn explain(&mut self, about: Option<KeyAtReplica>) {
        self.explained = about;
        self.explains_latest = false;
        self.kept_problem = None;
    }

    pub(super) fn explain_latest(&mut self, about: KeyAtReplica) {
        self.explained = Some(about);
        self.explains_latest = true;
    }

    /// Returns the failure of a stage if the user has asked about it. It needs no experiments.
    fn asked_failure(&self) -> Option<&StageFailure> {
        if self.explains_latest {
            self.stage_failure.as_deref()
        } else {
            None
        }
    }

    fn subject(&self, timeline: &Timeline) -> Option<DiagnosisSubject> {
        if self.asked_failure().is_some() {
            return None;
        }
        self.question(timeline).map(|question| question.subject)
    }

    /// Returns what the user asked about, or `None` if the run has no such replica or key.
    fn question(&self, timeline: &Timeline) -> Option<Question> {
        let KeyAtReplica { node, key } = self.explained?;
        let shown = || ShownProblem::of(timeline, self.reported_read);
        if self.explains_latest
            && let Some(problem) = self.kept_problem.clone().or_else(shown)
        {
            return Some(Question {
                subject: problem.subject,
                read: problem.read,
            });
        }

        let simulation = timeline.simulation();
        if node.index() >= simulation.replicas().len() || key.index() >= simulation.keys().len() {
            return None;
        }
        Some(match self.explained_read() {
            Some(read) => Question {
                subject: read.subject(timeline),
                read: Some(read.op),
            },
            None => Question {
                subject: DiagnosisSubject::at(timeline, node, key),
                read: None,
            },
        })
    }

    fn explained_read(&self) -> Option<ReportedRead> {
        let KeyAtReplica { node, key } = self.explained?;
        self.reported_read
            .filter(|read| read.node == node && read.key == key)
    }

    /// Works for one slice on the user's question, and then on the plan for convergence.
    pub(super) fn advance(&mut self, timeline: &Timeline, clock: ClockState) {
        self.advance_subject(timeline, clock);
        // The search for a plan would call a user's program thousands of times.
        if runs_program(timeline) || timeline.is_in_past() || timeline.simulation().converged() {
            self.convergence = None;
            return;
        }

        let moment = Moment::of(timeline);
        let is_settled = timeline.simulation().settled();
        let known = self.convergence.take();
        let mut active = match known.filter(|active| active.was_settled || !is_settled) {
            Some(active) if moment.keeps_plan_of(active.started, clock) => active,
            _ => ConvergenceDiagnosis {
                started: moment,
                was_settled: is_settled,
                diagnosis: Diagnosis::for_convergence(timeline),
            },
        };
        if self.is_answered() {
            active.diagnosis.advance(DIAGNOSIS_SLICE / 2);
        }
        self.convergence = Some(active);
    }

    /// Works for one slice on the user's question, but only while the clock is stopped.
    pub(super) fn advance_subject(&mut self, timeline: &Timeline, clock: ClockState) {
        self.update_call_search(timeline, clock);
        if runs_program(timeline)
            && let Some(active) = &mut self.calls
            && active.search.calls().is_none()
        {
            active.search.advance(CALL_SLICE);
            if active.search.calls().is_none() {
                self.subject = None;
                return;
            }
        }
        let known = self.subject.take();
        if clock == ClockState::Stopped
            && let Some(subject) = self.subject(timeline)
        {
            let moment = Moment::of(timeline);
            let mut active = match known {
                Some(active) if active.started == moment && active.subject == subject => active,
                _ => SubjectDiagnosis {
                    started: moment,
                    diagnosis: Diagnosis::bounded(timeline, &subject),
                    subject,
                },
            };
            active.diagnosis.advance(DIAGNOSIS_SLICE);
            self.subject = Some(active);
        }
    }

    /// Starts or ends the search for calls, so that it fits the user's question.
    fn update_call_search(&mut self, timeline: &Timeline, clock: ClockState) {
        let question = match self.asked_failure() {
            _ if !runs_program(timeline) => None,
            Some(failure) => failure.call_question(timeline),
            None if clock == ClockState::Stopped => self
                .subject(timeline)
                .and_then(|subject| CallQuestion::about(timeline, &subject)),
            None => None,
        };
        let started = Moment::of(timeline);
        let known = self.calls.take();
        self.calls = question.map(|question| match known {
            Some(active) if active.started == started && *active.search.question() == question => {
                active
            }
            _ => CallDiagnosis {
                started,
                search: CallSearch::new(timeline, question),
            },
        });
    }

    fn awaits_calls(&self) -> bool {
        self.calls
            .as_ref()
            .is_some_and(|active| active.search.calls().is_none())
    }

    pub(super) fn try_fixes(&mut self, timeline: &Timeline, clock: ClockState) {
        self.advance_subject(timeline, clock);
        if let Some(active) = &mut self.subject {
            active.diagnosis.try_fixes();
        }
    }

    /// Returns the commands that make all replicas agree, once they are known.
    pub(super) fn convergence_plan(&self) -> Option<RepairPlan> {
        self.convergence
            .as_ref()?
            .diagnosis
            .findings()
            .repair
            .clone()
    }

    /// True if the question of the user needs no more work.
    pub(super) fn is_answered(&self) -> bool {
        !self.awaits_calls()
            && self
                .subject
                .as_ref()
                .is_none_or(|active| active.diagnosis.is_over())
    }

    pub(super) fn are_over(&self) -> bool {
        self.is_answered()
            && self
                .convergence
                .as_ref()
                .is_none_or(|active| active.diagnosis.is_over())
    }

    /// Returns the cause of `subject`, and searches for it again only if the stored one is
    /// outdated.
    fn cached_cause(
        &mut self,
        timeline: &Timeline,
        clock: ClockState,
        subject: &DiagnosisSubject,
        read: Option<OperationId>,
    ) -> Option<Cause> {
        let moment = Moment::of(timeline);
        // An anomaly has already happened, so its cause stays valid while the clock runs.
        let is_fixed_event =
            clock == ClockState::Running && matches!(subject, DiagnosisSubject::Anomaly(_));
        // The state of a replica is explained anew for each frame while the clock runs, which
        // leaves no time for reruns.
        let depth = if clock == ClockState::Running && !is_fixed_event {
            CauseDepth::Events
        } else {
            CauseDepth::NearbyReruns
        };
        self.cause.take_if(|known| {
            let is_valid = if is_fixed_event {
                known.found.generation == moment.generation
            } else {
                known.found == moment
            };
            !is_valid || known.subject != *subject || known.read != read || known.depth != depth
        });
        let known = self.cause.get_or_insert_with(|| KnownCause {
            found: moment,
            subject: subject.clone(),
            read,
            depth,
            cause: Cause::find_for_answer(timeline, subject, read, depth),
        });
        let mut cause = known.cause.clone()?;
        if known.found != moment {
            // The lines after `known.found` predict events. Such a line is removed when its time
            // has come, or when a new command may have changed the future.
            let has_acted = known.found.applied_commands != moment.applied_commands;
            cause.lines.retain(|line| {
                line.position() <= known.found.position
                    || (line.position() > moment.position && !has_acted)
            });
        }
        Some(cause)
    }

    /// Returns the lines about simplifications. While the clock runs, only a command renews them.
    fn cached_simplifications(&mut self, timeline: &Timeline, clock: ClockState) -> &[String] {
        let moment = Moment::of(timeline);
        self.simplifications
            .take_if(|known| !moment.keeps_plan_of(known.found, clock));
        let known = self
            .simplifications
            .get_or_insert_with(|| KnownSimplifications {
                found: moment,
                lines: simplification_lines(timeline),
            });
        &known.lines
    }

    /// Returns the answer to the user's question with the findings so far, and caches its cause.
    pub(super) fn explanation(&mut self, timeline: &Timeline, clock: ClockState) -> Explanation {
        self.update_call_search(timeline, clock);
        let mut explanation = self.explanation_without_calls(timeline, clock);
        explanation.awaits_calls = self.awaits_calls();
        if let Some(calls) = self.calls.as_ref().and_then(|active| active.search.calls()) {
            explanation.add_calls(Arc::clone(calls), &timeline.simulation().names());
        }
        explanation
    }

    fn explanation_without_calls(&mut self, timeline: &Timeline, clock: ClockState) -> Explanation {
        if runs_program(timeline)
            && let Some(failure) = self.asked_failure()
        {
            return failure.explanation(timeline);
        }
        let Some(Question { subject, read }) = self.question(timeline) else {
            self.simplifications = None;
            return Explanation::default();
        };
        let cause = self.cached_cause(timeline, clock, &subject, read);
        let untried = DiagnosisResult::default();
        let findings = match &self.subject {
            Some(active) if active.subject == subject => active.diagnosis.findings(),
            _ => &untried,
        };
        let narrator = Narrator { timeline };
        let mut explanation = narrator.explanation_with(cause, &subject, read, findings);
        explanation.add_simplifications(self.cached_simplifications(timeline, clock));
        if self.subject.is_none() && !self.awaits_calls() {
            explanation
                .lines
                .push("Press Space to pause and test which changes would help.".into());
        }
        explanation
    }
}

fn runs_program(timeline: &Timeline) -> bool {
    timeline.simulation().settings().program().is_some()
}
