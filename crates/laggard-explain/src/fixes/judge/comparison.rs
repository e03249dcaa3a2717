//! Describes how a run with a change differs from the original run.

use laggard_run::check::run_history::RunOperation;

use super::{Judge, is_loss};
use crate::{
    answers::has_succeeded,
    fixes::{FixOutcome, playback::PlayedRun, problem::FixTarget},
    rerun::{Rerun, RunEnd},
    subject::DiagnosisSubject,
};

impl Judge<'_> {
    /// Returns how this run, whose verdict is `outcome`, differs from the `original`.
    pub(in crate::fixes) fn compare_with(
        &self,
        original: &PlayedRun,
        outcome: FixOutcome,
    ) -> Rerun {
        let run = &self.played.run;
        let mut rerun = Rerun::between(original.end(), self.end_with_backoff());
        self.add_target_result(&mut rerun, original, outcome);
        if let DiagnosisSubject::Violation(violation) = &self.problem.subject {
            rerun.add_verdict(run, violation);
        }
        rerun.add_failures(run, self.newly_failed(original), self.target_operation());
        rerun
    }

    /// Returns the problem's operation in this run, if the problem belongs to a single one.
    fn target_operation(&self) -> Option<&RunOperation> {
        match self.problem.target {
            FixTarget::Read(_, origin)
            | FixTarget::Write(_, origin)
            | FixTarget::Failure(origin)
            | FixTarget::Verdict(Some(origin)) => self.operation(origin),
            _ => None,
        }
    }

    /// Returns the end of the run, with the backoff added to the latency of the problem's operation.
    /// A retry is simulated by sending the request later, so the run has not measured that wait.
    fn end_with_backoff(&self) -> RunEnd<'_> {
        let mut end = self.played.end();
        if let Some(operation) = self.target_operation()
            && let Some(returned) = operation.returned
        {
            let latency = returned.time().since(operation.invoked.time());
            end.slowest
                .add(operation.act.kind(), latency + self.behaviour.backoff);
        }
        end
    }

    /// Adds the sentence about the problem's operation, or about a read at its stale replica.
    fn add_target_result(&self, rerun: &mut Rerun, original: &PlayedRun, outcome: FixOutcome) {
        let run = &self.played.run;
        match (self.problem.target, self.target_operation()) {
            // A lost write is acknowledged too, so "the write succeeds" would say nothing.
            (FixTarget::Write(kind, _), Some(write)) if has_succeeded(write) => {
                if is_loss(kind) && outcome.removes_the_problem() {
                    rerun.add_kept_write(run, write);
                }
            }
            // Without an explanation, the same answer would look as if the fix had failed.
            (FixTarget::Read(kind, _), Some(read))
                if outcome.removes_the_problem() && returns_the_same(read, original) =>
            {
                let missed = self
                    .problem
                    .required_writes
                    .last()
                    .and_then(|write| self.operation(*write));
                rerun.add_unchanged_answer(run, read, kind, missed);
            }
            (_, Some(operation)) => rerun.add_answer(run, operation),
            (FixTarget::StaleReplica(after, wait), None) => {
                if let Some((read, probe)) = self.read_at_replica(after, wait) {
                    rerun.add_probe(run, &probe.run, self.problem.node, &read);
                }
            }
            (_, None) => {}
        }
    }

    /// Returns the operations that fail in this run, but succeeded in the `original`.
    fn newly_failed(&self, original: &PlayedRun) -> Vec<&RunOperation> {
        self.played
            .operations
            .values()
            .filter(|operation| !has_succeeded(operation))
            .filter(|operation| original.counterpart(operation).is_some_and(has_succeeded))
            .collect()
    }
}

/// Returns true if `read` has found the same values as in `original`.
fn returns_the_same(read: &RunOperation, original: &PlayedRun) -> bool {
    let Some(before) = original.counterpart(read) else {
        return false;
    };
    let values = read.versions().iter().map(|version| &version.value);
    values.eq(before.versions().iter().map(|version| &version.value))
}
