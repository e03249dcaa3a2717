//! The records of a journal, and the run that they describe. Each line has a checksum, a space and
//! a record in JSON.

use std::{
    io::{self, BufRead},
    sync::Arc,
};

use laggard_history::fnv1a_32;
use laggard_preset::{WithChanges as _, file::to_inline_yaml};
use laggard_run::LoggedCommand;
use laggard_sim::{
    RunPosition, Seed, SimDuration,
    scenario::{Scenario, ScriptStep, StepAction, StepTiming},
};
use laggard_support::encoding::{EncodingError, normalize};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::Value as Json;
use strum::IntoStaticStr;
use thiserror::Error;

use super::json_patch::{self, JsonChange};

/// The version of this crate. The same seed and commands give the same run only in the same
/// version.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum JournalRecord {
    /// The first line.
    Start(JournalHeader),
    Command(LoggedCommand),
    /// Keeps only this many of the commands so far, after an undo or a new branch.
    Keep(usize),
    /// The position that the run has reached.
    End(RunPosition),
    /// Changes of [`SavedRun::state`].
    State(Vec<JsonChange>),
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct JournalHeader {
    version: String,
    pub(super) title: String,
    /// The whole text of the preset, because its file may change.
    pub(super) preset: Arc<str>,
    seed: u64,
}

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

/// The contents of a journal.
#[derive(Debug, Clone)]
pub struct SavedRun {
    /// The scenario, with the seed of the run.
    pub scenario: Arc<Scenario>,
    pub(crate) commands: Vec<LoggedCommand>,
    pub(crate) end: RunPosition,
    /// An object with a field for each [`StatePart`].
    pub(crate) state: Json,
    /// The number of bytes in the valid lines.
    pub(super) length: u64,
    /// The number of the first damaged line, from 1. The run ends before it. An incomplete last
    /// line does not count as damage.
    pub(super) damaged_line: Option<usize>,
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
    /// The journal was written by this other version.
    #[error("laggard {0} wrote it, and only that version can replay it")]
    OtherVersion(String),
    /// The preset in the journal is invalid. The field has the parser's message.
    #[error("its preset is not valid: {0}")]
    InvalidPreset(String),
}

/// A line of a journal is damaged, or does not fit the lines before it.
struct InvalidRecord;

impl JournalRecord {
    pub(crate) fn start(scenario: &Scenario, seed: Seed) -> Self {
        let title = scenario.title.clone();
        let preset = Arc::clone(&scenario.text);
        Self::Start(JournalHeader {
            version: VERSION.into(),
            title,
            preset,
            seed: seed.0,
        })
    }

    pub(crate) fn append_to(&self, text: &mut String) {
        // Serializing cannot fail, because all map keys are strings.
        let json = serde_json::to_string(self).unwrap_or_default();
        text.extend([&checksum(json.as_bytes()), " ", &json, "\n"]);
    }

    fn parse(line: &[u8]) -> Option<Self> {
        let line = normalize(line).ok()?;
        let (sum, json) = str::from_utf8(&line)
            .ok()?
            .strip_suffix('\n')?
            .split_once(' ')?;
        if sum != checksum(json.as_bytes()) {
            return None;
        }
        serde_json::from_str(json).ok()
    }
}

/// Returns the 32-bit FNV-1a hash in hexadecimal.
fn checksum(bytes: &[u8]) -> String {
    format!("{:08x}", fnv1a_32(bytes))
}

/// Reads the next line with its line break, or nothing at the end. A line longer than any record is
/// cut short.
fn read_line(reader: &mut impl BufRead) -> io::Result<Vec<u8>> {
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
    match JournalRecord::parse(&normalize(&line)?) {
        Some(JournalRecord::Start(header)) if header.version == VERSION => {
            Ok((header, line.len() as u64))
        }
        Some(JournalRecord::Start(header)) => Err(JournalReadError::OtherVersion(
            header.version.escape_debug().collect(),
        )),
        _ => Err(JournalReadError::NoJournal),
    }
}

/// Returns the text of a journal for a run up to `end`. It has no class state, and thus no secrets.
pub fn encode_journal(
    scenario: &Scenario,
    seed: Seed,
    log: &[LoggedCommand],
    end: RunPosition,
) -> String {
    let mut text = String::new();
    JournalRecord::start(scenario, seed).append_to(&mut text);
    for logged in log {
        JournalRecord::Command(logged.clone()).append_to(&mut text);
    }
    JournalRecord::End(end).append_to(&mut text);
    text
}

impl SavedRun {
    /// Reads a journal up to its end, or up to its first damaged line.
    ///
    /// # Errors
    ///
    /// Fails if the first line is invalid, comes from another version or has an invalid preset.
    pub fn read(mut reader: impl BufRead) -> Result<Self, JournalReadError> {
        let (header, length) = read_header(&mut reader)?;
        let scenario = laggard_preset::parse("the journal", header.preset.as_bytes())
            .map_err(|problems| JournalReadError::InvalidPreset(problems.to_string()))?;
        let mut saved = Self {
            scenario: Arc::new(Scenario {
                seed: Seed(header.seed),
                ..scenario
            }),
            commands: Vec::new(),
            end: RunPosition::default(),
            state: Json::Object(serde_json::Map::new()),
            length,
            damaged_line: None,
        };
        // Line 1 is the header. The end of the file reads as an empty line, which ends the loop.
        for number in 2.. {
            let line = read_line(&mut reader)?;
            let record = JournalRecord::parse(&line).ok_or(InvalidRecord);
            if record.and_then(|record| saved.apply(record)).is_err() {
                saved.damaged_line = line.ends_with(b"\n").then_some(number);
                break;
            }
            saved.length += line.len() as u64;
        }
        Ok(saved)
    }

    /// Applies a record. Fails if it is invalid at this point.
    fn apply(&mut self, record: JournalRecord) -> Result<(), InvalidRecord> {
        let after = |last: &LoggedCommand| RunPosition {
            step: last.position.step.saturating_add(1),
            ..last.position
        };
        match record {
            JournalRecord::Start(_) => return Err(InvalidRecord),
            JournalRecord::Command(command) => {
                self.end = after(&command);
                self.commands.push(command);
            }
            JournalRecord::Keep(count) => {
                self.commands.truncate(count);
                self.end = self.commands.last().map(after).unwrap_or_default();
            }
            JournalRecord::End(end) => self.end = end,
            JournalRecord::State(changes) => {
                for (path, value) in changes {
                    *json_patch::find_or_add(&mut self.state, path).ok_or(InvalidRecord)? = value;
                }
            }
        }
        Ok(())
    }

    /// Returns a warning for the user if the journal had a damaged line.
    pub fn damage_warning(&self) -> Option<String> {
        self.damaged_line.map(|line| {
            format!("line {line} of the journal is damaged: the session ends before it")
        })
    }

    /// Returns a part of the saved state, or `None` if the session had no such part.
    pub fn state<T: DeserializeOwned>(&self, part: StatePart) -> Option<T> {
        T::deserialize(self.state.get(part.name())?).ok()
    }

    /// Converts the run to a scenario whose script gives every command at its exact position. The
    /// scenario's `text` does not contain these commands.
    ///
    /// # Errors
    ///
    /// Fails if the preset is not valid with the keys of the run and without its own script.
    pub fn into_session(self) -> Result<Scenario, JournalReadError> {
        let keys: Vec<&str> = self.scenario.keys.iter().map(|key| &**key).collect();
        let changes = [
            "script=[{at: 0s, step: 0, note: the commands are in a journal}]".to_owned(),
            "expect=[]".to_owned(),
            format!("keys={}", to_inline_yaml(&keys)),
            format!("seed={}", self.scenario.seed.0),
        ];
        let base = self
            .scenario
            .with_changes(&changes)
            .map_err(|error| JournalReadError::InvalidPreset(error.to_string()))?;

        let commands = self
            .commands
            .into_iter()
            .map(|given| (given.position, StepAction::Do(given.command)));

        let last = (self.end, StepAction::Pause(SimDuration::ZERO));
        let steps = commands.chain([last]).enumerate();
        let script = steps.map(|(index, (position, action))| session_step(index, position, action));
        Ok(Scenario {
            script: script.collect(),
            ..base
        })
    }
}

/// Returns the step with this index of a session's script.
fn session_step(index: usize, position: RunPosition, action: StepAction) -> ScriptStep {
    ScriptStep {
        timing: StepTiming::AtPosition(position),
        after_answer_to: Vec::new(),
        entry: index,
        action,
        claim: None,
        note: None,
        show: None,
        act: None,
        phones: None,
        line: index + 1,
        text: String::new(),
    }
}
