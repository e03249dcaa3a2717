//! Floor 2: the replica, without input or output of its own. The caller passes time, random seed and beliefs
//! in, and carries out the [`ReplicaOutput`]s that come back.
//!
//! ```text
//! Request   a client's request         ─┐
//! Message   another replica's message   ├─►  Replica::handle  ─►  ReplicaOutput: Send, Reply, SetTimer, Report, …
//! Timer     a timer that has run out    │
//! Restart   the process is up again    ─┘
//! ```
//!
//! A protocol is one folder here and one row of `table.rs`: [`leaderless`] (all replicas are equals),
//! [`primary`] (replica sets, and regions of them), [`chain`], [`sql`] (PostgreSQL and MariaDB).

mod answer;
pub mod chain;
mod detector;
mod event_kind;
mod in_order;
mod inputs;
pub mod leaderless;
mod log_view;
mod message;
mod message_info;
mod output;
mod placement;
pub mod primary;
mod protocol_state;
mod replica;
mod replica_protocol;
mod role;
pub mod sql;
mod store;
pub(crate) mod table;

pub use answer::{CoordinatorAction, OperationOutcome};
pub use event_kind::{DropReason, EventKind};
pub use inputs::{ClientRequest, Liveness, ReplicaInputs};
pub use leaderless::{is_met, minimal_quorum, needs_replica_coordinator};
pub use log_view::{DiscardedBranch, LogEntryView, LogView, MAX_SHOWN_ENTRIES, MonitorView};
pub use message::{Heartbeat, ProtocolMessage};
pub use message_info::{CorrelationId, MessageContents, MessageHeader, MessageInfo, MessageKind};
pub use output::{ReplicaOutput, Timer};
pub use placement::{Placement, Topology, owners};
pub use replica::{Replica, ReplicaEvent};
pub use replica_protocol::AdminCommand;
pub use role::{ReplicaRole, RoleKind};
pub use store::{Store, actor, replica_of};
