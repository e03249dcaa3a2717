//! A real PostgreSQL primary with a replica that lags, and a detector of the reads that lag makes
//! stale. This crate is the engine of `laggard with postgres`.
//!
//! ```text
//!                ┌─ primary port ─ proxy ─── primary ─┬─ gate ─ held standby
//! application ───┤                                    └──────── fresh standby
//!                └─ replica port ─ proxy ─── both standbys
//! ```
//!
//! The *held* standby receives the write-ahead log through a gate, which delays it. The *fresh*
//! standby has replayed every acknowledged commit before it gets a statement. Each statement at the
//! replica port runs on both. A read is stale if their answers differ while the held standby lacks
//! a commit to that database. The text of the SQL does not decide this. It only serves to group the
//! stale reads and to name the write that they missed.
//!
//! ```no_run
//! use laggard_postgres::{AcceptList, Cluster, ClusterOptions};
//!
//! laggard_postgres::run_child_role();
//!
//! let cluster = Cluster::start(&ClusterOptions::default())?;
//! let mut tests = std::process::Command::new("pytest");
//! cluster.configure(&mut tests);
//! tests.status()?;
//! println!("{}", cluster.report(&AcceptList::default()));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! The crate is empty on systems other than Unix.

#![cfg(unix)]
#![warn(missing_docs)]

mod cluster;
mod connection;
mod control;
mod error;
mod findings;
mod folder;
mod gate;
mod http;
mod programs;
mod proxy;
mod replication;
mod report;
mod requests;
mod secret;
mod servers;
mod sql;
mod wire;

pub use cluster::{Answer, Cluster, ClusterOptions, Endpoint, Port};
pub use control::{
    Activity, CommitStatus, Control, DemoQuery, DemoState, MissedCommit, OWN_CLIENT, ReadStatus,
    Status,
};
pub use error::{ServerError, StartError};
pub use laggard_process::run_child_role;
pub use programs::Programs;
pub use report::{AcceptError, AcceptList, Difference, MissedWrite, Race, Report, Verdict};

#[expect(clippy::disallowed_methods, reason = "real servers run in real time")]
fn now() -> tokio::time::Instant {
    tokio::time::Instant::now()
}

/// Locks a mutex. The data stays usable after a panic, because that ends only one connection.
fn lock<T>(mutex: &std::sync::Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex
        .lock()
        .unwrap_or_else(std::sync::PoisonError::into_inner)
}
