//! `laggard`: a laboratory for eventual consistency. *A laggard is the replica that has not caught up yet.*
//!
//! The map of the house, a write from the key to the card, and how to add a command, a setting, a view or a protocol:
//! `docs/architecture.md`.
//!
//! One deterministic simulation lies under everything: the same preset, seed and commands give the same
//! facts, bit for bit. Only the network actor in `lab`, `terminal`, `serve` and `cli` touch the world;
//! `sweep` and `latencies` open files.

pub mod classroom;
pub mod cli;
pub mod link;
#[cfg(target_family = "wasm")]
mod no_server;
pub mod presets;
mod system;
pub mod terminal;
pub mod tui;

#[cfg(target_family = "wasm")]
pub use system::run_turn;
