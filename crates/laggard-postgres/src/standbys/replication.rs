//! Records the commits of the primary, and decides when the standbys get them.

use std::{
    path::Path,
    sync::{Mutex, MutexGuard},
    time::Duration,
};

use tokio::{
    sync::{Notify, watch},
    time::{sleep, sleep_until, timeout},
};

use super::{
    admin::SharedConnection,
    gate::Lsn,
    log::{Change, Commit, LogState, Origin, Transaction},
    servers::Server,
};
use crate::{
    error::ServerError,
    options::ClusterOptions,
    runtime::{lock, now},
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
/// The most bytes of log that are held back. Beyond that, the replica catches up to save the disk.
const MAX_HELD_BYTES: u64 = 1 << 30;
/// How long a read waits for the statement that has made a commit to end.
const RECORD_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(crate) struct Replication {
    connections: [SharedConnection; 4],
    gate: watch::Sender<Lsn>,
    stepped_gate: watch::Sender<Lsn>,
    marked: Notify,
    max_lag: Option<Duration>,
    state: Mutex<LogState>,
    schedule_changed: Notify,
    /// The primary's snapshot as long as no transaction ends after our last mark. Its lock also
    /// keeps the commits in the order of their positions.
    quiet_snapshot: tokio::sync::Mutex<Option<String>>,
}

impl Replication {
    pub(crate) fn new(run_folder: &Path, options: &ClusterOptions) -> Self {
        let mut state = LogState::default();
        state.lag = options.lag;
        Self {
            connections: Server::ALL.map(|server| SharedConnection::new(server.socket(run_folder))),
            gate: watch::Sender::default(),
            stepped_gate: watch::Sender::default(),
            marked: Notify::new(),
            max_lag: options.max_lag,
            state: Mutex::new(state),
            schedule_changed: Notify::new(),
            quiet_snapshot: tokio::sync::Mutex::new(None),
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

    pub(super) fn stepped_limit(&self) -> watch::Receiver<Lsn> {
        self.stepped_gate.subscribe()
    }

    /// Lets the stepped standby replay the log up to `position`.
    pub(super) fn open_stepped_gate(&self, position: Lsn) {
        self.stepped_gate
            .send_modify(|limit| *limit = position.max(*limit));
    }

    /// Makes the held standby replay the log up to `position` before its next statement.
    pub(super) fn pass(&self, state: &mut LogState, position: Lsn) {
        state.held_target = state.held_target.max(position);
        self.open_gate(state, position);
    }

    /// Like [`Self::pass`], and lets the application count on it.
    pub(super) fn grant(&self, state: &mut LogState, position: Lsn) {
        state.granted = state.granted.max(position);
        self.pass(state, position);
    }

    fn open_gate(&self, state: &mut LogState, position: Lsn) {
        if state.lag.is_some() {
            state.granted = state.granted.max(position);
        }
        self.gate.send_modify(|limit| *limit = position.max(*limit));
        while state
            .scheduled
            .front()
            .is_some_and(|next| next.position <= position)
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
        self.marked.notify_waiters();
        Ok(position)
    }

    /// Returns true if a transaction that has written has ended since our last mark.
    async fn has_unmarked_writes(&self, quiet_snapshot: Option<&str>) -> Result<bool, ServerError> {
        let snapshot = self
            .connection(Server::Primary)
            .value("select pg_current_snapshot()")
            .await?;
        Ok(snapshot.as_deref() != quiet_snapshot)
    }

    /// Returns when each commit that is visible at the primary has been recorded. A reader can learn
    /// of a commit before the writer does, for example from a notification.
    pub(super) async fn await_records(&self, reader: Origin) -> Result<(), ServerError> {
        let quiet_snapshot = self.quiet_snapshot.lock().await;
        if !self.has_unmarked_writes(quiet_snapshot.as_deref()).await? {
            return Ok(());
        }
        let marked = self.marked.notified();
        drop(quiet_snapshot);
        if timeout(RECORD_TIMEOUT, marked).await.is_ok() {
            drop(self.quiet_snapshot.lock().await);
        } else {
            // A procedure has committed, and is still running.
            let unknown = Transaction {
                change: Change::Unknown,
                ..Transaction::default()
            };
            self.record(unknown, reader).await?;
        }
        Ok(())
    }

    /// Records a transaction that has ended, before its client learns of that. Returns the number
    /// of its commit, if it has committed a change.
    pub(crate) async fn record(
        &self,
        transaction: Transaction,
        origin: Origin,
    ) -> Result<Option<u64>, ServerError> {
        let mut quiet_snapshot = self.quiet_snapshot.lock().await;
        if transaction.change <= Change::Unknown
            && !self.has_unmarked_writes(quiet_snapshot.as_deref()).await?
        {
            return Ok(None);
        }
        let end = self.mark_position(&mut quiet_snapshot).await?;
        if transaction.change == Change::Nothing {
            return Ok(None);
        }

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
        if passes_at_once {
            self.pass(&mut state, end);
        }
        if end.0.saturating_sub(state.granted.0) > MAX_HELD_BYTES {
            state.overflows += 1;
            state.granted = end;
            self.open_gate(&mut state, end);
        }
        let is_alone = state.busy_clients <= 1;
        state.commit_count += 1;
        let number = state.commit_count;
        state.remember(Commit {
            number,
            end,
            at: now(),
            origin,
            transaction,
            is_alone,
        });
        self.schedule_changed.notify_one();
        Ok(Some(number))
    }

    /// Returns when the held standby has replayed all commits so far, which the application may
    /// then count on.
    pub(crate) async fn catch_up(&self) -> Result<(), ServerError> {
        let position = self.replay_all().await?;
        self.grant(&mut self.state(), position);
        Ok(())
    }

    /// Returns the held standby's position when it has replayed all commits so far.
    pub(super) async fn replay_all(&self) -> Result<Lsn, ServerError> {
        let position = {
            let mut quiet_snapshot = self.quiet_snapshot.lock().await;
            self.mark_position(&mut quiet_snapshot).await?
        };
        self.release(position).await?;
        Ok(position)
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
        self.grant(&mut self.state(), end);
        Ok(Some(number))
    }

    async fn release(&self, position: Lsn) -> Result<(), ServerError> {
        self.open_gate(&mut self.state(), position);
        self.await_replay(Server::Held, position).await
    }

    fn grant_commits_older_than(&self, age: Duration) {
        let mut state = self.state();
        let newest = state
            .commits_after(state.granted)
            .find(|commit| now() - commit.at >= age);
        if let Some(end) = newest.map(|commit| commit.end) {
            self.grant(&mut state, end);
        }
    }

    /// Waits until both standbys are where they must be before a statement. Returns a position that
    /// the held standby has reached.
    pub(crate) async fn prepare_read(&self) -> Result<Lsn, ServerError> {
        if let Some(max_lag) = self.max_lag {
            self.grant_commits_older_than(max_lag);
        }
        let limit = *self.gate.borrow();
        let (held_target, fresh_target, may_have_advanced) = {
            let state = self.state();
            let oldest_held = state.commit(state.state_at(state.held_position) + 1);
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

    pub(super) async fn await_replay(
        &self,
        standby: Server,
        target: Lsn,
    ) -> Result<(), ServerError> {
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
        let scheduled = state.scheduled.back().map(|last| last.position);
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
        if blocked.as_deref() != Some("0") {
            self.replay_all().await?;
        }
        Ok(())
    }
}

fn unexpected_answer() -> ServerError {
    crate::wire::protocol_error("an unexpected answer to the query for the log position").into()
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
