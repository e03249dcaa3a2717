//! The ways in which a program can fail. After the first failure, a run calls its program no more.

use std::{collections::BTreeMap, fmt, sync::Arc};

use thiserror::Error;

use super::{CallError, SourceLocation};
use crate::base::NodeId;

/// The first failure of the program in a run. It is displayed as `replica.py:19 in on_message:
/// KeyError: 'x'`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProgramFailure {
    /// The replica at which the program has failed.
    pub node: NodeId,
    /// The name of the program.
    pub program: Arc<str>,
    /// The method that is at fault, such as `on_tick`, or `None` if no single call is at fault.
    pub handler: Option<&'static str>,
    /// What went wrong.
    pub cause: FailureCause,
}

/// What went wrong in a call. Values are given without their marks.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum FailureCause {
    /// The code has thrown an exception or did not end, or its process has died.
    #[error("{}", .0.text)]
    Reported(CallError),
    /// One call has sent too many messages.
    #[error("it sent {count} messages in one call, but at most {limit} are allowed")]
    TooManyMessages {
        /// The number of messages.
        count: usize,
        /// The line that has sent most of them.
        at: Option<SourceLocation>,
        /// The limit.
        limit: usize,
    },
    /// Too many messages are in flight.
    #[error(
        "more than {limit} messages are in flight. Does each message cause new ones, even if it \
         brings nothing new?"
    )]
    Flood {
        /// The line that has sent most of them.
        at: Option<SourceLocation>,
        /// The limit.
        limit: usize,
    },
    /// A replica does not stop sending messages to itself.
    #[error("it sent itself more than {limit} messages in a row. To try again later, use on_tick.")]
    EndlessEcho {
        /// The limit.
        limit: usize,
        /// The line that has sent the last one.
        at: Option<SourceLocation>,
    },
    /// A replica has used up the calls and bytes that the run allows so far.
    #[error(
        "it needs far too many calls for a run of this length. Does each message cause a new \
         one, even if it brings nothing new?"
    )]
    TooMuchWork {
        /// The line that has sent most of the messages in flight.
        at: Option<SourceLocation>,
    },
    /// The state or a message is too large.
    #[error("{what} has grown beyond {} kB. Does it keep every copy of a write?", limit / 1000)]
    TooLarge {
        /// `the replica's data` or `a message`.
        what: &'static str,
        /// The limit, in bytes.
        limit: usize,
    },
    /// A message has a receiver that is no peer.
    #[error("it sent a message to `{0}`, which is not one of its peers")]
    UnknownPeer(String),
    /// A shown or answered value is not a value that a client has written to that key.
    #[error(
        "it {outlet} {value} for {key}, but no client wrote that. Give only the client's value, \
         unchanged."
    )]
    InventedValue {
        /// How the value has left the program.
        outlet: ValueOutlet,
        /// The key.
        key: Arc<str>,
        /// The value.
        value: String,
    },
    /// A shown or answered value comes from outside the replica's state, or its mark was hidden.
    #[error(
        "it {outlet} {value} for {key}, but laggard cannot trace that value. Keep values in self, \
         not in a global, and do not compress or encode them."
    )]
    SharedValue {
        /// How the value has left the program.
        outlet: ValueOutlet,
        /// The key.
        key: Arc<str>,
        /// The value.
        value: String,
    },
    /// The same call has given two different results.
    #[error(
        "the same call gave two different results{}. Keep all data in self, and use nothing from \
         outside, such as a file.",
        attribute.as_ref().map_or_default(|name| format!(" for {name}"))
    )]
    Irregular {
        /// The part of the state that differs, if that is known.
        attribute: Option<String>,
    },
}

/// The ways in which a value leaves a program. Each is displayed as a verb.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::Display)]
pub enum ValueOutlet {
    /// The method `shows` has returned it.
    #[strum(to_string = "returned")]
    Shows,
    /// It is the answer to a read.
    #[strum(to_string = "replied with")]
    Reply,
}

impl FailureCause {
    /// Returns the method that is at fault in a call of `handler`. Every call ends with `shows`.
    pub(super) fn method(&self, handler: &'static str) -> &'static str {
        match self {
            Self::InventedValue { outlet, .. } | Self::SharedValue { outlet, .. }
                if *outlet == ValueOutlet::Shows =>
            {
                "shows"
            }
            _ => handler,
        }
    }
}

/// Returns the line that occurs most often.
pub(super) fn most_frequent_line(
    lines: impl IntoIterator<Item = Option<u32>>,
) -> Option<SourceLocation> {
    let mut counts: BTreeMap<Option<u32>, usize> = BTreeMap::new();
    for line in lines {
        *counts.entry(line).or_default() += 1;
    }
    let (line, _) = counts.into_iter().max_by_key(|(_, count)| *count)?;
    Some(SourceLocation {
        line: line?,
        ..SourceLocation::default()
    })
}

impl ProgramFailure {
    /// Returns true if a limit in wall time or the machine has stopped the call. The run then says
    /// nothing about the program.
    pub fn is_inconclusive(&self) -> bool {
        matches!(&self.cause, FailureCause::Reported(error) if error.is_inconclusive)
    }

    /// Returns the line at which the program has failed, if that is known.
    pub fn location(&self) -> Option<&SourceLocation> {
        match &self.cause {
            FailureCause::Reported(CallError { at, .. })
            | FailureCause::TooManyMessages { at, .. }
            | FailureCause::Flood { at, .. }
            | FailureCause::EndlessEcho { at, .. }
            | FailureCause::TooMuchWork { at } => at.as_ref(),
            FailureCause::TooLarge { .. }
            | FailureCause::UnknownPeer(_)
            | FailureCause::InventedValue { .. }
            | FailureCause::SharedValue { .. }
            | FailureCause::Irregular { .. } => None,
        }
    }

    /// Returns where the program has failed, as in `replica.py:19 in on_message`.
    pub fn place(&self) -> String {
        let program = &self.program;
        match (self.location(), self.handler) {
            (None, None) => program.to_string(),
            (None, Some(handler)) => format!("{program} in {handler}"),
            (Some(at), _) if at.function.is_empty() => format!("{program}:{}", at.line),
            (Some(at), _) => format!("{program}:{} in {}", at.line, at.function),
        }
    }
}

impl fmt::Display for ProgramFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.place(), self.cause)
    }
}
