//! Plays the commands of a saved session or a journal, whatever version stored them.
//!
//! Each command is offered at its time, as in `laggard run`, and its count of steps only orders it
//! within that instant (see [`RunTarget::Moment`]). A command that is refused is named, and the
//! others go on.

use std::fmt::Display;

use laggard_explain::sentences::command_error_text;
use laggard_run::{
    LoggedCommand, Player, Progress, approach,
    script::{RunTarget, StepFailure, StepResult, step_command},
};
use laggard_sim::{RunPosition, SimTime, action::Command};
use laggard_support::text::pluralize;
use laggard_view::sentences::StatusMessage;

use super::state::{JournalReplay, LiveSession};

/// The number of refused commands that get a warning of their own.
const NAMED_REFUSALS: usize = 8;

impl LiveSession {
    /// Performs one move of a saved session. Returns true if more are left.
    pub(super) fn session_step(&mut self, player: &mut Player) -> bool {
        let has_no_deadline = |target: &RunTarget| target.deadline().is_none();
        if player.target().is_some_and(has_no_deadline) && self.timeline.next_at().is_none() {
            let why = "the session waits for an event that never comes";
            self.stored.refusals.push(why.into());
            return false;
        }
        match player.make_move(&mut self.timeline) {
            Progress::StepDone(StepResult {
                step,
                failed: Some(why),
                ..
            }) => {
                let command = step_command(&self.scenario.script[step]);
                let text = match (command, why) {
                    (Some(command), StepFailure::Refused(error)) => {
                        let now = self.timeline.position().time;
                        self.refusal_text(command, now, command_error_text(&error))
                    }
                    (_, why) => format!("step {} of the session: {why}", step + 1),
                };
                self.stored.refusals.push(text);
                true
            }
            Progress::Moved | Progress::StepDone(_) => true,
            Progress::ScriptEnded
            | Progress::Ended
            | Progress::OutOfSteps
            | Progress::Halted(_) => false,
        }
    }

    /// Performs one move of a journal. Returns true if more are left. The script repeats its steps
    /// between the commands.
    pub(super) fn journal_step(&mut self, replay: &mut JournalReplay) -> bool {
        let saved = &*replay.saved;
        // Compare by time, because a step from before an undo has the right time but a wrong step
        // number.
        let step = replay.script.performed.get(replay.steps);
        let step = step.filter(|(_, at)| at.by_time() <= saved.end.by_time());
        let command = saved.commands.get(self.stored.positions.len());
        let command = command
            .filter(|command| step.is_none_or(|(_, at)| command.position.by_time() < at.by_time()));

        let next = command.map(|command| command.position);
        let target = RunTarget::Moment(next.or(step.map(|(_, at)| *at)).unwrap_or(saved.end));
        let is_reached = target.state(&self.timeline).is_decided();
        if !is_reached && approach(&target, &mut self.timeline, 1).is_ok() {
            return true;
        }

        if let Some(command) = command {
            let position = self.offer(command, is_reached);
            self.stored.positions.push(position);
        } else if let Some((step, _)) = step {
            // The journal has already applied the step's command.
            if let Some(result) = self.runner.repeat_step(*step, &self.timeline) {
                self.finish_repeated_step(result);
            }
            replay.steps += 1;
        } else {
            self.continue_script_at(replay.script.position);
            self.stored.notice = saved.story_notice(&self.timeline);
            if let Some(steps) = replay.script.earlier_place {
                self.go_back_to(steps);
            }
            self.notify(StatusMessage::Resumed(self.timeline.position().time));
            return false;
        }
        true
    }

    /// Gives a command of a journal, unless the run has halted before its time. Returns its
    /// position, or `None` if it is left out.
    fn offer(&mut self, logged: &LoggedCommand, is_due: bool) -> Option<RunPosition> {
        let position = self.timeline.position();
        let command = logged.command.clone();
        let cause = logged.cause.clone();
        let result = if !is_due {
            Err("the run has stopped before its time".to_owned())
        } else if logged.continues_action {
            let result = self.timeline.continue_action(command, cause);
            result.map_err(|error| command_error_text(&error))
        } else {
            let result = self.timeline.apply(command, cause);
            result.map_err(|error| command_error_text(&error))
        };
        if let Err(why) = &result {
            let text = self.refusal_text(&logged.command, logged.position.time, why);
            self.stored.refusals.push(text);
        }
        result.is_ok().then_some(position)
    }

    fn refusal_text(&self, command: &Command, at: SimTime, why: impl Display) -> String {
        let command = self.command_text(command);
        format!("the saved {command} at {at} is left out: {why}")
    }

    /// See [`SessionView::replay_warnings`](crate::SessionView::replay_warnings).
    pub(super) fn replay_warnings(&self) -> Vec<String> {
        let refusals = &self.stored.refusals;
        let mut warnings = Vec::from_iter(self.stored.notice.as_ref().map(ToString::to_string));
        warnings.extend_from_slice(&self.scenario.doubts);
        warnings.extend(refusals.iter().take(NAMED_REFUSALS).cloned());
        if refusals.len() > NAMED_REFUSALS {
            let more = pluralize((refusals.len() - NAMED_REFUSALS) as u64, "more command");
            warnings.push(format!(
                "also left out: {more}, which `laggard run FILE` lists"
            ));
        }
        warnings
    }

    /// Returns where each command of the resumed journal was given, or `None` if it was refused.
    pub(crate) fn take_resumed_positions(&mut self) -> Vec<Option<RunPosition>> {
        std::mem::take(&mut self.stored.positions)
    }
}
