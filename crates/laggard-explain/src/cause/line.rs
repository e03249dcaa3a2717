//! The dated lines of a cause. A line can be made only from a fact or from the result of a rerun,
//! and takes its time and its words from there.

use std::fmt;

use laggard_run::Timeline;
use laggard_sim::{Fact, Phrase, RunPosition, phrase};

use super::{experiment::DecisiveStep, observation::Observation, past::run_at};
use crate::{narrate::Narrator, sentences::Detail};

/// One dated line of a [`Cause`](super::Cause).
#[derive(Debug, Clone, PartialEq)]
pub struct CauseLine {
    basis: LineBasis,
    /// The words for `basis`. They are kept because a line outlives the state of its run.
    sentence: Phrase,
}

/// What a [`CauseLine`] stands for.
#[derive(Debug, Clone, PartialEq)]
pub enum LineBasis {
    /// An event of the run, or one that will happen unless somebody acts.
    Event(Event),
    /// A fault or an operator's command without which the problem is gone. The event is the one
    /// that reports the command, if there is one.
    Step(Box<DecisiveStep>, Option<Event>),
}

/// A fact that a cause has selected.
#[derive(Debug, Clone, PartialEq)]
pub struct Event {
    /// What happened, and when.
    pub fact: Fact,
    /// What held at that moment.
    pub observations: Vec<Observation>,
    /// What the event contributes.
    pub role: Role,
}

/// What an event contributes to a cause. The last roles give way if there are too many lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// The problem itself.
    Trouble,
    /// An event without which the others cannot be understood.
    Essential,
    /// An event that led to the problem.
    Context,
    /// What became of a copy, or what happened afterwards.
    Detail,
}

impl CauseLine {
    pub(crate) fn new(timeline: &Timeline, basis: LineBasis) -> Self {
        let sentence = match &basis {
            LineBasis::Event(event) => event.sentence(timeline),
            LineBasis::Step(step, event) => {
                let opening = match event {
                    Some(event) => event.sentence(timeline),
                    None => Narrator { timeline }.command_sentence(&step.command().command),
                };
                phrase![opening, step.continuation()]
            }
        };
        Self {
            basis,
            sentence: sentence.then("."),
        }
    }

    /// Returns the fact or the rerun that the line stands for.
    pub fn basis(&self) -> &LineBasis {
        &self.basis
    }

    /// Returns the words of the line, with the final full stop.
    pub fn sentence(&self) -> &Phrase {
        &self.sentence
    }

    /// Returns the event of the line. Only a command that no fact reports has none.
    pub fn event(&self) -> Option<&Event> {
        match &self.basis {
            LineBasis::Event(event) => Some(event),
            LineBasis::Step(_, event) => event.as_ref(),
        }
    }

    /// Returns the position right after the event or the command.
    pub fn position(&self) -> RunPosition {
        match &self.basis {
            LineBasis::Event(event) | LineBasis::Step(_, Some(event)) => event.fact.position,
            LineBasis::Step(step, None) => step.position(),
        }
    }
}

impl fmt::Display for CauseLine {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "At {}: {}", self.position().time, self.sentence)
    }
}

impl Event {
    pub(super) fn new(role: Role, fact: Fact) -> Self {
        Self {
            fact,
            observations: Vec::new(),
            role,
        }
    }

    fn sentence(&self, timeline: &Timeline) -> Phrase {
        let position = self.fact.position;
        // The narrator looks up the operation of the fact. If the fact lies ahead, or its operation
        // may be forgotten, it needs the run as it is at that fact.
        let is_known =
            position <= timeline.position() && timeline.history().operations.forgotten() == 0;
        let then = if is_known {
            None
        } else {
            run_at(timeline, position)
        };
        let narrator = Narrator {
            timeline: then.as_deref().unwrap_or(timeline),
        };
        let mut sentence = if position.step > timeline.end().step {
            narrator.forecast_sentence(&self.fact)
        } else {
            narrator.sentence(&self.fact, Detail::Full)
        };

        for observation in &self.observations {
            sentence = sentence.then(observation.continuation(&self.fact.kind, narrator));
        }
        sentence
    }
}
