//! The interface behind which PostgreSQL and MariaDB differ.

use std::{
    env,
    fmt::Debug,
    io,
    path::{Path, PathBuf},
    process::Command,
    time::Duration,
};

use laggard_sim::{
    KeyId, SimDuration,
    net::LatencyDistribution,
    protocol::sql::policy::{AdminTask, SqlPolicy},
};
use rustix::process::Signal;

use super::{
    host::{SqlHost, SqlUser},
    session::{SessionError, SqlRow},
};
use crate::{model::to_duration, record::RecordedOutcome};

/// Executes statements in the session of a preset's client.
pub(super) type ClientQuery<'a> = &'a dyn Fn(&str) -> Result<SqlRow, SessionError>;

/// A server's own report of its replication.
#[derive(Debug)]
pub(super) struct ReplicationStatus {
    /// The timeline or the file of the log; `None` on a standby that is not connected.
    pub(super) log: Option<String>,
    /// How far the server has written or applied that log.
    pub(super) position: u64,
    pub(super) activity: ReplicationActivity,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ReplicationActivity {
    /// It is a primary.
    Writing,
    /// It has applied all that it has received.
    Waiting,
    Applying,
    /// An administrator has stopped it.
    Paused,
    /// An error keeps it from following its primary.
    Stranded,
}

/// The table `data` has a row for each key: `id` is the key's number, `value` is text.
pub(super) trait SqlDatabase: Debug + Send + Sync {
    fn version(&self) -> String;

    /// The command-line client for the socket in a host's folder.
    fn client(&self, folder: &Path, user: SqlUser) -> Command;

    /// The signal for a clean stop that does not wait for clients.
    fn stop_signal(&self) -> Signal;

    /// Starts a new server with an empty table.
    fn create(&self, host: &mut SqlHost, policy: &SqlPolicy) -> io::Result<()>;

    /// Starts a server that has data. It stays down if it refuses to start.
    fn start(&self, host: &mut SqlHost, policy: &SqlPolicy) -> io::Result<()>;

    /// Gives a running server the settings of `policy`, and its primary.
    fn configure(&self, host: &SqlHost, policy: &SqlPolicy) -> io::Result<()>;

    /// Makes a running standby a primary.
    fn promote(&self, host: &SqlHost, policy: &SqlPolicy) -> io::Result<()>;

    /// Connects a running server to [`SqlHost::follows`].
    fn follow(&self, host: &mut SqlHost, policy: &SqlPolicy) -> io::Result<()>;

    /// Starts a server without data as a copy of `source`.
    fn copy(&self, host: &mut SqlHost, source: &SqlHost, policy: &SqlPolicy) -> io::Result<()>;

    /// Removes the writes that `source` lacks from a stopped server.
    fn rewind(&self, host: &SqlHost, source: &SqlHost) -> io::Result<()>;

    /// The statements of a task; `None` if SQL alone cannot do it.
    fn task_statements(&self, task: AdminTask) -> Option<&'static str>;

    fn status(&self, host: &SqlHost) -> io::Result<ReplicationStatus>;

    /// A standby's lag as its operators see it; `None` if they see none.
    fn monitored_lag(&self, standby: &SqlHost, primary: Option<&SqlHost>) -> Option<Duration>;

    /// Writes a row, or deletes it. The column `previous` has the replaced value.
    fn write(
        &self,
        query: ClientQuery,
        key: KeyId,
        value: Option<&str>,
    ) -> Result<SqlRow, SessionError>;

    /// The query for the end of a primary's log, in the column `token`.
    fn token_query(&self) -> &'static str;

    /// A query that has a row once the server has applied its log up to `token`.
    fn applied_query(&self, token: &str) -> String;

    /// The outcome for a client that ended with this text.
    fn failure(&self, text: &str) -> RecordedOutcome;
}

/// The first folder that has all these programs: one of `PATH`, or else one of `usual`.
pub(super) fn find_programs(
    names: &[&str],
    usual: impl IntoIterator<Item = PathBuf>,
) -> Option<PathBuf> {
    let path = env::var_os("PATH").unwrap_or_default();
    env::split_paths(&path)
        .chain(usual)
        .find(|folder| names.iter().all(|name| folder.join(name).is_file()))
}

/// The first word that begins with a digit in a program's answer to `--version`.
pub(super) fn version_number(program: &Path) -> String {
    let output = Command::new(program)
        .arg("--version")
        .output()
        .map(|it| it.stdout)
        .unwrap_or_default();
    let text = String::from_utf8_lossy(&output);
    let number = text
        .split([' ', '-', '\n'])
        .find(|word| word.starts_with(|c: char| c.is_ascii_digit()));
    number.unwrap_or("of unknown version").to_owned()
}

/// `None` for a distribution, which no setting of a real server gives. One of about a millisecond needs no setting: a
/// real standby takes that long by itself.
pub(super) fn fixed_delay(delay: &LatencyDistribution) -> Option<Duration> {
    match delay {
        LatencyDistribution::Fixed(span) => Some(to_duration(*span)),
        _ => (delay.typical() <= SimDuration::millis(1)).then_some(Duration::ZERO),
    }
}

/// The time for which a standby holds each commit back.
pub(super) fn apply_delay(host: &SqlHost, policy: &SqlPolicy) -> Duration {
    fixed_delay(&policy.apply[host.node.index()]).unwrap_or_default()
}
