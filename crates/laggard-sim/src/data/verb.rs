//! The words for what a client does with a key. Sentences and labels take their verb from here.

use std::fmt;

use super::value::{CrdtUpdate, Value};

/// The forms of the verb for an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Verb {
    /// The form that presets and exports use too: `delete`.
    pub base: &'static str,
    /// The third person of the present tense: `deletes`.
    pub present: &'static str,
    /// The past tense: `deleted`.
    pub past: &'static str,
    /// The noun: `deletion`.
    pub noun: &'static str,
}

impl Verb {
    /// The verb for a read.
    pub const READ: Self = Self::new("read", "reads", "read", "read");
    /// The verb for the write of a value.
    pub const WRITE: Self = Self::new("write", "writes", "wrote", "write");
    /// The verb for the write of a tombstone.
    pub const DELETE: Self = Self::new("delete", "deletes", "deleted", "deletion");

    const fn new(
        base: &'static str,
        present: &'static str,
        past: &'static str,
        noun: &'static str,
    ) -> Self {
        Self {
            base,
            present,
            past,
            noun,
        }
    }

    /// Returns the verb for the operation that writes `value`.
    pub fn for_writing(value: &Value) -> Self {
        match value {
            Value::Number(_) | Value::Text(_) | Value::Set(_) => Self::WRITE,
            Value::Tombstone => Self::DELETE,
            Value::Update(update) => update.words().verb,
        }
    }
}

/// The parts of every text about an update.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UpdateWords<'a> {
    /// The verb.
    pub verb: Verb,
    /// What the update adds or takes away.
    pub operand: Operand<'a>,
    /// The word between the operand and the key.
    preposition: &'static str,
    /// Stands for the verb in a narrow place.
    sign: char,
}

/// What an update adds or takes away.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Operand<'a> {
    /// The amount by which a counter changes.
    Amount(u32),
    /// An element of a set.
    Element(&'a Value),
}

impl CrdtUpdate {
    /// Returns the words for this update.
    pub fn words(&self) -> UpdateWords<'_> {
        match self {
            Self::Increment(amount) => UpdateWords {
                verb: Verb::new("increment", "increments", "incremented", "increment"),
                operand: Operand::Amount(*amount),
                preposition: "by",
                sign: '+',
            },
            Self::Decrement(amount) => UpdateWords {
                verb: Verb::new("decrement", "decrements", "decremented", "decrement"),
                operand: Operand::Amount(*amount),
                preposition: "by",
                sign: '-',
            },
            Self::Add(element) => UpdateWords {
                verb: Verb::new("add", "adds", "added", "addition"),
                operand: Operand::Element(element),
                preposition: "to",
                sign: '+',
            },
            Self::Remove(element) => UpdateWords {
                verb: Verb::new("remove", "removes", "removed", "removal"),
                operand: Operand::Element(element),
                preposition: "from",
                sign: '-',
            },
        }
    }
}

impl UpdateWords<'_> {
    /// Returns what follows the verb in a sentence: `likes by 1` or `"jam" to cart`.
    pub fn object(&self, key: &str) -> String {
        let preposition = self.preposition;
        match self.operand {
            Operand::Amount(amount) => format!("{key} {preposition} {amount}"),
            Operand::Element(element) => format!("{} {preposition} {key}", element.literal()),
        }
    }

    /// Returns what follows the verb in a label that does not name the key: `by 1` or `jam`.
    pub fn short_object(&self) -> String {
        match self.operand {
            Operand::Amount(amount) => format!("{} {amount}", self.preposition),
            Operand::Element(element) => element.to_string(),
        }
    }

    /// Returns the update for a place that has no room for the verb: `+1` or `+ jam`.
    pub fn signed(&self) -> String {
        match self.operand {
            Operand::Amount(amount) => format!("{}{amount}", self.sign),
            Operand::Element(element) => format!("{} {element}", self.sign),
        }
    }
}

impl fmt::Display for CrdtUpdate {
    /// Writes `+1` or `add jam`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words = self.words();
        match words.operand {
            Operand::Amount(_) => f.write_str(&words.signed()),
            Operand::Element(element) => write!(f, "{} {element}", words.verb.base),
        }
    }
}
