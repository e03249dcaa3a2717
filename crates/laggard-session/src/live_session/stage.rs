//! Ends the script of a stage with its result. The script stops at its first failure, and the
//! playhead goes to the moment that shows it. A *stage* is a preset that tests a user's program.
//!
//! If a request went wrong, only that request is drawn, after a write or read that it contradicts.
//! If the replicas sent too many messages on average, each card shows how many its replica sent a
//! second.

use std::sync::Arc;

use laggard_explain::stage::{self, StageFailure, StageResult, is_stage};
use laggard_run::{CommandSource, LoggedCommand, Player, script::StepResult};
use laggard_sim::{
    RunPosition,
    action::{Command, WorkloadSwitch},
};
use laggard_view::StageEnding;

use super::state::{KnownEnding, LiveSession};

impl LiveSession {
    /// Returns the ending of the stage, if the playhead is at the moment that shows it.
    pub(super) fn stage_ending(&self) -> Option<StageEnding> {
        if let Some(known) = self.known_ending() {
            let is_shown = known.position == self.timeline.position()
                && known.steps_before == self.steps_before_playhead;
            return is_shown.then(|| known.ending.clone());
        }
        let next = self.runner.next();
        let error = StageResult::of_error(&self.timeline, Some(next))?;
        let is_in_script = (next > 0 || self.runner.began.is_some()) && !self.is_script_done();
        (is_in_script && is_stage(&self.scenario)).then(|| self.ending_with(error))
    }

    /// Returns the failure of the stage that the playhead shows.
    pub(super) fn stage_failure(&self) -> Option<Arc<StageFailure>> {
        self.stage_ending()?.failure().cloned()
    }

    /// Returns the ending that this branch has reached, wherever the playhead is.
    pub(super) fn known_ending(&self) -> Option<&KnownEnding> {
        self.ending.as_ref().filter(|known| {
            known.generation == self.timeline.generation() && known.next_step == self.runner.next()
        })
    }

    /// Judges the step that has just ended, and stores the ending if that step decides the stage.
    /// Returns true if the step counts towards passing it.
    pub(super) fn judge_stage_step(&mut self, step: &StepResult) -> bool {
        if !is_stage(&self.scenario) {
            return false;
        }
        let Some(result) = StageResult::of_step(step, &self.timeline) else {
            return !self.has_user_commands();
        };
        self.keep_ending(self.ending_with(result));
        false
    }

    /// Judges a stage whose script has no more steps to show, and moves the playhead to its ending.
    /// Returns true if the ending is now shown.
    pub(super) fn conclude_stage(&mut self) -> bool {
        if self.steps_before_playhead < self.performed_steps.len() || self.goal_attempt.is_some() {
            return false;
        }
        let needs_ending = self.is_script_done() && self.known_ending().is_none();
        if needs_ending && is_stage(&self.scenario) {
            self.judge_end_of_run();
        } else if needs_ending && self.is_stage_without_program() {
            self.keep_ending(StageEnding::BuiltIn);
            self.stop();
            return true;
        }
        if !self.runs_program() {
            return false;
        }
        let Some(known) = self.known_ending().cloned() else {
            return false;
        };
        self.show_ending(known);
        true
    }

    /// Goes to the moment and the key of an ending, and clears the status line.
    fn show_ending(&mut self, mut known: KnownEnding) {
        self.seek(known.position);
        if let Some(key) = known.ending.failure().and_then(|failure| failure.key) {
            self.set_focus(key);
        }
        // A very long run may have forgotten that moment.
        known.position = self.timeline.position();
        known.steps_before = self.steps_before_playhead;
        self.ending = Some(known);
        self.withdraw_notification();
    }

    /// Returns true if the user has given a command, or if the log is too short to rule that out.
    pub(super) fn has_user_commands(&self) -> bool {
        let is_of_stage = |logged: &LoggedCommand| match logged.cause {
            CommandSource::Script(_) => true,
            CommandSource::Program => logged.command == Command::Workload(WorkloadSwitch::Stop),
            CommandSource::Key(_) => false,
        };
        self.timeline.pruned().is_some() || !self.timeline.log().iter().all(is_of_stage)
    }

    fn is_script_done(&self) -> bool {
        self.runner.next() >= self.scenario.script.len()
    }

    fn is_stage_without_program(&self) -> bool {
        self.scenario.stage.is_some() && !self.runs_program() && !self.scenario.is_saved_session()
    }

    /// Plays a copy to its end, judges the expectations there and stores the ending. The copy
    /// replaces the run if it has a failure to show, or if no script has played the run.
    fn judge_end_of_run(&mut self) {
        let has_script = !self.scenario.script.is_empty();
        let mut copy = self.timeline.copy(None);
        if !has_script && copy.log().is_empty() {
            copy.seek(RunPosition::default());
        }
        let result = stage::resume(Player::resuming(self.runner.clone()), &mut copy);
        if result != StageResult::Passed || !has_script {
            self.timeline = copy;
        }
        self.keep_ending(self.ending_with(result));
    }

    /// Marks `result` as `Changed` unless the script alone has produced it, with every step passed.
    fn ending_with(&self, result: StageResult) -> StageEnding {
        let mut steps = self.performed_steps.iter().enumerate();
        let has_passed_all = steps.all(|(index, done)| done.step == index && done.is_passed);
        if has_passed_all && !self.has_user_commands() {
            StageEnding::Judged(result)
        } else {
            StageEnding::Changed(result)
        }
    }

    fn keep_ending(&mut self, ending: StageEnding) {
        let failed_at = ending.failure().map(|failure| failure.position);
        self.ending = Some(KnownEnding {
            ending,
            position: failed_at.unwrap_or(self.timeline.position()),
            steps_before: self.steps_before_playhead,
            generation: self.timeline.generation(),
            next_step: self.runner.next(),
        });
    }
}
