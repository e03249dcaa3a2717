//! Decides which region of the screen tells a fact about an operation.
//!
//! | region | tells |
//! |-|-|
//! | the row of clients | the present: each client's last operation, while its answer still holds |
//! | a card | the verdict |
//! | the row of commands | the past, with the verdicts that no card shows any more |
//! | the caption | the reason |

use laggard_live::{Incident, Snapshot};
use laggard_run::check::run_history::{FaultKind, RunOperation};
use laggard_sim::{NodeId, OperationId};

use super::{
    key_view::KeyView,
    relevance::{is_left_behind, is_lost, is_outdated, recent_operations, stage_witness},
    verdict::Verdict,
};
use crate::members::is_gone;

/// What the picture of the cluster tells, so that no other region repeats it.
#[derive(Debug, Clone, Default)]
pub struct Regions {
    /// The operations in the row of clients, the newest first.
    present: Vec<OperationId>,
    /// The operations whose verdict stands on a card.
    judged: Vec<OperationId>,
    /// The anomaly whose operations stand together in the row of clients.
    pub(super) anomaly: Option<Incident>,
}

impl Regions {
    pub(super) fn new(views: &[KeyView], verdicts: &[Verdict]) -> Self {
        let mut regions = Self {
            present: Vec::new(),
            judged: verdicts.iter().filter_map(|it| it.operation).collect(),
            anomaly: None,
        };
        // The failure of a stage hides everything else.
        if let Some((_, witness)) = stage_witness(views) {
            regions.present.push(witness.op);
            return regions;
        }

        regions.anomaly = current_anomaly(views, verdicts).cloned();
        // The clients of the anomaly appear only with its operations.
        let steps = recent_operations(views).filter(|(_, it)| regions.is_step(it.op));
        let mut clients: Vec<_> = steps.map(|(_, step)| step.client).collect();
        for (view, operation) in recent_operations(views) {
            let is_last = !clients.contains(&operation.client);
            if is_last {
                clients.push(operation.client);
            }
            if (is_last && regions.still_holds(view, operation)) || regions.is_step(operation.op) {
                regions.present.push(operation.op);
            }
        }
        regions
    }

    /// Returns true if the operation belongs in the row of clients.
    pub fn is_present(&self, operation: OperationId) -> bool {
        self.present.contains(&operation)
    }

    /// Returns true if a card shows the verdict on the operation.
    pub fn is_judged_on_card(&self, operation: OperationId) -> bool {
        self.judged.contains(&operation)
    }

    /// Returns true if the operation is a part of the anomaly in the row of clients.
    fn is_step(&self, operation: OperationId) -> bool {
        let anomaly = self.anomaly.as_ref();
        anomaly.is_some_and(|anomaly| anomaly.operations.contains(&operation))
    }

    fn still_holds(&self, view: &KeyView, operation: &RunOperation) -> bool {
        let snapshot = &view.snapshot;
        if is_lost(snapshot, operation) {
            return self.is_judged_on_card(operation.op);
        }
        let contact = operation.contacts.last();
        // A replica that is gone has no card above which the operation could stand.
        let has_card = |node: NodeId| !is_gone(snapshot.view.replica(node));
        contact.is_some_and(|node| has_card(*node) && !is_outdated(view, operation, *node))
            && !is_left_behind(snapshot, operation)
    }
}

/// Returns the anomaly of several operations that the latest one has completed.
fn current_anomaly<'a>(views: &[KeyView], verdicts: &'a [Verdict]) -> Option<&'a Incident> {
    let snapshot = &views[0].snapshot;
    let (_, latest) = recent_operations(views).next()?;
    if latest.by_workload || snapshot.stage_witness().is_some() || has_new_wall(snapshot, latest) {
        return None;
    }
    let mut incidents = verdicts.iter().filter_map(|it| it.incident.as_ref());
    incidents.find(|incident| incident.witness == latest.op && incident.operations.len() > 1)
}

/// Returns true if a partition has begun since `operation`. Its client would then stand on both sides.
fn has_new_wall(snapshot: &Snapshot, operation: &RunOperation) -> bool {
    let newest_first = snapshot.operations.faults.iter().rev();
    let mut later = newest_first.take_while(|fault| fault.position > operation.invoked);
    later.any(|fault| matches!(&fault.kind, FaultKind::Partition { shape, .. } if shape.is_wall()))
}
