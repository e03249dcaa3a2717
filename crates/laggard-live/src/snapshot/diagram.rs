//! Chooses what the message diagram of a snapshot covers, and keeps its recorder for the next one.

use laggard_sim::{KeyId, RunPosition, action::Command};

use super::Snapshot;
use crate::diagram::{ClockedEvent, Recorder, RunDiagram, Selection};

/// A lifeline has a stripe for at most this many keys.
const MAX_KEYS: usize = 3;
/// The number of recent requests whose keys are shown.
const RECENT_REQUESTS: usize = 8;

impl Snapshot {
    /// Returns the diagram of this branch. It includes what follows the playhead, unless that would
    /// give an answer away.
    pub fn diagram(&self, selection: Selection) -> RunDiagram {
        let shows_future = self.playhead.is_in_past()
            && !self.script.has_question()
            && self.script.stage_failure().is_none();
        let end = if shows_future {
            self.playhead.branch_end
        } else {
            RunPosition {
                time: self.clock.shown_time,
                ..self.run.position()
            }
        };
        let keys = match selection {
            Selection::Copies => vec![self.focus.key],
            Selection::Relevant | Selection::All => self.keys_of_story(end),
        };
        let mut answers = self.lock_answers();
        let known = answers.diagram.take();
        let known = known.filter(|known| known.can_continue(&self.run, end, &keys, selection));
        let recorder = answers
            .diagram
            .insert(known.unwrap_or_else(|| Box::new(Recorder::new(&self.run, keys, selection))));
        // An idle screen ends at an earlier time than its step, and is never far behind.
        let detail = if self.clock.is_idle {
            None
        } else {
            Some(self.detail())
        };
        recorder.catch_up(&self.run, &self.view, end, detail);
        recorder.diagram()
    }

    /// Returns the events of the focused key up to the playhead with their logical clocks, or `None`
    /// if the first events are forgotten.
    pub fn clocked_events(&self) -> Option<Vec<ClockedEvent>> {
        let RunDiagram {
            diagram, begins, ..
        } = self.diagram(Selection::Copies);
        let mut events = diagram.clocked_events();
        events.retain(|event| diagram.rows[event.row].position.step <= self.run.position().step);
        begins.is_none().then_some(events)
    }

    /// Returns the focused key and those of the latest requests before `end`, sorted by id. A lesson
    /// shows one example after the other, so it has only the keys of its cards.
    fn keys_of_story(&self, end: RunPosition) -> Vec<KeyId> {
        let mut keys = vec![self.focus.key];
        let others = if self.scenario.lesson.is_some() {
            self.shown_keys()
        } else {
            let log = self.run.log().iter().rev();
            log.skip_while(|logged| logged.position.step >= end.step)
                .filter_map(|logged| match &logged.command {
                    Command::Submit(request) => Some(request.key),
                    _ => None,
                })
                .take(RECENT_REQUESTS)
                .collect()
        };
        for key in others {
            if keys.len() < MAX_KEYS && !keys.contains(&key) {
                keys.push(key);
            }
        }
        keys.sort();
        keys
    }
}
