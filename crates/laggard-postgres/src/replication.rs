//! The commits of the primary, and the decisions about when the held standby gets them.

use std::{
    collections::VecDeque,
    path::Path,
    sync::{Arc, Mutex, MutexGuard},
    time::Duration,
};

use tokio::{
    sync::{Notify, watch},
    time::{Instant, sleep, sleep_until},
};

use crate::{
    ServerError,
    connection::SharedConnection,
    control::{DEMO_READ, DemoState, excerpt},
    gate::Lsn,
    lock, now,
    requests::Execution,
    servers::Server,
};

/// Commits a record and returns its end, which lies behind all earlier commits. The primary's own
/// positions will not do. They can lie inside a record, which no standby ever reaches, or before an
/// asynchronous commit.
const MARK_POSITION: &str = "select pg_logical_emit_message(true, 'laggard', ''), \
    pg_current_snapshot(), pg_current_xact_id()";
const COUNT_BLOCKED_READERS: &str = "select count(*) from pg_locks \
    where not granted and locktype = 'relation' and mode <> 'AccessExclusiveLock'";

const REPLAY_TIMEOUT: Duration = Duration::from_secs(10);
/// A wait for the replay asks without a pause at first, because most replays take less than this.
const BUSY_WAIT: Duration = Duration::from_millis(2);
const WATCH_INTERVAL: Duration = Duration::from_millis(100);
/// The most commits that are remembered. Older ones are still held, but cannot be named.
const MAX_COMMITS: usize = 10_000;
/// The most bytes of SQL that are remembered, over all commits.
const MAX_SQL_BYTES: usize = 8 << 20;
/// The most bytes of log that are held back. Beyond that, the replica catches up to save the disk.
const MAX_HELD_BYTES: u64 = 1 << 30;
const MAX_SCHEDULED: usize = 100_000;

/// What a transaction has changed. Each kind includes those before it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Change {
    #[default]
    Nothing,
    /// The tags of its statements show no change, but a function may have made one.
    Unknown,
    Rows,
    Schema,
    /// Databases or roles.
    Cluster,
}

/// The changes of a transaction at the primary port.
#[derive(Debug, Default)]
pub(crate) struct Transaction {
    pub(crate) change: Change,
    /// The last statements that have written or may have.
    pub(crate) statements: VecDeque<Execution>,
}

#[derive(Debug)]
pub(crate) struct Commit {
    /// The commits are numbered from 1.
    pub(crate) number: u64,
    /// A standby has the commit once it has replayed the log up to here.
    pub(crate) end: Lsn,
    pub(crate) at: Instant,
    pub(crate) origin: Origin,
    pub(crate) transaction: Transaction,
    /// The state of the demo table after the commit.
    pub(crate) demo: DemoState,
    /// Whether the commit has changed the value in the demo table.
    pub(crate) changes_demo: bool,
}

impl Commit {
    fn sql_bytes(&self) -> usize {
        let statements = self.transaction.statements.iter();
        statements.map(|write| write.statement.text().len()).sum()
    }
}

/// Where a statement came from.
#[derive(Debug, Clone)]
pub(crate) struct Origin {
    pub(crate) database: Arc<str>,
    /// The `application_name` of the connection.
    pub(crate) client: Arc<str>,
    /// The name of the test or request that was running.
    pub(crate) mark: Option<Arc<str>>,
}

/// What is known about the log and how far each standby has replayed it.
#[derive(Debug, Default)]
pub(crate) struct LogState {
    /// The most recent commits, the oldest first.
    pub(crate) commits: VecDeque<Commit>,
    sql_bytes: usize,
    pub(crate) commit_count: u64,
    /// The number of commits that changed rows and not the schema.
    pub(crate) row_commit_count: u64,
    /// `None` means that the standby is held until it is told to catch up.
    pub(crate) lag: Option<Duration>,
    pub(crate) is_paused: bool,
    /// Whether the standby has caught up because too much was held.
    pub(crate) has_overflowed: bool,
    /// The held standby has replayed at least this much.
    pub(crate) held_position: Lsn,
    /// The held standby must reach this position before its next statement.
    held_target: Lsn,
    fresh_position: Lsn,
    fresh_target: Lsn,
    /// Positions that the gate will open to after the lag, with the times of their writing.
    scheduled: VecDeque<(Instant, Lsn)>,
}

impl LogState {
    fn remember(&mut self, commit: Commit) {
        self.sql_bytes += commit.sql_bytes();
        self.commits.push_back(commit);
        while self.commits.len() > MAX_COMMITS
            || (self.sql_bytes > MAX_SQL_BYTES && self.commits.len() > 1)
        {
            if let Some(oldest) = self.commits.pop_front() {
                self.sql_bytes -= oldest.sql_bytes();
            }
        }
    }

    fn schedule(&mut self, position: Lsn) {
        if self.scheduled.len() >= MAX_SCHEDULED {
            self.scheduled.pop_back();
        }
        self.scheduled.push_back((now(), position));
    }

    /// Returns the time at which the gate opens next, and how far.
    fn next_release(&self) -> Option<(Instant, Lsn)> {
        if self.is_paused {
            return None;
        }
        let (written_at, position) = *self.scheduled.front()?;
        Some((written_at + self.lag?, position))
    }

    /// Returns the commits after `position`, the newest first.
    pub(crate) fn commits_after(&self, position: Lsn) -> impl Iterator<Item = &Commit> {
        let newest_first = self.commits.iter().rev();
        newest_first.take_while(move |commit| commit.end > position)
    }

    fn position_mut(&mut self, standby: Server) -> &mut Lsn {
        if standby == Server::Held {
            &mut self.held_position
        } else {
            &mut self.fresh_position
        }
    }
}

#[derive(Debug)]
pub(crate) struct Replication {
    connections: [SharedConnection; 3],
    gate: watch::Sender<Lsn>,
    state: Mutex<LogState>,
    schedule_changed: Notify,
    /// The primary's snapshot as long as no transaction ends after our last mark. Its lock also
    /// keeps the commits in the order of their positions.
    quiet_snapshot: tokio::sync::Mutex<Option<String>>,
    has_demo_table: bool,
}

impl Replication {
    pub(crate) fn new(run_folder: &Path, lag: Option<Duration>, has_demo_table: bool) -> Self {
        Self {
            connections: Server::ALL.map(|server| SharedConnection::new(server.socket(run_folder))),
            gate: watch::Sender::default(),
            state: Mutex::new(LogState {
                lag,
                ..LogState::default()
            }),
            schedule_changed: Notify::new(),
            quiet_snapshot: tokio::sync::Mutex::new(None),
            has_demo_table,
        }
    }

    pub(crate) fn connection(&self, server: Server) -> &SharedConnection {
        &self.connections[server as usize]
    }

    pub(crate) fn state(&self) -> MutexGuard<'_, LogState> {
        lock(&self.state)
    }

    pub(crate) fn gate_limit(&self) -> watch::Receiver<Lsn> {
        self.gate.subscribe()
    }

    pub(crate) fn set_lag(&self, lag: Option<Duration>) {
        self.state().lag = lag;
        self.schedule_changed.notify_one();
    }

    pub(crate) fn set_paused(&self, is_paused: bool) {
        self.state().is_paused = is_paused;
        self.schedule_changed.notify_one();
    }

    fn open_gate(&self, state: &mut LogState, position: Lsn) {
        self.gate.send_modify(|limit| *limit = position.max(*limit));
        while state
            .scheduled
            .front()
            .is_some_and(|(_, scheduled)| *scheduled <= position)
        {
            state.scheduled.pop_front();
        }
    }

    /// Returns a position behind all commits so far, which the fresh standby must then reach.
    async fn mark_position(&self, quiet_snapshot: &mut Option<String>) -> Result<Lsn, ServerError> {
        *quiet_snapshot = None;
        let row = self
            .connection(Server::Primary)
            .query(MARK_POSITION)
            .await?;
        let [Some(position), Some(snapshot), Some(own_id)] = row.as_slice() else {
            return Err(unexpected_answer());
        };
        let position = Lsn::parse(position).ok_or_else(unexpected_answer)?;
        *quiet_snapshot = snapshot_after(snapshot, own_id);
        self.state().fresh_target = position;
        Ok(position)
    }

    /// Records a transaction that has ended, before its client learns of that.
    pub(crate) async fn record(
        &self,
        transaction: Transaction,
        origin: Origin,
    ) -> Result<(), ServerError> {
        let primary = self.connection(Server::Primary);
        let mut quiet_snapshot = self.quiet_snapshot.lock().await;
        // Only a transaction that has written changes the snapshot.
        if transaction.change <= Change::Unknown
            && quiet_snapshot.is_some()
            && primary.value("select pg_current_snapshot()").await? == *quiet_snapshot
        {
            return Ok(());
        }
        let end = self.mark_position(&mut quiet_snapshot).await?;
        if transaction.change == Change::Nothing {
            return Ok(());
        }
        let demo_value = self.demo_value(Server::Primary).await;

        let mut state = self.state();
        let passes_at_once = match transaction.change {
            Change::Cluster => true,
            Change::Schema => state.lag.is_none(),
            _ => {
                state.row_commit_count += 1;
                false
            }
        };
        state.schedule(end);
        if passes_at_once && !state.is_paused {
            state.held_target = end;
            self.open_gate(&mut state, end);
        } else if end.0.saturating_sub(self.gate.borrow().0) > MAX_HELD_BYTES {
            state.has_overflowed = true;
            self.open_gate(&mut state, end);
        }
        state.commit_count += 1;
        let number = state.commit_count;
        let previous = state.commits.back().map(|commit| commit.demo.clone());
        let previous = previous.unwrap_or_else(DemoState::initial);
        let demo = previous.followed_by(demo_value);
        state.remember(Commit {
            number,
            end,
            at: now(),
            origin,
            transaction,
            changes_demo: self.has_demo_table && demo != previous,
            demo,
        });
        self.schedule_changed.notify_one();
        Ok(())
    }

    /// Returns the value in the demo table, or `None` if it cannot be read.
    pub(crate) async fn demo_value(&self, server: Server) -> Option<String> {
        if !self.has_demo_table {
            return None;
        }
        let value = self.connection(server).value(DEMO_READ).await.ok()??;
        Some(excerpt(&value))
    }

    /// Returns when the held standby has replayed all commits so far.
    pub(crate) async fn catch_up(&self) -> Result<(), ServerError> {
        let position = {
            let mut quiet_snapshot = self.quiet_snapshot.lock().await;
            self.mark_position(&mut quiet_snapshot).await?
        };
        self.release(position).await
    }

    /// Lets the oldest held commit through, and returns its number when the standby has replayed it.
    /// Returns `None` if no commit is held.
    pub(crate) async fn step(&self) -> Result<Option<u64>, ServerError> {
        let limit = *self.gate.borrow();
        let oldest = self
            .state()
            .commits_after(limit)
            .last()
            .map(|commit| (commit.number, commit.end));
        let Some((number, end)) = oldest else {
            return Ok(None);
        };
        self.release(end).await?;
        Ok(Some(number))
    }

    async fn release(&self, position: Lsn) -> Result<(), ServerError> {
        self.open_gate(&mut self.state(), position);
        self.await_replay(Server::Held, position).await
    }

    /// Waits until both standbys are where they must be before a statement. Returns a position that
    /// the held standby has reached.
    pub(crate) async fn prepare_read(&self) -> Result<Lsn, ServerError> {
        let limit = *self.gate.borrow();
        let (held_target, fresh_target, may_have_advanced) = {
            let state = self.state();
            let oldest_held = state.commits_after(state.held_position).last();
            let is_released = oldest_held.is_some_and(|commit| commit.end <= limit);
            (state.held_target, state.fresh_target, is_released)
        };
        self.await_replay(Server::Held, held_target).await?;
        self.await_replay(Server::Fresh, fresh_target).await?;
        if may_have_advanced {
            self.ask_position(Server::Held).await?;
        }
        Ok(self.state().held_position)
    }

    /// Asks a standby how much it has replayed, and remembers the answer.
    pub(crate) async fn ask_position(&self, standby: Server) -> Result<Lsn, ServerError> {
        let connection = self.connection(standby);
        let answer = connection.value("select pg_last_wal_replay_lsn()").await?;
        let position = answer.as_deref().and_then(Lsn::parse).unwrap_or_default();
        let mut state = self.state();
        let known = state.position_mut(standby);
        *known = position.max(*known);
        Ok(*known)
    }

    async fn await_replay(&self, standby: Server, target: Lsn) -> Result<(), ServerError> {
        if *self.state().position_mut(standby) >= target {
            return Ok(());
        }
        let start = now();
        while self.ask_position(standby).await? < target {
            let waited = now() - start;
            if waited > REPLAY_TIMEOUT {
                return Err(ServerError::ReplayTimeout);
            }
            if waited > BUSY_WAIT {
                sleep(Duration::from_millis(1)).await;
            }
        }
        Ok(())
    }

    /// Opens the gate to each scheduled position when its lag is over. It never returns.
    pub(crate) async fn release_after_lag(&self) {
        loop {
            let next = self.state().next_release();
            let Some((due, position)) = next else {
                self.schedule_changed.notified().await;
                continue;
            };
            tokio::select! {
                biased;
                () = self.schedule_changed.notified() => {}
                () = sleep_until(due) => self.open_gate(&mut self.state(), position),
            }
        }
    }

    /// Keeps clients from waiting for ever for a part of the log that is held. It never returns.
    pub(crate) async fn watch(&self) {
        loop {
            sleep(WATCH_INTERVAL).await;
            let has_lag = self.state().lag.is_some();
            let result = if has_lag {
                self.schedule_end_of_log().await
            } else {
                self.free_blocked_readers().await
            };
            if let Err(error) = result {
                tracing::warn!(%error, "cannot watch the servers");
            }
        }
    }

    /// Makes the log lag as a whole, including the records that belong to no commit.
    async fn schedule_end_of_log(&self) -> Result<(), ServerError> {
        let _in_order = self.quiet_snapshot.lock().await;
        let primary = self.connection(Server::Primary);
        let answer = primary.value("select pg_current_wal_lsn()").await?;
        let end = answer.as_deref().and_then(Lsn::parse).unwrap_or_default();
        let mut state = self.state();
        let scheduled = state.scheduled.back().map(|(_, position)| *position);
        if end > scheduled.unwrap_or(*self.gate.borrow()) {
            state.schedule(end);
            self.schedule_changed.notify_one();
        }
        Ok(())
    }

    /// The standby may have replayed a table lock whose release is held. Its readers would then
    /// wait for ever.
    async fn free_blocked_readers(&self) -> Result<(), ServerError> {
        let held = self.connection(Server::Held);
        let blocked = held.value(COUNT_BLOCKED_READERS).await?;
        if blocked.as_deref() != Some("0") && !self.state().is_paused {
            self.catch_up().await?;
        }
        Ok(())
    }
}

fn unexpected_answer() -> ServerError {
    crate::wire::protocol_error("an unexpected answer to the question for the log's position")
        .into()
}

/// Returns the snapshot that follows `snapshot` when only the transaction `own_id` has ended since.
///
/// A snapshot reads `xmin:xmax:running`. The transactions before `xmax` have ended, except for those
/// in `running`, and `xmin` is the first that has not.
fn snapshot_after(snapshot: &str, own_id: &str) -> Option<String> {
    let (_, rest) = snapshot.split_once(':')?;
    let (xmax, running) = rest.split_once(':')?;
    let xmax: u64 = xmax.parse().ok()?;
    let own_id: u64 = own_id.parse().ok()?;

    let mut running: Vec<String> = running.split_terminator(',').map(str::to_owned).collect();
    running.extend((xmax..own_id).map(|id| id.to_string()));
    let next = (own_id + 1).to_string();
    let xmin = running.first().unwrap_or(&next);
    Some(format!("{xmin}:{next}:{}", running.join(",")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_snapshot_after_our_mark_keeps_the_transactions_that_are_still_running() {
        assert_eq!(snapshot_after("7:7:", "7").unwrap(), "8:8:");
        assert_eq!(snapshot_after("7:7:", "9").unwrap(), "7:10:7,8");
        assert_eq!(snapshot_after("3:7:3,5", "7").unwrap(), "3:8:3,5");
    }
}
