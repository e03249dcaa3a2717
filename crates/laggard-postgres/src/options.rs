//! What the user can choose.

use std::{path::PathBuf, time::Duration};

use serde::Serialize;

/// Which answers the application gets at the replica port. Stale reads are detected with both.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Answer {
    /// Those of a replica without lag, so that the application goes on after a race.
    #[default]
    Fresh,
    /// Those of the lagging replica.
    Stale,
}

/// One of the two addresses that the application uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Port {
    /// The address for writes.
    Primary,
    /// The address of the read replica.
    Replica,
}

/// How to start a [`Proxy`](crate::Proxy).
#[derive(Debug, Clone, Copy, Default)]
pub struct ProxyOptions {
    /// The TCP port of the primary's address, or `None` for any free one.
    pub primary_port: Option<u16>,
    /// The TCP port of the replica's address, or `None` for any free one.
    pub replica_port: Option<u16>,
    /// Whether to put the values of statements into the report.
    pub keeps_values: bool,
}

/// How to start a [`Cluster`](crate::Cluster).
#[derive(Debug, Clone, Default)]
pub struct ClusterOptions {
    /// The options of the proxy in front of the servers.
    pub proxy: ProxyOptions,
    /// The folder of PostgreSQL's programs, or `None` to search for them.
    pub programs: Option<PathBuf>,
    /// Settings of all servers, each as `name=value`.
    pub settings: Vec<String>,
    /// The time by which the replica lags. With `None` it is held until it is told to catch up, or
    /// the application waits for it.
    pub lag: Option<Duration>,
    /// The age from which a held replica has a commit.
    pub max_lag: Option<Duration>,
    /// Which answers the application gets.
    pub answer: Answer,
    /// A file of SQL that `psql` runs at the primary before anything else.
    pub init: Option<PathBuf>,
}
