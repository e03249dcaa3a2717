//! Runs presets against real servers and compares the results with those of the simulation, which
//! this crate calls the model. `docs/systems.md` has the resulting tables.
//!
//! ```text
//! cli ─┬─ model: runs the preset in the simulation ───────────────┬─ compare ── table
//!      └─ play: runs it on redis, cassandra or sql, via the proxy ─┘
//! ```
//!
//! The library exists for the `laggard-real` binary and its tests, and exports only what they use.
//! It is empty on systems other than Linux.

#![cfg(target_os = "linux")]

mod advice;
mod attempts;
mod cassandra;
mod cli;
mod client_proxy;
mod clock;
mod compare;
mod error;
mod model;
mod network_proxy;
mod nondeterminism;
mod play;
mod record;
mod redis;
mod run_environment;
mod servers;
mod shorter;
mod sql;
mod system;
mod table;

pub use cli::{main, play_with_advice};
pub use error::InstallError;
pub use record::ClientResults;
pub use redis::PORT as REDIS_PORT;
pub use system::RealSystem;
