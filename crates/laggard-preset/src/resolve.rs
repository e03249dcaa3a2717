//! Turns the types of the file into a [`Scenario`](laggard_sim::scenario::Scenario): names become ids, and impossible settings are reported.
//!
//! ```text
//! cluster ──► network ──► keys ──► clients ──► workload ──► script ──► expect
//!    names of replicas and zones      names of clients     names of partitions, choices
//! ```
//!
//! After a problem a harmless default takes the place of the value, so that one reading reports all problems. A scenario
//! without problems cannot make the simulation fail: [`limits`](laggard_sim::scenario::limits) has the bounds.

mod clients;
mod cluster;
mod command;
mod condition;
mod data;
mod lesson;
mod network;
mod play;
mod preset;
mod resolver;
mod script;
mod settings;

pub use preset::{load, parse};
use resolver::LineMode;
pub(crate) use resolver::{PresetResolver, ProtocolConfig};
