//! The diagnoses under way. They advance in slices, so that requests never wait for them.

use std::sync::Arc;

use laggard_run::{Timeline, check::Anomaly};
use laggard_sim::{KeyId, NodeId, RunPosition};

use crate::{
    ClockState, Explanation, Narrator, ToldRead,
    diagnosis::{Diagnosis, DiagnosisResult, DiagnosisSubject, RepairPlan},
    explain::told_read::anomaly_to_explain,
};

/// The steps that a diagnosis may try before requests are handled again.
const DIAGNOSIS_SLICE: u64 = 4_000;

/// The number of a line, a position on it, and the number of commands before that.
type Moment = (u64, RunPosition, usize);

fn moment(timeline: &Timeline) -> Moment {
    (
        timeline.generation(),
        timeline.position(),
        timeline.applied_commands(),
    )
}

#[derive(Debug, Default)]
pub(super) struct ActiveDiagnoses {
    /// The replica and the key that the user asked about.
    pub(super) explained: Option<(NodeId, KeyId)>,
    /// The latest anomaly takes the place of that replica, if there is one.
    pub(super) explains_latest: bool,
    /// The told read of the present moment. A question about its replica and its key is about that read.
    pub(super) told_read: Option<ToldRead>,
    /// Explains that replica, or an anomaly at it.
    subject: Option<(Moment, DiagnosisSubject, Diagnosis)>,
    /// Finds out how all replicas come to agree.
    convergence: Option<(Moment, Diagnosis)>,
}

impl ActiveDiagnoses {
    pub(super) fn explain(&mut self, about: Option<(NodeId, KeyId)>) {
        self.explained = about;
        self.explains_latest = false;
    }

    pub(super) fn explain_latest(&mut self, node: NodeId, key: KeyId) {
        self.explained = Some((node, key));
        self.explains_latest = true;
    }

    /// `None` also if the run lacks the replica or the key.
    fn subject(&self, timeline: &Timeline) -> Option<DiagnosisSubject> {
        let ((node, key), simulation) = (self.explained?, timeline.simulation());
        if self.explains_latest
            && let Some(anomaly) = anomaly_to_explain(timeline, self.told_read)
        {
            return Some(DiagnosisSubject::Anomaly(anomaly));
        }
        let of_replica = || DiagnosisSubject::at(timeline, node, key);
        (node.index() < simulation.scenario().replicas.len()
            && key.index() < simulation.keys().len())
        .then(|| {
            self.explained_read()
                .map_or_else(of_replica, |read| read.subject(timeline))
        })
    }

    pub(super) fn explained_anomaly(&self, timeline: &Timeline) -> Option<Arc<Anomaly>> {
        if let DiagnosisSubject::Anomaly(anomaly) = self.subject(timeline)? {
            Some(anomaly)
        } else {
            None
        }
    }

    fn explained_read(&self) -> Option<ToldRead> {
        self.told_read
            .filter(|read| Some((read.node, read.key)) == self.explained)
    }

    /// Works for a slice on the question of the user, then on convergence.
    pub(super) fn advance(&mut self, timeline: &Timeline, clock: ClockState) {
        self.advance_subject(timeline, clock);
        if timeline.is_in_past() || timeline.simulation().converged() {
            self.convergence = None;
            return;
        }
        let now = moment(timeline);
        // While the clock runs and nobody gives a command, the result stays valid.
        let is_valid = |(line, at, commands): Moment| {
            (line, commands) == (now.0, now.2)
                && (at == now.1 || clock == ClockState::Running && at < now.1)
        };
        let known = self
            .convergence
            .take()
            .filter(|(moment, _)| is_valid(*moment));
        let known = known.unwrap_or_else(|| (now, Diagnosis::for_convergence(timeline)));
        let is_answered = self.is_answered();
        let (_, diagnosis) = self.convergence.insert(known);
        if is_answered {
            diagnosis.advance(DIAGNOSIS_SLICE / 2);
        }
    }

    /// Works for a slice on the question of the user, while the clock stands.
    pub(super) fn advance_subject(&mut self, timeline: &Timeline, clock: ClockState) {
        let known = self.subject.take();
        if clock == ClockState::Stopped
            && let Some(subject) = self.subject(timeline)
        {
            let now = moment(timeline);
            let known = known.filter(|(moment, about, _)| *moment == now && *about == subject);
            let diagnosis =
                known.map_or_else(|| Diagnosis::new(timeline, &subject), |(.., known)| known);
            let (.., diagnosis) = self.subject.insert((now, subject, diagnosis));
            diagnosis.advance(DIAGNOSIS_SLICE);
        }
    }

    pub(super) fn try_cures(&mut self, timeline: &Timeline, clock: ClockState) {
        self.advance_subject(timeline, clock);
        if let Some((.., diagnosis)) = &mut self.subject {
            diagnosis.try_cures(timeline);
        }
    }

    /// The commands that make all replicas agree, once they are known.
    pub(super) fn convergence_plan(&self) -> Option<RepairPlan> {
        self.convergence.as_ref()?.1.findings().repair.clone()
    }

    /// True if the question of the user needs no more work.
    pub(super) fn is_answered(&self) -> bool {
        self.subject
            .as_ref()
            .is_none_or(|(.., diagnosis)| diagnosis.is_over())
    }

    pub(super) fn are_over(&self) -> bool {
        self.is_answered()
            && self
                .convergence
                .as_ref()
                .is_none_or(|(_, diagnosis)| diagnosis.is_over())
    }

    pub(super) fn explanation(&self, timeline: &Timeline) -> Explanation {
        let Some(subject) = self.subject(timeline) else {
            return Explanation::default();
        };
        let known = self
            .subject
            .as_ref()
            .filter(|(_, about, _)| *about == subject);
        let untried = DiagnosisResult::default();
        let findings = known.map_or(&untried, |(.., diagnosis)| diagnosis.findings());
        let read = match &subject {
            DiagnosisSubject::Anomaly(anomaly) if self.explains_latest => {
                self.told_read.filter(|read| anomaly.op == Some(read.op))
            }
            _ => self.explained_read(),
        };
        let read = read.map(|read| read.op);
        let mut explanation = Narrator { timeline }.explanation(&subject, read, findings);
        if self.subject.is_none() {
            explanation
                .lines
                .push("Press Space to pause. Then I try what would help.".into());
        }
        explanation
    }
}
