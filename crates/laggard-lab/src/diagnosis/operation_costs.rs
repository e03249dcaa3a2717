//! The cost of a change: how long operations take, and how many reads a primary answers.

use laggard_run::{Timeline, check::run_history::RunOperation};
use laggard_sim::{
    EventKind, Fact, OperationId, OperationOutcome, SimDuration,
    protocol::{primary::ReplicationEvent, sql::SqlEvent},
};

use crate::sentences::ChangeCost;

/// The costs of a run's successful operations, up to its playhead.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct OperationCosts {
    slowest: SlowestOperations,
    /// The number of reads that the primary answered, or `None` if the run had a promotion.
    reads_at_primary: Option<u64>,
}

impl OperationCosts {
    /// Returns `None` unless the cluster has a primary, or a leader in each region.
    pub(super) fn of(run: &Timeline) -> Option<Self> {
        let settings = run.simulation().settings();
        let is_sql = settings.sql().is_some();
        if !is_sql && settings.primary().is_none() {
            return None;
        }
        let is_promotion = |fact: &Fact| {
            let EventKind::Replication { news, .. } = fact.kind else {
                return false;
            };
            matches!(
                news,
                ReplicationEvent::Sql(SqlEvent::Promoted { .. })
                    | ReplicationEvent::BecamePrimary { .. }
            )
        };
        let at_primary = run.ledger().tally.primary_reads;
        if !is_sql {
            let has_promotion = run.journal().facts().any(is_promotion);
            return Some(Self {
                reads_at_primary: (!has_promotion).then_some(at_primary),
                ..Self::default()
            });
        }
        Some(Self {
            slowest: SlowestOperations::of(run),
            reads_at_primary: (!run.journal().facts().any(is_promotion)).then_some(at_primary),
        })
    }

    /// Returns the costs that are higher than in `before`.
    pub(super) fn beyond(self, before: Self) -> ChangeCost {
        let reads = self.reads_at_primary.zip(before.reads_at_primary);
        ChangeCost {
            failed: 0,
            lost: 0,
            slowest_write: Some(self.slowest.write).filter(|took| *took > before.slowest.write),
            slowest_read: Some(self.slowest.read).filter(|took| *took > before.slowest.read),
            reads_at_primary: reads.map_or(0, |(now, before)| now.saturating_sub(before)),
        }
    }
}

/// The times of the slowest successful write and read of a run, up to its playhead.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct SlowestOperations {
    pub(super) write: SimDuration,
    pub(super) read: SimDuration,
}

impl SlowestOperations {
    pub(super) fn of(run: &Timeline) -> Self {
        let mut slowest = Self::default();
        for operation in run.history().operations.iter() {
            if let Some(returned) = operation.returned
                && operation
                    .answer
                    .as_ref()
                    .is_some_and(OperationOutcome::is_ok)
            {
                let longest = if operation.act.is_read() {
                    &mut slowest.read
                } else {
                    &mut slowest.write
                };
                *longest = returned.at.at.since(operation.invoked.at.at).max(*longest);
            }
        }
        slowest
    }
}

/// What a run has done up to its playhead. The price of a change is the difference to these totals.
#[derive(Debug, Clone)]
pub(super) struct RunTotals {
    /// The number of operations that failed.
    pub(super) failed: u64,
    /// The successful operations that the history remembers.
    pub(super) succeeded: Vec<OperationId>,
    pub(super) lost_writes: u64,
    pub(super) costs: Option<OperationCosts>,
    pub(super) slowest: SlowestOperations,
}

impl RunTotals {
    pub(super) fn of(run: &Timeline) -> Self {
        let tally = run.ledger().tally;
        let operations = run.history().operations.iter();
        let succeeded = operations.filter(|operation| has_succeeded(operation));
        Self {
            failed: tally.refused + tally.timed_out,
            succeeded: succeeded.map(|operation| operation.op).collect(),
            lost_writes: run.ledger().lost_writes(run.simulation()),
            costs: OperationCosts::of(run),
            slowest: SlowestOperations::of(run),
        }
    }
}

pub(super) fn has_succeeded(operation: &RunOperation) -> bool {
    operation
        .answer
        .as_ref()
        .is_some_and(OperationOutcome::is_ok)
}
