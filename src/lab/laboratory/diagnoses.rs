//! The diagnoses under way. They advance in slices, so that requests never wait for them.

use std::sync::Arc;

use crate::{
    base::{KeyId, NodeId, RunPosition},
    lab::{
        ClockState, Explanation, Narrator, Timeline, ToldRead,
        diagnosis::{DeliveryPreviews, Diagnosis, DiagnosisResult, DiagnosisSubject, RepairPlan},
    },
};

/// The steps that a diagnosis may try before requests are handled again.
const DIAGNOSIS_SLICE: u64 = 4_000;

/// The number of a line, a position on it, and the number of commands before that.
type Moment = (u64, RunPosition, usize);

fn moment(timeline: &Timeline) -> Moment {
    (timeline.generation(), timeline.position(), timeline.applied_commands())
}

#[derive(Debug, Default)]
pub(super) struct ActiveDiagnoses {
    /// The replica that the user asked about.
    pub(super) replica: Option<NodeId>,
    /// The told read of the present moment. A question about its replica and its key is about that read.
    pub(super) told_read: Option<ToldRead>,
    /// Explains that replica, or an anomaly at it.
    subject: Option<(Moment, DiagnosisSubject, Diagnosis)>,
    /// Finds out how all replicas come to agree.
    convergence: Option<(Moment, Diagnosis)>,
    delivery_previews: (RunPosition, DeliveryPreviews),
}

impl ActiveDiagnoses {
    fn subject(&self, timeline: &Timeline, focus: KeyId) -> Option<DiagnosisSubject> {
        let of_read = self.explained_read(focus).map(|read| read.subject(timeline));
        of_read.or_else(|| self.replica.map(|node| DiagnosisSubject::at(timeline, node, focus)))
    }

    fn explained_read(&self, focus: KeyId) -> Option<ToldRead> {
        self.told_read.filter(|read| Some(read.node) == self.replica && read.key == focus)
    }

    /// Works for a slice on the question of the user, then on convergence.
    pub(super) fn advance(&mut self, timeline: &Timeline, focus: KeyId, clock: ClockState) {
        self.advance_subject(timeline, focus, clock);
        if timeline.is_in_past() || timeline.simulation().converged() {
            self.convergence = None;
            return;
        }
        let now = moment(timeline);
        // While the clock runs and nobody gives a command, the result stays valid.
        let is_valid = |(line, at, commands): Moment| {
            (line, commands) == (now.0, now.2) && (at == now.1 || clock == ClockState::Running && at < now.1)
        };
        let known = self.convergence.take().filter(|(moment, _)| is_valid(*moment));
        let known = known.unwrap_or_else(|| (now, Diagnosis::for_convergence(timeline)));
        let is_answered = self.is_answered();
        let (_, diagnosis) = self.convergence.insert(known);
        if is_answered {
            diagnosis.advance(DIAGNOSIS_SLICE / 2);
        }
    }

    /// Works for a slice on the question of the user, while the clock stands.
    pub(super) fn advance_subject(&mut self, timeline: &Timeline, focus: KeyId, clock: ClockState) {
        let known = self.subject.take();
        if clock == ClockState::Stopped
            && let Some(subject) = self.subject(timeline, focus)
        {
            let now = moment(timeline);
            let known = known.filter(|(moment, about, _)| *moment == now && *about == subject);
            let (.., diagnosis) = self.subject.insert(known.unwrap_or_else(|| {
                let diagnosis = Diagnosis::new(timeline, &subject);
                (now, subject, diagnosis)
            }));
            diagnosis.advance(DIAGNOSIS_SLICE);
        }
    }

    /// The commands that make all replicas agree, once they are known.
    pub(super) fn convergence_plan(&self) -> Option<RepairPlan> {
        self.convergence.as_ref()?.1.findings().repair.clone()
    }

    /// True if the question of the user needs no more work.
    pub(super) fn is_answered(&self) -> bool {
        self.subject.as_ref().is_none_or(|(.., diagnosis)| diagnosis.is_over())
    }

    pub(super) fn are_over(&self) -> bool {
        self.is_answered() && self.convergence.as_ref().is_none_or(|(_, diagnosis)| diagnosis.is_over())
    }

    /// Finds out what the messages on their way would do if they arrived now.
    pub(super) fn preview_deliveries(&mut self, timeline: &Timeline, focus: KeyId) {
        let previews = Narrator { timeline }.preview_deliveries(focus);
        self.delivery_previews = (timeline.position(), Arc::new(previews));
    }

    /// Empty unless a preview was made at this moment.
    pub(super) fn delivery_previews(&self, timeline: &Timeline) -> DeliveryPreviews {
        let (at, previews) = &self.delivery_previews;
        if *at == timeline.position() { Arc::clone(previews) } else { DeliveryPreviews::default() }
    }

    pub(super) fn explanation(&self, timeline: &Timeline, focus: KeyId) -> Explanation {
        let narrator = Narrator { timeline };
        let explain =
            |subject: &DiagnosisSubject, findings: &DiagnosisResult| match self.explained_read(focus) {
                Some(read) => narrator.read_explanation(&read, subject, findings),
                None => narrator.explanation(subject, findings),
            };
        match (&self.subject, self.subject(timeline, focus)) {
            (Some((_, subject, diagnosis)), _) => explain(subject, diagnosis.findings()),
            (None, Some(subject)) => {
                let mut explanation = explain(&subject, &DiagnosisResult::default());
                explanation.lines.push("Press Space to pause. Then I try what would help.".into());
                explanation
            }
            (None, None) => Explanation::default(),
        }
    }
}
