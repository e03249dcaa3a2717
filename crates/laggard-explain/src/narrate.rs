//! Builds the event list of a run. It decides which facts get a line, their category, and which key
//! or script line caused them. Its modules have the one sentence for each kind of fact.

mod cache;
mod network;
mod operations;
mod replicas;
mod sentence;
mod surprises;
mod words;

use std::sync::Arc;

use laggard_run::{CommandSource, LoggedCommand, Timeline};
use laggard_sim::{
    EventKind::{
        self, Accepted, Answered, Asked, ConfigChanged, CoordinatorActed, Deferred, Delivered,
        Discarded, Dropped, HeldBack, HintDelivered, HintExpired, HintStored, LivenessChanged,
        PartitionHealed, PartitionStarted, Purged, Queued, ReadRepeated, Redirected, Rejected,
        Replication, Sent, SessionMoved, Stored,
    },
    Fact, NodeId, OperationId, OperationOutcome, Phrase, RunPosition, WordMark, WriteId,
    WriteMention,
    action::{Command, NodeStatus},
    cache::CacheEventKind,
    data::CausalOrder,
    phrase,
    protocol::{CoordinatorAction, Liveness, primary::ReplicationEvent, program::MessageContent},
};
use laggard_support::text::pluralize;
use serde::Serialize;

pub(crate) use self::surprises::has_first_owners;
pub use self::surprises::own_sibling;
use self::{
    operations::EndedOperation,
    words::{FactWords, KnownWrite},
};
use crate::sentences::{CommandWords, Detail, with_true_latency};

/// The line of a script step that does not come from a file.
const UNKNOWN_LINE: usize = 0;

/// One line of the event list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EventLine {
    /// The position of the event in the run.
    pub position: RunPosition,
    /// The kind of the event.
    pub category: EventCategory,
    /// The description of the event.
    pub text: String,
    /// The writes that `text` names by value and version, from left to right.
    pub writes: Vec<WriteMention>,
    /// The words of `text` that name its client or trouble.
    pub marks: Vec<WordMark>,
    /// The key press or script line that caused the event.
    pub cause: Option<Arc<str>>,
    /// The value that the event is about, which determines its colour and shape.
    pub value: Option<String>,
    /// The replica at which it happened.
    pub node: Option<NodeId>,
    /// True if the event is the acceptance of a write or the answer to an operation.
    pub is_operation: bool,
}

/// The kind of an event; the screen gives each a glyph and a style. Its serialized form is the
/// name of the event in the HTTP API.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum EventCategory {
    /// A replica accepted a write.
    Write,
    /// A client received the acknowledgement of a write.
    Acknowledged,
    /// A read returned a fresh value.
    Read,
    /// A read missed an acknowledged write.
    StaleRead,
    /// A replica stored data that it received or saved.
    Stored,
    /// A write, or a request, waits for an earlier write.
    HeldBack,
    /// A replica keeps a write for another, or has handed it back.
    Hinted,
    /// A coordinator did extra work, beyond sending requests and answering the client.
    #[serde(rename = "effort")]
    ExtraWork,
    /// A replica discarded a write, for example in favour of a concurrent one.
    #[serde(rename = "dropped")]
    WriteDiscarded,
    /// The network dropped a message.
    #[serde(rename = "died")]
    MessageDropped,
    /// A program has sent or received a message.
    ProgramMessage,
    /// A message that a program repeats unchanged has arrived or was dropped.
    RepeatedMessage,
    /// An operation failed, or a replica is suspected to have failed.
    Failed,
    /// An anomaly, whose kind the text names.
    Anomaly,
    /// A partition began.
    Partition,
    /// A partition was healed.
    Healed,
    /// A setting, a role or a client's connection changed, or the user interfered with a message.
    #[serde(rename = "knob")]
    SettingChanged,
    /// A replica's status changed, or another replica's belief about that status changed.
    #[serde(untagged)]
    StatusChanged(NodeStatus),
}

impl EventCategory {
    /// Returns the category of an event in the life of a program's message. The sending of a
    /// repetition has none.
    pub fn of_program_message(event: &EventKind) -> Option<Self> {
        match (event, content_of(event)?.is_repetition) {
            (Sent { .. }, true) => None,
            (_, true) => Some(Self::RepeatedMessage),
            (Dropped { .. }, false) => Some(Self::MessageDropped),
            (_, false) => Some(Self::ProgramMessage),
        }
    }
}

/// Makes event lines from the facts of a timeline.
#[derive(Debug, Clone, Copy)]
pub struct Narrator<'a> {
    /// The run to describe.
    pub timeline: &'a Timeline,
}

impl Narrator<'_> {
    /// Returns the line for `fact`, or `None` if the event list does not show such a fact.
    pub fn line(self, fact: &Fact) -> Option<EventLine> {
        self.line_with(fact, Detail::Full)
    }

    /// Returns true if the event list shows `fact`. This is much cheaper than [`Self::line`].
    pub fn is_listed(self, fact: &Fact) -> bool {
        self.category(fact).is_some()
    }

    /// Works like [`Self::line`], but says only as much as `detail` asks for.
    pub fn line_with(self, fact: &Fact, detail: Detail) -> Option<EventLine> {
        let line = self.line_without_text(fact)?;
        let Phrase {
            text,
            writes,
            marks,
        } = self
            .sentence(fact, detail)
            .then(self.staleness_suffix(&fact.kind))
            .then(self.surprise_suffix(fact, detail));
        Some(EventLine {
            text,
            writes,
            marks,
            ..line
        })
    }

    /// Returns the line for a fact about a program's message, which ends in the message's text.
    pub fn program_message_line(self, fact: &Fact) -> Option<EventLine> {
        Some(EventLine {
            position: fact.position,
            category: EventCategory::of_program_message(&fact.kind)?,
            text: self.program_message_sentence(fact)?,
            writes: Vec::new(),
            marks: Vec::new(),
            cause: None,
            value: None,
            node: None,
            is_operation: false,
        })
    }

    /// Says what happened to a program's message, and quotes it. Returns `None` for other facts.
    pub fn program_message_sentence(self, fact: &Fact) -> Option<String> {
        let text = content_of(&fact.kind)?.text.replace('\n', " ");
        let words = FactWords::new(self.timeline, fact.position, Detail::Full);
        let event = match fact.kind {
            Sent { from, to, .. } => {
                words.replica_did(from, format!("sent to {}", words.replica(to)))
            }
            Delivered { from, to, .. } => {
                words.replica_did(to, format!("received from {}", words.replica(from)))
            }
            Dropped {
                from,
                to,
                kind,
                reason,
                ..
            } => words.drop_sentence(from, to, kind, None, reason),
            _ => return None,
        };
        Some(format!("{event}: {text}"))
    }

    pub(crate) fn line_without_text(self, fact: &Fact) -> Option<EventLine> {
        let category = self.category(fact)?;
        let cause = self.cause(fact, operation_of(&fact.kind));
        let value = self.shown_value(&fact.kind);
        Some(EventLine {
            position: fact.position,
            category,
            text: String::new(),
            writes: Vec::new(),
            marks: Vec::new(),
            cause,
            value,
            node: self.location(&fact.kind),
            is_operation: matches!(fact.kind, Accepted { .. } | Answered { .. }),
        })
    }

    /// Returns the sentence for `fact`, even if the event list does not show it. The sentence has no
    /// full stop, and stays the same for as long as the run remembers the operation and the writes
    /// that it names.
    pub fn sentence(self, fact: &Fact, detail: Detail) -> Phrase {
        FactWords::new(self.timeline, fact.position, detail).sentence(&fact.kind)
    }

    /// Works like [`Self::sentence`] for an arrival that lies beyond the end of the run.
    pub(crate) fn forecast_sentence(self, fact: &Fact) -> Phrase {
        let words = FactWords {
            is_forecast: true,
            ..FactWords::new(self.timeline, fact.position, Detail::Full)
        };
        words.sentence(&fact.kind)
    }

    /// Names a write as the sentences do.
    pub(crate) fn write(self, write: WriteId) -> Phrase {
        FactWords::new(self.timeline, self.timeline.position(), Detail::Full).write(write)
    }

    /// Returns the sentence for a command that no fact reports.
    pub(crate) fn command_sentence(self, logged: &LoggedCommand) -> Phrase {
        let command = with_true_latency(&logged.command, logged.position, self.timeline);
        CommandWords::of(&command, &self.timeline.simulation().names()).sentence
    }

    /// Returns the words that follow the sentence of a write, if it does what few would expect.
    fn surprise_suffix(self, fact: &Fact, detail: Detail) -> Phrase {
        match &fact.kind {
            Accepted { op, version, .. } if detail == Detail::Full => {
                FactWords::new(self.timeline, fact.position, detail).surprises(*op, version)
            }
            _ => Phrase::default(),
        }
    }

    /// Returns the words that follow the sentence of a stale read.
    fn staleness_suffix(self, event: &EventKind) -> Phrase {
        if let Answered { op, .. } = event
            && let Some(read) = EndedOperation::find(self.timeline, *op)
            && let Some(staleness) = read.staleness
        {
            let versions = pluralize(staleness.versions, "version");
            return phrase![
                ". That is ",
                Phrase::trouble("STALE"),
                ": ",
                versions,
                " behind"
            ];
        }
        Phrase::default()
    }

    #[expect(clippy::too_many_lines, reason = "one arm for each kind of event")]
    fn category(self, fact: &Fact) -> Option<EventCategory> {
        let ledger = self.timeline.ledger();
        Some(match &fact.kind {
            Accepted { .. } => EventCategory::Write,
            Answered { op, outcome } => {
                let operation = EndedOperation::find(self.timeline, *op);
                match outcome {
                    // A write that is acknowledged at once needs no second line.
                    OperationOutcome::Written(_) => {
                        if operation.is_none_or(|operation| fact.position.time <= operation.began) {
                            return None;
                        }
                        EventCategory::Acknowledged
                    }
                    OperationOutcome::Waited { .. } => EventCategory::Acknowledged,
                    OperationOutcome::Found(_) => match operation {
                        Some(operation) if operation.staleness.is_some() => {
                            EventCategory::StaleRead
                        }
                        _ => EventCategory::Read,
                    },
                    _ => EventCategory::Failed,
                }
            }
            Stored {
                over: Some((_, CausalOrder::Concurrent | CausalOrder::Before)),
                ..
            }
            | Rejected { .. }
            | HintExpired { .. }
            | Purged { .. }
            | Discarded { .. } => EventCategory::WriteDiscarded,
            // The line of the write itself covers the coordinator's own copy.
            Stored { node, write, .. } => {
                // Without a leader, a coordinator may get its copy much later, such as by a repair.
                let is_leaderless = self.timeline.simulation().settings().leaderless().is_some();
                let is_own = ledger.find(*write).is_some_and(|record| {
                    let is_late = is_leaderless && record.accepted.time < fact.position.time;
                    record.coordinator == *node && !is_late
                });
                if is_own {
                    return None;
                }
                EventCategory::Stored
            }
            HeldBack { .. }
            | Redirected { .. }
            | Deferred { .. }
            | ReadRepeated { .. }
            | EventKind::AttemptFailed { .. }
            | EventKind::WriteRepeated { .. }
            | EventKind::ReadBack { .. }
            | EventKind::JobWaits { .. } => EventCategory::HeldBack,
            EventKind::ClientMessageDropped { .. } => EventCategory::MessageDropped,
            EventKind::ProgramFailed(_) => EventCategory::Failed,
            Dropped {
                kind, to, carries, ..
            } => {
                // Hide dropped gossip that carried nothing new. If the ledger has forgotten a
                // write, all replicas have it. A replica that keeps no copy of the key has no use for it.
                let record = carries.and_then(|write| ledger.find(write));
                let is_earlier = |since| since <= fact.position.time;
                let is_redundant = || {
                    record.is_none_or(|record| {
                        let simulation = self.timeline.simulation();
                        record.reflected(*to).is_some_and(is_earlier)
                            || !simulation.is_owner(*to, record.version.key)
                    })
                };
                if kind.is_gossip() && is_redundant() {
                    return None;
                }
                EventCategory::MessageDropped
            }
            PartitionStarted { .. } => EventCategory::Partition,
            PartitionHealed { .. } => EventCategory::Healed,
            EventKind::NodeFault { fault, .. } => {
                EventCategory::StatusChanged(fault.info().status_after)
            }
            CoordinatorActed { action, .. } => {
                // The line of the read itself names the replica that answered.
                if let CoordinatorAction::Relayed { .. } = action {
                    return None;
                }
                EventCategory::ExtraWork
            }
            HintStored { .. } | HintDelivered { .. } => EventCategory::Hinted,
            LivenessChanged {
                belief: Liveness::Up,
                ..
            } => EventCategory::StatusChanged(NodeStatus::Up),
            LivenessChanged {
                belief: Liveness::Down,
                ..
            } => EventCategory::StatusChanged(NodeStatus::Crashed),
            Replication { event, .. } => match event {
                ReplicationEvent::Resynced { .. }
                | ReplicationEvent::RegionResynced { .. }
                | ReplicationEvent::Saved { .. } => EventCategory::Stored,
                ReplicationEvent::Suspected { .. }
                | ReplicationEvent::AgreedDown { .. }
                | ReplicationEvent::TooStale { .. }
                | ReplicationEvent::NoCandidate { .. } => EventCategory::Failed,
                ReplicationEvent::Expired { .. } => EventCategory::WriteDiscarded,
                ReplicationEvent::Trusted { .. } => EventCategory::StatusChanged(NodeStatus::Up),
                _ => EventCategory::SettingChanged,
            },
            ConfigChanged(command) if matches!(**command, Command::AddKey(_)) => return None,
            SessionMoved { .. }
            | EventKind::Ordered { .. }
            | EventKind::DropOrdered { .. }
            | EventKind::ProgramPrinted { .. }
            | EventKind::ProgramStatusChanged { .. }
            | EventKind::MessageFault { .. }
            | EventKind::Membership { .. }
            | ConfigChanged(_) => EventCategory::SettingChanged,
            EventKind::Cache(event) => cache_category(&event.kind)?,
            Asked { .. } | Sent { .. } | Delivered { .. } | Queued { .. } => return None,
        })
    }

    /// Returns the replica at which an event happened, or the replica that gave an answer.
    fn location(self, event: &EventKind) -> Option<NodeId> {
        match event {
            Answered { op, .. } => EndedOperation::find(self.timeline, *op)?.source,
            _ => node_of(event),
        }
    }

    /// The value that a fact is about.
    fn shown_value(self, event: &EventKind) -> Option<String> {
        match event {
            Accepted { version, .. } => Some(version.value.to_string()),
            EventKind::Cache(event) => {
                Some(event.kind.value()?.versions().first()?.value.to_string())
            }
            Answered {
                outcome: OperationOutcome::Found(held),
                ..
            } => held
                .versions()
                .first()
                .map(|version| version.value.to_string()),
            Answered {
                outcome: OperationOutcome::Written(write),
                ..
            }
            | Answered {
                outcome: OperationOutcome::Waited { write, .. },
                ..
            }
            | Stored { write, .. }
            | HeldBack { write, .. }
            | Rejected { winner: write, .. }
            | HintStored { write, .. }
            | HintExpired { write, .. }
            | Discarded { write, .. }
            | Dropped {
                carries: Some(write),
                ..
            } => self.value(*write),
            _ => None,
        }
    }

    /// The value of a write as text, while the run remembers it.
    pub(crate) fn value(self, write: WriteId) -> Option<String> {
        Some(
            KnownWrite::find(self.timeline, write)?
                .version
                .value
                .to_string(),
        )
    }

    /// Returns the key press or script line that started the fact's operation, or that gave the
    /// command of its step.
    fn cause(self, fact: &Fact, op: Option<OperationId>) -> Option<Arc<str>> {
        let logged = match op {
            Some(op) => self.timeline.logged_op(op),
            None => self.timeline.logged_at(fact.position.step),
        };
        match &logged?.cause {
            CommandSource::Key(key) => Some(Arc::clone(key)),
            CommandSource::Script(UNKNOWN_LINE) => Some("script".into()),
            CommandSource::Script(line) => Some(format!("line {line}").into()),
            CommandSource::Program => None,
        }
    }
}

/// Returns the category of an event of the cache, or `None` if the lines of its operation cover it.
fn cache_category(event: &CacheEventKind) -> Option<EventCategory> {
    use CacheEventKind as Kind;
    Some(match event {
        Kind::Hit(_)
        | Kind::SharedLoad(_)
        | Kind::AskedStore { .. }
        | Kind::Loaded { .. }
        | Kind::Committed { .. } => return None,
        Kind::Miss { .. } | Kind::Bypassed(_) | Kind::GaveUp => EventCategory::ExtraWork,
        Kind::AwaitsLease | Kind::JoinedLoad => EventCategory::HeldBack,
        Kind::Stored { .. } | Kind::Restored(_) => EventCategory::Stored,
        Kind::Refused { .. } | Kind::Deleted { .. } | Kind::Expired(_) | Kind::Evicted(_) => {
            EventCategory::WriteDiscarded
        }
        Kind::Dropped { .. } | Kind::Unreachable { .. } => EventCategory::MessageDropped,
        Kind::Faulted { .. } | Kind::FailedOver | Kind::WentDown | Kind::CameBack { .. } => {
            EventCategory::SettingChanged
        }
    })
}

fn content_of(event: &EventKind) -> Option<&MessageContent> {
    match event {
        Sent { content, .. } | Delivered { content, .. } | Dropped { content, .. } => {
            content.as_deref()
        }
        _ => None,
    }
}

/// Returns the operation whose client takes part in the event, after its request.
pub fn operation_of(event: &EventKind) -> Option<OperationId> {
    match event {
        Answered { op, .. }
        | Accepted { op, .. }
        | Redirected { op, .. }
        | Deferred { op, .. }
        | EventKind::AttemptFailed { op, .. }
        | EventKind::WriteRepeated { op, .. }
        | EventKind::ReadBack { op, .. }
        | EventKind::ClientMessageDropped { op, .. }
        | ReadRepeated { op, .. } => Some(*op),
        // The cause of a fault is its own command, and not the operation that sent the message.
        EventKind::Cache(event) => match event.kind {
            CacheEventKind::Faulted { .. } | CacheEventKind::Dropped { .. } => None,
            _ => event.op,
        },
        _ => None,
    }
}

/// The replica at which the event happened. `None` for events of messages, clients and the whole cluster.
pub fn node_of(event: &EventKind) -> Option<NodeId> {
    match event {
        Accepted { node, .. }
        | CoordinatorActed { node, .. }
        | Stored { node, .. }
        | HeldBack { node, .. }
        | Rejected { node, .. }
        | Deferred { node, .. }
        | Discarded { node, .. }
        | Replication { node, .. }
        | Purged { node, .. }
        | EventKind::Membership { node, .. }
        | EventKind::ProgramStatusChanged { node, .. }
        | EventKind::NodeFault { node, .. }
        | Redirected { from: node, .. }
        | ReadRepeated { from: node, .. }
        | EventKind::WriteRepeated { to: node, .. }
        | HintStored { holder: node, .. }
        | HintDelivered { holder: node, .. }
        | HintExpired { holder: node, .. }
        | LivenessChanged { by: node, .. } => Some(*node),
        _ => None,
    }
}
