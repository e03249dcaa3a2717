//! The records of a journal. Each line has a checksum (32-bit FNV-1a), a space and a record in JSON.

use std::{
    io::{self, BufRead},
    sync::Arc,
};

use laggard_explain::story_check::counts_so_far;
use laggard_history::fnv1a_32;
use laggard_preset::migrations::{NewerVersion, StoredVersion, VERSION, upgrade_journal_record};
use laggard_run::{CannotTravel, LoggedCommand, Timeline};
use laggard_sim::{RunPosition, SimTime, scenario::RunCounts};
use laggard_support::encoding::{EncodingError, decode};
use laggard_view::commands_so_far;
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;
use thiserror::Error;

use super::json_patch::JsonChange;

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum JournalRecord {
    /// The first line.
    Start(JournalHeader),
    Command(LoggedCommand),
    /// Keeps only this many of the commands so far, after an undo or a new branch.
    Keep(usize),
    /// The position that the run has reached.
    End(RunEnd),
    /// Changes of [`SavedRun::state`](crate::SavedRun::state).
    State(Vec<JsonChange>),
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct JournalHeader {
    pub(super) version: String,
    pub(super) title: String,
    /// The whole text of the preset, because its file may change.
    pub(super) preset: Arc<str>,
    pub(super) seed: u64,
}

/// The position that a run has reached, with its counts there.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct RunEnd {
    step: u64,
    at: SimTime,
    counts: Option<CompactCounts>,
}

/// The fields of [`RunCounts`] in their order. Each request adds them, so they have no names.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
struct CompactCounts(u64, u64, u64, u64, u64, u64, bool);

/// A part of a session's state other than its commands.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum StatePart {
    /// The steps that the script has performed.
    #[strum(serialize = "story")]
    Script,
    /// Participants, their secrets and their votes.
    Class,
    /// The progress in the course, and the votes that were counted by hand.
    Screen,
    /// The address and the access codes.
    Server,
}

impl StatePart {
    /// Returns the name in the journal.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// The reason why a journal cannot be read.
#[derive(Debug, Error)]
pub enum JournalReadError {
    /// The file could not be opened or read.
    #[error("{0}")]
    Io(#[from] io::Error),
    /// The file was saved in another encoding.
    #[error("{0}")]
    Encoding(#[from] EncodingError),
    /// The first line is not a valid start record.
    #[error("it is not the journal of a session, or its first line is damaged")]
    NoJournal,
    /// A later version has written the journal.
    #[error(transparent)]
    Newer(#[from] NewerVersion),
    /// The preset in the journal is invalid. The field has the parser's message.
    #[error("its preset is not valid: {0}")]
    InvalidPreset(String),
}

impl RunEnd {
    /// Returns the end of a run that stops at its playhead.
    pub(crate) fn at_playhead(run: &Timeline) -> Self {
        let RunPosition { step, time } = run.position();
        let counts = counts_so_far(run);
        Self {
            step,
            at: time,
            counts: Some(CompactCounts(
                counts.reads,
                counts.stale_reads,
                counts.writes,
                counts.lost_writes,
                counts.refused,
                counts.timed_out,
                counts.converged,
            )),
        }
    }

    pub(super) fn position(&self) -> RunPosition {
        RunPosition {
            step: self.step,
            time: self.at,
        }
    }

    pub(super) fn counts(&self) -> Option<RunCounts> {
        let CompactCounts(reads, stale_reads, writes, lost_writes, refused, timed_out, converged) =
            self.counts?;
        Some(RunCounts {
            reads,
            stale_reads,
            writes,
            lost_writes,
            refused,
            timed_out,
            converged,
        })
    }
}

impl JournalRecord {
    pub(crate) fn start(run: &Timeline) -> Self {
        let scenario = run.simulation().scenario();
        Self::Start(JournalHeader {
            version: VERSION.into(),
            title: scenario.title.clone(),
            preset: Arc::clone(&scenario.text),
            seed: run.seed().0,
        })
    }

    pub(crate) fn append_to(&self, text: &mut String) {
        // Serializing cannot fail, because all map keys are strings.
        let json = serde_json::to_string(self).unwrap_or_default();
        let checksum = format!("{:08x}", fnv1a_32(json.as_bytes()));
        text.extend([&checksum, " ", &json, "\n"]);
    }

    /// Reads a line that `version` has written. Returns `None` if it is damaged or incomplete.
    pub(super) fn parse(line: &[u8], version: StoredVersion) -> Option<Self> {
        let line = decode(line).ok()?;
        let (sum, json) = line.trim_end().split_once(' ')?;
        if u32::from_str_radix(sum, 16) != Ok(fnv1a_32(json.as_bytes())) {
            return None;
        }
        serde_json::from_str(&upgrade_journal_record(version, json)).ok()
    }
}

/// Reads the next line with its line break, or nothing at the end. A line longer than any record is
/// cut short.
pub(super) fn read_line(reader: &mut impl BufRead) -> io::Result<Vec<u8>> {
    const MAX_LINE: u64 = 16 << 20;
    let mut line = Vec::new();
    io::Read::take(reader, MAX_LINE).read_until(b'\n', &mut line)?;
    Ok(line)
}

/// Reads the first record, and returns it with the length of its line in bytes.
pub(super) fn read_header(
    reader: &mut impl BufRead,
) -> Result<(JournalHeader, u64), JournalReadError> {
    let line = read_line(reader)?;
    match JournalRecord::parse(decode(&line)?.as_bytes(), StoredVersion::current()) {
        Some(JournalRecord::Start(header)) => Ok((header, line.len() as u64)),
        _ => Err(JournalReadError::NoJournal),
    }
}

/// Returns the text of a journal for a run up to its playhead. It has no class state, and thus no
/// secrets.
///
/// # Errors
///
/// Fails if the beginning of the run is no longer kept.
pub fn encode_journal(run: &Timeline) -> Result<String, CannotTravel> {
    let mut text = String::new();
    JournalRecord::start(run).append_to(&mut text);
    for logged in commands_so_far(run)? {
        JournalRecord::Command(logged.clone()).append_to(&mut text);
    }
    JournalRecord::End(RunEnd::at_playhead(run)).append_to(&mut text);
    Ok(text)
}
