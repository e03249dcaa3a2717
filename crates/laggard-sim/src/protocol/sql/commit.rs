//! Clients' requests. A commit is in the log at once, but its client may have to wait for standbys.

use std::{mem, sync::Arc};

use super::{
    ApplyState, ProcessState, SqlError, SqlEvent, SqlRole, SqlServer, SqlTimer,
    context::SqlContext,
    log::{LogRecord, RowChange, SqlEntry, SqlPosition},
    policy::{
        AwaitedPosition, PatroniSyncMode, SemiSyncMode, SqlPolicy, StandbySelection,
        SynchronousCommit,
    },
    replica::{CommitStage, PendingCommit, StandbyLink},
};
use crate::{
    base::{OperationId, RandomPurpose, Seed, SimDuration},
    data::{KeyState, Value, Version},
    protocol::{
        ClientRequest, OperationOutcome,
        in_order::{discard, failed_condition, has_value, next_version, put},
        primary::DiscardReason,
    },
};

/// PostgreSQL prunes the page of a row after this many updates: 5 s at ten a second (PostgreSQL rule 34).
const UPDATES_PER_CLEANUP: u32 = 50;
/// With `synchronous_commit = off` the disk has a commit at the log writer's next turn, within 0.3 s (PostgreSQL
/// rules 12 and 24).
const LAZY_FLUSH: SimDuration = SimDuration::millis(300);
/// PostgreSQL's log writer sleeps after this time without a record. The next commit wakes it, and is flushed at once.
const WRITER_SLEEPS_AFTER: SimDuration = SimDuration::secs(10);
/// One or two of 1,000 commits end at the boundary of a page (PostgreSQL rule 15).
const COMMITS_PER_BOUNDARY: u64 = 667;

impl SqlServer {
    pub(super) fn serve(&mut self, request: &ClientRequest, ctx: &mut SqlContext) {
        let is_writable = self.role == SqlRole::Primary
            || !ctx.policy.is_postgres() && !ctx.policy.mariadb.read_only;
        let error = match self.process {
            ProcessState::Stopped | ProcessState::Killed => {
                return ctx.reply(request.op, OperationOutcome::CoordinatorDown);
            }
            ProcessState::Starting(_) => SqlError::StartingUp,
            ProcessState::Stopping(_) => SqlError::ShuttingDown,
            ProcessState::Running if !request.is_read() && !is_writable => SqlError::ReadOnly,
            ProcessState::Running if self.must_wait(request, ctx) => {
                return self.defer(request, ctx);
            }
            ProcessState::Running => return self.execute(request, ctx),
        };
        ctx.reply(request.op, OperationOutcome::Sql(error));
    }

    fn must_wait(&self, request: &ClientRequest, ctx: &SqlContext) -> bool {
        if !request.is_read() {
            let locks = |it: &PendingCommit| {
                it.version.key == request.key && it.stage != CommitStage::Shown
            };
            return self.commits.pending.iter().any(locks);
        }
        let next = self
            .log
            .next(self.replay.applied)
            .map(|entry| &entry.record);
        let is_table_locked = self.replay.state == ApplyState::BlockedByQuery
            && matches!(next, Some(LogRecord::Truncate));
        is_table_locked || self.lacks_position(request, ctx)
    }

    /// Only the numbers are compared, whoever wrote the entries (MariaDB rule 29). MariaDB counts only what a server
    /// has applied as a replica (MariaDB rule 30).
    fn lacks_position(&self, request: &ClientRequest, ctx: &SqlContext) -> bool {
        let is_exempt = self.role == SqlRole::Primary && ctx.policy.is_postgres();
        !is_exempt && self.replay.applied.entries < request.min_position
    }

    fn defer(&mut self, request: &ClientRequest, ctx: &mut SqlContext) {
        let policy = ctx.policy;
        let is_read = request.is_read();
        let awaits_position = is_read && self.lacks_position(request, ctx);
        let limits = [
            (
                Some(request.timeout).filter(|_| awaits_position),
                SqlError::PositionNotReached,
            ),
            // It ends no commit that waits for a standby (PostgreSQL rule 18, MariaDB rule 24).
            (
                policy.statement_timeout.filter(|_| !awaits_position),
                SqlError::StatementTimeout,
            ),
            (
                policy.postgres.lock_timeout.filter(|_| !is_read),
                SqlError::LockTimeout,
            ),
        ];
        for (limit, error) in limits {
            if let Some(limit) = limit {
                ctx.wake_after(limit, SqlTimer::WaitTimeout(request.op, error));
            }
        }
        self.waiting.push(request.clone());
    }

    /// Executes the requests that need not wait any longer, oldest first.
    pub(super) fn resume_requests(&mut self, ctx: &mut SqlContext) {
        while let Some(index) = self
            .waiting
            .iter()
            .position(|request| !self.must_wait(request, ctx))
        {
            let request = self.waiting.remove(index);
            self.serve(&request, ctx);
        }
    }

    pub(super) fn on_wait_timeout(
        &mut self,
        op: OperationId,
        error: SqlError,
        ctx: &mut SqlContext,
    ) {
        if let Some(index) = self.waiting.iter().position(|request| request.op == op) {
            self.waiting.remove(index);
            ctx.reply(op, OperationOutcome::Sql(error));
        }
    }

    /// The log position that a client remembers after a write, as a number of entries. If the commit ends a page, the
    /// insert position lies after the next page's header. A standby gets there only with the next record (PostgreSQL
    /// rule 15).
    pub(crate) fn awaited_position(&self, policy: &SqlPolicy, seed: Seed) -> u64 {
        let end = self.log.end();
        let is_beyond = policy.postgres.awaited_position == AwaitedPosition::Insert
            && end > self.commits.noted
            && seed
                .stream(RandomPurpose::PageBoundary, [end.writes, 0])
                .below(COMMITS_PER_BOUNDARY)
                == 0;
        end.entries + u64::from(is_beyond)
    }

    fn execute(&mut self, request: &ClientRequest, ctx: &mut SqlContext) {
        let op = request.op;
        let held = ctx.store.held(request.key).clone();
        if let Some(answer) = failed_condition(request, &held) {
            return ctx.reply(op, answer);
        }
        let Some(mut version) = next_version(request, ctx) else {
            return ctx.reply(op, OperationOutcome::Found(held));
        };
        if version.context.get(version.dot.node) + 1 != version.dot.counter {
            // The server has lost writes of its own. This one must not claim to follow them.
            let me = (ctx.me, ctx.inputs.placement.nodes);
            ctx.store.start_actor_epoch();
            version.dot = ctx.store.next_dot(me, request.key);
        }
        let version = ctx.accept(op, version);
        if self.role == SqlRole::Primary {
            self.commit(op, version, held, ctx);
        } else {
            // A write on a replica by mistake stays there (MariaDB rule 25).
            put(&version, ctx);
            ctx.reply(op, OperationOutcome::Written(version.id));
        }
    }

    fn commit(
        &mut self,
        op: OperationId,
        version: Arc<Version>,
        replaced: KeyState,
        ctx: &mut SqlContext,
    ) {
        let policy = ctx.policy;
        let was_idle = ctx.now.since(self.commits.appended_at) >= WRITER_SLEEPS_AFTER;
        let change = match (has_value(&replaced), &version.value) {
            (true, _) => RowChange::Update,
            (false, Value::Tombstone) => RowChange::Nothing,
            (false, _) => RowChange::Insert,
        };
        if policy.is_postgres() && version.dot.counter.is_multiple_of(UPDATES_PER_CLEANUP) {
            self.append(LogRecord::Cleanup, ctx);
        }
        self.append(LogRecord::Write(Arc::clone(&version), change), ctx);
        let position = self.log.end();
        if policy.is_postgres() && policy.synchronous_commit == SynchronousCommit::Off {
            put(&version, ctx);
            ctx.reply(op, OperationOutcome::Written(version.id));
            if was_idle {
                return self.flush(ctx);
            } else if self.commits.unflushed.is_empty() {
                let delay = ctx
                    .draws(RandomPurpose::DiskFlush, position.writes)
                    .below(LAZY_FLUSH.0);
                ctx.wake_after(SimDuration(delay), SqlTimer::FlushOwnLog);
            }
            return self.commits.unflushed.push((version, replaced));
        }
        let is_semi_sync =
            policy.semi_sync != SemiSyncMode::Off && !self.commits.is_semi_sync_suspended;
        if is_semi_sync {
            ctx.wake_after(
                policy.mariadb.semi_sync_timeout,
                SqlTimer::SemiSyncTimeout(op),
            );
        }
        let mut stage = CommitStage::Hidden;
        if is_semi_sync && policy.semi_sync == SemiSyncMode::AfterCommit {
            stage = CommitStage::Shown;
            put(&version, ctx);
        }
        self.commits.pending.push(PendingCommit {
            op,
            version,
            position,
            stage,
        });
        self.release_commits(ctx);
        self.flush(ctx);
    }

    /// Appends a record to the primary's log, in memory.
    pub(super) fn append(&mut self, record: LogRecord, ctx: &SqlContext) {
        let SqlPosition { entries, writes } = self.log.end();
        let writes = writes + u64::from(matches!(record, LogRecord::Write(..)));
        let end = SqlPosition {
            entries: entries + 1,
            writes,
        };
        self.commits.appended_at = ctx.now;
        self.log.push(SqlEntry {
            timeline: self.timeline,
            end,
            written_at: ctx.now,
            record,
        });
    }

    /// Appends a record that changes no row, and sends it. MariaDB has none.
    pub(super) fn write_note(&mut self, record: LogRecord, ctx: &mut SqlContext) {
        if ctx.policy.is_postgres() {
            self.append(record, ctx);
        }
        self.commits.noted = self.log.end();
        self.flush(ctx);
    }

    /// Writes the primary's log to its disk, and sends it.
    pub(super) fn flush(&mut self, ctx: &mut SqlContext) {
        self.stored = self.log.end();
        self.commits.unflushed.clear();
        self.stream(ctx);
        self.recycle_log(self.stored, ctx.policy);
    }

    /// Removes the part of the log that exceeds `max_wal_size`, but nothing after `limit`.
    pub(super) fn recycle_log(&mut self, limit: SqlPosition, policy: &SqlPolicy) {
        let rules = &policy.postgres;
        if let Some(size) = rules.max_wal_size {
            self.log.remove_old(
                (size.saturating_add(rules.wal_keep_size) / rules.write_size).max(1),
                limit,
            );
        }
    }

    /// A crash loses the commits that were only in memory.
    pub(super) fn lose_unflushed(&mut self, ctx: &mut SqlContext) {
        for (version, replaced) in mem::take(&mut self.commits.unflushed).into_iter().rev() {
            ctx.store.set(version.key, replaced);
            discard(&version, DiscardReason::Crashed, ctx);
        }
        self.truncate_log(self.stored, ctx.now);
    }

    /// True if enough standbys have confirmed the log up to `position`.
    fn is_confirmed(&self, position: SqlPosition, policy: &SqlPolicy) -> bool {
        let confirms = |link: &StandbyLink| link.report.confirmed(policy) >= position;
        if policy.synchronous_standbys() == 0 || self.commits.is_semi_sync_suspended {
            true
        } else if policy.is_postgres() {
            let (links, required) = self.synchronous_links(policy);
            links.into_iter().filter(|link| confirms(link)).count() >= required
        } else {
            self.links.iter().any(confirms)
        }
    }

    /// PostgreSQL's standbys whose confirmation counts, and how many must confirm.
    pub(super) fn synchronous_links(&self, policy: &SqlPolicy) -> (Vec<&StandbyLink>, usize) {
        let streaming = self.links.iter().filter(|link| link.has_caught_up());
        if let Some(rules) = policy.patroni {
            let chosen = &self.patroni.standbys;
            let waits = !chosen.is_empty() || rules.synchronous_mode == PatroniSyncMode::Strict;
            return (
                streaming
                    .filter(|link| chosen.contains(&link.standby))
                    .collect(),
                usize::from(waits),
            );
        }
        let names = &policy.postgres.standby_names;
        let required = policy.postgres.standby_names.count.into();
        let mut links: Vec<_> = streaming
            .filter(|link| required > 0 && names.rank(link.standby).is_some())
            .collect();
        if names.selection == StandbySelection::First {
            links.sort_by_key(|link| names.rank(link.standby));
            links.truncate(required);
        }
        (links, required)
    }

    /// Completes the commits that enough standbys have confirmed.
    pub(super) fn release_commits(&mut self, ctx: &mut SqlContext) {
        let policy = ctx.policy;
        while self.is_running()
            && let Some(index) = self
                .commits
                .pending
                .iter()
                .position(|it| it.stage != CommitStage::Confirmed)
        {
            let PendingCommit {
                op,
                position,
                stage,
                ..
            } = self.commits.pending[index];
            if !self.is_confirmed(position, policy) {
                break;
            }
            match &policy.postgres.show_after {
                Some(delay) if stage == CommitStage::Hidden => {
                    let delay =
                        delay.sample(&mut ctx.draws(RandomPurpose::WriterWakeUp, position.writes));
                    self.commits.pending[index].stage = CommitStage::Confirmed;
                    ctx.wake_after(delay, SqlTimer::WakeWriter(op));
                }
                _ => self.complete(op, None, ctx),
            }
        }
    }

    /// Shows the row of a pending commit, and answers its client: with `failure`, or with OK.
    pub(super) fn complete(
        &mut self,
        op: OperationId,
        failure: Option<SqlError>,
        ctx: &mut SqlContext,
    ) {
        let Some(index) = self
            .commits
            .pending
            .iter()
            .position(|commit| commit.op == op)
        else {
            return;
        };
        let PendingCommit { version, stage, .. } = self.commits.pending.remove(index);
        if stage != CommitStage::Shown {
            put(&version, ctx);
        }
        ctx.reply(
            op,
            failure.map_or(OperationOutcome::Written(version.id), OperationOutcome::Sql),
        );
    }

    /// Ends all pending commits without their standbys. Their rows stay (PostgreSQL rule 18, MariaDB rule 24).
    pub(super) fn end_commits(&mut self, failure: Option<SqlError>, ctx: &mut SqlContext) {
        while let Some(commit) = self.commits.pending.first() {
            let op = commit.op;
            let write = commit.version.id;
            if failure.is_none() && commit.stage != CommitStage::Confirmed {
                ctx.emit(SqlEvent::CommitCancelled { write });
            }
            self.complete(op, failure, ctx);
        }
    }

    /// All waiting commits get OK together, and later ones do not wait (MariaDB rules 17 and 18).
    pub(super) fn on_semi_sync_timeout(&mut self, op: OperationId, ctx: &mut SqlContext) {
        if self.is_running() && self.commits.pending.iter().any(|commit| commit.op == op) {
            self.commits.is_semi_sync_suspended = true;
            ctx.emit(SqlEvent::SemiSyncSuspended);
            self.release_commits(ctx);
        }
    }
}
