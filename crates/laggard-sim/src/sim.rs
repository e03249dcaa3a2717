//! Floor 3: the deterministic simulation: virtual time, one event queue, and replicas that act through it.
//!
//! ```text
//!            apply(command) ──┐
//!                             ▼
//!   queue ── step() ──► replicas, clients ──► messages back into the queue
//!                             │
//!                             └──► facts, for the caller
//! ```
//!
//! The same scenario, seed and commands give the same facts, bit for bit. A clone is cheap, because the
//! simulation keeps no history. It never reads a clock, a file or an environment.

mod balancer;
mod client;
mod clients;
mod command_check;
mod command_error;
mod commands;
mod connections;
mod convergence;
mod fact;
mod forecast;
mod getters;
mod health_check;
#[cfg(feature = "testing")]
pub mod injected_bug;
mod knowledge;
mod look_ahead;
mod message;
mod message_index;
mod messages;
mod names;
mod node_fault;
mod protocol;
mod queue;
mod routing;
mod simulation;
mod view;
mod workload;

pub use command_error::CommandError;
pub use convergence::ConvergenceBlocker;
pub use fact::Fact;
pub(crate) use message::NetworkMessage;
pub use message::PeerKnowledge;
pub use names::{DisplayNames, FORGOTTEN_VERSION};
#[doc(hidden)]
pub use queue::EventQueue;
use simulation::ScheduledEvent;
pub use simulation::Simulation;
pub use view::{
    BlockedBy, ClientView, ClusterView, HeldBackView, HintView, LinksView, MessageView, ReplicaView,
};

pub use crate::{
    action::NodeStatus,
    protocol::{
        DropReason, EventKind, OperationOutcome,
        primary::quiescence::{MemberView, RegionView, UpstreamView},
        sql::quiescence::{MonitoredLag, PatroniStatus, SqlServerView},
    },
};
