//! The incidents that a snapshot shows.

use std::sync::Arc;

use laggard_explain::{ShownProblem, Violation, diagnosis::DiagnosisSubject};
use laggard_run::check::{VerdictSubject, run_history::RunOperation};

use super::{MaskedSnapshot, Snapshot};
use crate::incident::{
    Incident, IncidentKind, commanded_operations, find_violation, incident_of_anomaly,
    incident_of_read, recent_anomalies,
};

impl Snapshot {
    /// Returns the incident of which `operation` is the witness. The loss or the order of a write
    /// is found only among the latest anomalies.
    pub fn incident_of(&self, operation: &RunOperation) -> Option<Incident> {
        self.masked.incident_of(operation)
    }

    /// Returns the latest incident whose witness is not an operation of the workload.
    pub fn latest_commanded_incident(&self) -> Option<Incident> {
        self.masked.latest_commanded_incident()
    }
}

impl MaskedSnapshot {
    /// See [`Snapshot::incident_of`].
    pub(crate) fn incident_of(&self, operation: &RunOperation) -> Option<Incident> {
        let timeline = &*self.run;
        if operation.act.is_read() {
            return incident_of_read(timeline, operation);
        }
        let anomaly = recent_anomalies(timeline).find(|anomaly| match anomaly.op {
            Some(op) => op == operation.op,
            None => anomaly.write.is_some() && anomaly.write == operation.write(),
        })?;
        incident_of_anomaly(timeline, anomaly)
    }

    /// Returns the latest commanded incident as a problem to explain, provided that it is an
    /// inversion and no command has submitted an operation since.
    pub(super) fn shown_inversion(&self) -> Option<ShownProblem> {
        let incident = self.latest_commanded_incident()?;
        if incident.kind != IncidentKind::Inversion
            || commanded_operations(&self.run).next()?.op != incident.witness
        {
            return None;
        }
        let verdict = find_violation(&self.run, &incident, VerdictSubject::Linearizable)?;
        Some(ShownProblem {
            subject: DiagnosisSubject::Violation(Arc::new(Violation::new(&self.run, verdict))),
            read: Some(incident.witness),
            node: incident.node,
            key: incident.key,
        })
    }

    /// See [`Snapshot::latest_commanded_incident`].
    pub(crate) fn latest_commanded_incident(&self) -> Option<Incident> {
        commanded_operations(&self.run)
            .filter_map(|operation| self.incident_of(operation))
            .max_by_key(|incident| incident.position)
    }
}
