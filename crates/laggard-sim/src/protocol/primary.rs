//! A primary and its replicas: replication as in Redis with Sentinel, and as in MongoDB replica sets
//! (`docs/rules.md#redis`, `docs/rules.md#mongodb`).
//!
//! ```text
//! handlers         the trait `ReplicaProtocol`
//! replica          the state of one member, and its changes of role
//! write            clients' requests: executed, forwarded or refused; WAIT and write concerns
//! commit_point     how far a majority has the log; reads with read concern `majority`
//! stream           the connection between a replica and its primary
//! full_resync      copying all data for a replica
//! log, psync       the log, and where a replica can continue in it
//! data             discarding writes, taking over a data set, snapshots
//! monitor          Sentinel: opinions, votes, failover
//! election         MongoDB: the members elect their primary
//! promotion        a promotion by a monitor, or by an administrator in one of three ways
//! regions          several sets that hold one table: replication between them, and how fresh a read is
//! message          the messages between members and monitors
//! policy           the rules during a run; `preset_config`: in a preset
//! quiescence       does a message bring new data? may an election still move any?
//! ```
//!
//! A [`ReplicaSetMember`] is one process of a replica set, with the monitor that may run beside it. Several
//! sets share nothing, except where regions hold one table.

mod commit_point;
mod data;
mod election;
mod full_resync;
pub(super) mod handlers;
mod link;
mod log;
mod member_context;
pub(super) mod message;
mod monitor;
pub mod policy;
mod promotion;
mod psync;
pub mod quiescence;
mod regional;
mod regions;
pub(super) mod replica;
mod replication_event;
mod stream;
mod write;

pub use link::{ConnectionId, ConnectionState, MemberTimer};
pub use log::ENTRY_BYTES;
pub use message::{DataSetInfo, ElectionKind, MemberReport, ReplicaSetMessage, ResyncAnswer};
pub use psync::{EpochHistory, LeaderEpoch, ReplicationId, ReplicationIdPair};
pub use regions::{LogPosition, RegionMessage, WriteBatch};
pub use replica::ReplicaSetMember;
pub use replication_event::{DiscardReason, MemberRole, PromotionCause, ReplicationEvent, Resync};
