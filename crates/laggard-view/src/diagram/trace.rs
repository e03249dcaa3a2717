//! The events and the messages that the recorder has noted, before they are put into rows.

use std::{collections::BTreeMap, sync::Arc};

use laggard_sim::{ClientId, NodeId, OperationId};

use super::model::{Actor, Fate, Label, Operation, Row, State};

/// An event, before it is known whether it gets a row of its own.
#[derive(Debug, Clone)]
pub(super) struct Event {
    pub(super) kind: EventRole,
    pub(super) row: Row,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum EventRole {
    /// A message leaves. It has the id of this event.
    Send,
    /// The message with this id arrives or is lost.
    End(u64),
    /// Something happens without a message.
    Mark,
}

/// A message that is drawn.
#[derive(Debug, Clone)]
pub(super) struct Message {
    pub(super) from: Actor,
    pub(super) to: Actor,
    pub(super) label: Label,
    pub(super) fate: Fate,
    /// The id of the event that ends it.
    pub(super) end: Option<u64>,
}

/// What is drawn, by the ids of the events.
#[derive(Debug, Default)]
pub(super) struct Trace {
    pub(super) start: Arc<State>,
    pub(super) events: BTreeMap<u64, Event>,
    pub(super) messages: BTreeMap<u64, Message>,
    pub(super) operations: BTreeMap<OperationId, Arc<Operation>>,
    /// The replica beside which each client has last stood during a partition.
    pub(super) places: BTreeMap<ClientId, NodeId>,
}
