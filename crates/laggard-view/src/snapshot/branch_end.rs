//! The branch up to its end, from which the timeline draws the future after a rewind.

use std::sync::Arc;

use laggard_explain::sentences::CommandLabel;
use laggard_run::LoggedCommand;
use laggard_sim::{OperationId, RunPosition};

use super::{MaskedSnapshot, Snapshot, cache::SnapshotCache};
use crate::command_label::command_label;

impl MaskedSnapshot {
    /// Returns true after a rewind, unless a question hides the future.
    pub fn shows_future(&self) -> bool {
        self.playhead.is_in_past() && !self.script.has_question()
    }

    /// Returns the playhead, at the time that an idle screen keeps.
    pub fn shown_position(&self) -> RunPosition {
        RunPosition {
            time: self.clock.shown_time,
            ..self.run.position()
        }
    }

    /// Returns the last position that a picture may show.
    pub fn shown_end(&self) -> RunPosition {
        if self.shows_future() {
            self.playhead.branch_end
        } else {
            self.shown_position()
        }
    }

    /// Returns the commands up to [`Self::shown_end`], the oldest first.
    pub fn shown_commands(&self) -> &[LoggedCommand] {
        if self.shows_future() {
            self.run.log()
        } else {
            self.past_commands()
        }
    }

    /// Returns the commands up to the playhead, the oldest first.
    pub fn past_commands(&self) -> &[LoggedCommand] {
        &self.run.log()[..self.run.applied_commands()]
    }

    /// Returns the command that was performed as `step`.
    pub fn command_at(&self, step: u64) -> Option<&LoggedCommand> {
        self.run.logged_at(step)
    }

    /// Returns the label of a command of this branch.
    pub fn command_label(&self, logged: &LoggedCommand) -> CommandLabel {
        command_label(&self.run, logged)
    }

    /// Returns true if a command has submitted `op`, and false if a workload has.
    pub fn is_commanded(&self, op: OperationId) -> bool {
        self.run.logged_op(op).is_some()
    }
}

impl Snapshot {
    /// Returns the snapshot at the end of this branch, and caches it. Returns `None` if that
    /// snapshot lacks old operations of this one, because the history keeps only the newest.
    pub fn at_end(&self) -> Option<Self> {
        let mut answers = self.lock_answers();
        answers.at_end.take_if(|cached| !self.ends_in(cached));
        let end = answers.at_end.get_or_insert_with(|| {
            let mut timeline = self.run.copy(None);
            timeline.seek(timeline.end());
            Box::new(Self::of(
                &timeline,
                self.focus.key,
                &mut SnapshotCache::default(),
            ))
        });
        let forgotten = |snapshot: &Self| snapshot.operations.operations.forgotten();
        (forgotten(end) == forgotten(self)).then(|| end.with_focus(self.focus.key))
    }

    /// Returns true if `end` is a snapshot of this same branch at its present end.
    fn ends_in(&self, end: &Self) -> bool {
        Arc::ptr_eq(&self.scenario, &end.scenario)
            && self.seed == end.seed
            && self.run.generation() == end.run.generation()
            && self.run.end() == end.run.position()
    }
}
