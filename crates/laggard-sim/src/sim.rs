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

mod clients;
mod commands;
mod convergence;
mod fact;
#[cfg(feature = "testing")]
pub mod injected_bug;
mod names;
mod network;
mod node_fault;
mod protocol;
mod queries;
mod queue;
mod replicas;
mod simulation;
mod view;

pub use commands::error::CommandError;
pub use convergence::ConvergenceBlocker;
pub use fact::Fact;
pub use names::{DisplayNames, FORGOTTEN_VERSION};
pub(crate) use network::message::NetworkMessage;
pub use network::message::PeerKnowledge;
#[doc(hidden)]
pub use queue::EventQueue;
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
