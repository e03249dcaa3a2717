//! The part of a snapshot that says what the checkers have found.

use std::{collections::BTreeMap, sync::Arc};

use laggard_run::{
    Timeline,
    check::{ConsistencyChecker, Loss, PropertyVerdict, Tally, WriteOutcome},
};
use laggard_sim::{LazyValue, OperationId};

use super::on_demand::on_demand;

/// The number of recent operations that [`FindingsView::write_outcomes`] covers.
const MAX_WRITE_OUTCOMES: usize = 256;

/// What the ledger and the consistency checker have found up to the playhead.
#[derive(Debug, Clone)]
pub struct FindingsView {
    /// The counts of operations and messages up to the playhead.
    pub tally: Tally,
    /// The silently lost writes that the run still remembers, for all keys.
    pub losses: LazyValue<Vec<Loss>>,
    /// The outcomes of the newest acknowledged writes.
    pub write_outcomes: LazyValue<BTreeMap<OperationId, WriteOutcome>>,
    /// The verdicts of the consistency checks on the newest operations.
    pub verdicts: LazyValue<Vec<PropertyVerdict>>,
}

impl FindingsView {
    pub(super) fn of(run: &Arc<Timeline>) -> Self {
        Self {
            tally: run.ledger().tally,
            losses: on_demand(run, |run| run.ledger().losses(run.simulation())),
            write_outcomes: on_demand(run, write_outcomes),
            verdicts: verdicts_on_demand(run, Arc::default()),
        }
    }
}

pub(super) fn verdicts_on_demand(
    run: &Arc<Timeline>,
    checker: Arc<ConsistencyChecker>,
) -> LazyValue<Vec<PropertyVerdict>> {
    on_demand(run, move |run| {
        ConsistencyChecker::clone(&checker).verdicts(
            run.history(),
            run.generation(),
            run.ledger(),
            run.simulation(),
        )
    })
}

fn write_outcomes(timeline: &Timeline) -> BTreeMap<OperationId, WriteOutcome> {
    let recent = timeline
        .history()
        .operations
        .iter()
        .rev()
        .take(MAX_WRITE_OUTCOMES);
    recent
        .filter_map(|operation| {
            let ledger = timeline.ledger();
            let outcome =
                ledger.write_outcome(operation.key, operation.write()?, timeline.simulation())?;
            Some((operation.op, outcome))
        })
        .collect()
}
