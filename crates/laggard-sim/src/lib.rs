//! A deterministic simulation of replicas, their network and their clients.

pub mod action;
mod base;
pub mod data;
pub mod net;
pub mod protocol;
pub mod scenario;
pub mod session;
mod sim;
pub mod units;

pub use base::*;
pub use sim::*;
