//! Selects the events in which a write was made, repeated and acknowledged, and the changes of
//! leader around it.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    EventKind, NodeId, OperationOutcome, RunPosition,
    protocol::{CoordinatorAction, primary::ReplicationEvent, sql::SqlEvent},
};

use super::{
    builder::CauseBuilder,
    kind::CauseKind,
    line::Role,
    observation::{Observation, has_write},
    promotion::{is_promotion, promotions},
    rule,
    words::Write,
};
use crate::narrate::{node_of, operation_of};

impl CauseBuilder<'_> {
    /// Shows where `write` was accepted, and the answer to its client.
    pub(super) fn show_origin(&mut self, write: &Write<'_>) {
        let leaders = if self.last_promoted() == write.coordinator {
            None
        } else {
            self.observe_rival_leaders(write)
        };
        let has_rival = leaders.is_some();
        if has_rival {
            self.suggest(CauseKind::TwoPrimaries);
            let comeback = self.last(..write.accepted, |event| {
                matches!(event, EventKind::NodeFault { .. }) && node_of(event) == write.coordinator
            });
            self.show(Role::Essential, comeback);
        }
        self.show_with(Role::Essential, self.acceptance(write), leaders);
        let Some(operation) = write.operation else {
            return;
        };
        let Some(answer) = self.answer(operation.op) else {
            return;
        };
        let mut only_copy = None;
        if answer.position > write.accepted
            && operation.answer == Some(OperationOutcome::Written(write.version.id))
        {
            only_copy = self.observe_only_copy(answer.position, write);
        }
        let recognition = self.last(.., |event| match event {
            EventKind::CoordinatorActed {
                op,
                action: CoordinatorAction::Recognised { .. },
                ..
            } => *op == operation.op,
            _ => false,
        });
        if only_copy.is_some() && self.show(Role::Essential, recognition).is_some() {
            self.cite(rule::IDLE_RETRY);
        }
        let is_acknowledged = operation
            .answer
            .as_ref()
            .is_some_and(OperationOutcome::is_ok);
        let has_cache = self.words.simulation().settings().cache.is_some();
        if !is_acknowledged {
            self.show(Role::Detail, Some(answer));
        } else if !has_cache {
            let role = if has_rival {
                Role::Context
            } else {
                Role::Essential
            };
            self.show_with(role, Some(answer), only_copy);
        }
    }

    /// Shows why `operation` was sent again, and its last repetition. Returns false if it has none.
    pub(super) fn show_retry(&mut self, operation: &RunOperation) -> bool {
        let is_own = |event: &EventKind| operation_of(event) == Some(operation.op);
        let repetition = self.last(.., |event| {
            is_own(event) && matches!(event, EventKind::WriteRepeated { .. })
        });
        if self.show(Role::Essential, repetition).is_none() {
            return false;
        }
        let first = self.first(.., |event| {
            is_own(event) && matches!(event, EventKind::Accepted { .. })
        });
        self.show(Role::Essential, first);
        let reason = self.first(.., |event| {
            is_own(event)
                && matches!(
                    event,
                    EventKind::ClientMessageDropped { .. } | EventKind::AttemptFailed { .. }
                )
        });
        self.show(Role::Context, reason);
        true
    }

    /// Shows the promotion up to `until` that has left `write` behind, and returns the new leader.
    pub(super) fn show_failover(
        &mut self,
        write: &Write<'_>,
        until: RunPosition,
    ) -> Option<NodeId> {
        let protocol = &self.words.simulation().settings().protocol;
        let group = write.coordinator.and_then(|node| protocol.group_of(node));
        let (before, after): (Vec<_>, Vec<_>) = promotions(self.words.timeline)
            .filter(|promotion| promotion.position <= until)
            .filter(|promotion| group.is_none_or(|group| group.members.contains(&promotion.node)))
            .partition(|promotion| promotion.position < write.accepted);
        if let Some(rival) = before.last()
            && Some(rival.node) != write.coordinator
        {
            self.show(Role::Essential, self.in_step(rival.position, is_promotion));
            self.suggest(CauseKind::TwoPrimaries);
            self.suggest(CauseKind::Failover);
            return Some(rival.node);
        }
        let (promotion, lack) = after.iter().find_map(|promotion| {
            Some((
                promotion,
                self.observe_lack(promotion.position, promotion.node, write.version)?,
            ))
        })?;
        self.show_with(
            Role::Essential,
            self.in_step(promotion.position, is_promotion),
            [lack],
        );
        self.suggest(CauseKind::Failover);
        Some(promotion.node)
    }

    /// Returns the replica that was promoted last, whether it still leads or not.
    pub(super) fn last_promoted(&self) -> Option<NodeId> {
        Some(promotions(self.words.timeline).next_back()?.node)
    }

    /// Shows how the replica that accepted `write` had become the leader, if it was promoted.
    pub(super) fn show_own_promotion(&mut self, write: &Write<'_>) -> Option<RunPosition> {
        let promotion = promotions(self.words.timeline).rfind(|promotion| {
            promotion.position < write.accepted && Some(promotion.node) == write.coordinator
        })?;
        self.show(
            Role::Context,
            self.in_step(promotion.position, is_promotion),
        )
    }

    /// Shows the event after which the commit of `write` no longer waited for a replica.
    pub(super) fn show_end_of_waiting(&mut self, write: &Write<'_>) {
        let Some(operation) = write.operation else {
            return;
        };
        if let Some(OperationOutcome::Waited {
            replicas, wanted, ..
        }) = operation.answer
            && replicas < wanted
        {
            self.suggest(CauseKind::StoppedWaiting);
        }
        let waits_after = |event: &EventKind| match sql_event(event)? {
            SqlEvent::CommitCancelled { write: cancelled } if cancelled == write.version.id => {
                Some(false)
            }
            SqlEvent::SemiSyncSuspended => Some(false),
            SqlEvent::ChoseStandbys { count, .. } => Some(count > 0),
            SqlEvent::SemiSyncResumed | SqlEvent::Promoted { .. } => Some(true),
            _ => None,
        };
        let Some(returned) = operation.returned else {
            return;
        };
        let change = self.last(..=returned.position, |event| {
            waits_after(event).is_some() && node_of(event) == write.coordinator
        });
        if let Some(change) = change
            && waits_after(&change.kind) == Some(false)
        {
            self.show(Role::Essential, Some(change));
            self.suggest(CauseKind::StoppedWaiting);
        }
    }

    /// Returns the leaders at the acceptance of `write`, unless its replica was the only one.
    pub(super) fn observe_rival_leaders(&self, write: &Write<'_>) -> Option<Observation> {
        let protocol = &self.words.simulation().settings().protocol;
        if protocol.has_no_leader() || self.words.has_several_regions() {
            return None;
        }
        let node = write.coordinator?;
        let leaders: Vec<NodeId> =
            self.observe(write.accepted, |then| Some(then.primaries().collect()))?;
        leaders
            .iter()
            .any(|leader| *leader != node)
            .then_some(Observation::Primaries(leaders))
    }

    fn observe_only_copy(&self, at: RunPosition, write: &Write<'_>) -> Option<Observation> {
        let simulation = self.words.simulation();
        let node = write.coordinator?;
        // Without a leader, the acknowledgement itself names the replicas that have replied.
        if simulation.settings().protocol.has_no_leader()
            || simulation.replicas().len() == 1
            || write.operation?.contacts.last() != Some(&node)
        {
            return None;
        }
        self.observe(at, |then| {
            let holders = then
                .node_ids()
                .filter(|other| has_write(then, *other, write.version));
            holders
                .eq([node])
                .then_some(Observation::OnlyCopy(node, write.version.id))
        })
    }
}

pub(super) fn sql_event(event: &EventKind) -> Option<SqlEvent> {
    match event {
        EventKind::Replication {
            event: ReplicationEvent::Sql(event),
            ..
        } => Some(*event),
        _ => None,
    }
}
