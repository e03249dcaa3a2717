//! A likely slip in the text of a history, and the words in which the author is asked about it.

use std::fmt;

/// A part of the text that may mean something else than it says.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Slip {
    /// The name `typed` may be another spelling of the earlier name `meant`.
    Name {
        part: Part,
        typed: String,
        meant: String,
    },
    /// A read of `key` returns `value`, and the text does not show whether the key begins with that.
    Initial { key: String, value: String },
    /// The rows in each of these groups of indexes name no process, so they may belong to one.
    OneProcess(Vec<Vec<usize>>),
}

/// What a name stands for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Part {
    Process,
    Key,
    Value,
}

impl Slip {
    /// Returns the other reading, as words that can follow "if".
    pub(super) fn condition(&self) -> String {
        match self {
            Self::Name { typed, meant, .. } => format!("`{typed}` means `{meant}`"),
            Self::Initial { key, value } => format!("`{key}` begins as {value}"),
            Self::OneProcess(groups) if groups.len() > 1 => {
                "rows with the same subscript are one process".to_owned()
            }
            Self::OneProcess(_) => "the rows without a name are one process".to_owned(),
        }
    }

    /// Says how to write each of the two readings.
    pub(super) fn advice(&self) -> String {
        match self {
            Self::Name { typed, meant, .. } => format!(
                "if they are the same, write `{meant}` for every `{typed}`\n\
                if they differ, give one of them a name that looks different"
            ),
            Self::Initial { key, value } => {
                format!("add the row `initial: {key}={value}` if it does, or `initial: {key}=NIL` if not")
            }
            Self::OneProcess(_) => {
                "begin each row with the label of its process, such as `P1:` or `P2:`\n\
                rows with the same label are one process, and a table needs the column Process for this"
                    .to_owned()
            }
        }
    }
}

/// Writes the question for the author.
impl fmt::Display for Slip {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Name { part, typed, meant } => {
                let noun = match part {
                    Part::Process => "process",
                    Part::Key => "key",
                    Part::Value => "value",
                };
                write!(out, "are `{meant}` and `{typed}` the same {noun}?")?;
                if typed.is_ascii() != meant.is_ascii() {
                    out.write_str(" (their letters are from different alphabets)")?;
                }
                Ok(())
            }
            Self::Initial { key, value } => write!(out, "does `{key}` begin as {value}?"),
            Self::OneProcess(_) => {
                out.write_str("do this row and an earlier one belong to the same process?")
            }
        }
    }
}
