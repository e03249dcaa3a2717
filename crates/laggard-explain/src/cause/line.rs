//! The dated lines of a cause. A line can be made only from a fact or from the result of a rerun,
//! and takes its time and its words from there.

use std::fmt;

use laggard_run::{LoggedCommand, Timeline};
use laggard_sim::{
    EventKind, Fact, KeyId, MentionForm, Phrase, PhrasePart, RunPosition, WriteMention,
};

use super::{
    experiment::{DecisiveStep, position_after},
    observation::Observation,
    past::run_at,
};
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
    /// An operator's command that has contributed to the problem, and that no fact reports.
    Command(Box<LoggedCommand>),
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
            LineBasis::Event(event) | LineBasis::Step(_, Some(event)) => event.sentence(timeline),
            LineBasis::Step(step, None) => Narrator { timeline }.command_sentence(step.command()),
            LineBasis::Command(logged) => Narrator { timeline }.command_sentence(logged),
        };
        Self {
            basis,
            sentence: sentence.then("."),
        }
    }

    /// Adds a further sentence.
    pub(super) fn followed_by(self, sentence: &str) -> Self {
        Self {
            sentence: self.sentence.then(" ").then(sentence),
            ..self
        }
    }

    /// Leaves out each remark on the fact for which `is_known` returns true.
    pub(super) fn shorten(
        &mut self,
        timeline: &Timeline,
        is_known: impl Fn(&Fact, &Observation) -> bool,
    ) {
        if let LineBasis::Event(event) = &mut self.basis {
            let count = event.observations.len();
            event
                .observations
                .retain(|remark| !is_known(&event.fact, remark));
            if event.observations.len() < count {
                self.sentence = event.sentence(timeline).then(".");
            }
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
        self.basis.event()
    }

    /// Returns the result of the rerun, if the problem is gone without the step of this line.
    pub fn decisive_step(&self) -> Option<&DecisiveStep> {
        match &self.basis {
            LineBasis::Step(step, _) => Some(step),
            LineBasis::Event(_) | LineBasis::Command(_) => None,
        }
    }

    /// Returns true if a replica stores a write in the event of this line.
    pub fn is_arrival(&self) -> bool {
        self.event()
            .is_some_and(|event| matches!(event.fact.kind, EventKind::Stored { .. }))
    }

    /// Returns the position right after the event or the command.
    pub fn position(&self) -> RunPosition {
        match &self.basis {
            LineBasis::Event(event) | LineBasis::Step(_, Some(event)) => event.fact.position,
            LineBasis::Step(step, None) => step.position(),
            LineBasis::Command(logged) => position_after(logged),
        }
    }
}

impl LineBasis {
    pub(super) fn event(&self) -> Option<&Event> {
        match self {
            Self::Event(event) => Some(event),
            Self::Step(_, event) => event.as_ref(),
            Self::Command(_) => None,
        }
    }
}

/// A line that stands alone, or is read aloud, says in words that its step is decisive.
impl fmt::Display for CauseLine {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "At {}: {}", self.position().time, self.sentence)?;
        match self.decisive_step() {
            Some(step) => write!(out, " Had that not happened, {}.", step.outcome_text()),
            None => Ok(()),
        }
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

    /// Adds a remark right after the timestamp of a write. The remarks that follow may be sentences
    /// of their own.
    pub(super) fn add_clause(&mut self, remark: Observation) {
        let place = self.observations.partition_point(|it| {
            matches!(it, Observation::Timestamp(_) | Observation::StampedByClient)
        });
        self.observations.insert(place, remark);
    }

    pub(super) fn is_acknowledged_at_once(&self) -> bool {
        self.observations.contains(&Observation::AcknowledgedAtOnce)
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

/// Returns the words of `lines`, without the keys and versions that a reader does not need. The
/// reader already knows `known_key` from the question.
pub(super) fn brief_texts(mut known_key: Option<KeyId>, lines: &[CauseLine]) -> Vec<String> {
    let all: Vec<&WriteMention> = lines
        .iter()
        .flat_map(|line| &line.sentence.writes)
        .collect();
    let has_one_key = all.windows(2).all(|pair| pair[0].key == pair[1].key);
    let mut brief_words = |write: &WriteMention| {
        let has_twin = all.iter().any(|other| {
            (other.key, &other.value) == (write.key, &write.value) && other.version != write.version
        });
        let names_key = !has_one_key || write.key != known_key;
        if write.is_assignment() {
            known_key = write.key;
        }
        write.words(MentionForm {
            names_key,
            names_version: has_twin,
        })
    };
    let brief_text = |line: &CauseLine| {
        let parts = line.sentence.parts().into_iter();
        parts
            .map(|part| match part {
                PhrasePart::Words(words) => words.to_owned(),
                PhrasePart::Write(write) => brief_words(write),
            })
            .collect()
    };
    lines.iter().map(brief_text).collect()
}
