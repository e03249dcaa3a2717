//! Resumes the run of a journal: gives its commands again, and lets the script repeat its steps between them.

use std::sync::Arc;

use crate::{
    base::RunPosition,
    lab::{ClockState, GoalAttempt, SavedRun, StatePart, StatusMessage, script::RunTarget},
};

use super::state::{JournalReplay, Laboratory, LaboratoryOptions, StaleReadAction, StoryProgress};

impl Laboratory {
    /// Counts the presets that were opened, and the attempts at a goal.
    pub(in crate::lab) fn run_number(&self) -> u64 {
        self.run_number
    }

    pub(in crate::lab) fn is_replaying(&self) -> bool {
        self.replay.is_some()
    }

    /// See [`Timeline::take_first_change`](crate::lab::Timeline::take_first_change).
    pub(in crate::lab) fn take_first_change(&mut self) -> Option<usize> {
        self.timeline.take_first_change()
    }

    pub(in crate::lab) fn story_progress(&self) -> StoryProgress {
        StoryProgress {
            performed: self.performed_steps.iter().map(|performed| (performed.step, performed.at)).collect(),
            position: self.runner.position(),
            is_attempt: self.goal_attempt.is_some(),
        }
    }

    /// An empty laboratory for the run of a journal, and the replay that fills it.
    pub(super) fn for_journal(run: Arc<SavedRun>) -> (Self, JournalReplay) {
        let (seed, first_stale_read) = (run.scenario.seed, StaleReadAction::Ignore);
        let start = LaboratoryOptions { seed, first_stale_read, clock: ClockState::Stopped };
        let mut fresh = Self::new(Arc::clone(&run.scenario), start);
        let story: StoryProgress = run.state(StatePart::Story).unwrap_or_default();
        fresh.goal_attempt = run.scenario.goal.clone().filter(|_| story.is_attempt).map(GoalAttempt::new);
        (fresh, JournalReplay { run, story, commands: 0, steps: 0 })
    }

    /// Performs at most `steps` steps. Returns true if more are left.
    pub(super) fn advance_journal(&mut self, replay: &mut JournalReplay, steps: usize) -> bool {
        // A step that was performed before an undo has a wrong number of events before it, but the right time.
        let order = |position: RunPosition| (position.at, position.step);
        for _ in 0..steps {
            if let Some(attempt) = &mut self.goal_attempt {
                attempt.check(&self.timeline);
            }
            let command = replay.run.commands.get(replay.commands);
            let until = command.map_or(replay.run.end, |command| command.at);
            let step = replay.story.performed.get(replay.steps).filter(|(_, at)| order(*at) <= order(until));
            let target = RunTarget::Moment(step.map_or(until, |(_, at)| *at));
            match (step, command) {
                _ if target.state(&self.timeline).is_none() => {
                    target.advance(&mut self.timeline, target.limit());
                }
                (Some((step, _)), _) => {
                    self.repeat_performed_step(*step);
                    replay.steps += 1;
                }
                (None, Some(given)) => {
                    let is_same_run = self.timeline.position() == given.at;
                    if !is_same_run
                        || self.timeline.apply(given.command.clone(), given.cause.clone()).is_err()
                    {
                        self.timeline.truncate_future();
                        let why = format!(
                            "the session ends early: its {} cannot be repeated",
                            given.command.name()
                        );
                        self.notify(StatusMessage::SessionFailed(why));
                        return false;
                    }
                    replay.commands += 1;
                }
                (None, None) => {
                    self.continue_script_at(replay.story.position);
                    self.notify(StatusMessage::Resumed(self.timeline.position().at));
                    return false;
                }
            }
        }
        true
    }
}
