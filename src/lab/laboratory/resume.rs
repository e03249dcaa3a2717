//! Resumes the run of a journal: gives its commands again, and lets the script repeat its steps between them.

use crate::lab::{SavedRun, StatusMessage};

use super::state::{JournalReplay, Laboratory, StoryProgress};

impl Laboratory {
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

    /// Goes on by one event, one command or one step of the story. Returns true if more are left.
    pub(super) fn journal_step(&mut self, replay: &mut JournalReplay) -> bool {
        let SavedRun { commands, end, .. } = &*replay.run;
        // A step that was performed before an undo has a wrong number of events before it, but the right time.
        let step = replay.story.performed.get(replay.steps).filter(|(_, at)| at.by_time() <= end.by_time());
        match (self.timeline.replay_step(commands, step.map_or(*end, |(_, at)| *at)), step) {
            (Ok(true), _) => {}
            (Ok(false), Some((step, _))) => {
                self.repeat_performed_step(*step);
                replay.steps += 1;
            }
            (Ok(false), None) => {
                self.continue_script_at(replay.story.position);
                self.notify(StatusMessage::Resumed(self.timeline.position().at));
                return false;
            }
            (Err(given), _) => {
                self.timeline.truncate_future();
                let why = format!("the session ends early: its {} cannot be repeated", given.command.name());
                self.notify(StatusMessage::SessionFailed(why));
                return false;
            }
        }
        true
    }
}
