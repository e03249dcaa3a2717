//! The read that people mean when they ask why: the one that the script just judged, or the one that just ended.

use std::sync::Arc;

use super::{CommandSource, Timeline, diagnosis::DiagnosisSubject};
use crate::{
    action::KeyOperation,
    base::{KeyId, NodeId, OperationId},
    check::Anomaly,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ToldRead {
    pub op: OperationId,
    /// The replica that answered. Routing and redirection may lead away from the client's own.
    pub node: NodeId,
    pub key: KeyId,
}

impl ToldRead {
    /// `None` unless the operation is a read that has ended.
    pub fn of(timeline: &Timeline, op: OperationId) -> Option<Self> {
        let operation = timeline.history().operation(op)?;
        (*operation.act == KeyOperation::Read && operation.returned.is_some()).then_some(())?;
        Some(Self {
            op,
            node: *operation.contacts.last()?,
            key: operation.key,
        })
    }

    /// The newest command if it is a read that ended at this instant. A stale read of the script counts until the next
    /// command, because the script does not stop for it.
    pub(super) fn newest(timeline: &Timeline) -> Option<Self> {
        let logged = timeline.log()[..timeline.applied_commands()].last()?;
        timeline
            .logged_op(logged.op)
            .filter(|submitted| submitted.at == logged.at)?;
        let (operation, now) = (
            timeline.history().operation(logged.op)?,
            timeline.position(),
        );
        let is_kept =
            matches!(logged.cause, CommandSource::Script(_)) && operation.staleness.is_some();
        let has_other_news = operation.returned?.at.step < now.step
            && timeline
                .ledger()
                .anomalies()
                .in_step(now.step)
                .next()
                .is_some();
        let is_told = (operation.returned?.at.at == now.at || is_kept) && !has_other_news;
        Self::of(timeline, logged.op).filter(|_| is_told)
    }

    /// The anomaly of the read, else the present state of its replica.
    pub fn subject(&self, timeline: &Timeline) -> DiagnosisSubject {
        let returned = timeline
            .history()
            .operation(self.op)
            .and_then(|operation| operation.returned);
        let anomalies = returned
            .into_iter()
            .flat_map(|it| timeline.ledger().anomalies().in_step(it.at.step));
        let is_own = |anomaly: &&Arc<Anomaly>| anomaly.op == Some(self.op);
        let anomaly = anomalies.filter(is_own).last().cloned();
        anomaly.map_or_else(
            || DiagnosisSubject::at(timeline, self.node, self.key),
            DiagnosisSubject::Anomaly,
        )
    }
}
