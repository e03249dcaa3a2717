//! The result of a run: the races that were found, and what may have hidden others.

mod accept;
mod junit;
mod preset;
mod text;

use std::{cmp::Reverse, hash::Hasher as _, time::Duration};

pub use accept::{AcceptError, AcceptList};
use fnv::FnvHasher;
use serde::{Serialize, Serializer};

use crate::{Answer, findings::Findings, replication::LogState};

/// How the answer of the lagging replica differed from the fresh one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, strum::Display)]
#[serde(rename_all = "snake_case")]
pub enum Difference {
    /// It had fewer rows.
    #[strum(to_string = "missing rows")]
    MissingRows,
    /// It had more rows.
    #[strum(to_string = "deleted rows")]
    DeletedRows,
    /// It had as many rows, with other values.
    #[strum(to_string = "old values")]
    OldValues,
    /// Only one of the two was an error, for example because a new table was missing.
    #[strum(to_string = "error")]
    Error,
    /// It had other values, but a clock or a random number in the statement may be the reason.
    #[strum(to_string = "unsure")]
    Unsure,
}

impl Difference {
    /// Returns the changes to the application that prevent this difference, the simplest first.
    pub fn fixes(self) -> &'static [&'static str] {
        const PRIMARY: &str = "read from the primary";
        const WAIT: &str = "wait until the replica has the write";
        // The read at the replica stays stale with this fix, so it is still reported.
        const RETRY: &str = "ask the primary after a miss, and accept this race";
        match self {
            Self::MissingRows => &[PRIMARY, RETRY, WAIT],
            Self::DeletedRows | Self::OldValues | Self::Error | Self::Unsure => &[PRIMARY, WAIT],
        }
    }
}

/// A statement that has read old data at the replica.
#[derive(Debug, Clone, Serialize)]
pub struct Race {
    /// Twelve hexadecimal digits that identify [`Self::read`] in every run.
    pub fingerprint: String,
    /// The statement, with `?` for each value.
    pub read: String,
    /// The first stale run of the statement with its values, if the user has asked for values.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub example: Option<String>,
    /// How the first stale answer differed.
    pub difference: Difference,
    /// The number of stale answers.
    pub count: u64,
    /// The number of stale answers that missed a write of the same test or request.
    pub count_within_one_mark: u64,
    /// The shortest time from a missed commit to the read.
    #[serde(rename = "shortest_gap_ms", serialize_with = "as_milliseconds")]
    pub shortest_gap: Duration,
    /// The first 100 tests or requests in which it happened.
    pub marks: Vec<String>,
    /// Up to ten writes that it has missed, the most frequent first.
    pub missed: Vec<MissedWrite>,
    /// The changes to the application that would prevent it.
    pub fixes: &'static [&'static str],
    /// Whether the user's [`AcceptList`] tolerates it.
    pub is_accepted: bool,
}

impl Race {
    pub(crate) fn new(read: String, difference: Difference) -> Self {
        let mut hasher = FnvHasher::default();
        hasher.write(read.as_bytes());
        let hash = hasher.finish();
        Self {
            fingerprint: format!("{:012x}", (hash ^ hash >> 48) & 0xffff_ffff_ffff),
            read,
            example: None,
            difference,
            count: 0,
            count_within_one_mark: 0,
            shortest_gap: Duration::MAX,
            marks: Vec::new(),
            missed: Vec::new(),
            fixes: difference.fixes(),
            is_accepted: false,
        }
    }

    /// Returns true if the race is certain and not accepted, so that it fails the run.
    pub fn is_failure(&self) -> bool {
        self.difference != Difference::Unsure && !self.is_accepted
    }
}

fn as_milliseconds<S: Serializer>(time: &Duration, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_f64((time.as_secs_f64() * 10_000.0).round() / 10.0)
}

/// A write that a stale read has missed.
#[derive(Debug, Clone, Serialize)]
pub struct MissedWrite {
    /// The statement, with `?` for each value.
    pub sql: String,
    /// One run of the statement with its values, if the user has asked for values.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub example: Option<String>,
    /// True if no held write named a table of the read, so that the newest one was taken.
    pub is_guess: bool,
    /// The number of stale answers that have missed it.
    pub count: u64,
}

/// What a run has shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// Reads were compared, and none was stale except for those that are accepted or unsure.
    NoRaces,
    /// A read was stale that is not accepted.
    Races,
    /// Nothing can be told, because the application never read from the replica.
    NoReads,
    /// Nothing can be told, because the application never committed a change of rows.
    NoCommits,
    /// No race was found, but a failure of the servers may have hidden one.
    Incomplete,
}

/// The result of a run. `Display` writes it for people, and `Serialize` for programs.
#[derive(Debug, Clone, Serialize)]
pub struct Report {
    /// What the run has shown.
    pub verdict: Verdict,
    /// Which answers the application got.
    pub answer: Answer,
    /// The number of the application's reads at the replica. Those of drivers do not count.
    pub reads: u64,
    /// The number of reads at which the replica lacked a commit to their database.
    pub reads_while_behind: u64,
    /// The number of commits that changed rows.
    pub commits: u64,
    /// The races. Failures come first, and among them those within one test or request.
    pub races: Vec<Race>,
    /// Sentences about what may have hidden races.
    pub warnings: Vec<String>,
}

impl Report {
    pub(crate) fn new(
        findings: &Findings,
        log: &LogState,
        answer: Answer,
        accepted: &AcceptList,
    ) -> Self {
        let mut races: Vec<Race> = findings.races.values().cloned().collect();
        for race in &mut races {
            race.is_accepted = accepted.contains(&race.fingerprint);
            race.missed
                .sort_by_key(|write| (write.is_guess, Reverse(write.count)));
        }
        races.sort_by_key(|race| {
            let is_between_marks = race.count_within_one_mark == 0;
            (!race.is_failure(), is_between_marks, Reverse(race.count))
        });

        let verdict = if races.iter().any(Race::is_failure) {
            Verdict::Races
        } else if findings.failure.is_some() || findings.unlisted_reads > 0 {
            Verdict::Incomplete
        } else if findings.reads == 0 {
            Verdict::NoReads
        } else if log.row_commit_count == 0 && races.is_empty() {
            Verdict::NoCommits
        } else {
            Verdict::NoRaces
        };
        Self {
            verdict,
            answer,
            reads: findings.reads,
            reads_while_behind: findings.reads_while_behind,
            commits: log.row_commit_count,
            races,
            warnings: warnings(findings, log),
        }
    }

    /// Returns the report as a JSON document.
    pub fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).unwrap_or_default() + "\n"
    }
}

fn warnings(findings: &Findings, log: &LogState) -> Vec<String> {
    let mut warnings = Vec::new();
    if let Some(failure) = &findings.failure {
        warnings.push(format!("Some reads could not be judged: {failure}."));
    }
    if findings.unlisted_reads > 0 {
        warnings.push("More statements read old data than the report can list.".to_owned());
    }
    if findings.workers.len() > 1 && log.lag.is_none() {
        warnings.push(
            "Parallel workers hide races, because the replica catches up for all of them \
             when one begins a test. Use one worker to find every race."
                .to_owned(),
        );
    }
    if log.has_overflowed {
        warnings
            .push("The replica caught up early, because 1 GB of writes was held back.".to_owned());
    }
    if findings.has_advisory_lock {
        warnings.push(
            "A statement at the replica used an advisory lock. Such a lock excludes nobody \
             at the primary."
                .to_owned(),
        );
    }
    warnings
}
