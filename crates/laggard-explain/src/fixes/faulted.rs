//! The messages that commands have interfered with, described so that two runs can be compared.

use laggard_run::Timeline;
use laggard_sim::{
    EventKind,
    action::MessageFault,
    cache::{CacheEventKind, CacheMessageKind},
    net::ClientMessage,
};

use super::problem::number_of;

/// A message that a command has dropped, delayed or held.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FaultedMessage {
    /// Any message of this kind from or to the cache.
    Cache(CacheMessageKind),
    /// The request or the answer of an operation.
    Client {
        message: ClientMessage,
        /// The number of the operation, or `None` for any operation of the workload.
        number: Option<usize>,
    },
}

impl FaultedMessage {
    /// Returns the message that a command has interfered with in `event`, if there is one.
    pub(super) fn of(event: &EventKind, run: &Timeline) -> Option<Self> {
        match *event {
            EventKind::Cache(ref event) => cache_message(&event.kind).map(Self::Cache),
            EventKind::ClientMessageDropped {
                op,
                message,
                partition: None,
                ..
            } => Some(Self::Client {
                message,
                number: number_of(run, op),
            }),
            _ => None,
        }
    }
}

fn cache_message(event: &CacheEventKind) -> Option<CacheMessageKind> {
    match *event {
        CacheEventKind::Faulted { message, fault } if fault != MessageFault::Deliver => {
            Some(message)
        }
        CacheEventKind::Dropped {
            message,
            client_left: false,
        } => Some(message),
        _ => None,
    }
}
