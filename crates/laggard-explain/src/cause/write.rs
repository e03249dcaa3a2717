//! Selects the events in which a write was made, repeated and acknowledged, and the changes of
//! leader around it.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    EventKind, Fact, NodeId, OperationId, OperationOutcome, RunPosition, WriteId,
    protocol::{CoordinatorAction, primary::ReplicationEvent, sql::SqlEvent},
};

use super::{
    builder::CauseBuilder,
    kind::CauseKind,
    line::Role,
    observation::{Observation, has_write},
    rule,
    words::Write,
};
use crate::{
    answers::has_succeeded,
    narrate::{node_of, operation_of},
    promotion::{is_promotion, promotions},
};

/// Whether a SQL primary waits for a replica before it acknowledges a commit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CommitMode {
    Synchronous,
    Asynchronous,
}

impl CauseBuilder<'_> {
    /// Shows where `write` was accepted, and the answer to its client. If an outdated leader
    /// accepted it, also shows the other leaders and the last fault of the outdated one.
    pub(super) fn show_origin(&mut self, write: &Write<'_>) {
        // The replica that was promoted last is the rightful leader, even if an older one still
        // runs.
        let leaders = if self.last_promoted() == write.coordinator {
            None
        } else {
            self.observe_rival_leaders(write)
        };
        let acknowledgement_role = if leaders.is_some() {
            self.suggest(CauseKind::TwoPrimaries);
            let last_fault = self.last(..write.accepted, |event| {
                matches!(event, EventKind::NodeFault { .. }) && node_of(event) == write.coordinator
            });
            self.show(Role::Essential, last_fault);
            // The two leaders explain the problem, so the acknowledgement may be left out.
            Role::Context
        } else {
            Role::Essential
        };
        self.show_with(Role::Essential, self.acceptance(write), leaders);
        self.show_answer_to_writer(write, acknowledgement_role);
    }

    /// Shows the answer to the client of `write`, and whether only one replica had the write then.
    fn show_answer_to_writer(&mut self, write: &Write<'_>, acknowledgement_role: Role) {
        let Some(operation) = write.operation else {
            return;
        };
        let Some(answer) = self.answer(operation.op) else {
            return;
        };
        if !has_succeeded(operation) {
            self.show(Role::Detail, Some(answer));
            return;
        }
        // In the step of the acceptance no other replica can have the write, so a single copy is
        // worth a remark only if the acknowledgement came later.
        let is_acknowledged_later = answer.position > write.accepted
            && operation.answer == Some(OperationOutcome::Written(write.version.id));
        let only_copy = if is_acknowledged_later {
            self.observe_only_copy(answer.position, write)
        } else {
            None
        };
        if only_copy.is_some() {
            self.show_recognised_retry(operation);
        }
        // A cause about a cache tells of a write by its acceptance (see `show_old_entry`).
        if self.words.simulation().settings().cache.is_none() {
            self.show_with(acknowledgement_role, Some(answer), only_copy);
        }
    }

    /// Shows that a replica recognised a retry of `operation`, if one did. Such a retry can be
    /// acknowledged before any standby has the write.
    fn show_recognised_retry(&mut self, operation: &RunOperation) {
        let recognition = self.last(.., |event| match event {
            EventKind::CoordinatorActed {
                op,
                action: CoordinatorAction::Recognised { .. },
                ..
            } => *op == operation.op,
            _ => false,
        });
        if recognition.is_some() {
            self.show(Role::Essential, recognition);
            self.cite(rule::IDLE_RETRY);
        }
    }

    /// Shows the first acceptance of `operation`, why it was sent again, and its last repetition.
    /// Returns false, and shows nothing, if it was never repeated.
    pub(super) fn show_retry(&mut self, operation: &RunOperation) -> bool {
        let is_of_operation = |event: &EventKind| operation_of(event) == Some(operation.op);
        let repetition = self.last(.., |event| {
            is_of_operation(event) && matches!(event, EventKind::WriteRepeated { .. })
        });
        if self.show(Role::Essential, repetition).is_none() {
            return false;
        }
        self.show(Role::Essential, self.first_acceptance(operation.op));
        let reason = self.first(.., |event| {
            is_of_operation(event)
                && matches!(
                    event,
                    EventKind::ClientMessageDropped { .. } | EventKind::AttemptFailed { .. }
                )
        });
        self.show(Role::Context, reason);
        true
    }

    /// Shows the retry of `operation` and suggests it as a cause, if replicas accepted more than one
    /// attempt. Returns true if it has shown a retry.
    pub(super) fn show_duplicating_retry(&mut self, operation: &RunOperation) -> bool {
        if operation.all_accepted().len() <= 1 {
            return false;
        }
        let is_shown = self.show_retry(operation);
        if is_shown {
            self.suggest(CauseKind::Retry);
        }
        is_shown
    }

    /// Returns the first fact in which a replica accepted an attempt of `op`.
    pub(super) fn first_acceptance(&self, op: OperationId) -> Option<Fact> {
        self.first(.., |event| {
            operation_of(event) == Some(op) && matches!(event, EventKind::Accepted { .. })
        })
    }

    /// Shows the promotion, up to `until`, of a replica that lacked `write`, and suggests the fixes
    /// for a failover. Returns the new leader, or `None` if there was no such promotion.
    pub(super) fn show_failover(
        &mut self,
        write: &Write<'_>,
        until: RunPosition,
    ) -> Option<NodeId> {
        let protocol = &self.words.simulation().settings().protocol;
        // Each replica set has its own leader, so promotions in other sets do not matter.
        let group = write.coordinator.and_then(|node| protocol.group_of(node));
        let (before, after): (Vec<_>, Vec<_>) = promotions(self.words.timeline)
            .filter(|promotion| promotion.position <= until)
            .filter(|promotion| group.is_none_or(|group| group.members.contains(&promotion.node)))
            .partition(|promotion| promotion.position < write.accepted);
        // Either the write went to a leader that had already been replaced.
        if let Some(rival) = before.last()
            && Some(rival.node) != write.coordinator
        {
            self.show(Role::Essential, self.in_step(rival.position, is_promotion));
            self.suggest(CauseKind::TwoPrimaries);
            self.suggest(CauseKind::Failover);
            return Some(rival.node);
        }
        // Or the leader was replaced afterwards, by a replica that had not received the write.
        let (promotion, lack) = after.iter().find_map(|promotion| {
            let lack = self.observe_lack(promotion.position, promotion.node, write.version)?;
            Some((promotion, lack))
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

    /// Shows how the replica that accepted `write` had become the leader. Returns the position of
    /// that promotion, or `None` if there was none.
    pub(super) fn show_promotion_of_coordinator(
        &mut self,
        write: &Write<'_>,
    ) -> Option<RunPosition> {
        let promotion = promotions(self.words.timeline).rfind(|promotion| {
            promotion.position < write.accepted && Some(promotion.node) == write.coordinator
        })?;
        self.show(
            Role::Context,
            self.in_step(promotion.position, is_promotion),
        )
    }

    /// Suggests [`CauseKind::StoppedWaiting`] if `write` was answered without the confirmations
    /// that it should have waited for. For a SQL server, also shows the event that ended the wait.
    pub(super) fn show_end_of_waiting(&mut self, write: &Write<'_>) {
        let Some(operation) = write.operation else {
            return;
        };
        // This answer itself says that too few replicas had confirmed the write.
        if let Some(OperationOutcome::Waited {
            replicas, wanted, ..
        }) = operation.answer
            && replicas < wanted
        {
            self.suggest(CauseKind::StoppedWaiting);
        }
        let Some(returned) = operation.returned else {
            return;
        };
        let change = self.last(..=returned.position, |event| {
            commit_mode_after(event, write.version.id).is_some()
                && node_of(event) == write.coordinator
        });
        if let Some(change) = change
            && commit_mode_after(&change.kind, write.version.id) == Some(CommitMode::Asynchronous)
        {
            self.show(Role::Essential, Some(change));
            self.suggest(CauseKind::StoppedWaiting);
        }
    }

    /// Returns the leaders at the acceptance of `write`, unless its replica was the only one.
    pub(super) fn observe_rival_leaders(&self, write: &Write<'_>) -> Option<Observation> {
        let protocol = &self.words.simulation().settings().protocol;
        // In these clusters it is normal that several replicas accept writes.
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

    /// Returns an observation if, at `at`, only the replica that accepted `write` had it.
    fn observe_only_copy(&self, at: RunPosition, write: &Write<'_>) -> Option<Observation> {
        let simulation = self.words.simulation();
        let node = write.coordinator?;
        // Without a leader, the acknowledgement itself names the replicas that have replied. The
        // remark says "no other replica had it", so there must be other replicas, and the client
        // must have contacted the one with the copy.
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

/// Returns how the primary commits `write` after `event`, or `None` if the event does not affect that.
fn commit_mode_after(event: &EventKind, write: WriteId) -> Option<CommitMode> {
    match sql_event(event)? {
        SqlEvent::CommitCancelled { write: cancelled } if cancelled == write => {
            Some(CommitMode::Asynchronous)
        }
        SqlEvent::SemiSyncSuspended | SqlEvent::ChoseStandbys { count: 0, .. } => {
            Some(CommitMode::Asynchronous)
        }
        SqlEvent::SemiSyncResumed | SqlEvent::ChoseStandbys { .. } | SqlEvent::Promoted { .. } => {
            Some(CommitMode::Synchronous)
        }
        _ => None,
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
