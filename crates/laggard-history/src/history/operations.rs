//! Operations and their outcomes.

use std::fmt;

use strum::{IntoStaticStr, VariantArray};

use super::term::HistoryValue;

/// The type of the objects in a history. It decides what an operation may return.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub enum ObjectModel {
    /// read, write
    Register,
    /// read, write, cas [old new]
    CasRegister,
    /// Strings by key: get, put, append
    Kv,
    /// add, remove, and read of all members
    Set,
    /// add of a whole number, and read of the sum
    Counter,
}

impl ObjectModel {
    /// Returns the name that `--model` takes.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// The value of every object at the beginning of a history.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum InitialState {
    /// Every object begins with this value.
    Known(HistoryValue),
    /// Each object begins with a value of its own, which nobody recorded.
    Any,
}

/// How an operation ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum HistoryOutcome {
    /// It succeeded.
    Ok,
    /// It did not happen.
    Fail,
    /// It may have happened at any time since its invocation, or never.
    Unknown,
}

/// The lines of an operation in its file, counted from 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct SourceLines {
    /// The line of the invocation.
    pub invoked: usize,
    /// The line of the return, if that is a separate event.
    pub returned: Option<usize>,
}

/// An operation as it was recorded, before a model interprets it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordedOperation {
    /// The client process that performed it.
    pub process: String,
    /// Its name, such as `read`, `write` or `cas`.
    pub function: String,
    /// Its key. `None` if the history has one object, or keys inside its values.
    pub key: Option<HistoryValue>,
    /// The value of its invocation.
    pub argument: HistoryValue,
    /// The value that it returned, or `Nil`.
    pub result: HistoryValue,
    /// How it ended.
    pub outcome: HistoryOutcome,
    /// The time of its invocation, in any unit, because only the order matters.
    pub invoked: u64,
    /// `None`: the operation never returned.
    pub returned: Option<u64>,
    /// Where it stands in its file.
    pub lines: SourceLines,
}

impl RecordedOperation {
    pub(crate) fn is_read(&self) -> bool {
        is_read(&self.function)
    }
}

/// Returns true if `function` is the name of a read in some model.
pub(crate) fn is_read(function: &str) -> bool {
    matches!(function, "read" | "get")
}

/// An operation on one object, with its argument or its result.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ObjectAction<V = HistoryValue> {
    /// A read that returned this value.
    Read(V),
    /// A write of this value.
    Write(V),
    /// Replaces the first value by the second.
    Cas(V, V),
    /// Appends this string to the value.
    Append(V),
    /// Adds a member to a set, or an amount to a counter.
    Add(V),
    /// Removes a member from a set.
    Remove(V),
}

/// One operation that may have taken effect.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Operation {
    /// The client process that performed it.
    pub process: String,
    /// Its name in the recorded history.
    pub function: String,
    /// What it did.
    pub action: ObjectAction,
    /// The time of its invocation.
    pub invoked: u64,
    /// `None`: the outcome is unknown.
    pub returned: Option<u64>,
    /// Where it stands in its file.
    pub lines: SourceLines,
}

/// The operations on one object, in the order of their invocations.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ObjectHistory {
    /// `None` where the history has one object without a name.
    pub key: Option<HistoryValue>,
    /// The operations that may have taken effect.
    pub operations: Vec<Operation>,
}

/// Operations sorted by object.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct History {
    /// The type of the objects.
    pub model: ObjectModel,
    /// The value that the objects begin with.
    pub initial: InitialState,
    /// The objects, in the order in which the history first names them.
    pub objects: Vec<ObjectHistory>,
    /// The operations that constrain no order: those that failed, and reads that never returned.
    pub uninformative: Vec<RecordedOperation>,
    /// How many operations had each outcome.
    pub counts: OutcomeCounts,
}

/// How many operations were recorded, by outcome.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct OutcomeCounts {
    /// Operations that succeeded.
    pub ok: usize,
    /// Operations that certainly did not happen.
    pub failed: usize,
    /// Operations that may or may not have happened.
    pub unknown: usize,
}

impl ObjectModel {
    /// The value of an object at the beginning, unless the user gives another.
    pub fn initial(self) -> HistoryValue {
        match self {
            Self::Register | Self::CasRegister => HistoryValue::Nil,
            Self::Kv => HistoryValue::Text(String::new()),
            Self::Set => HistoryValue::Set(Vec::new()),
            Self::Counter => HistoryValue::Integer(0),
        }
    }

    /// The names of its operations.
    pub fn functions(self) -> &'static [&'static str] {
        match self {
            Self::Register => &["read", "write"],
            Self::CasRegister => &["read", "write", "cas"],
            Self::Kv => &["get", "put", "append"],
            Self::Set => &["read", "add", "remove"],
            Self::Counter => &["read", "add"],
        }
    }
}

/// `line 3`, or `lines 3-4`.
impl fmt::Display for SourceLines {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(
            &match self.returned.filter(|returned| *returned != self.invoked) {
                Some(returned) => format!("lines {}-{returned}", self.invoked),
                None => format!("line {}", self.invoked),
            },
        )
    }
}

impl InitialState {
    /// Returns the initial value, unless it is unknown.
    pub const fn known(&self) -> Option<&HistoryValue> {
        match self {
            Self::Known(value) => Some(value),
            Self::Any => None,
        }
    }
}

impl From<HistoryValue> for InitialState {
    fn from(value: HistoryValue) -> Self {
        Self::Known(value)
    }
}

impl<V> ObjectAction<V> {
    /// The same action with other values.
    pub(crate) fn map<'a, W>(&'a self, mut convert: impl FnMut(&'a V) -> W) -> ObjectAction<W> {
        match self {
            Self::Read(value) => ObjectAction::Read(convert(value)),
            Self::Write(value) => ObjectAction::Write(convert(value)),
            Self::Cas(from, to) => ObjectAction::Cas(convert(from), convert(to)),
            Self::Append(tail) => ObjectAction::Append(convert(tail)),
            Self::Add(value) => ObjectAction::Add(convert(value)),
            Self::Remove(value) => ObjectAction::Remove(convert(value)),
        }
    }

    pub(crate) fn as_ref(&self) -> ObjectAction<&V> {
        self.map(|value| value)
    }

    /// Returns true for [`Self::Read`].
    pub fn is_read(&self) -> bool {
        matches!(self, Self::Read(_))
    }

    /// The value that a register had when this action took effect.
    pub(crate) fn observed_value(self) -> Option<V> {
        match self {
            Self::Read(value) | Self::Cas(value, _) => Some(value),
            _ => None,
        }
    }

    /// The value that the action leaves in a register.
    pub(crate) fn written_value(self) -> Option<V> {
        match self {
            Self::Write(value) | Self::Cas(_, value) => Some(value),
            _ => None,
        }
    }
}

/// The value that the action read or wrote. A compare-and-set has the expected and the new one: `1 2`.
impl fmt::Display for ObjectAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        use ObjectAction::{Add, Append, Cas, Read, Remove, Write};
        match self {
            Append(HistoryValue::Text(text)) => write!(f, "{text:?}"),
            Read(value) | Write(value) | Append(value) | Add(value) | Remove(value) => {
                write!(f, "{value}")
            }
            Cas(from, to) => write!(f, "{from} {to}"),
        }
    }
}

impl Operation {
    /// The operation in the words of the history: `write 3`, `get "tea"`, `cas 1 2`.
    pub fn to_text(&self) -> String {
        self.text_with_verb(&self.function)
    }

    /// Describes the operation with a past participle: `written 3`, `got "tea"`.
    pub(crate) fn to_past_text(&self) -> String {
        self.text_with_verb(match &*self.function {
            "write" => "written",
            "get" => "got",
            "append" => "appended",
            "add" => "added",
            "remove" => "removed",
            "cas" => "done cas",
            other => other,
        })
    }

    fn text_with_verb(&self, verb: &str) -> String {
        let unknown = if self.returned.is_none() {
            " (outcome unknown)"
        } else {
            ""
        };
        format!("{verb} {}{unknown}", self.action)
    }
}

/// Whether an event of a history begins an operation or ends it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    /// The operation begins.
    Invoke,
    /// The operation ends with this outcome.
    Return(HistoryOutcome),
}
