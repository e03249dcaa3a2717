//! The simulation itself: virtual time, one event queue, and replicas that act through it.
//!
//! ```text
//!            apply(command) ──┐
//!                             ▼
//!   queue ── step() ──► replicas, clients ──► messages back into the queue
//!                             │
//!                             └──► facts, for the caller
//! ```
//!
//! The same scenario, seed and commands give the same facts, bit for bit. A clone is cheap, because
//! the simulation keeps no history. It never reads a clock, a file or an environment.
//!
//! ```text
//! simulation   the state; `new`, `step` and `advance_to`
//! halt         why a run takes no further step
//! commands     `apply`: checks a command and performs it
//! queries      questions about the present state
//! view         the whole cluster as plain data
//! convergence  whether replicas agree, and whether anything can still change
//! probe        what a read or a write would get now
//! quiet        passes over time in which nothing can change
//!
//! catch_up     anti-entropy that runs only after a fault
//! clients      operations from request to answer
//! members      replicas that join and leave
//! network      messages from sender to receiver
//! replicas     lets a replica act, and performs its outputs
//! queue        the events that are scheduled
//! ```
//!
//! Each of these modules, except `view` and `queue`, adds the methods for its subject to
//! [`Simulation`]. Queries about a single protocol, such as the lag of a standby, are in that
//! protocol's module.

mod catch_up;
mod clients;
mod commands;
mod convergence;
mod fact;
mod halt;
mod halt_reason;
#[cfg(debug_assertions)]
pub mod injected_bug;
mod key_names;
mod members;
mod names;
mod network;
mod phrase;
mod probe;
mod queries;
mod queue;
mod quiet;
mod replicas;
mod simulation;
mod view;

pub use commands::error::CommandError;
pub use convergence::ConvergenceBlocker;
pub(crate) use convergence::brings_new_data;
pub use fact::Fact;
pub use halt_reason::{Flood, FloodKind, Halt};
pub use members::{
    error::MemberError,
    transfer_state::TransferKind,
    view::{RingView, StreamView, TransferView},
};
pub use names::{DisplayNames, FORGOTTEN_VERSION, client_name, in_prose};
pub use network::arrival::NextArrival;
pub use network::description::{MessageDescription, MessageSignature, SubmittedOperation};
pub(crate) use network::message::NetworkMessage;
pub use phrase::{MentionForm, Phrase, PhrasePart, WordKind, WordMark, WriteMention};
pub use queue::EventQueue;
pub use quiet::traffic::{IdleMessage, IdleTraffic, IsDispensable};
pub use simulation::Simulation;
pub use view::{
    BlockedBy, ClientView, ClusterView, HeldBackView, HintView, LinksView, MessageView,
    ReplicaView, network::LinkCut,
};

pub use crate::{
    action::NodeStatus,
    protocol::{
        DropReason, EventKind, OperationOutcome,
        primary::quiescence::{ConnectedReplicas, MemberView, RegionView, UpstreamView},
        sql::quiescence::{MonitoredLag, PatroniStatus, SqlServerView},
    },
};
