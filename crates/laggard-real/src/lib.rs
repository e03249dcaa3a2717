//! Plays presets against real servers, beside the model: the section "Compared with real servers" of `docs/systems.md`.
//!
//! ```text
//! cli ── model ────────────────────────────────── what the model says ──┐
//!    └── play ── servers (redis, cassandra, sql), proxy ── what they did ┴─ record: one beside the other ── table
//! ```

#[cfg(not(target_os = "linux"))]
compile_error!(
    "laggard-real needs Linux: an address for each server on the loopback network, and servers that die with it"
);

pub mod cassandra;
pub mod cli;
pub mod clock;
pub mod model;
pub mod network_proxy;
pub mod nondeterminism;
pub mod play;
pub mod postgres_remains;
pub mod process;
pub mod record;
pub mod redis;
pub mod run_environment;
pub mod servers;
pub mod shorter;
pub mod sql;
pub mod system;
pub mod table;
