//! `laggard`: a laboratory for eventual consistency. *A laggard is the replica that has not caught up yet.*
//!
//! The map of the house, a write from the key to the card, and how to add a command, a setting, a view or a protocol:
//! `docs/architecture.md`.
//!
//! One deterministic simulation lies under everything: the same preset, seed and commands give the same
//! facts, bit for bit. Only the network actor in `lab`, `terminal`, `serve` and `cli` touch the world;
//! `sweep` and `latencies` open files.

#![cfg_attr(
    target_family = "wasm",
    allow(
        dead_code,
        reason = "a page has no server, which alone uses some functions"
    )
)]

pub mod classroom;
pub mod cli;
pub mod export;
pub mod histories;
pub mod lab;
pub mod latencies;
#[cfg(test)]
#[path = "../tests/support/runs.rs"]
mod runs;
pub mod sentences;
#[cfg_attr(target_family = "wasm", path = "serve/unavailable.rs")]
pub mod serve;
pub mod statistics;
pub mod sweep;
mod system;
pub mod terminal;
pub mod tui;

pub use laggard_engine::{
    action, base, check, data, net, protocol, scenario, session, sim, timeline,
};
#[cfg(target_family = "wasm")]
pub use system::run_turn;
