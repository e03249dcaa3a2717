//! Decides whether a read was stale, and collects the stale reads for the report.

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::Arc,
    time::Duration,
};

use crate::{
    Difference, MissedWrite, Race, ServerError,
    gate::Lsn,
    replication::{Commit, LogState, Origin},
    requests::Execution,
};

/// The most different statements that are listed. Further stale reads are only counted.
const MAX_RACES: usize = 1_000;
const MAX_WRITES_PER_RACE: usize = 10;
const MAX_MARKS_PER_RACE: usize = 100;
const MAX_WORKERS: usize = 1_000;
const MAX_RECENT_READS: usize = 16;
/// The most commits that are searched for the write that a read has missed.
const MAX_SEARCHED_COMMITS: usize = 200;
/// SQLSTATEs that do not come from old data: a failed transaction, an unknown prepared statement or
/// cursor (all of which follow from an earlier error), a cancelled statement and a shutdown.
const UNRELATED_ERRORS: [&str; 5] = ["25P02", "26000", "34000", "57014", "57P01"];

/// The result of one statement at one standby, in constant space.
#[derive(Debug, Default)]
pub(crate) struct ResultSummary {
    /// Whether the statement is of a kind that returns rows.
    pub(crate) is_query: bool,
    /// The SQLSTATE, if the statement has failed.
    pub(crate) error: Option<String>,
    rows: u64,
    /// The sum of the rows' hashes, which does not depend on their order.
    checksum: u64,
}

impl ResultSummary {
    pub(crate) fn add_row(&mut self, hash: u64) {
        // The hashes of similar rows are similar, and their differences could cancel out in a sum.
        let mixed = (hash ^ hash >> 32).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        self.rows += 1;
        self.checksum = self.checksum.wrapping_add(mixed ^ mixed >> 29);
    }
}

/// A statement that both standbys have answered.
#[derive(Debug)]
pub(crate) struct ComparedRead {
    pub(crate) execution: Execution,
    pub(crate) held: ResultSummary,
    pub(crate) fresh: ResultSummary,
    /// The held standby had replayed at least this much when the statement's transaction began.
    pub(crate) held_position: Lsn,
    pub(crate) origin: Origin,
}

impl ComparedRead {
    fn difference(&self) -> Option<Difference> {
        let Self { held, fresh, .. } = self;
        let mut errors = [&held.error, &fresh.error].into_iter().flatten();
        if errors.any(|code| UNRELATED_ERRORS.contains(&code.as_str())) {
            return None;
        }
        if held.error != fresh.error {
            Some(Difference::Error)
        } else if held.error.is_some() {
            None
        } else if held.rows < fresh.rows {
            Some(Difference::MissingRows)
        } else if held.rows > fresh.rows {
            Some(Difference::DeletedRows)
        } else if held.checksum == fresh.checksum {
            None
        } else if self.execution.statement.is_volatile() {
            Some(Difference::Unsure)
        } else {
            Some(Difference::OldValues)
        }
    }
}

/// The write that a stale read has most likely missed.
#[derive(Debug)]
struct Suspect<'a> {
    commit: &'a Commit,
    write: Option<&'a Execution>,
    /// Whether the write is only the newest one, because none names a table of the read.
    is_guess: bool,
}

impl<'a> Suspect<'a> {
    /// Picks a write from the commits that the held standby lacks, which come newest first.
    fn among(missed: &[&'a Commit], read: &ComparedRead, difference: Difference) -> Option<Self> {
        let names = read.execution.statement.names();
        let mut related = Vec::new();
        for &commit in missed {
            for write in commit.transaction.statements.iter().rev() {
                let tables = write.statement.written_tables();
                if tables.iter().any(|table| names.contains(table)) {
                    related.push((commit, write));
                }
            }
        }

        // A row that is missing was more likely inserted than updated.
        let likely_verb = match difference {
            Difference::MissingRows => "insert",
            Difference::DeletedRows => "delete",
            _ => "",
        };
        let has_verb = |write: &Execution| {
            let start = write.statement.text().get(..likely_verb.len());
            start.is_some_and(|start| start.eq_ignore_ascii_case(likely_verb))
        };
        let best = related.iter().find(|(_, write)| has_verb(write));
        if let Some(&(commit, write)) = best.or(related.first()) {
            return Some(Self {
                commit,
                write: Some(write),
                is_guess: false,
            });
        }
        let commit = *missed.first()?;
        Some(Self {
            commit,
            write: commit.transaction.statements.back(),
            is_guess: true,
        })
    }
}

/// A read of the application at the replica port.
#[derive(Debug, Clone)]
pub(crate) struct RecentRead {
    /// The reads are numbered from 1.
    pub(crate) number: u64,
    pub(crate) execution: Execution,
    pub(crate) client: Arc<str>,
    /// The number of commits at the primary port before the read.
    pub(crate) commits_before: u64,
    /// What it has missed, if it was stale.
    pub(crate) miss: Option<Miss>,
}

/// The commit that a stale read has most likely missed.
#[derive(Debug, Clone)]
pub(crate) struct Miss {
    pub(crate) commit: u64,
    pub(crate) write: Option<Execution>,
    /// The time between the commit and the read.
    pub(crate) gap: Duration,
}

#[derive(Debug, Default)]
pub(crate) struct Findings {
    keeps_values: bool,
    pub(crate) reads: u64,
    pub(crate) reads_while_behind: u64,
    pub(crate) stale_reads: u64,
    /// The stale reads that were not listed, because there were too many different ones.
    pub(crate) unlisted_reads: u64,
    /// The races by the shape of their read, and by whether they are only unsure.
    pub(crate) races: BTreeMap<(String, bool), Race>,
    /// The last reads, the oldest first.
    pub(crate) recent_reads: VecDeque<RecentRead>,
    pub(crate) last_stale_read: Option<RecentRead>,
    pub(crate) has_advisory_lock: bool,
    /// The first of our own queries that has failed.
    pub(crate) failure: Option<String>,
    /// The current test or request of each worker. Clients of no worker have the name `""`.
    marks: BTreeMap<String, Arc<str>>,
    pub(crate) workers: BTreeSet<String>,
}

impl Findings {
    pub(crate) fn new(keeps_values: bool) -> Self {
        Self {
            keeps_values,
            ..Self::default()
        }
    }

    /// Names what the clients whose `application_name` is `worker` do next, or with `""` all others.
    pub(crate) fn set_mark(&mut self, worker: &str, name: &str) {
        if self.marks.len() >= MAX_WORKERS && !self.marks.contains_key(worker) {
            return;
        }
        self.marks.insert(worker.to_owned(), name.into());
        if !worker.is_empty() {
            self.workers.insert(worker.to_owned());
        }
    }

    pub(crate) fn mark(&self, application_name: &str) -> Option<Arc<str>> {
        let own = self.marks.get(application_name);
        own.or_else(|| self.marks.get("")).cloned()
    }

    pub(crate) fn note_failure(&mut self, error: &ServerError) {
        self.failure.get_or_insert_with(|| error.to_string());
    }

    pub(crate) fn judge(&mut self, read: &ComparedRead, log: &LogState) {
        let statement = &read.execution.statement;
        self.has_advisory_lock |= statement.takes_advisory_lock;
        let is_read = read.fresh.is_query || read.held.is_query || read.held.error.is_some();
        if !is_read || statement.asks_position {
            return;
        }

        let mut missed = log
            .commits_after(read.held_position)
            .filter(|commit| commit.origin.database == read.origin.database)
            .take(MAX_SEARCHED_COMMITS)
            .peekable();
        let is_behind = missed.peek().is_some();
        let mut is_listed = false;
        let mut miss = None;
        if let Some(difference) = read.difference()
            && let Some(suspect) = Suspect::among(&missed.collect::<Vec<_>>(), read, difference)
        {
            self.list(read, difference, &suspect);
            is_listed = true;
            if difference != Difference::Unsure {
                self.stale_reads += 1;
                miss = Some(Miss {
                    commit: suspect.commit.number,
                    write: suspect.write.cloned(),
                    gap: read.execution.sent_at - suspect.commit.at,
                });
            }
        }

        if is_listed || (statement.is_from_application && read.fresh.is_query) {
            self.reads += 1;
            if is_behind {
                self.reads_while_behind += 1;
            }
            self.remember(RecentRead {
                number: self.reads,
                execution: read.execution.clone(),
                client: Arc::clone(&read.origin.client),
                commits_before: log.commit_count,
                miss,
            });
        }
    }

    fn remember(&mut self, read: RecentRead) {
        if read.miss.is_some() {
            self.last_stale_read = Some(read.clone());
        }
        if self.recent_reads.len() == MAX_RECENT_READS {
            self.recent_reads.pop_front();
        }
        self.recent_reads.push_back(read);
    }

    fn list(&mut self, read: &ComparedRead, difference: Difference, suspect: &Suspect<'_>) {
        let shape = read.execution.statement.shape();
        let key = (shape.clone(), difference == Difference::Unsure);
        if self.races.len() >= MAX_RACES && !self.races.contains_key(&key) {
            self.unlisted_reads += 1;
            return;
        }
        let example = |execution: &Execution| self.keeps_values.then(|| execution.with_values());
        let race = self.races.entry(key).or_insert_with(|| {
            let mut race = Race::new(shape, difference);
            race.example = example(&read.execution);
            race
        });

        race.count += 1;
        let gap: Duration = read.execution.sent_at - suspect.commit.at;
        race.shortest_gap = race.shortest_gap.min(gap);
        if suspect.commit.origin.mark == read.origin.mark {
            race.count_within_one_mark += 1;
        }
        if let Some(mark) = &read.origin.mark
            && race.marks.len() < MAX_MARKS_PER_RACE
            && !race.marks.iter().any(|known| **known == **mark)
        {
            race.marks.push(mark.to_string());
        }

        let Some(write) = suspect.write else { return };
        let sql = write.statement.shape();
        if let Some(known) = race.missed.iter_mut().find(|known| known.sql == sql) {
            known.count += 1;
        } else if race.missed.len() < MAX_WRITES_PER_RACE {
            race.missed.push(MissedWrite {
                sql,
                example: example(write),
                is_guess: suspect.is_guess,
                count: 1,
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use std::hash::Hasher as _;

    use super::*;

    fn checksum(rows: [String; 2]) -> u64 {
        let mut summary = ResultSummary::default();
        for row in rows {
            let mut hasher = fnv::FnvHasher::default();
            hasher.write(row.as_bytes());
            summary.add_row(hasher.finish());
        }
        summary.checksum
    }

    #[test]
    fn the_checksum_ignores_the_order_of_rows_but_notices_swapped_values() {
        for id in 0..1_000 {
            let row = |id: u32, value: u32| format!("{id},{value}");
            let original = checksum([row(id, 1), row(id + 1, 2)]);
            assert_eq!(original, checksum([row(id + 1, 2), row(id, 1)]));
            assert_ne!(original, checksum([row(id, 2), row(id + 1, 1)]));
        }
    }
}
