//! The message diagram of a run: lifelines, and rows of events that arrows connect (Lamport 1978).
//! Get it from [`Snapshot::diagram`].
//!
//! ```text
//! model      the parts of a diagram
//! recorder   repeats the run, and notes the events that matter
//! states     the part of the recorder that notes changes of values, roles and partitions
//! messages   the part that decides which messages between replicas are drawn
//! clients    the part that notes requests, answers and verdicts
//! caches     the part that notes the messages of caches
//! rows       puts the events into rows, and decides which arrows bend
//! order      the causes of a row, and logical clocks
//! ```

mod caches;
mod clients;
mod messages;
mod model;
mod order;
mod recorder;
mod rows;
mod states;

use std::sync::Arc;

use laggard_sim::{KeyId, RunPosition, SimTime, action::Command};
pub use messages::{Chatter, ChatterCounts};
pub use model::{
    Actor, ActorState, Arrow, Banner, Content, Diagram, Fate, Label, Lifeline, Presence, Row, Sign,
    State,
};
pub use order::{CausalPast, ClockedEvent, VectorClock};
pub(crate) use recorder::Recorder;

use crate::snapshot::Snapshot;

/// A lifeline has a stripe for at most this many keys.
const MAX_KEYS: usize = 3;
/// The number of recent requests whose keys are shown.
const RECENT_REQUESTS: usize = 8;

/// The messages that a diagram draws.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Selection {
    /// Those that explain the run. Chatter is only counted.
    #[default]
    Relevant,
    /// Every message.
    All,
    /// The copies of writes, which are what logical clocks count. There are no clients.
    Copies,
}

/// A diagram, with the messages that it leaves out.
#[derive(Debug, Clone)]
pub struct RunDiagram {
    /// What is drawn.
    pub diagram: Arc<Diagram>,
    /// The messages between replicas that are not drawn.
    pub chatter: ChatterCounts,
    /// The time from which events are drawn, if earlier ones are forgotten.
    pub begins: Option<SimTime>,
}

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
