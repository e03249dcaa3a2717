//! The cause of an anomaly in plain words, as at most three steps with their times. This module
//! also gives the names and costs of the changes that would have prevented the anomaly.

use laggard_run::check::{AnomalyKind, pluralize};
use laggard_sim::{SimDuration, SimTime, action::NodeFault, scenario::PresetChange};
use unicode_width::UnicodeWidthStr;

use super::{
    absence::absence_time,
    explanations::ChangeCost,
    text::{capitalize, guarantee_text, list_text, short_duration},
    write_words::{
        ConflictRule, CopyState, LossCause, WriteKind, WriteWords, mid_sentence, name_list,
        possessive,
    },
};
use crate::text::clip;

/// The answer to "why?".
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Cause {
    /// The question, such as "Why did Ann read blue?".
    pub question: String,
    /// The answer, in the order of time.
    pub steps: Vec<CauseStep>,
}

/// One sentence of a [`Cause`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CauseStep {
    /// `None` if the step is a state, or if its time is not known.
    pub at: Option<SimTime>,
    /// The role of the step, which decides its colour.
    pub kind: StepKind,
    /// The pieces of the sentence, which are joined by spaces.
    pub parts: Vec<StepPart>,
}

/// The role of a step in a [`Cause`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StepKind {
    /// An event that led to the anomaly.
    Past,
    /// The anomaly itself.
    Trouble,
    /// An event that is still to come, or a state that lasts.
    Future,
}

/// A piece of the sentence of a [`CauseStep`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StepPart {
    /// Plain words.
    Text(String),
    /// A label that the screen draws in the colour of `value`.
    Chip {
        /// The whole value.
        value: String,
        /// The text to show.
        label: String,
    },
}

/// Who confirmed a write before its client had the answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Confirmation {
    /// Only the replica that the client asked.
    Alone,
    /// These replicas.
    By(Vec<String>),
    /// The write was acknowledged after this time.
    After(SimDuration),
    /// The client has received no acknowledgement.
    NotAcknowledged,
}

/// Who answered a read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReadSource {
    /// The only replica that was asked.
    Only(String),
    /// The replicas whose answers the read waited for.
    Answers(Vec<String>),
    /// The replica that the client contacted.
    At(String),
    /// The replica that the client contacted passed on the answer of another.
    Relayed {
        /// The replica that the client contacted.
        contact: String,
        /// The replica that answered.
        source: String,
    },
}

fn text(text: impl Into<String>) -> StepPart {
    StepPart::Text(text.into())
}

impl StepPart {
    /// Returns the chip `green v2`.
    pub fn version(value: String, label: &str, number: Option<u32>) -> Self {
        let label = match number {
            Some(number) => format!("{label} v{number}"),
            None => label.to_owned(),
        };
        Self::Chip { value, label }
    }

    fn of(write: &WriteWords) -> Self {
        match write.kind {
            WriteKind::Value => Self::version(write.value.clone(), &write.text, write.number),
            WriteKind::Deletion => Self::version(write.value.clone(), "(deleted)", write.number),
            WriteKind::Update => Self::version(write.value.clone(), &write.text, None),
        }
    }
}

impl CauseStep {
    fn new(at: Option<SimTime>, kind: StepKind, parts: Vec<StepPart>) -> Self {
        Self { at, kind, parts }
    }

    /// Returns a step that has only plain words.
    pub fn plain(at: Option<SimTime>, kind: StepKind, sentence: impl Into<String>) -> Self {
        Self::new(at, kind, vec![text(sentence)])
    }

    /// Returns the step without colours.
    pub fn text(&self) -> String {
        let words = self.parts.iter().map(|part| match part {
            StepPart::Text(text) => text.as_str(),
            StepPart::Chip { label, .. } => label.as_str(),
        });
        words.collect::<Vec<_>>().join(" ")
    }

    /// Returns the step of a write that a replica or a read misses.
    pub fn write(at: SimTime, write: &WriteWords, confirmation: &Confirmation) -> Self {
        let WriteWords {
            client, replica, ..
        } = write;
        let (before, after) = match confirmation {
            Confirmation::Alone => (
                format!("{replica} acknowledged"),
                "and waited for no other replica.".into(),
            ),
            Confirmation::By(replicas) => (
                format!("{client} wrote"),
                format!("and {} confirmed it.", name_list(replicas)),
            ),
            Confirmation::After(SimDuration::ZERO) => (
                format!("{client} wrote"),
                format!("at {replica}. It was acknowledged at once."),
            ),
            Confirmation::After(took) => (
                format!("{client} wrote"),
                format!(
                    "at {replica}. It was acknowledged after {}.",
                    short_duration(*took)
                ),
            ),
            Confirmation::NotAcknowledged => (format!("{client} wrote"), format!("at {replica}.")),
        };
        Self::new(
            Some(at),
            StepKind::Past,
            vec![text(before), StepPart::of(write), text(after)],
        )
    }

    /// Returns the step of an initial value that a replica or a read misses.
    pub fn initial_value(value: &WriteWords) -> Self {
        let parts = vec![StepPart::of(value), text("is the initial value.")];
        Self::new(Some(SimTime::ZERO), StepKind::Past, parts)
    }

    /// Returns the step that describes one of two conflicting writes. `unseen` is the earlier
    /// write, if this write was made without knowledge of it.
    pub fn rival_write(
        at: SimTime,
        write: &WriteWords,
        timestamp: Option<&str>,
        unseen: Option<&WriteWords>,
    ) -> Self {
        let mut clauses = vec![format!("at {}", write.replica)];
        clauses.extend(timestamp.map(|timestamp| format!("timestamp {timestamp}")));
        clauses.extend(unseen.map(|unseen| format!("unaware of {}", unseen.noun())));
        let parts = vec![
            text(format!("{} wrote", write.client)),
            StepPart::of(write),
            text(format!("{}.", clauses.join(", "))),
        ];
        Self::new(Some(at), StepKind::Past, parts)
    }

    /// Returns the step of a read that returned the old versions `found`.
    pub fn stale_read(
        at: SimTime,
        client: &str,
        source: &ReadSource,
        found: Vec<StepPart>,
    ) -> Self {
        let opening = match source {
            ReadSource::Only(replica) => format!("{client} asked only {replica}, which still had"),
            ReadSource::Answers(replicas) => {
                format!(
                    "{} read waited for {}, and got",
                    possessive(client),
                    name_list(replicas)
                )
            }
            ReadSource::Relayed { contact, source } => {
                format!("{client} asked {contact}, but {source} answered, with")
            }
            ReadSource::At(replica) => {
                format!("{} read at {replica} still returned", possessive(client))
            }
        };
        Self::new(
            Some(at),
            StepKind::Trouble,
            [vec![text(opening)], found].concat(),
        )
    }

    /// Returns the step of a replica that still has the old versions `held`.
    pub fn stale_replica(now: SimTime, replica: &str, held: Vec<StepPart>) -> Self {
        Self::new(
            Some(now),
            StepKind::Trouble,
            [vec![text(format!("{replica} still has"))], held].concat(),
        )
    }

    /// Returns the step that says where the copy of the missing write is.
    pub fn copy(now: SimTime, write: &WriteWords, replica: &str, state: CopyState) -> Self {
        match state {
            CopyState::InFlight(left) | CopyState::Gossiped(left) => {
                let sentence = format!("The write is in flight, and will reach {replica}.");
                Self::plain(Some(now + left), StepKind::Future, sentence)
            }
            CopyState::CaughtUp(at) => {
                Self::plain(at, StepKind::Past, format!("{replica} caught up."))
            }
            CopyState::Dropped(_, at) | CopyState::TooLate(at) => {
                Self::plain(Some(at), StepKind::Past, state.text(write, replica))
            }
            CopyState::Absent(cause) if absence_time(cause).is_some() => Self::plain(
                absence_time(cause),
                StepKind::Past,
                state.text(write, replica),
            ),
            _ => Self::plain(None, StepKind::Future, state.text(write, replica)),
        }
    }

    /// Works like [`Self::copy`], for the earlier of two writes that the other steps name.
    pub fn overtaken_copy(
        now: SimTime,
        write: &WriteWords,
        replica: &str,
        state: CopyState,
    ) -> Self {
        let mut step = Self::copy(now, write, replica, state);
        if let CopyState::InFlight(_) | CopyState::Gossiped(_) = state {
            let sentence = format!("The earlier write is in flight, and will reach {replica}.");
            step.parts = vec![text(sentence)];
        }
        step
    }

    /// Returns the step that says how a conflict will be decided.
    pub fn conflict_rule(rule: ConflictRule) -> Self {
        Self::plain(
            None,
            StepKind::Future,
            format!("The two writes conflict. {}", rule.text()),
        )
    }

    /// Returns the step of a promotion. `lacked` is a write that the new leader did not have.
    pub fn promotion(at: SimTime, replica: &str, role: &str, lacked: Option<&WriteWords>) -> Self {
        let parts = match lacked {
            Some(write) => vec![
                text(format!("{replica} became the {role} without")),
                StepPart::of(write),
            ],
            None => vec![text(format!("{replica} became the {role}."))],
        };
        Self::new(Some(at), StepKind::Past, parts)
    }

    /// Returns the step in which a replica lost its memory or its disk.
    pub fn storage_fault(at: SimTime, replica: &str, fault: NodeFault) -> Self {
        let sentence = match fault {
            NodeFault::Destroy => format!("{replica} lost its disk."),
            _ => format!("{replica} crashed, and lost what it had only in memory."),
        };
        Self::plain(Some(at), StepKind::Past, sentence)
    }

    /// Returns the step that says why a write is lost.
    pub fn loss(at: SimTime, write: &WriteWords, cause: &LossCause) -> Self {
        let reason = match cause {
            LossCause::LaterTimestamp { .. } => "Last write wins keeps the later timestamp".into(),
            LossCause::ClockSkew(_) => "A clock was wrong, and the timestamps decide".into(),
            LossCause::EqualTimestamps(winner) => {
                format!("The timestamps are equal, and {winner} wins the tie")
            }
            LossCause::DeletionWins => "A deletion wins a tie of timestamps".into(),
            LossCause::Replaced(winner) => format!("The replicas kept {winner}"),
            LossCause::RolledBack(role) => format!("The {role}'s log decides, and lacks the write"),
            LossCause::TombstonePurged => "The tombstone was forgotten too early".into(),
            LossCause::StorageLost | LossCause::Unknown => "No other copy was left".into(),
            LossCause::NeverStored => "No replica ever stored the write".into(),
        };
        let parts = vec![
            text(format!("{reason}, so")),
            StepPart::of(write),
            text("is lost."),
        ];
        Self::new(Some(at), StepKind::Trouble, parts)
    }
}

/// What an explanation is about.
#[derive(Debug, Clone, Copy)]
pub enum Question<'a> {
    /// Why a read returned a value.
    Read {
        /// The name of the reader.
        client: &'a str,
        /// The value that it read.
        value: &'a str,
    },
    /// Why this write is lost.
    Loss(&'a WriteWords),
    /// Why the replicas disagree.
    Conflict,
    /// Why this replica is stale.
    Behind(&'a str),
    /// What state this replica is in.
    Replica(&'a str),
    /// Why an anomaly of this kind happened.
    Anomaly(AnomalyKind),
}

impl Question<'_> {
    /// Returns the question as a sentence.
    pub fn text(self) -> String {
        match self {
            Self::Read { client, value } => {
                format!("Why did {} read {value}?", mid_sentence(client))
            }
            Self::Loss(write) if write.kind == WriteKind::Value => {
                format!(
                    "Why is {} {} lost?",
                    mid_sentence(&possessive(&write.client)),
                    write.text
                )
            }
            Self::Loss(write) => format!(
                "Why is {} write lost?",
                mid_sentence(&possessive(&write.client))
            ),
            Self::Conflict => "Why do the replicas disagree?".into(),
            Self::Behind(replica) => format!("Why is {replica} behind?"),
            Self::Replica(replica) => format!("What is the state of {replica}?"),
            Self::Anomaly(AnomalyKind::StaleRead) => "Why was the read stale?".into(),
            Self::Anomaly(AnomalyKind::LostWrite) => "Why is the write lost?".into(),
            Self::Anomaly(AnomalyKind::SplitBrain) => "Why is this split brain?".into(),
            Self::Anomaly(AnomalyKind::CountedTwice) => "Why was it counted twice?".into(),
            Self::Anomaly(AnomalyKind::Unavailable) => "Why did the operation fail?".into(),
            Self::Anomaly(AnomalyKind::Broken(guarantee)) => {
                format!("Why is \"{}\" broken?", guarantee_text(guarantee))
            }
        }
    }
}

/// The times of the slowest write and the slowest read of a changed run, where they are longer than
/// without the change.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LongerWaits {
    /// The time of the slowest write.
    pub write: Option<SimDuration>,
    /// The time of the slowest read.
    pub read: Option<SimDuration>,
}

/// Returns the description of a change without its final explanatory clause.
fn change_name(change: &PresetChange) -> String {
    let description = change.description.as_str();
    if let Some((guarantee, client)) = description.split_once(" guaranteed for ") {
        let client = client.split(" (").next().unwrap_or(client);
        return format!("{guarantee} for {}", mid_sentence(&capitalize(client)));
    }

    let clauses = [" (", " instead of last write wins"];
    let end = clauses
        .iter()
        .filter_map(|clause| description.find(clause))
        .min();
    let name = &description[..end.unwrap_or(description.len())];
    name.to_owned()
}

/// Returns `opening` and as many names of changes as fit into `width` columns. The others are counted.
pub fn change_list(opening: &str, changes: &[&PresetChange], width: usize) -> String {
    let names: Vec<String> = changes.iter().map(|change| change_name(change)).collect();
    let list = |count: usize| format!("{opening}: {}", list_text(names.iter(), count));
    let mut lists = (1..=names.len()).rev().map(list);
    let fitting = lists.find(|list| list.width() <= width);
    fitting.unwrap_or_else(|| clip(&format!("{opening}: {}", names.join(", ")), width, "…"))
}

/// Returns the name of a change as an entry of a list. The name of a real setting keeps its case.
pub fn change_title(change: &PresetChange) -> String {
    let name = change_name(change);
    let first_word = name.split(' ').next().unwrap_or_default();
    if first_word.contains(['_', '=', '`']) {
        name
    } else {
        capitalize(&name)
    }
}

/// Describes the cost of a change that prevented the anomaly, as measured in the run with that
/// change.
pub fn price_text(change: &PresetChange, cost: ChangeCost, waits: LongerWaits) -> String {
    let mut parts = Vec::new();
    if cost.failed > 0 {
        parts.push(pluralize(cost.failed, "more failure"));
    }
    if cost.lost > 0 {
        parts.push(format!("loses {}", pluralize(cost.lost, "more write")));
    }
    match (
        waits.write.map(short_duration),
        waits.read.map(short_duration),
    ) {
        (Some(write), Some(read)) if write == read => {
            parts.push(format!("each waits up to {write}"));
        }
        (Some(write), Some(read)) => parts.push(format!("writes wait {write}, reads {read}")),
        (Some(write), None) => parts.push(format!("a write waits {write}")),
        (None, Some(read)) => parts.push(format!("a read waits {read}")),
        (None, None) => {}
    }
    if cost.reads_at_primary > 0 {
        parts.push(format!(
            "{} at the primary",
            pluralize(cost.reads_at_primary, "more read")
        ));
    }
    if change
        .set
        .iter()
        .any(|set| set.ends_with("conflicts=siblings"))
    {
        parts.push("readers must merge values".into());
    }
    if parts.is_empty() {
        "no extra wait in this run".into()
    } else {
        parts.join(", ")
    }
}
