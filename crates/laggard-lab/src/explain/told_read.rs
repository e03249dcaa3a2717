//! Chooses what to explain when the user asks why: the latest anomaly, or the read that the script
//! has just judged.

use std::sync::Arc;

use laggard_run::{
    CommandSource, Timeline,
    check::{Anomaly, AnomalyKind, run_history::RunOperation},
};
use laggard_sim::{
    KeyId, NodeId, OperationId, OperationOutcome, action::KeyOperation, data::ConflictResolution,
};

use crate::{diagnosis::DiagnosisSubject, snapshot::freshness::find_conflicts};

/// The read that was reported to the user last, and that a question may refer to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ToldRead {
    /// The read operation.
    pub op: OperationId,
    /// The replica that answered. After routing or redirection, it may differ from the client's own
    /// replica.
    pub node: NodeId,
    /// The key that was read.
    pub key: KeyId,
    /// True if the script's current sentence is about this read.
    pub is_judged: bool,
}

impl ToldRead {
    /// `None` unless the operation is a read that has ended.
    pub fn of(timeline: &Timeline, op: OperationId) -> Option<Self> {
        let operation = timeline.history().operation(op)?;
        if *operation.act != KeyOperation::Read || operation.returned.is_none() {
            return None;
        }
        Some(Self {
            op,
            node: *operation.contacts.last()?,
            key: operation.key,
            is_judged: false,
        })
    }

    /// Returns the newest command if it is a read that ended at this instant. A stale read made by
    /// the script qualifies until the next command, because the script does not stop for it.
    pub(crate) fn newest(timeline: &Timeline) -> Option<Self> {
        let logged = timeline.log()[..timeline.applied_commands()].last()?;
        timeline
            .logged_op(logged.op)
            .filter(|submitted| submitted.at == logged.at)?;
        let operation = timeline.history().operation(logged.op)?;
        let now = timeline.position();
        let is_kept =
            matches!(logged.cause, CommandSource::Script(_)) && operation.staleness.is_some();
        let has_other_news = operation.returned?.at.step < now.step
            && timeline
                .ledger()
                .anomalies()
                .in_step(now.step)
                .next()
                .is_some();
        let is_current = operation.returned?.at.at == now.at || is_kept;
        if !is_current || has_other_news {
            return None;
        }
        Self::of(timeline, logged.op)
    }

    /// Returns the anomaly of the read if it has one, or else a double count that its answer
    /// includes, or else the current state of its replica.
    pub fn subject(&self, timeline: &Timeline) -> DiagnosisSubject {
        let returned = timeline
            .history()
            .operation(self.op)
            .and_then(|operation| operation.returned);
        if let Some(returned) = returned {
            let in_step = timeline.ledger().anomalies().in_step(returned.at.step);
            if let Some(own) = in_step.filter(|anomaly| anomaly.op == Some(self.op)).last() {
                return DiagnosisSubject::Anomaly(Arc::clone(own));
            }
        }
        match self.included_double_count(timeline) {
            Some(anomaly) => DiagnosisSubject::Anomaly(anomaly),
            None => DiagnosisSubject::at(timeline, self.node, self.key),
        }
    }

    /// Returns the latest update of which the answer to this read includes two attempts.
    fn included_double_count(&self, timeline: &Timeline) -> Option<Arc<Anomaly>> {
        let history = timeline.history();
        let Some(OperationOutcome::Found(found)) = &history.operation(self.op)?.answer else {
            return None;
        };
        let is_included = |anomaly: &&Arc<Anomaly>| {
            let write = anomaly.op.and_then(|op| history.operation(op));
            let attempts = write.map_or(&[][..], RunOperation::all_accepted).iter();
            let counted =
                attempts.filter(|it| found.reflects(&it.version, ConflictResolution::LogOrder));
            counted.count() > 1
        };
        let anomalies = timeline.ledger().anomalies().iter().rev();
        anomalies
            .filter(|anomaly| anomaly.kind == AnomalyKind::CountedTwice && anomaly.key == self.key)
            .find(is_included)
            .cloned()
    }
}

/// Returns the anomaly to explain when the user names no subject. This is the anomaly of the
/// reported read, or else the latest anomaly. Returns `None` if a conflict or a read that the
/// script judged is newer.
pub(crate) fn anomaly_to_explain(
    timeline: &Timeline,
    told: Option<ToldRead>,
) -> Option<Arc<Anomaly>> {
    if let Some(read) = told
        && let DiagnosisSubject::Anomaly(anomaly) = read.subject(timeline)
        && anomaly.op == Some(read.op)
    {
        return Some(root_cause(timeline, &anomaly));
    }
    let anomalies = timeline.ledger().anomalies();
    let last = anomalies.iter().next_back()?;
    let mut in_step = anomalies.in_step(last.at.step);
    let latest = in_step
        .find(|anomaly| anomaly.kind == AnomalyKind::LostWrite)
        .unwrap_or(last);
    // Keep a lost write of the same key, because it explains why a fresh read returned a value that
    // the class did not expect.
    if let Some(read) = told
        && read.is_judged
        && (!matches!(
            latest.kind,
            AnomalyKind::LostWrite | AnomalyKind::CountedTwice
        ) || latest.key != read.key)
    {
        return None;
    }
    let mut newer_writes = timeline
        .ledger()
        .records(latest.key)
        .filter(|record| record.accepted > latest.at);
    let has_newer_conflict = newer_writes.next().is_some()
        && find_conflicts(timeline, latest.key)
            .iter()
            .any(Option::is_some);
    (!has_newer_conflict).then(|| root_cause(timeline, latest))
}

/// Returns the earlier loss of the write that an anomaly missed, if there is such a loss. Otherwise
/// returns the anomaly itself.
fn root_cause(timeline: &Timeline, anomaly: &Arc<Anomaly>) -> Arc<Anomaly> {
    let anomalies = timeline.ledger().anomalies();
    let is_its_loss = |other: &&Arc<Anomaly>| {
        other.kind == AnomalyKind::LostWrite
            && other.write == anomaly.write
            && other.at <= anomaly.at
    };
    let is_broken_guarantee = matches!(anomaly.kind, AnomalyKind::Broken(_));
    let loss = if is_broken_guarantee {
        anomalies.iter().rev().find(is_its_loss)
    } else {
        None
    };
    Arc::clone(loss.unwrap_or(anomaly))
}
