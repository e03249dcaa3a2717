//! The parts of a diagram. They say nothing about columns or colours.

use std::{borrow::Cow, collections::BTreeMap, sync::Arc};

use laggard_sim::{
    CacheId, ClientId, KeyId, NodeId, OperationId, RunPosition,
    data::{KeyState, Value},
    protocol::ReplicaRole,
};

use super::Selection;

/// Lifelines, and the events on them from the oldest to the newest.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Diagram {
    /// The lifelines from left to right.
    pub lifelines: Vec<Lifeline>,
    /// The keys that are shown, each with its name.
    pub keys: Vec<(KeyId, Arc<str>)>,
    /// The messages that are drawn.
    pub selection: Selection,
    /// The state above the first row.
    pub start: Arc<State>,
    /// The state below the last row. A message that is not drawn may have changed a detail since.
    pub end: Arc<State>,
    /// One row for each event.
    pub rows: Vec<Row>,
    /// The messages, in the order in which they were sent.
    pub arrows: Vec<Arrow>,
}

/// Whoever sends and receives messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Actor {
    /// A client.
    Client(ClientId),
    /// A cache.
    Cache(CacheId),
    /// A replica or an index, together with any monitor on its machine.
    Replica(NodeId),
    /// A process of a diagram that was typed, by its index.
    Process(usize),
}

/// The line of one actor.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lifeline {
    /// Whose line it is.
    pub actor: Actor,
    /// The name above it.
    pub name: String,
}

/// What the lifelines show at one moment.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct State {
    /// An actor that is missing here does not exist yet, or is a client that has not acted.
    pub actors: BTreeMap<Actor, ActorState>,
    /// The replicas that a wall separates from their right neighbour.
    pub walls: Vec<NodeId>,
}

/// What one lifeline shows.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct ActorState {
    /// What it holds of each shown key. A client holds nothing.
    pub contents: Vec<Content>,
    /// Whether it runs.
    pub presence: Presence,
    /// The role of a replica, unless all are equals.
    pub role: Option<ReplicaRole>,
    /// What a replica's program says about itself.
    pub status: Option<Arc<str>>,
    /// The requests for which a client waits, or the hints that a replica keeps.
    pub pending: usize,
}

/// Whether an actor takes part in the run.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Presence {
    /// It runs.
    #[default]
    Up,
    /// It has crashed or is frozen.
    Down,
    /// It has left the cluster, or is a cache that is switched off.
    Absent,
}

/// What an actor holds of a key, or what a message carries.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Content {
    /// The key.
    pub key: KeyId,
    /// One value, several siblings, or none if the key has no value. It is `None` for a cache without
    /// an entry, and for a replica that keeps no copy of the key.
    pub values: Option<Vec<Value>>,
}

/// One event.
#[derive(Debug, Clone, PartialEq)]
pub struct Row {
    /// A number that grows from row to row, and that a row keeps while the diagram grows.
    pub id: u64,
    /// The moment of the run.
    pub position: RunPosition,
    /// What the lifelines show from this row on.
    pub state: Arc<State>,
    /// What stands on or beside the lifelines.
    pub signs: Vec<(Actor, Sign)>,
    /// A change of the network.
    pub banner: Option<Banner>,
    /// The operation whose request this is.
    pub request: Option<OperationId>,
    /// The operation whose answer or verdict this is.
    pub outcome_of: Option<OperationId>,
    /// For a verdict, the earlier operation that it refers to.
    pub premise: Option<OperationId>,
}

/// The words for a change that belongs to no single lifeline.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Banner {
    /// A wall begins in this row.
    Wall,
    /// Links that no wall can show are cut.
    Cut(String),
    /// A partition or a cut has ended.
    Healed(String),
    /// Anything else, such as a gap in the diagram.
    Remark(String),
}

/// Something that stands on or beside a lifeline.
#[derive(Debug, Clone, PartialEq)]
pub enum Sign {
    /// A new value.
    Value(Content),
    /// A new role.
    Role(ReplicaRole),
    /// A recovery, a change of membership, or the new status of a user's program.
    Status(String),
    /// A fault, a failure or a verdict. It may be about a value, as in `red LOST`.
    Alarm(Option<Content>, &'static str),
    /// A remark in each of its lengths, the longest first.
    Note(Vec<String>),
    /// An event of a process, which is drawn as a dot.
    Event,
}

/// A message.
#[derive(Debug, Clone, PartialEq)]
pub struct Arrow {
    /// The sender.
    pub from: Actor,
    /// The receiver.
    pub to: Actor,
    /// What the message is.
    pub label: Label,
    /// What has become of it.
    pub fate: Fate,
    /// The row of its tail. A straight arrow has its tail in the row of its end.
    pub leaves: usize,
    /// The row of its end. For a message in flight this is the number of rows.
    pub enters: usize,
    /// The number of rows that precede the sending, or that have it.
    pub rows_until_sent: usize,
}

/// The kind of a message, and the value that it carries.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Label {
    /// The kind in each of its lengths, the longest first. An answer that is only a value has none.
    pub kinds: Vec<Cow<'static, str>>,
    /// The value.
    pub content: Option<Content>,
    /// The key of a request that has no value.
    pub key: Option<KeyId>,
    /// True for an ordinary copy of a write, whose kind may be left out if only its value has room.
    pub is_plain_copy: bool,
}

/// What has become of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fate {
    /// It is in flight.
    InFlight,
    /// The user or a script holds it back.
    Held,
    /// It has reached its receiver.
    Arrived,
    /// A partition has dropped it.
    Blocked,
    /// It was lost in another way, or has found its receiver down.
    Lost,
}

impl Actor {
    /// Returns true for a client.
    pub fn is_client(self) -> bool {
        matches!(self, Self::Client(_))
    }

    /// Returns true for a replica or a cache.
    pub fn holds_values(self) -> bool {
        matches!(self, Self::Cache(_) | Self::Replica(_))
    }
}

impl Content {
    /// Returns the values that readers of `held` get.
    pub fn of(key: KeyId, held: &KeyState) -> Self {
        let values = held.versions().iter().map(|version| version.value.clone());
        Self {
            key,
            values: Some(values.collect()),
        }
    }

    pub(super) fn single(key: KeyId, value: Value) -> Self {
        Self {
            key,
            values: Some(vec![value]),
        }
    }
}

impl Label {
    pub(super) fn new(kind: &'static str, content: Option<Content>) -> Self {
        Self {
            kinds: vec![kind.into()],
            content,
            ..Self::default()
        }
    }

    /// Returns the label of an answer that consists of a value.
    pub(super) fn value(content: Content) -> Self {
        Self {
            content: Some(content),
            ..Self::default()
        }
    }
}

impl Sign {
    pub(super) fn note(text: impl Into<String>) -> Self {
        Self::Note(vec![text.into()])
    }
}

impl Fate {
    /// Returns true while the message has not ended.
    pub fn is_open(self) -> bool {
        matches!(self, Self::InFlight | Self::Held)
    }
}

impl Diagram {
    /// Returns the state just above `row`, which may be the number of rows.
    pub fn state_before(&self, row: usize) -> &State {
        row.checked_sub(1)
            .map_or(&self.start, |above| &self.rows[above].state)
    }

    /// Returns the number of rows that have happened at `position`.
    pub fn rows_until(&self, position: RunPosition) -> usize {
        self.rows
            .partition_point(|row| row.position.step <= position.step)
    }
}
