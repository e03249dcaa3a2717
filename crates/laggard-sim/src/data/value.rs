//! The values that keys hold.

use std::{cmp::Ordering, fmt, sync::Arc};

use serde::{Deserialize, Serialize};

use crate::base::SharedSet;

/// A value as a client wrote or reads it. A delete writes a tombstone.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Value {
    /// A whole number.
    Number(i64),
    /// A text.
    Text(Arc<str>),
    /// A set.
    Set(SharedSet<Self>),
    /// A client's update of a counter or a set. This value only describes the update, and no read
    /// returns it.
    Update(Arc<CrdtUpdate>),
    /// The mark that a delete leaves.
    Tombstone,
}

/// An update of a counter (increment, decrement) or a set (add, remove).
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum CrdtUpdate {
    /// Adds an amount to a counter.
    Increment(u32),
    /// Subtracts an amount from a counter.
    Decrement(u32),
    /// Adds an element to a set.
    Add(Value),
    /// Removes an element from a set.
    Remove(Value),
}

impl Value {
    /// Returns a text value.
    pub fn text(text: &str) -> Self {
        Self::Text(text.into())
    }

    /// Returns the set of `elements`, which may come in any order.
    pub fn set(elements: impl IntoIterator<Item = Self>) -> Self {
        Self::Set(elements.into_iter().collect())
    }

    /// Reads a person's input. It is a number only if that number prints as the same text, so `007`
    /// and `+49` stay as they are.
    pub fn parse(text: &str) -> Self {
        match text.parse::<i64>() {
            Ok(number) if number.to_string() == text => Self::Number(number),
            _ => Self::text(text),
        }
    }

    /// Returns the value as a sentence quotes it: `"jam"`, but `12`. A long value is shortened.
    pub fn literal(&self) -> String {
        const MAX_WIDTH: usize = 120;
        let text = laggard_support::text::clip(&self.to_string(), MAX_WIDTH, "…");
        // A JSON document has quotation marks of its own.
        if matches!(self, Self::Text(_)) && !text.starts_with('{') {
            format!("\"{text}\"")
        } else {
            text
        }
    }

    /// Returns true for the mark of a delete.
    pub fn is_tombstone(&self) -> bool {
        matches!(self, Self::Tombstone)
    }

    /// Returns the elements of a set, nothing for a tombstone, else the value itself.
    pub fn elements(&self) -> impl DoubleEndedIterator<Item = &Self> + Clone {
        let (set, single) = match self {
            Self::Set(elements) => (Some(elements), None),
            Self::Tombstone => (None, None),
            Self::Number(_) | Self::Text(_) | Self::Update(_) => (None, Some(self)),
        };
        set.into_iter().flat_map(SharedSet::iter).chain(single)
    }

    /// Returns the order of values with equal stamps: a tombstone beats every live value, then the
    /// larger value wins by its unsigned bytes (`docs/cassandra.md#equal-timestamps`), so -1
    /// beats 1. Any text beats any number: if both were compared as text, 9 < 10 < "1a" < 9
    /// would be a cycle. Counters and sets merge instead.
    pub(crate) fn tie_break(&self, other: &Self) -> Ordering {
        match (self, other) {
            (Self::Number(a), Self::Number(b)) => a.cast_unsigned().cmp(&b.cast_unsigned()),
            _ => self.cmp(other),
        }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Text(text) => f.write_str(text),
            Self::Number(number) => write!(f, "{number}"),
            Self::Set(elements) => {
                let elements: Vec<String> = elements.iter().map(Self::to_string).collect();
                write!(f, "{{{}}}", elements.join(", "))
            }
            Self::Update(update) => write!(f, "{update}"),
            Self::Tombstone => f.write_str("(deleted)"),
        }
    }
}
