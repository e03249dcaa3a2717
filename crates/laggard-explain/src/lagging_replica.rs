//! Finds the replica whose lag caused an anomaly. It need not be the replica that the client asked.

use laggard_run::{
    Timeline,
    check::{Anomaly, run_history::RunOperation},
};
use laggard_sim::{NodeId, OperationOutcome, SimTime};

/// Returns the read that revealed `anomaly`, while the run remembers it.
fn read_of<'a>(timeline: &'a Timeline, anomaly: &Anomaly) -> Option<&'a RunOperation> {
    let operation = timeline.history().operation(anomaly.op?)?;
    matches!(operation.answer, Some(OperationOutcome::Found(_))).then_some(operation)
}

/// Returns the replica that explains `anomaly`. Of several replicas that answered a read, it is the
/// one that lacked the missed write for the longest time. In a tie, the replica that the anomaly
/// names is preferred.
pub fn lagging_replica(timeline: &Timeline, anomaly: &Anomaly) -> NodeId {
    // Only a leaderless read combines the values of several replicas.
    let is_leaderless = timeline.simulation().settings().leaderless().is_some();
    let answered = match read_of(timeline, anomaly) {
        Some(read) if is_leaderless => &*read.answered,
        _ => &[],
    };
    let record = anomaly
        .write
        .and_then(|write| timeline.ledger().record(anomaly.key, write));
    let has_it_since = |node: NodeId| {
        let since = record.and_then(|record| record.reflected(node));
        since.unwrap_or(SimTime::MAX)
    };
    answered
        .iter()
        .copied()
        .max_by_key(|node| (has_it_since(*node), *node == anomaly.node))
        .unwrap_or(anomaly.node)
}
