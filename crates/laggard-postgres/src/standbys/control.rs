//! What a screen needs to show the servers and to act on them.

use std::{io, sync::Arc, time::Duration};

use tokio::{net::TcpStream, runtime::Handle};

use super::{
    admin::own_startup,
    demo::{DEMO_READ, DemoState, MAX_EXCERPT_LENGTH, excerpt},
    gate::Lsn,
    log::Commit,
    observer::RecentRead,
    servers::Server,
    session::Shared,
};
use crate::{
    connection::Connection, error::ServerError, options::Port, proxy::Endpoint,
    requests::Execution, runtime::now, sql::Statement,
};

/// The number of commits in a [`Status`].
const SHOWN_COMMITS: usize = 64;
/// How often the replica is asked again if it has moved on between two queries.
const MAX_RETRIES: usize = 2;

/// The state of the servers at one moment. Its texts are shortened, but may have any characters.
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
    /// The time since the oldest commit that the replica lacks.
    pub oldest_held_age: Option<Duration>,
    /// The demo table at the primary.
    pub primary: DemoState,
    /// The demo table at the lagging replica.
    pub replica: DemoState,
    /// The number of reads at the replica port so far.
    pub reads: u64,
    /// The number of those reads that were stale.
    pub stale_reads: u64,
    /// The last 16 of those reads, the oldest first, after the last stale one if that is older.
    pub recent_reads: Vec<ReadStatus>,
}

/// A commit at the primary.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CommitStatus {
    /// The commits are numbered from 1.
    pub number: u64,
    /// The `application_name` of its connection, which may be empty.
    pub client: String,
    /// Its last write on one line, with values.
    pub sql: String,
    /// The table of that write, if its text names one.
    pub table: Option<String>,
    /// The value that it has put into the demo table, if it has changed that value.
    pub demo_value: Option<String>,
    /// The time since the commit.
    pub age: Duration,
}

impl CommitStatus {
    fn of(commit: &Commit) -> Self {
        let write = commit.transaction.statements.last();
        let sql = write.map(statement_excerpt).unwrap_or_default();
        let mut demo_value = None;
        if commit.changes_demo {
            demo_value.clone_from(&commit.demo.value);
        }
        Self {
            number: commit.number,
            client: excerpt(&commit.origin.client),
            table: Statement::new(&sql).written_tables().first().cloned(),
            sql,
            demo_value,
            age: now() - commit.at,
        }
    }
}

/// A read at the replica port.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ReadStatus {
    /// The reads are numbered from 1.
    pub number: u64,
    /// The `application_name` of its connection, which may be empty.
    pub client: String,
    /// The statement on one line, with values.
    pub sql: String,
    /// The number of commits at the primary port before the read.
    pub commits_before: u64,
    /// The commit that it has most likely missed, or `None` if it was not stale.
    pub missed: Option<MissedCommit>,
}

impl ReadStatus {
    fn of(read: &RecentRead) -> Self {
        let missed = read.miss.as_ref().map(|miss| MissedCommit {
            number: miss.commit,
            sql: miss
                .write
                .as_ref()
                .map(statement_excerpt)
                .unwrap_or_default(),
            gap: miss.gap,
        });
        Self {
            number: read.number,
            client: excerpt(&read.client),
            sql: statement_excerpt(&read.execution),
            commits_before: read.commits_before,
            missed,
        }
    }
}

/// The commit that a stale read has most likely missed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MissedCommit {
    /// The number of the commit.
    pub number: u64,
    /// The write that was missed, on one line, with values.
    pub sql: String,
    /// The time between the commit and the read.
    pub gap: Duration,
}

/// A value that changes with each commit, each read, and each release of the log to the replica.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Activity {
    commits: u64,
    reads: u64,
    released: Lsn,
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
    ///
    /// # Errors
    ///
    /// Fails if a query to a server fails, or if the replica does not replay the commits in time.
    pub async fn catch_up(&self) -> Result<(), ServerError> {
        let shared = Arc::clone(&self.shared);
        self.run(async move { shared.replication.catch_up().await })
            .await
    }

    /// Lets the oldest held commit through, and returns its number when the replica has replayed
    /// it. Returns `None` if no commit is held.
    ///
    /// # Errors
    ///
    /// Fails if a query to a server fails, or if the replica does not replay the commit in time.
    pub async fn step(&self) -> Result<Option<u64>, ServerError> {
        let shared = Arc::clone(&self.shared);
        self.run(async move { shared.replication.step().await })
            .await
    }

    /// Writes a value to the demo table, as a client of this port would.
    ///
    /// # Errors
    ///
    /// Fails if the connection fails or the server refuses the write, which the replica always
    /// does.
    pub async fn write_demo(&self, port: Port, value: &str) -> Result<DemoQuery, ServerError> {
        let value = value.replace('\'', "''");
        let sql = format!("update demo set color = '{value}' where name = 'ann'");
        self.query(port, sql).await
    }

    /// Reads the value in the demo table, as a client of this port would.
    ///
    /// # Errors
    ///
    /// Fails if the connection fails or the server refuses the query.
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
            let mut connection =
                Connection::open(stream, &own_startup(), Some(endpoint.password())).await?;
            let value = connection.query(&sql).await?.into_iter().next().flatten();
            let value = value.as_deref().map(excerpt);
            Ok(DemoQuery { sql, value })
        })
        .await
    }

    /// Returns a value that tells, without a query, whether a new [`Self::status`] is worth asking
    /// for.
    pub fn activity(&self) -> Activity {
        let replication = &self.shared.replication;
        let commits = replication.state().commit_count;
        let reads = self.shared.findings().reads;
        let released = *replication.gate_limit().borrow();
        Activity {
            commits,
            reads,
            released,
        }
    }

    /// Asks the servers for their state. It takes a few short queries.
    ///
    /// # Errors
    ///
    /// Fails if a connection fails or a server refuses a query.
    pub async fn status(&self) -> Result<Status, ServerError> {
        self.run(status(Arc::clone(&self.shared))).await
    }
}

async fn status(shared: Arc<Shared>) -> Result<Status, ServerError> {
    let replication = &shared.replication;
    let mut position = replication.ask_position(Server::Held).await?;
    let mut replica_value = None;
    // The value belongs to the position only if the replica has not moved on in between.
    for _ in 0..=MAX_RETRIES {
        replica_value = replication.demo_value(Server::Held).await;
        let earlier = position;
        position = replication.ask_position(Server::Held).await?;
        if position == earlier {
            break;
        }
    }
    // A primary that has gone must be noticed, although its value is known from its last commit.
    replication.connection(Server::Primary).query("").await?;

    let log = replication.state();
    let observer = shared.observer();
    let primary = log.commits.back().map(|commit| commit.demo.clone());
    let primary = primary.unwrap_or_else(DemoState::initial);
    let held = || log.commits_after(position);
    let held_versions = held().filter(|commit| commit.changes_demo).count() as u64;
    let hidden = log.commits.len().saturating_sub(SHOWN_COMMITS);

    let mut recent_reads: Vec<_> = observer.recent_reads.iter().map(ReadStatus::of).collect();
    if let Some(stale) = &observer.last_stale_read
        && recent_reads.iter().all(|read| read.number != stale.number)
    {
        recent_reads.insert(0, ReadStatus::of(stale));
    }
    Ok(Status {
        lag: log.lag,
        is_paused: log.is_paused,
        committed: log.commit_count,
        replayed: log.commit_count - held().count() as u64,
        commits: log.commits.range(hidden..).map(CommitStatus::of).collect(),
        oldest_held_age: held().last().map(|commit| now() - commit.at),
        replica: DemoState {
            value: replica_value,
            version: primary.version.saturating_sub(held_versions),
        },
        primary,
        reads: shared.findings().reads,
        stale_reads: observer.stale_reads,
        recent_reads,
    })
}

/// Returns the beginning of a statement on one line.
fn statement_excerpt(execution: &Execution) -> String {
    let words = execution.statement.text().split_whitespace();
    let letters = words.flat_map(|word| word.chars().chain([' ']));
    let mut text: String = letters.take(MAX_EXCERPT_LENGTH).collect();
    if !execution.parameters.is_empty() {
        text += "-- ";
        text += &execution.parameters.join(", ");
    }
    excerpt(text.trim_end())
}
