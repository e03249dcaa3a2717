//! The reasons why the simulation refuses a command, in the words that people read.

use std::sync::Arc;

use thiserror::Error;

use crate::{
    action::{LevelError, NodeStatus},
    base::NodeId,
    data::ValueKind,
    scenario::limits::{MAX_CLIENTS, MAX_NAME_LENGTH, MAX_TOTAL_CLIENTS},
};

/// The reason why a command was refused.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum CommandError {
    #[error("there is no such replica in this cluster")]
    NoSuchReplica(NodeId),
    #[error("no such client")]
    NoSuchClient,
    #[error("no such key")]
    NoSuchKey,
    #[error("that key holds a {}: it cannot be written, only updated", .0.name())]
    NotWritable(ValueKind),
    #[error("a {} cannot do that: {}", .0.name(), allowed_operations(*.0))]
    UnsupportedUpdate(ValueKind),
    #[error("that key exists already")]
    KeyExists,
    #[error("a run has at most {0} keys")]
    TooManyKeys(usize),
    #[error("a name has 1 to {MAX_NAME_LENGTH} visible characters on one line")]
    InvalidName,
    #[error("{0} is taken: choose another name")]
    NameTaken(Arc<str>),
    #[error("a run has at most {MAX_CLIENTS} clients at once")]
    TooManyClients,
    #[error("{MAX_TOTAL_CLIENTS} clients have joined, and a run takes no more")]
    TooManyJoined,
    #[error("{0} has left")]
    HasLeft(Arc<str>),
    #[error("the last client cannot leave")]
    LastClient,
    #[error("there is no partition")]
    NothingToHeal,
    #[error("no partition is called {0}")]
    NoSuchPartition(String),
    #[error("there are too many partitions already: heal one first")]
    TooManyPartitions,
    #[error("that replica is {} already", .0.name())]
    AlreadyInStatus(NodeStatus),
    #[error("that replica is not {}", .0.name())]
    NotInStatus(NodeStatus),
    #[error("that replica is {}{}", .0.name(), recovery_hint(*.0))]
    ReplicaUnavailable(NodeStatus),
    #[error("that replica has lost too many disks already")]
    TooManyDisks,
    #[error("a link needs two different replicas")]
    SameReplica,
    #[error(transparent)]
    Level(#[from] LevelError),
    #[error("this is only for leaderless clusters; here the replicas follow one order of writes")]
    LeaderlessOnly,
    #[error("N is from 1 to the number of replicas")]
    InvalidReplicationFactor,
    #[error("here each zone has its own N, up to the number of its replicas")]
    InvalidZoneReplicationFactor,
    #[error("writes travel by anti-entropy alone here: it cannot be turned off")]
    NeedsAntiEntropy,
    #[error("anti-entropy needs a period above 0")]
    ZeroPeriod,
    #[error("no replica is primary under this protocol")]
    NoPrimary,
    #[error("each region elects its own leader by majority")]
    LeaderElected,
    #[error(
        "conditional writes need a leader to check them; lightweight transactions are not modelled"
    )]
    NoConditionalWrites,
    #[error("that client has neither read nor written the key yet")]
    NoKnownVersion,
    #[error("that replica is the primary already")]
    AlreadyPrimary,
    #[error("you cannot promote it in that way: {0}")]
    PromotionForbidden(&'static str),
    #[error("that server cannot do it: {0}")]
    OrderRefused(&'static str),
    #[error("this system has no such setting")]
    NoSuchSetting,
    #[error("the preset defines no workload")]
    NoWorkload,
    #[error("that message is no longer in flight")]
    NoSuchMessage,
    #[error(
        "the replication connection keeps its messages in order: partition its link or slow it down"
    )]
    PartOfStream,
    #[error("that message travels over TCP, which discards a second copy: delay, hold or drop it")]
    NoDuplicates,
    #[error("messages on that link keep their order: let the link reorder first")]
    FifoLink,
    #[error("a delay must be above 0")]
    ZeroDelay,
    #[error("that message is on hold already: deliver it")]
    AlreadyHeld,
    #[error("the workload does that already")]
    WorkloadUnchanged,
}

/// Help for a replica in this state.
fn recovery_hint(status: NodeStatus) -> String {
    status
        .recovery()
        .map_or_else(String::new, |end| format!(": {} it first", end.info().name))
}

/// The updates that a key of this kind allows.
fn allowed_operations(kind: ValueKind) -> &'static str {
    match kind {
        ValueKind::Value | ValueKind::Register(_) => "it is written and deleted",
        ValueKind::GrowCounter => "it is only ever incremented",
        ValueKind::Counter => "it is incremented and decremented",
        ValueKind::Set => "elements are added and removed",
    }
}
