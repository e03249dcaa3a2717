//! The data of a report. It is also the format of the JSON file.

use std::time::Duration;

use serde::{Serialize, Serializer};

use crate::{options::Answer, results::Difference, sql::Frame};

/// One use of a statement whose answer lag can change.
#[derive(Debug, Clone, Serialize)]
pub struct Race {
    /// Twelve hexadecimal digits that identify the statement, the difference and the calling
    /// functions in every run. Without a place, the missed write stands in for the functions.
    pub fingerprint: String,
    /// The statement, with `?` for each value.
    pub read: String,
    /// The line that first sent it, and then the callers. It is empty if they are unknown.
    pub place: Vec<Frame>,
    /// The first stale run of the statement with its values, if the user has asked for values.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub example: Option<String>,
    /// How the stale answers differ.
    pub difference: Difference,
    /// The number of stale answers.
    pub count: u64,
    /// The number of stale answers that missed a write of the same test or request.
    pub count_within_one_mark: u64,
    /// The shortest time from a missed commit to the read, if a commit was missed.
    #[serde(rename = "shortest_gap_ms", serialize_with = "as_milliseconds")]
    pub shortest_gap: Option<Duration>,
    /// The first 100 tests or requests in which it happened.
    pub marks: Vec<String>,
    /// Up to ten writes that it has missed, the certain ones first.
    pub missed: Vec<MissedWrite>,
    /// The changes to the application that would prevent it, the simplest first.
    pub fixes: &'static [&'static str],
    /// How the application has dealt with the lag, if it has.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub handling: Option<Handling>,
    /// Whether the user's [`AcceptList`](crate::AcceptList) tolerates it.
    pub is_accepted: bool,
}

impl Race {
    pub(crate) fn new(fingerprint: String, read: String, difference: Difference) -> Self {
        Self {
            fingerprint,
            read,
            place: Vec::new(),
            example: None,
            difference,
            count: 0,
            count_within_one_mark: 0,
            shortest_gap: None,
            marks: Vec::new(),
            missed: Vec::new(),
            fixes: fixes(difference),
            handling: None,
            is_accepted: false,
        }
    }
}

fn fixes(difference: Difference) -> &'static [&'static str] {
    const PRIMARY: &str = "read from the primary";
    const WAIT: &str = "wait until the replica has the write";
    match difference {
        Difference::MissingRows => &[PRIMARY, "ask the primary after a miss", WAIT],
        Difference::UncommittedWrite => &["read inside the transaction, at the primary"],
        Difference::RefusedWrite => &["send it to the primary"],
        _ => &[PRIMARY, WAIT],
    }
}

#[expect(clippy::ref_option, reason = "serde passes a reference to the field")]
fn as_milliseconds<S: Serializer>(
    time: &Option<Duration>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    time.map(|time| (time.as_secs_f64() * 10_000.0).round() / 10.0)
        .serialize(serializer)
}

/// A write that a stale read has missed.
#[derive(Debug, Clone, Serialize)]
pub struct MissedWrite {
    /// The statement, with `?` for each value.
    pub sql: String,
    /// The line that sent it, and then the callers. It is empty if they are unknown.
    pub place: Vec<Frame>,
    /// One run of the statement with its values, if the user has asked for values.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub example: Option<String>,
    /// True if another statement may be the one, for example in the same transaction.
    pub is_guess: bool,
    /// How often it was missed.
    pub count: u64,
}

/// How an application has dealt with a replica that lags.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, strum::Display)]
#[serde(rename_all = "snake_case")]
pub enum Handling {
    /// It sent the same read to the primary.
    #[strum(to_string = "asked the primary")]
    AskedPrimary,
    /// It repeated the read until the answer was fresh.
    #[strum(to_string = "retried")]
    Retried,
    /// It waited until the replica had reached a position.
    #[strum(to_string = "waited for the replica")]
    Waited,
}

/// What a read at the primary would need from a replica. Later values are stricter.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Need {
    /// No write that a test has made since its fixtures.
    #[default]
    Nothing,
    /// The read could not be judged.
    Unknown,
    /// A write of an earlier request in the same test.
    EarlierRequest,
    /// A write of its own request.
    OwnRequest,
}

/// A line of code that reads at the primary, outside the application's transactions.
#[derive(Debug, Clone, Default, Serialize)]
pub struct PrimaryRead {
    /// The line. Without one, the entry has all reads of one shape.
    pub place: Option<Frame>,
    /// The first statement with the strictest need, with `?` for each value.
    pub read: String,
    /// The strictest need of its reads.
    pub needs: Need,
    /// The number of its reads.
    pub count: u64,
    /// The number of its reads that need a write of that kind.
    pub stale_count: u64,
    /// Up to ten of those writes.
    pub missed: Vec<MissedWrite>,
}

/// Why a read was not judged, or only in part.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, strum::Display)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// It was outside a test that has sent `laggard.unit`.
    #[strum(to_string = "its transaction has no laggard.unit")]
    NoUnit,
    /// Its test did not end with a rollback of its own.
    #[strum(to_string = "its test did not end with a rollback of its own")]
    NoRollback,
    /// It ran beside writes that were never committed, so it is unknown whether it needed them.
    #[strum(to_string = "it ran alongside writes that were rolled back (see --server)")]
    RolledBack,
    /// A repetition could have an effect.
    #[strum(to_string = "it may call another server or a function with side effects")]
    Volatile,
    /// It reads statistics, sizes, locks or a sample.
    #[strum(to_string = "its answer depends on the server, and not only on the rows")]
    ServerState,
    /// It uses a running clock or a random number.
    #[strum(to_string = "its answer changes even without a write")]
    VaryingAnswer,
    /// It cannot be sent again, or a repetition failed or gave another answer.
    #[strum(to_string = "it could not be repeated at each earlier state")]
    NotRepeated,
    /// It was repeated only around some of the commits before it.
    #[strum(to_string = "it follows over 50 commits, of which only some were tried")]
    ManyCommits,
    /// A limit on savepoints, repetitions or memory was reached.
    #[strum(to_string = "its test has too many reads or writes")]
    Limit,
    /// A fixture changed its answer after an earlier request had changed it too.
    #[strum(to_string = "a fixture may have overwritten the write that it needs")]
    Overwritten,
    /// The server answered it with an error.
    #[strum(to_string = "it ended with an error")]
    Failed,
    /// Its transaction or its test was still open at the end of the run.
    #[strum(to_string = "the run ended before its transaction did")]
    Unfinished,
    /// It is a test's own check or fixture. This is the only reason that cannot fail the run.
    #[strum(to_string = "it belongs to a test's own checks or fixtures")]
    TestCode,
}

/// One use of a statement whose reads at the replica were not judged, for one reason.
#[derive(Debug, Clone, Serialize)]
pub struct NotJudged {
    /// Twelve hexadecimal digits that identify the statement, the reason and the calling functions.
    pub fingerprint: String,
    /// The reason.
    pub reason: Reason,
    /// The number of reads.
    pub count: u64,
    /// The statement, with `?` for each value.
    pub read: String,
    /// The line that first sent it, and then the callers. It is empty if they are unknown.
    pub place: Vec<Frame>,
    /// The first 100 tests or requests in which it happened.
    pub marks: Vec<String>,
    /// Whether the user's [`AcceptList`](crate::AcceptList) tolerates it.
    pub is_accepted: bool,
}

/// Where the earlier states of the data came from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Design {
    /// From the standbys of a [`Cluster`](crate::Cluster).
    Standbys,
    /// From savepoints at an [`ExistingServer`](crate::ExistingServer).
    Rewind,
}

/// What a run has shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum RaceVerdict {
    /// Reads were judged, and each race is accepted or handled.
    NoRaces,
    /// There is a race that is neither accepted nor handled.
    Races,
    /// Nothing can be told, because the application never read from the replica.
    NoReads,
    /// Nothing can be told, because the application never committed a change of rows.
    NoCommits,
    /// Nothing can be told, because no read could be repeated in a test that rolled back.
    NothingJudged,
    /// No race was found, but a failure of the servers or a read that was not judged may hide one.
    Incomplete,
}

/// The result of a run. `Display` writes it for people, and `Serialize` for programs.
#[derive(Debug, Clone, Serialize)]
pub struct Report {
    /// What the run has shown.
    pub verdict: RaceVerdict,
    /// How the reads were judged.
    pub design: Design,
    /// Which answers the application got.
    pub answer: Answer,
    /// The number of the application's reads at the replica. Those of drivers do not count.
    pub reads: u64,
    /// The number of those reads that were judged. The counts in `not_judged` add up to the rest.
    pub reads_judged: u64,
    /// The number of reads at which the replica could lack a commit to their database.
    pub reads_while_behind: u64,
    /// The number of commits that changed rows, or that would have outside a test.
    pub commits: u64,
    /// The races. Failures come first, and among them those within one test or request.
    pub races: Vec<Race>,
    /// The statements at which the application has dealt with the lag.
    pub handled: Vec<Race>,
    /// What may be a fault, but does not fail the run.
    pub doubtful: Vec<Race>,
    /// The lines that read at the primary. Only [`Design::Rewind`] examines them.
    pub primary_reads: Vec<PrimaryRead>,
    /// The reads at the replica that were not judged, or only in part.
    pub not_judged: Vec<NotJudged>,
    /// The number of transactions that passed through untouched under [`Design::Rewind`].
    pub transactions_without_unit: u64,
    /// Sentences about what may have hidden races.
    pub warnings: Vec<String>,
}

impl Report {
    /// Returns the races that fail the run.
    pub fn failures(&self) -> impl Iterator<Item = &Race> {
        self.races.iter().filter(|race| !race.is_accepted)
    }

    /// Returns the entries that were not judged and make the run inconclusive.
    pub fn gaps(&self) -> impl Iterator<Item = &NotJudged> {
        self.not_judged
            .iter()
            .filter(|entry| !entry.is_accepted && entry.reason != Reason::TestCode)
    }

    pub(super) fn test_code(&self) -> impl Iterator<Item = &NotJudged> {
        self.not_judged
            .iter()
            .filter(|entry| entry.reason == Reason::TestCode)
    }

    /// Returns true if the application, and not only a test, has sent a read to the replica.
    pub(crate) fn has_replica(&self) -> bool {
        self.reads > self.test_code().map(|entry| entry.count).sum()
    }

    /// Returns the report as a JSON document.
    pub fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).unwrap_or_default() + "\n"
    }
}
