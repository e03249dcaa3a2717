//! The verdict on an operation. Every view takes it from here, so that one event has one word.

use laggard_explain::sentences::{Failure, times_label};
use laggard_run::check::{
    Anomalies, Anomaly, AnomalyKind,
    run_history::{OperationStatus, RunOperation},
};
use laggard_sim::{KeyId, WriteId};

use super::{MaskedSnapshot, mitigation::Mitigation};
use crate::incident::{Incident, IncidentKind};

/// What is remarkable about the outcome of an operation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OperationVerdict {
    /// What has happened.
    pub kind: VerdictKind,
    /// The step of the run in which it happened. A write may be lost long after its answer.
    pub step: u64,
}

/// What a [`OperationVerdict`] says.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum VerdictKind {
    /// The operation has failed, or an attempt that its client will repeat.
    Failed(Failure),
    /// This write of the operation is lost.
    Lost(WriteId),
    /// A counter includes this many attempts of the update.
    Counted(usize),
    /// The operation shows an anomaly.
    Anomaly(Incident),
    /// The read fails a stage, and no anomaly has a word for that.
    Wrong,
    /// A mechanism has made up for a replica that was behind.
    Mitigation(Mitigation),
}

impl VerdictKind {
    /// Returns the word in capitals, such as `STALE`.
    pub fn word(&self) -> &'static str {
        match self {
            Self::Failed(failure) => failure.word(),
            Self::Lost(_) => IncidentKind::LostWrite.word(),
            Self::Counted(times) => times_label(*times),
            Self::Anomaly(incident) => incident.word(),
            Self::Wrong => "WRONG",
            Self::Mitigation(mitigation) => mitigation.kind.word(),
        }
    }

    /// Returns true unless a mechanism has helped.
    pub fn is_trouble(&self) -> bool {
        !matches!(self, Self::Mitigation(_))
    }
}

impl MaskedSnapshot {
    /// Returns the verdict on an operation, or `None` if it waits or has simply succeeded.
    ///
    /// An open question hides every verdict but a failure, which the client itself has seen.
    pub fn verdict_on(&self, operation: &RunOperation) -> Option<OperationVerdict> {
        let verdict = self.recorded_verdict_on(operation)?;
        let VerdictKind::Anomaly(incident) = verdict.kind else {
            return Some(verdict);
        };
        Some(OperationVerdict {
            kind: VerdictKind::Anomaly(incident.narrowed_to_asked(&self.run)?),
            ..verdict
        })
    }

    /// Works like [`Self::verdict_on`], but also for a guarantee that the script does not speak of.
    pub fn recorded_verdict_on(&self, operation: &RunOperation) -> Option<OperationVerdict> {
        let failure = failure_of(operation);
        if self.script.has_question() {
            return failure;
        }
        let events = failure.into_iter().chain(self.loss_of(operation));
        events
            .max_by_key(|verdict| verdict.step)
            .or_else(|| self.verdict_on_result(operation))
    }

    /// Returns how an operation has ended. A question hides that if it has succeeded.
    pub fn status_of<'a>(&self, operation: &'a RunOperation) -> Option<OperationStatus<'a>> {
        (!operation.has_succeeded() || !self.script.has_question()).then(|| operation.status())
    }

    /// Returns the anomalies up to the playhead. A question hides them.
    pub fn past_anomalies(&self) -> Option<&Anomalies> {
        (!self.script.has_question()).then(|| self.run.ledger().anomalies())
    }

    /// Returns the anomalies up to [`Self::shown_end`]. A question hides them.
    pub fn shown_anomalies(&self) -> Option<&Anomalies> {
        if self.shows_future() {
            return Some(self.run.known_anomalies());
        }
        self.past_anomalies()
    }

    /// Returns true if an anomaly is about an operation of the workload, and not of a command.
    pub fn is_by_workload(&self, anomaly: &Anomaly) -> bool {
        self.run.is_by_workload(anomaly)
    }

    /// Returns true if the run has lost `write` for good.
    pub(crate) fn is_lost(&self, write: WriteId) -> bool {
        self.findings.losses.iter().any(|loss| loss.write == write)
    }

    /// Returns the anomalies that are lost writes, the newest first.
    pub(crate) fn logged_losses(&self) -> impl Iterator<Item = &Anomaly> {
        let anomalies = self.run.ledger().anomalies();
        let count = anomalies.count_of(AnomalyKind::LostWrite);
        let newest_first = anomalies.iter().rev().map(AsRef::as_ref);
        newest_first
            .filter(|anomaly: &&Anomaly| anomaly.kind == AnomalyKind::LostWrite)
            .take(usize::try_from(count).unwrap_or(usize::MAX))
    }

    /// Returns the latest loss of a write of `key`, and then the others since the last write of that
    /// key. A question hides them.
    pub(crate) fn latest_losses(&self, key: KeyId) -> impl Iterator<Item = &Anomaly> {
        let newest = self.run.ledger().records(key).last();
        let since = newest.map_or(0, |record| record.accepted.step);
        let losses = self.logged_losses().filter(move |loss| loss.key == key);
        let latest = losses.enumerate();
        let latest = latest.take_while(move |(index, it)| *index == 0 || it.position.step >= since);
        latest
            .map(|(_, loss)| loss)
            .filter(|loss| loss.write.is_some_and(|write| self.shows_as_lost(write)))
    }

    fn loss_of(&self, operation: &RunOperation) -> Option<OperationVerdict> {
        let write = operation.write().filter(|write| self.is_lost(*write))?;
        let logged = self.logged_losses().find(|loss| loss.write == Some(write));
        let position = logged.map_or(self.run.position(), |loss| loss.position);
        Some(OperationVerdict {
            kind: VerdictKind::Lost(write),
            step: position.step,
        })
    }

    /// Returns the verdict on an operation that has neither failed nor been lost.
    fn verdict_on_result(&self, operation: &RunOperation) -> Option<OperationVerdict> {
        let end = operation.returned.unwrap_or(operation.invoked).position;
        let incident = self.incident_of(operation);
        let position = incident.as_ref().map_or(end, |it| it.position.max(end));
        let times = self.run.ledger().times_counted(operation.op);
        let is_witness = self.stage_witness().is_some_and(|it| it.op == operation.op);
        let (kind, position) = match (times, incident) {
            (Some(times), _) => (VerdictKind::Counted(times), position),
            // A write that was logged as lost may have come back.
            (None, Some(incident)) if incident.kind != IncidentKind::LostWrite => {
                (VerdictKind::Anomaly(incident), position)
            }
            _ if is_witness && operation.act.is_read() => (VerdictKind::Wrong, end),
            _ => {
                let mitigation = self.recent.mitigation_of(operation)?;
                let position = mitigation.position.max(end);
                (VerdictKind::Mitigation(mitigation.clone()), position)
            }
        };
        Some(OperationVerdict {
            kind,
            step: position.step,
        })
    }
}

fn failure_of(operation: &RunOperation) -> Option<OperationVerdict> {
    let (outcome, position) = match (&operation.answer, &operation.attempts) {
        (Some(answer), _) => (answer, operation.returned?.position),
        (None, Some(attempts)) => (attempts.paused_after.as_ref()?, attempts.changed),
        (None, None) => return None,
    };
    Some(OperationVerdict {
        kind: VerdictKind::Failed(Failure::of(outcome)?),
        step: position.step,
    })
}
