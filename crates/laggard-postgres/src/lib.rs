//! Finds the reads of an application that a lagging PostgreSQL replica makes stale. This crate is
//! the program `laggard-postgres`, which starts in [`cli`].
//!
//! The application talks to a [`Proxy`], which remembers its reads and writes. Each read is later
//! repeated at the states that a lagging replica could have had, while the clock stands still. A
//! commit that changes the answer is one that the read needs. There are two sources of such states:
//!
//! - A [`Cluster`] starts a primary and standbys. It serves tests that commit.
//! - An [`ExistingServer`] goes back through savepoints. It serves tests that roll back.
//!
//! ```no_run
//! use laggard_postgres::{AcceptList, Cluster, ClusterOptions};
//!
//! laggard_postgres::run_child_role();
//!
//! let cluster = Cluster::start(&ClusterOptions::default())?;
//! let mut tests = std::process::Command::new("pytest");
//! cluster.proxy().configure(&mut tests);
//! tests.status()?;
//! println!("{}", cluster.finish(&AcceptList::default()));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! The library is empty on systems other than Unix.

#![cfg(unix)]
#![warn(missing_docs)]

pub mod cli;
mod connection;
mod error;
mod findings;
mod folder;
mod hooks;
mod options;
mod proxy;
mod repetition;
mod report;
mod requests;
mod results;
mod rewind;
mod runtime;
mod secret;
mod session_state;
mod sql;
mod standbys;
mod wire;

pub use error::{ServerError, StartError};
pub use laggard_process::run_child_role;
pub use options::{Answer, ClusterOptions, Port, ProxyOptions};
pub use proxy::{Endpoint, Proxy};
pub use report::{
    AcceptError, AcceptList, Design, Handling, MissedWrite, Need, NotJudged, PrimaryRead, Race,
    RaceVerdict, Reason, Report,
};
pub use results::Difference;
pub use rewind::ExistingServer;
pub use sql::Frame;
pub use standbys::{Cluster, Programs};
