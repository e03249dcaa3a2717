//! What a screen needs to show the servers and to act on them.

use std::{io, sync::Arc, time::Duration};

use tokio::{net::TcpStream, runtime::Handle};

use crate::{
    Endpoint, Port, ServerError, cluster::Shared, connection::Connection, now, requests::Execution,
    servers::Server,
};

pub(crate) const DEMO_SETUP: &str = "create table demo (name text primary key, color text); \
    insert into demo values ('ann', 'blue')";
pub(crate) const DEMO_READ: &str = "select color from demo where name = 'ann'";
/// The number of commits in a [`Status`].
const SHOWN_COMMITS: usize = 64;

/// The state of the servers at one moment.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Status {
    /// The lag, or `None` if the replica is held until it is told to catch up.
    pub lag: Option<Duration>,
    /// Whether the stream to the replica is stopped.
    pub is_paused: bool,
    /// The number of commits at the primary port so far.
    pub committed: u64,
    /// The number of those commits that the replica has replayed.
    pub replayed: u64,
    /// The last 64 commits, the oldest first.
    pub commits: Vec<CommitStatus>,
    /// The value in the demo table at the primary, or `None` if it has none.
    pub primary_value: Option<String>,
    /// The value in the demo table at the lagging replica, or `None` if it has none.
    pub replica_value: Option<String>,
    /// The number of reads at the replica port so far.
    pub reads: u64,
    /// The number of those reads that were stale.
    pub stale_reads: u64,
    /// The most recent read at the replica port.
    pub last_read: Option<ReadStatus>,
}

/// A commit at the primary.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CommitStatus {
    /// The commits are numbered from 1.
    pub number: u64,
    /// Its last write on one line, with values. It may have any length and any characters.
    pub sql: String,
    /// The value in the demo table after the commit.
    pub demo_value: Option<String>,
    /// The time since the commit.
    pub age: Duration,
}

/// A read at the replica port.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReadStatus {
    /// The statement on one line, with values. It may have any length and any characters.
    pub sql: String,
    /// The number of the commit that it has most likely missed, or `None` if it was not stale.
    pub missed_commit: Option<u64>,
}

/// A statement on the demo table that has run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DemoQuery {
    /// The statement.
    pub sql: String,
    /// The value that a read has returned, if it found one.
    pub value: Option<String>,
}

/// Acts on a running [`Cluster`](crate::Cluster). Its futures may be awaited on any runtime.
#[derive(Debug, Clone)]
pub struct Control {
    pub(crate) shared: Arc<Shared>,
    pub(crate) runtime: Handle,
    pub(crate) primary: Endpoint,
    pub(crate) replica: Endpoint,
}

impl Control {
    /// Runs `work` on the proxy's thread, where it ends even if the caller stops waiting.
    async fn run<T: Send + 'static>(
        &self,
        work: impl Future<Output = Result<T, ServerError>> + Send + 'static,
    ) -> Result<T, ServerError> {
        self.runtime.spawn(work).await.map_err(io::Error::other)?
    }

    /// Changes the lag, also for the commits that are in flight. `None` holds the replica.
    pub fn set_lag(&self, lag: Option<Duration>) {
        self.shared.replication.set_lag(lag);
    }

    /// Stops or resumes the stream to the replica. While it is stopped, only [`Self::step`] and
    /// [`Self::catch_up`] let commits through.
    pub fn set_paused(&self, is_paused: bool) {
        self.shared.replication.set_paused(is_paused);
    }

    /// Returns when the replica has replayed all commits so far.
    pub async fn catch_up(&self) -> Result<(), ServerError> {
        let shared = Arc::clone(&self.shared);
        self.run(async move { shared.replication.catch_up().await })
            .await
    }

    /// Lets the oldest held commit through, and returns its number when the replica has replayed
    /// it. Returns `None` if no commit is held.
    pub async fn step(&self) -> Result<Option<u64>, ServerError> {
        let shared = Arc::clone(&self.shared);
        self.run(async move { shared.replication.step().await })
            .await
    }

    /// Writes a value to the demo table, as a client of this port would. The replica refuses it.
    pub async fn write_demo(&self, port: Port, value: &str) -> Result<DemoQuery, ServerError> {
        let value = value.replace('\'', "''");
        let sql = format!("update demo set color = '{value}' where name = 'ann'");
        self.query(port, sql).await
    }

    /// Reads the value in the demo table, as a client of this port would.
    pub async fn read_demo(&self, port: Port) -> Result<DemoQuery, ServerError> {
        self.query(port, DEMO_READ.to_owned()).await
    }

    async fn query(&self, port: Port, sql: String) -> Result<DemoQuery, ServerError> {
        let endpoint = match port {
            Port::Primary => self.primary.clone(),
            Port::Replica => self.replica.clone(),
        };
        self.run(async move {
            let stream = TcpStream::connect(endpoint.address()).await?;
            let mut connection = Connection::open(stream, Some(endpoint.password())).await?;
            let value = connection.query(&sql).await?.into_iter().next().flatten();
            Ok(DemoQuery { sql, value })
        })
        .await
    }

    /// Asks the servers for their state. It takes three short queries.
    pub async fn status(&self) -> Result<Status, ServerError> {
        self.run(status(Arc::clone(&self.shared))).await
    }
}

async fn status(shared: Arc<Shared>) -> Result<Status, ServerError> {
    let replication = &shared.replication;
    let position = replication.ask_position(Server::Held).await?;
    let replica_value = replication.demo_value(Server::Held).await;
    let primary_value = replication.demo_value(Server::Primary).await;

    let log = replication.state();
    let findings = shared.findings();
    let hidden = log.commits.len().saturating_sub(SHOWN_COMMITS);
    let commits = log.commits.iter().skip(hidden).map(|commit| {
        let last_write = commit.transaction.statements.back();
        CommitStatus {
            number: commit.number,
            sql: last_write.map(Execution::with_values).unwrap_or_default(),
            demo_value: commit.demo_value.clone(),
            age: now() - commit.at,
        }
    });
    Ok(Status {
        lag: log.lag,
        is_paused: log.is_paused,
        committed: log.commit_count,
        replayed: log.commit_count - log.commits_after(position).count() as u64,
        commits: commits.collect(),
        primary_value,
        replica_value,
        reads: findings.reads,
        stale_reads: findings.stale_reads,
        last_read: findings.last_read.as_ref().map(|read| ReadStatus {
            sql: read.execution.with_values(),
            missed_commit: read.missed_commit,
        }),
    })
}
