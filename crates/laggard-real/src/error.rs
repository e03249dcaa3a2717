//! The errors that all systems share.

use std::{io, path::PathBuf, time::Duration};

use thiserror::Error;

use crate::compare::seconds;

/// The reason why the programs of a system are not available. The message says how to get them.
#[derive(Debug, Error)]
pub enum InstallError {
    /// `redis-server` is missing.
    #[error("no redis-server here: on Debian and Ubuntu, apt-get install redis-server")]
    NoRedis,
    /// The PostgreSQL server or one of its tools is missing.
    #[error("no PostgreSQL here: on Debian and Ubuntu, apt-get install postgresql")]
    NoPostgres,
    /// The MariaDB server or one of its tools is missing.
    #[error("no MariaDB here: on Debian and Ubuntu, apt-get install mariadb-server")]
    NoMariadb,
    /// The tool has no driver for a MySQL cluster.
    #[error("presets cannot be played against real MySQL: try `system: mariadb`")]
    MysqlUnsupported,
    /// Patroni or etcd is missing.
    #[error(
        "`failover: patroni` needs `patroni` (pip install 'patroni[etcd3,psycopg3]') and `etcd` \
         on the PATH"
    )]
    NoPatroni,
    /// Java is missing or has another version than Cassandra needs.
    #[error("no Java 17 here: on Debian and Ubuntu, apt-get install openjdk-17-jre-headless")]
    NoJava,
    /// There is no home folder in which Cassandra could be cached.
    #[error("no home folder")]
    NoHomeFolder,
    /// Cassandra must be downloaded, and Maven is missing.
    #[error(
        "no Maven here to fetch Cassandra with: apt-get install maven, or name a folder that has \
         it in {variable}"
    )]
    NoMaven {
        /// The environment variable that can name an existing copy of Cassandra.
        variable: &'static str,
    },
    /// Maven could not download Cassandra.
    #[error("Maven failed:\n{log}")]
    MavenFailed {
        /// The output of Maven.
        log: String,
    },
    /// The folder for the download cannot be written.
    #[error("{}: {error}", .path.display())]
    Cache {
        /// The folder.
        path: PathBuf,
        /// The error of the file system.
        error: io::Error,
    },
}

/// The reason why the servers for a preset were not started. "It" in a message is the preset.
#[derive(Debug, Error)]
pub(crate) enum StartError {
    #[error(transparent)]
    NotInstalled(#[from] InstallError),
    #[error("it has no primary, as Redis has")]
    NoPrimary,
    #[error("{0}, and so it is none of Cassandra")]
    NotCassandra(&'static str),
    #[error("it is a preset of another system")]
    OtherSystem,
    #[error("{0}")]
    UnsupportedSetting(&'static str),
    #[error("line {line}: {why}")]
    UnsupportedStep { line: usize, why: String },
    #[error("{servers} did not start: {error}")]
    Failed {
        servers: &'static str,
        error: io::Error,
    },
}

/// The reason why a run on real servers says nothing about the model and must be repeated.
#[derive(Debug, Clone, Copy, Error)]
pub(crate) enum InconclusiveRun {
    #[error("this machine was busy, and late by {}", seconds(*.0))]
    MachineBusy(Duration),
    #[error("each Sentinel voted for itself, and nobody is promoted for six minutes")]
    SentinelSplitVote,
    #[error("a Sentinel found itself asleep, and does nothing for half a minute")]
    SentinelTilt,
}
