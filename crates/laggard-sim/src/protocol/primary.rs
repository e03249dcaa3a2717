//! A primary and its replicas: replication as in Redis with Sentinel, and as in MongoDB replica
//! sets (`docs/redis.md`, `docs/mongodb.md`).
//!
//! ```text
//! handlers           the implementation of `ReplicaProtocol`
//! replica            the state of one member, and its changes of role
//! member_context     the context that a member's handlers receive
//! contacts           when a member has last heard from the others
//! write              executing, forwarding or refusing requests; WAIT and write concerns
//! commit_point       how much of the log a majority has; reads with read concern `majority`
//! link, stream       the connection between a replica and its primary
//! full_resync        copying all data to a replica
//! log, psync         the log, and where a replica can resume it
//! data               discarding writes, adopting a data set, and snapshots
//! monitor            Redis Sentinel: opinions, votes and failover
//! election           MongoDB: the members elect their primary
//! mongodb            MongoDB: heartbeats, sync sources, priorities, arbiters and errors
//! promotion          promotion by a monitor or an administrator
//! shutdown           Redis: a primary that stops waits for its replicas
//! regions, regional  several sets that hold one table, and a member's state for that
//! message            the messages between members and monitors
//! replication_event  the events that members report
//! index_misuse       what a global secondary index does not allow
//! policy, timing     the settings, and the intervals that are fixed
//! quiescence         views of the members, and whether a message or an election moves data
//! ```
//!
//! A member is one process of a replica set, together with the monitor that may run on the same
//! machine. Different sets share nothing, unless they are the regions of one table.

mod commit_point;
mod contacts;
mod data;
mod election;
mod expiry;
mod full_resync;
pub(super) mod handlers;
mod index_misuse;
mod link;
mod log;
mod member_context;
mod members;
pub(super) mod message;
mod mongodb;
mod monitor;
pub mod policy;
mod promotion;
mod psync;
pub mod quiescence;
mod regional;
mod regions;
pub(super) mod replica;
mod replication_event;
mod shutdown;
mod stream;
mod timing;
mod write;

pub use index_misuse::IndexMisuse;
use link::ConnectionId;
pub use link::ConnectionState;
pub(crate) use link::MemberTimer;
use log::ENTRY_BYTES;
use message::{DataSetInfo, ElectionKind, MemberReport};
pub(crate) use message::{ReplicaSetMessage, ResyncAnswer};
pub use mongodb::state::{MemberState, MongoError};
pub use psync::ReplicationId;
use psync::{EpochHistory, LastEntry, LeaderEpoch, ReplicationIdPair};
use regions::message::{LogPosition, RegionMessage};
pub(crate) use replica::ReplicaSetMember;
pub use replication_event::{DiscardReason, MemberRole, PromotionCause, ReplicationEvent, Resync};
