//! Commands to a running cluster. The log keeps them with their position. Each states an absolute value, never a
//! difference, so that replaying a log cannot drift.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{
    AdminOrder, ClientChange, ClientSpec, ConsistencyLevel, NodeFault, OperationKind,
    PromotionMethod, ReplicaWait, SettingChange,
};
use crate::{
    base::{ClientId, KeyId, MessageId, NodeId, PartitionId, SimDuration, WriteId},
    data::{CrdtUpdate, Timestamp, Value, ValueKind, VersionVector},
    net::{LinkChange, LinkSelector, PartitionShape},
};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Command {
    /// A client reads or writes.
    Submit(ClientOperation),
    /// Gives a new key its id: the next one.
    AddKey(Arc<str>),
    /// Stops messages between replicas.
    Partition {
        name: Option<Arc<str>>,
        shape: PartitionShape,
    },
    /// Undoes that.
    Heal(HealTarget),
    /// Crashes, freezes or restarts a replica, for example.
    Fault(NodeFault, NodeId),
    /// Sets how far a replica's clock is ahead (nanoseconds; negative: behind).
    Skew { node: NodeId, offset: i64 },
    /// Changes what links do.
    SetLink {
        scope: LinkSelector,
        change: LinkChange,
    },
    /// Changes a setting of the whole cluster.
    Set(SettingChange),
    /// Adds a client, with the next id.
    Join(ClientSpec),
    /// Removes a client. Its name is free again; a new client of that name gets a new id.
    Leave(ClientId),
    /// Changes the session rules of a client.
    SetClient {
        client: ClientId,
        change: ClientChange,
    },
    /// An administrator makes a replica the primary of its set.
    Promote(NodeId, PromotionMethod),
    /// Starts or stops the workload.
    Workload(WorkloadSwitch),
    /// One replica, or each, now exchanges all it holds with every other, both ways.
    Repair(Option<NodeId>),
    /// Delivers, drops, duplicates, delays or holds one message in flight.
    Message { id: MessageId, fault: MessageFault },
    /// An administrator acts on a SQL server.
    Admin(NodeId, AdminOrder),
}

impl Command {
    /// What kind of command it is, in a word or two.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Submit(ask) => match &ask.action {
                KeyOperation::Read => "read",
                KeyOperation::Write { .. } => "write",
                KeyOperation::Update(update) => update.verb(),
            },
            Self::AddKey(_) => "new key",
            Self::Partition { .. } => "partition",
            Self::Heal(_) => "heal",
            Self::Fault(fault, _) => fault.info().name,
            Self::Repair(_) => "repair",
            Self::Message { .. } => "message fault",
            Self::Skew { .. } => "clock skew",
            Self::SetLink { .. } => "link setting",
            Self::Set(_) => "setting",
            Self::Join(_) => "join",
            Self::Leave(_) => "leave",
            Self::SetClient { .. } => "client rules",
            Self::Promote(..) => "promote",
            Self::Workload(_) => "workload",
            Self::Admin(_, order) => order.task.name(),
        }
    }
}

/// A fault of one message in flight. Replication connections refuse all faults, other connections duplicates, and ordered
/// links those that would let a message overtake another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum MessageFault {
    /// It arrives now, if no partition stops it.
    Deliver,
    /// It is lost, now.
    Drop,
    /// A copy arrives when it does, or would have if it were not held.
    Duplicate,
    /// It arrives later by this much; a held message counts from now.
    Delay(SimDuration),
    /// It stays in flight until the user delivers, delays or drops it.
    Hold,
}

/// One operation of a client.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientOperation {
    pub client: ClientId,
    /// The replica that coordinates; `None`: the one the client is attached to.
    pub node: Option<NodeId>,
    pub key: KeyId,
    pub action: KeyOperation,
    /// `None`: the client's level, else the cluster's.
    pub level: Option<ConsistencyLevel>,
    /// Where a primary takes the writes: how many replicas the client waits for once it has.
    pub wait: Option<ReplicaWait>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum KeyOperation {
    /// Asks for the value.
    Read,
    /// Writing a tombstone deletes.
    Write {
        value: Value,
        context: CausalContext,
        stamp: Option<Timestamp>,
    },
    /// To a counter or a set.
    Update(CrdtUpdate),
}

impl KeyOperation {
    /// A write on top of what its client has read, which its coordinator stamps.
    pub fn write(value: Value) -> Self {
        Self::Write {
            value,
            context: CausalContext::Last,
            stamp: None,
        }
    }

    pub fn kind(&self) -> OperationKind {
        match self {
            Self::Read => OperationKind::Read,
            Self::Write { .. } | Self::Update(_) => OperationKind::Write,
        }
    }

    /// Parses user input: a value to write; `+2` or `-2` for a counter; `pen` to add it to a set, `-pen` to remove it.
    pub fn parse(kind: ValueKind, text: &str) -> Result<Self, &'static str> {
        let (less, rest) = text
            .strip_prefix('-')
            .map_or((false, text), |rest| (true, rest));
        let update = match kind {
            ValueKind::Value | ValueKind::Register(_) => {
                return Ok(Self::write(Value::parse(text)));
            }
            ValueKind::GrowCounter | ValueKind::Counter => {
                let amount = rest.strip_prefix('+').unwrap_or(rest).parse();
                let amount = amount.ok().filter(|amount| *amount > 0);
                let amount = amount.ok_or("by how much? For example +2")?;
                if less {
                    CrdtUpdate::Decrement(amount)
                } else {
                    CrdtUpdate::Increment(amount)
                }
            }
            ValueKind::Set if rest.is_empty() => {
                return Err("what? For example pen to add it, -pen to remove it");
            }
            ValueKind::Set if less => CrdtUpdate::Remove(Value::parse(rest)),
            ValueKind::Set => CrdtUpdate::Add(Value::parse(rest)),
        };
        Ok(Self::Update(update))
    }

    /// `read`, `write`, `delete`, `increment`, `decrement`, `add`, `remove`.
    pub fn verb(&self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Write {
                value: Value::Tombstone,
                ..
            } => "delete",
            Self::Write { .. } => "write",
            Self::Update(update) => update.verb(),
        }
    }

    /// The value, amount or element; `None` for a read or a delete.
    pub fn argument(&self) -> Option<Value> {
        match self {
            Self::Read
            | Self::Write {
                value: Value::Tombstone,
                ..
            } => None,
            Self::Write { value, .. } => Some(value.clone()),
            Self::Update(CrdtUpdate::Increment(amount) | CrdtUpdate::Decrement(amount)) => {
                Some(Value::Number(i64::from(*amount)))
            }
            Self::Update(CrdtUpdate::Add(element) | CrdtUpdate::Remove(element)) => {
                Some(element.clone())
            }
        }
    }
}

/// The versions that the client of a write had read before it.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum CausalContext {
    /// What its latest read of the key returned.
    #[default]
    Last,
    /// Nothing.
    None,
    /// What some answer was, and everything that led to it.
    #[cfg_attr(feature = "schema", schemars(skip))]
    Vector(VersionVector),
    /// As [`Self::Last`], and the write is to be done only if this holds where it is judged: a conditional
    /// write. Nothing is done otherwise.
    #[cfg_attr(feature = "schema", schemars(skip))]
    Conditional(WritePrecondition),
}

/// What must hold for a conditional write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum WritePrecondition {
    /// The key has no value.
    Absent,
    /// The key has the version that the client read or wrote last; none where it found nothing.
    LastRead,
    /// The key has the version of this write, whoever has read it.
    Version(WriteId),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum HealTarget {
    All,
    One(PartitionId),
    Named(Arc<str>),
}

/// Starts or stops the workload.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum WorkloadSwitch {
    /// Lets it run.
    Start,
    /// Lets no further operation begin.
    Stop,
}
