//! A deterministic simulation of replicas, their network and their clients.
//!
//! Describe a cluster in a [`Scenario`](scenario::Scenario) and start a [`Simulation`] of it. Give
//! it [`Command`](action::Command)s and let virtual time pass. It reports everything that happens
//! as [`Fact`]s, and you can inspect any replica between two steps.
//!
//! ```
//! use laggard_sim::{
//!     Seed, SimDuration, Simulation, action::Command, data::Value, scenario::ScenarioBuilder,
//! };
//!
//! let mut cluster = ScenarioBuilder::default();
//! let oslo = cluster.replica("oslo");
//! let lima = cluster.replica("lima");
//! let ann = cluster.client("ann", oslo);
//! let color = cluster.key("color");
//!
//! let mut simulation = Simulation::new(cluster.build().into(), Seed(1));
//! let mut facts = Vec::new();
//! simulation.apply(&Command::write(ann, color, Value::text("green")), &mut facts)?;
//!
//! // The write needs 80 ms to reach Lima.
//! simulation.advance_by(SimDuration::millis(50), &mut facts).expect("no flood");
//! assert!(simulation.held(lima, color).is_empty());
//!
//! simulation.advance_by(SimDuration::millis(50), &mut facts).expect("no flood");
//! assert_eq!(simulation.held(lima, color).versions()[0].value, Value::text("green"));
//! assert!(simulation.converged());
//! # Ok::<(), laggard_sim::CommandError>(())
//! ```
//!
//! `cargo run --example partition_and_heal` goes further and loses a write in a partition.
//!
//! The same scenario, seed and commands give the same facts on every platform. The simulation never
//! reads a clock, a file or the environment. It keeps no history, so a clone is a cheap way to save
//! a state and try something else from there.
//!
//! # Modules
//!
//! | module | contents |
//! |-|-|
//! | [`scenario`] | the description of a cluster and of its script |
//! | [`action`] | commands, settings, consistency levels and conditions |
//! | [`cache`] | the settings, commands and events of a cache in front of the store |
//! | [`data`] | values, versions, version vectors and their merging |
//! | [`net`] | links, delays and partitions |
//! | [`protocol`] | leaderless, primary-replica, chain and SQL replication |
//! | [`units`] | parsers for quantities such as `80ms` and `5%` |
//! | [`work`] | the limit on the work of a command |
//!
//! The crate `laggard-preset` reads scenarios from YAML. The crate `laggard-run` plays their
//! scripts and checks the results for stale reads, lost writes and other anomalies.
//!
//! # Features
//!
//! - `schema` derives JSON Schemas for the types that presets contain.

#![warn(missing_docs)]

pub mod action;
mod base;
pub mod cache;
pub mod data;
pub mod net;
pub mod protocol;
pub mod scenario;
mod session;
mod sim;
pub mod units;
pub mod work;

pub use base::{
    ActorId, CacheId, ChunkedList, ClientId, KeyId, KeyList, LazyValue, LocalTime, MessageId,
    NodeId, NodeSet, OperationId, OperationTable, PartitionId, Probability, RandomPurpose,
    RandomStream, RunPosition, Seed, SharedSet, SharedSort, ShortList, SimDuration, SimTime,
    WriteId, ZoneId, describe_skew, percentile,
};
#[cfg(debug_assertions)]
#[doc(hidden)]
pub use sim::injected_bug;
pub use sim::{
    BlockedBy, ClientView, ClusterView, CommandError, ConnectedReplicas, ConvergenceBlocker,
    DisplayNames, DropReason, EventKind, EventQueue, FORGOTTEN_VERSION, Fact, Flood, FloodKind,
    Halt, HeldBackView, HintView, IdleMessage, IdleTraffic, IsDispensable, LinkCut, LinksView,
    MemberError, MemberView, MentionForm, MessageDescription, MessageSignature, MessageView,
    MonitoredLag, NextArrival, NodeStatus, OperationOutcome, PatroniStatus, Phrase, PhrasePart,
    RegionView, ReplicaView, RingView, Simulation, SqlServerView, StreamView, SubmittedOperation,
    TransferKind, TransferView, UpstreamView, WordKind, WordMark, WriteMention, client_name,
    in_prose,
};
