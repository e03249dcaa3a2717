//! One run with a new seed. It receives the remaining commands of the original run and reports
//! whether the same anomaly recurs.

use std::task::Poll;

use laggard_run::{
    Timeline,
    check::{Anomaly, AnomalyKind, run_history::RunOperation},
};
use laggard_sim::{OperationId, SimTime};

use super::target::{TIME_LIMIT, writing_operation};
use crate::{
    comparison::{command_replay::CommandReplay, command_timing::TimedCommand},
    snapshot::events::shows_in_answer,
};

/// Recognizes an anomaly of the original run in another run. It compares the anomaly's kind, and
/// either the operation that showed the anomaly or the operation that made the affected write.
#[derive(Debug)]
pub(super) struct AnomalyPattern {
    pub(super) anomaly: Anomaly,
    /// The operation's id in the original run. `None` for a split brain, and for a write that the
    /// history has forgotten.
    op: Option<OperationId>,
}

#[derive(Debug)]
pub(super) struct RecurrenceTrial {
    replay: CommandReplay,
    /// The number of anomalies that have been checked and do not match.
    checked: u64,
    /// Set once the run has received all commands.
    ending: Option<TrialEnding>,
}

#[derive(Debug, Clone, Copy)]
struct TrialEnding {
    /// The id that the pattern's operation has in this run.
    op: Option<OperationId>,
    deadline: SimTime,
}

impl AnomalyPattern {
    pub(super) fn new(original: &Timeline, anomaly: &Anomaly) -> Self {
        let op = match anomaly.kind {
            AnomalyKind::SplitBrain => None,
            AnomalyKind::CountedTwice => anomaly.op,
            kind if shows_in_answer(kind) => anomaly.op,
            _ => anomaly
                .write
                .and_then(|write| writing_operation(original, write)),
        };
        Self {
            anomaly: anomaly.clone(),
            op,
        }
    }

    /// Returns the last earlier anomaly that also matches the pattern, such as an earlier split
    /// brain.
    pub(super) fn earlier_match<'a>(&self, original: &'a Timeline) -> Option<&'a Anomaly> {
        let earlier = original
            .ledger()
            .anomalies()
            .iter()
            .rev()
            .filter(|other| other.at.step < self.anomaly.at.step);
        earlier
            .map(|other| &**other)
            .find(|other| self.matches(other, self.op, original))
    }

    /// Returns true if the anomaly `other` matches this pattern. `op` is the id of the pattern's
    /// operation in `run`.
    fn matches(&self, other: &Anomaly, op: Option<OperationId>, run: &Timeline) -> bool {
        let operation = || op.and_then(|op| run.history().operation(op));
        other.kind == self.anomaly.kind
            && match other.kind {
                AnomalyKind::SplitBrain => true,
                AnomalyKind::CountedTwice => other.op == op,
                kind if shows_in_answer(kind) => other.op == op,
                _ => other.write == operation().map_or(self.anomaly.write, RunOperation::write),
            }
    }
}

impl RecurrenceTrial {
    /// Creates a trial that ignores the first `checked` anomalies of the run.
    pub(super) fn new(replay: CommandReplay, checked: u64) -> Self {
        Self {
            replay,
            checked,
            ending: None,
        }
    }

    /// Returns `Ready(true)` if the anomaly has recurred, and `Ready(false)` if it has not by
    /// `last_step`.
    pub(super) fn advance(
        &mut self,
        pattern: &AnomalyPattern,
        commands: &[TimedCommand],
        last_step: u64,
        left: &mut usize,
    ) -> Poll<bool> {
        while let Some(timed) = commands.get(self.replay.repeated.len()) {
            let command = Some(timed.original.command.clone());
            let is_given = self
                .replay
                .repeat(timed, command, SimTime(u64::MAX), left)
                .is_ok();
            *left = left.saturating_sub(1);
            if self.replay.run.position().step > last_step {
                return Poll::Ready(false);
            } else if !is_given || *left == 0 {
                return Poll::Pending;
            }
        }

        let TrialEnding { op, deadline } = *self.ending.get_or_insert_with(|| TrialEnding {
            op: pattern.op.and_then(|op| self.replay.own_operation(op)),
            deadline: self.replay.run.position().at.max(pattern.anomaly.at.at) + TIME_LIMIT,
        });
        if pattern.op.is_some() && op.is_none() {
            return Poll::Ready(false);
        }

        let run = &mut self.replay.run;
        while *left > 0 {
            *left -= 1;
            let anomalies = run.ledger().anomalies();
            if anomalies.count() > self.checked {
                let mut new = anomalies
                    .iter()
                    .rev()
                    .take_while(|other| other.number > self.checked);
                if new.any(|other| pattern.matches(other, op, run)) {
                    return Poll::Ready(true);
                }
                self.checked = anomalies.count();
            }
            let has_ended = |op| {
                op < run.simulation().next_op()
                    && run
                        .history()
                        .operation(op)
                        .is_none_or(|operation| operation.answer.is_some())
            };
            let is_decided = shows_in_answer(pattern.anomaly.kind) && op.is_some_and(has_ended);
            if is_decided || run.position().step >= last_step || !run.step_within(deadline) {
                return Poll::Ready(false);
            }
        }
        Poll::Pending
    }
}
