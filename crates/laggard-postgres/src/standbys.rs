//! Real servers with a replica that lags, for tests that commit.
//!
//! ```text
//!                ┌─ primary port ─── primary ─┬─ gate ─ held standby
//! application ───┤                            └──────── fresh standby ─ gate ─ stepped standby
//!                └─ replica port ─── held and fresh standby
//! ```
//!
//! Each statement at the replica port runs on the *held* standby, which lags, and on the *fresh*
//! one, which has every acknowledged commit. The application gets one of the two answers. Later,
//! the *stepped* standby replays one commit at a time, and the reads are repeated there.

mod admin;
mod case;
mod cluster;
mod examiner;
mod gate;
mod handling;
mod http;
mod log;
mod observer;
mod primary;
mod programs;
mod replica;
mod replication;
mod servers;
mod session;

pub use cluster::Cluster;
pub use programs::Programs;
