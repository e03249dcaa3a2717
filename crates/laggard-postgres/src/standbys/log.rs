//! The commits of the primary, and how far each standby has got.

use std::{
    collections::{BTreeSet, VecDeque},
    ops::RangeInclusive,
    sync::Arc,
    time::Duration,
};

use tokio::time::Instant;

use super::{gate::Lsn, servers::Server};
use crate::{requests::Execution, runtime::now};

/// The most commits that are remembered. Older ones are still held, but cannot be named.
const MAX_COMMITS: usize = 10_000;
/// The most bytes of SQL that are remembered, over all commits.
const MAX_SQL_BYTES: usize = 8 << 20;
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
    /// The statements that have written or may have.
    pub(crate) statements: Vec<Execution>,
    /// Whether it also ran a query, in which a function may have written.
    pub(crate) has_query: bool,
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
    /// Whether no other client was at work, whose commit may lie before [`Self::end`] too.
    pub(crate) is_alone: bool,
}

impl Commit {
    /// Returns true if one of its statements says that it changes a table among `names`.
    pub(super) fn writes_any(&self, names: &BTreeSet<String>) -> bool {
        self.transaction
            .statements
            .iter()
            .any(|write| write.statement.writes_any(names))
    }

    fn sql_bytes(&self) -> usize {
        self.transaction
            .statements
            .iter()
            .map(Execution::size)
            .sum()
    }
}

/// Where a statement came from.
#[derive(Debug, Clone)]
pub(crate) struct Origin {
    pub(crate) database: Arc<str>,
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
    /// How often the standby has caught up because too much was held.
    pub(crate) overflows: u64,
    /// The number of clients for whom the primary is working.
    pub(super) busy_clients: usize,
    /// The application may count on the replica up to here. The held standby can be further, for
    /// example after a change of the schema, but reads are judged as if it were not.
    pub(super) granted: Lsn,
    /// The position just before the oldest of [`Self::commits`].
    pub(super) start: Lsn,
    /// The held standby has replayed at least this much.
    pub(crate) held_position: Lsn,
    /// The held standby must reach this position before its next statement.
    pub(super) held_target: Lsn,
    fresh_position: Lsn,
    stepped_position: Lsn,
    pub(super) fresh_target: Lsn,
    /// Positions that the gate will open to after the lag.
    pub(super) scheduled: VecDeque<WrittenPosition>,
}

/// A position of the log, and the time at which the primary wrote it.
#[derive(Debug, Clone, Copy)]
pub(super) struct WrittenPosition {
    pub(super) position: Lsn,
    written_at: Instant,
}

impl LogState {
    pub(super) fn remember(&mut self, commit: Commit) {
        self.sql_bytes += commit.sql_bytes();
        self.commits.push_back(commit);
        while self.is_over_limit() {
            if let Some(oldest) = self.commits.pop_front() {
                self.sql_bytes -= oldest.sql_bytes();
                self.start = oldest.end;
            }
        }
    }

    /// Returns true if a commit must be forgotten. The newest is kept, however large it is.
    fn is_over_limit(&self) -> bool {
        if self.commits.len() <= 1 {
            return false;
        }
        self.commits.len() > MAX_COMMITS || self.sql_bytes > MAX_SQL_BYTES
    }

    pub(super) fn schedule(&mut self, position: Lsn) {
        if self.scheduled.len() >= MAX_SCHEDULED {
            self.scheduled.pop_back();
        }
        self.scheduled.push_back(WrittenPosition {
            position,
            written_at: now(),
        });
    }

    /// Returns the time at which the gate opens next, and how far.
    pub(super) fn next_release(&self) -> Option<(Instant, Lsn)> {
        let next = self.scheduled.front()?;
        Some((next.written_at + self.lag?, next.position))
    }

    /// Returns the commits after `position`, the newest first.
    pub(crate) fn commits_after(&self, position: Lsn) -> impl Iterator<Item = &Commit> {
        let newest_first = self.commits.iter().rev();
        newest_first.take_while(move |commit| commit.end > position)
    }

    /// Returns the number of the last commit up to `position`, or of the last forgotten one.
    pub(super) fn state_at(&self, position: Lsn) -> u64 {
        let included = self
            .commits
            .partition_point(|commit| commit.end <= position);
        self.commit_count - (self.commits.len() - included) as u64
    }

    pub(super) fn commit(&self, number: u64) -> Option<&Commit> {
        let index = number.checked_sub(self.commits.front()?.number)?;
        self.commits.get(usize::try_from(index).ok()?)
    }

    /// Returns the position of a state, or that of the oldest state that is remembered.
    pub(super) fn position_of(&self, state: u64) -> Lsn {
        self.commit(state).map_or(self.start, |commit| commit.end)
    }

    /// Returns the commits to `database` among those with these numbers, the oldest first.
    pub(super) fn commits_to(&self, database: &str, numbers: RangeInclusive<u64>) -> Vec<&Commit> {
        let commits = numbers.filter_map(|number| self.commit(number));
        commits
            .filter(|commit| *commit.origin.database == *database)
            .collect()
    }

    pub(super) fn position_mut(&mut self, standby: Server) -> &mut Lsn {
        match standby {
            Server::Held => &mut self.held_position,
            Server::Stepped => &mut self.stepped_position,
            Server::Primary | Server::Fresh => &mut self.fresh_position,
        }
    }
}
