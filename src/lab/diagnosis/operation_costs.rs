//! The price of a cure for SQL standbys: how long operations take, and how many reads the primary answers.

use crate::{
    base::{NodeId, SimDuration},
    check::run_history::RunOperation,
    lab::Timeline,
    protocol::{primary::ReplicationEvent, sql::SqlEvent},
    sentences::ChangeCost,
    sim::{EventKind, Fact, OperationOutcome},
};

/// The successful operations of a run up to its playhead.
#[derive(Debug, Clone, Copy)]
pub(super) struct OperationCosts {
    slowest_write: SimDuration,
    slowest_read: SimDuration,
    /// `None` after a promotion.
    reads_at_primary: Option<u64>,
    pub(super) lost_writes: u64,
}

impl OperationCosts {
    /// `None` under another protocol.
    pub(super) fn of(run: &Timeline) -> Option<Self> {
        let primary: NodeId = run.simulation().settings().sql()?.servers.initial_primary;
        let is_promotion = |fact: &Fact| {
            let EventKind::Replication { news, .. } = fact.kind else {
                return false;
            };
            matches!(news, ReplicationEvent::Sql(SqlEvent::Promoted { .. }))
        };
        let is_ok = |operation: &&RunOperation| {
            operation
                .answer
                .as_ref()
                .is_some_and(OperationOutcome::is_ok)
        };
        let all = || run.history().operations.iter().filter(is_ok);
        let reads = || all().filter(|operation| operation.act.is_read());
        let took = |operation: &RunOperation| {
            Some(operation.returned?.at.at.since(operation.invoked.at.at))
        };
        let at_primary = reads()
            .filter(|read| read.contacts.last() == Some(&primary))
            .count() as u64;
        Some(Self {
            slowest_write: all()
                .filter(|it| !it.act.is_read())
                .filter_map(took)
                .max()
                .unwrap_or_default(),
            slowest_read: reads().filter_map(took).max().unwrap_or_default(),
            lost_writes: run.ledger().lost_writes(run.simulation()),
            reads_at_primary: (!run.journal().facts().any(is_promotion)).then_some(at_primary),
        })
    }

    /// Those of these costs that are higher than `before`.
    pub(super) fn beyond(self, before: Self) -> ChangeCost {
        let reads = self.reads_at_primary.zip(before.reads_at_primary);
        ChangeCost {
            failed: 0,
            slowest_write: Some(self.slowest_write).filter(|took| *took > before.slowest_write),
            slowest_read: Some(self.slowest_read).filter(|took| *took > before.slowest_read),
            reads_at_primary: reads.map_or(0, |(now, before)| now.saturating_sub(before)),
        }
    }
}
