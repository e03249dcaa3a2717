//! The ways in which a program can fail. After the first failure, a run calls its program no more.

use std::{fmt, sync::Arc};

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
    /// The handler that was called, such as `on_tick`, or `None` if no single call is at fault.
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
        /// The limit.
        limit: usize,
    },
    /// Too many messages are in flight.
    #[error(
        "more than {limit} messages are in flight. Does each message cause new ones, even if it \
         brings nothing new?"
    )]
    Flood {
        /// The limit.
        limit: usize,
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
    #[error("it returned {value} for {key}, but no client wrote that. Return the value unchanged.")]
    InventedValue {
        /// The key.
        key: Arc<str>,
        /// The value.
        value: String,
    },
    /// A shown or answered value comes from outside the replica's state.
    #[error(
        "it returned {value} for {key}, but does not keep that value in self. Replicas cannot \
         share a global or a class attribute, so create all data in __init__."
    )]
    SharedValue {
        /// The key.
        key: Arc<str>,
        /// The value.
        value: String,
    },
    /// The same call has given two different results.
    #[error(
        "the same call gave two different results. Keep all data in self, and take the time from \
         node.now()."
    )]
    Irregular,
}

impl ProgramFailure {
    /// Returns the line at which the program has failed, if that is known.
    pub fn location(&self) -> Option<&SourceLocation> {
        if let FailureCause::Reported(error) = &self.cause {
            error.at.as_ref()
        } else {
            None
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
