//! Replays a run from the start with the same seed, the same commands and one change, to see
//! whether the same anomaly happens. A change counts as a prevention only if the operation still
//! succeeds.

use std::{sync::Arc, task::Poll};

use laggard_preset::WithChanges as _;
use laggard_run::{
    Timeline,
    check::{Anomaly, AnomalyKind, run_history::RunOperation},
};
use laggard_sim::{
    OperationId, OperationOutcome, SimTime, data::CausalOrder, scenario::PresetChange,
};

use super::{
    operation_costs::{OperationCosts, SlowestOperations},
    target::{PreventionTarget, TIME_LIMIT, TargetKind},
};
use crate::{
    comparison::command_replay::CommandReplay,
    sentences::{ChangeCost, ChangeResult, LongerWaits},
    snapshot::freshness::find_conflicts,
};

/// The maximum number of steps in one replay.
const MAX_STEPS: u64 = 200_000;

/// A replay of the run with one change.
#[derive(Debug)]
pub(super) struct ChangedReplay {
    pub(super) change: PresetChange,
    replay: CommandReplay,
    /// The operations of the target that have ended in this run. The history may forget them before the run ends.
    ended: Vec<Option<RunOperation>>,
}

impl ChangedReplay {
    /// `None` if the preset refuses the change.
    pub(super) fn new(target: &PreventionTarget, change: PresetChange) -> Option<Self> {
        let scenario = target.scenario.with_changes(&change.set).ok()?;
        let replay = CommandReplay::new(Timeline::new(Arc::new(scenario), target.seed));
        Some(Self {
            change,
            replay,
            ended: vec![None; target.operations.len()],
        })
    }

    /// Continues the replay. Returns `Ready` with the result when it has ended, or `Ready(None)` if
    /// the run is too long to tell.
    pub(super) fn advance(
        &mut self,
        target: &PreventionTarget,
        left: &mut u64,
    ) -> Poll<Option<ChangeResult>> {
        while let Some(timed) = target.commands.get(self.replay.repeated.len()) {
            let before = self.replay.run.position().step;
            if before > MAX_STEPS {
                return Poll::Ready(None);
            } else if *left == 0 {
                return Poll::Pending;
            }
            let command = self
                .change
                .applied_to(&timed.original.command, &target.scenario);
            let mut steps = usize::try_from(MAX_STEPS.min(*left)).unwrap_or(usize::MAX);
            // There is no time limit, so this fails only if the steps run out. The next iteration
            // resumes.
            let _ = self
                .replay
                .repeat(timed, command, SimTime(u64::MAX), &mut steps);
            let taken = self.replay.run.position().step.saturating_sub(before);
            *left = left.saturating_sub(taken.max(1));
        }

        let ops: Vec<_> = target
            .operations
            .iter()
            .map(|operation| self.replay.own_operation(operation.op))
            .collect();
        let moment = target.moment_in(&self.replay);
        while *left > 0 {
            *left -= 1;
            if self.replay.run.position().step > MAX_STEPS || !self.record_answers(&ops) {
                return Poll::Ready(None);
            }
            let is_answered = ops
                .iter()
                .zip(&self.ended)
                .all(|(op, ended)| op.is_none() || ended.is_some());
            if is_answered && self.is_decided(target, moment)
                || !self.replay.run.step_within(moment + TIME_LIMIT)
            {
                return Poll::Ready(self.judge(target));
            }
        }
        Poll::Pending
    }

    /// Returns which operations were slower in this run than in the original one.
    pub(super) fn longer_waits(&self, target: &PreventionTarget) -> LongerWaits {
        let slowest = SlowestOperations::of(&self.replay.run);
        LongerWaits {
            write: (slowest.write > target.slowest.write).then_some(slowest.write),
            read: (slowest.read > target.slowest.read).then_some(slowest.read),
        }
    }

    /// Returns false if the history has forgotten one of the operations too early.
    fn record_answers(&mut self, ops: &[Option<OperationId>]) -> bool {
        let run = &self.replay.run;
        for (op, ended) in ops
            .iter()
            .zip(&mut self.ended)
            .filter(|(_, ended)| ended.is_none())
        {
            let Some(op) = op.filter(|op| *op < run.simulation().next_op()) else {
                continue;
            };
            let Some(operation) = run.history().operation(op) else {
                return false;
            };
            *ended = operation.answer.is_some().then(|| operation.clone());
        }
        true
    }

    /// True if more steps cannot change the result.
    fn is_decided(&self, target: &PreventionTarget, moment: SimTime) -> bool {
        let run = &self.replay.run;
        match target.kind {
            TargetKind::Anomaly(AnomalyKind::LostWrite | AnomalyKind::SplitBrain) => {
                let write = self.ended.iter().flatten().find_map(RunOperation::write);
                let is_in_flight = |write| {
                    run.ledger()
                        .is_only_on_its_way(target.key, write, run.simulation())
                };
                run.position().at >= moment
                    && !write.is_some_and(is_in_flight)
                    && run.simulation().settled()
            }
            // Any replica may still show the write too early.
            TargetKind::Anomaly(AnomalyKind::Broken(guarantee))
                if !guarantee.is_read_guarantee() =>
            {
                run.position().at >= moment && run.simulation().settled()
            }
            TargetKind::Conflict => run.next_at().is_none_or(|next| next > moment),
            TargetKind::Anomaly(_) | TargetKind::Overwrite => true,
        }
    }

    fn judge(&self, target: &PreventionTarget) -> Option<ChangeResult> {
        let answer = |index: usize| {
            self.ended[index]
                .as_ref()
                .and_then(|ended| ended.answer.as_ref())
        };
        let has_failed = |index| !answer(index).is_some_and(OperationOutcome::is_ok);
        if target
            .operations
            .iter()
            .enumerate()
            .any(|(index, operation)| operation.must_succeed && has_failed(index))
        {
            let is_conflict = target.kind == TargetKind::Conflict;
            return Some(if is_conflict {
                ChangeResult::RefusedOneOfTwo
            } else {
                ChangeResult::Refused
            });
        }

        let happens = match target.kind {
            TargetKind::Anomaly(AnomalyKind::Unavailable) => has_failed(0),
            TargetKind::Anomaly(kind) => self.has_anomaly(kind)?,
            TargetKind::Conflict => self.has_conflict(target),
            // A write without an answer may have happened.
            TargetKind::Overwrite => answer(1)
                .filter(|outcome| outcome.is_ok() || outcome.is_refusal())?
                .is_ok(),
        };

        let tally = self.replay.run.ledger().tally;
        let failed = (tally.refused + tally.timed_out).saturating_sub(target.failed);
        let costs = OperationCosts::of(&self.replay.run).zip(target.costs);
        // A rewind can avoid a stale read by dropping the write that the read missed. That does not
        // count as a fix.
        let happens =
            happens || costs.is_some_and(|(now, before)| now.lost_writes > before.lost_writes);
        let cost = ChangeCost {
            failed,
            ..costs
                .map(|(now, before)| now.beyond(before))
                .unwrap_or_default()
        };
        Some(if happens {
            ChangeResult::Same
        } else {
            ChangeResult::Prevented(cost)
        })
    }

    /// Returns whether the same anomaly happened, or `None` if the ledger may have forgotten it.
    fn has_anomaly(&self, kind: AnomalyKind) -> Option<bool> {
        let operation = self.ended.iter().flatten().next();
        let is_same = |other: &Anomaly| {
            other.kind == kind
                && match kind {
                    AnomalyKind::LostWrite => {
                        other.write == operation.and_then(RunOperation::write)
                    }
                    AnomalyKind::SplitBrain => true,
                    _ if other.dependency.is_some() => {
                        other.write == operation.and_then(RunOperation::write)
                    }
                    _ => other.op == operation.map(|operation| operation.op),
                }
        };
        let anomalies = self.replay.run.ledger().anomalies();
        if anomalies.iter().any(|other| is_same(other)) {
            return Some(true);
        }
        let oldest = anomalies.iter().next();
        let is_complete = oldest.is_none_or(|oldest| oldest.number == 1);
        is_complete.then_some(false)
    }

    /// A change that ends the conflict sooner, or picks another winner, has not prevented it.
    fn has_conflict(&self, target: &PreventionTarget) -> bool {
        let versions: Vec<_> = self
            .ended
            .iter()
            .flatten()
            .flat_map(RunOperation::versions)
            .collect();
        matches!(versions[..], [a, b] if a.relation(b) == CausalOrder::Concurrent)
            || find_conflicts(&self.replay.run, target.key)
                .iter()
                .any(Option::is_some)
    }
}
