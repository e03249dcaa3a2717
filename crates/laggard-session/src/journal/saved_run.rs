//! The run that a journal describes. Reading passes over a damaged line, and takes every whole
//! record after it.

use std::{io::BufRead, sync::Arc};

use laggard_explain::story_check::{StoryNotice, counts_so_far};
use laggard_preset::{WithChanges as _, file::to_inline_yaml, migrations::StoredVersion};
use laggard_run::{CommandSource, LoggedCommand, Timeline};
use laggard_sim::{
    RunPosition, Seed, SimDuration,
    action::{ClientSpec, Command},
    scenario::{SavedStamp, Scenario, ScriptStep, StepAction, StepTiming},
};
use serde::de::DeserializeOwned;
use serde_json::Value as Json;

use super::{
    json_patch,
    record::{JournalReadError, JournalRecord, StatePart, read_header, read_line},
};

/// The contents of a journal.
#[derive(Debug, Clone)]
pub struct SavedRun {
    /// The scenario, with the seed of the run.
    pub scenario: Arc<Scenario>,
    pub(crate) commands: Vec<LoggedCommand>,
    pub(crate) end: RunPosition,
    /// The version that wrote the journal, and the counts at `end`.
    stamp: SavedStamp,
    /// An object with a field for each [`StatePart`].
    pub(crate) state: Json,
    /// The number of bytes before an incomplete last line.
    pub(super) length: u64,
    /// True if this version has written the journal, and further records can follow at `length`.
    pub(crate) can_continue: bool,
    damaged_lines: Vec<DamagedLine>,
}

/// A line that has no valid record. An incomplete last line does not count, because a kill leaves
/// one.
#[derive(Debug, Clone, Copy)]
struct DamagedLine {
    /// Counted from 1.
    number: usize,
    /// The number of commands before it.
    commands: usize,
}

impl SavedRun {
    /// Reads a journal of this version or of an earlier one.
    ///
    /// # Errors
    ///
    /// Fails if the first line is invalid, comes from a newer version or has an invalid preset.
    pub fn read(mut reader: impl BufRead) -> Result<Self, JournalReadError> {
        let (header, length) = read_header(&mut reader)?;
        let version = StoredVersion::parse(&header.version)?;
        let scenario = laggard_preset::parse("the journal", header.preset.as_bytes())
            .map_err(|problems| JournalReadError::InvalidPreset(problems.to_string()))?;
        let mut saved = Self {
            scenario: Arc::new(Scenario {
                seed: Seed(header.seed),
                ..scenario
            }),
            commands: Vec::new(),
            end: RunPosition::default(),
            stamp: SavedStamp {
                version: header.version,
                at_end: None,
                at_last_step: None,
            },
            state: Json::Object(serde_json::Map::new()),
            length,
            can_continue: version == StoredVersion::current(),
            damaged_lines: Vec::new(),
        };
        // Line 1 is the header.
        for number in 2.. {
            let line = read_line(&mut reader)?;
            if line.is_empty() {
                break;
            }
            let is_valid = JournalRecord::parse(&line, version).is_some_and(|one| saved.apply(one));
            if !line.ends_with(b"\n") {
                // The next record would overwrite this one.
                saved.can_continue &= !is_valid;
                continue;
            }
            saved.length += line.len() as u64;
            if !is_valid && !line.trim_ascii().is_empty() {
                let commands = saved.commands.len();
                saved.damaged_lines.push(DamagedLine { number, commands });
                saved.can_continue = false;
            }
        }
        if !saved.damaged_lines.is_empty() {
            saved.replace_lost_names();
        }
        Ok(saved)
    }

    /// Applies a record. Returns false if it does not fit the records before it.
    fn apply(&mut self, record: JournalRecord) -> bool {
        match record {
            JournalRecord::Start(_) => return false,
            JournalRecord::Command(command) => {
                self.commands.push(command);
                self.end_after_last_command();
            }
            JournalRecord::Keep(count) => {
                let lost = self.damaged_lines.iter_mut();
                lost.for_each(|line| line.commands = line.commands.min(count));
                self.commands.truncate(count);
                self.end_after_last_command();
            }
            JournalRecord::End(end) => {
                self.end = end.position();
                self.stamp.at_last_step = end.counts();
            }
            JournalRecord::State(changes) => {
                let mut fits = true;
                for (path, value) in changes {
                    match json_patch::find_or_add(&mut self.state, path) {
                        Some(target) => *target = value,
                        None => fits = false,
                    }
                }
                return fits;
            }
        }
        true
    }

    fn end_after_last_command(&mut self) {
        let last = self.commands.last().map(|last| RunPosition {
            step: last.position.step.saturating_add(1),
            ..last.position
        });
        self.end = last.unwrap_or_default();
        self.stamp.at_last_step = None;
    }

    /// Adds the key or the client that a damaged line has added, and names it after that line.
    /// Commands name both by their number, so those of later keys would reach the wrong ones.
    fn replace_lost_names(&mut self) {
        let mut keys = self.scenario.keys.len();
        let mut clients = self.scenario.clients.len();
        let mut lost = self.damaged_lines.iter().peekable();
        let mut latest = None;
        for (index, logged) in std::mem::take(&mut self.commands).into_iter().enumerate() {
            while let Some(line) = lost.next_if(|line| line.commands <= index) {
                latest = Some(line.number);
            }
            let mut stand_ins = Vec::new();
            match (&logged.command, latest) {
                (Command::AddKey(_), _) => keys += 1,
                (Command::Join(_), _) => clients += 1,
                (Command::Submit(operation), Some(line)) => {
                    let name = format!("line-{line}");
                    if operation.key.index() == keys {
                        keys += 1;
                        stand_ins.push(Command::AddKey(name.as_str().into()));
                    }
                    if operation.client.index() == clients {
                        clients += 1;
                        stand_ins.push(Command::Join(ClientSpec::without_home(&name)));
                    }
                }
                _ => {}
            }
            self.commands
                .extend(stand_ins.into_iter().map(|command| LoggedCommand {
                    command,
                    cause: CommandSource::Program,
                    ..logged.clone()
                }));
            self.commands.push(logged);
        }
    }

    /// Returns a warning for the user if the journal has damaged lines.
    pub fn damage_warning(&self) -> Option<String> {
        let first = self.damaged_lines.first()?.number;
        Some(match self.damaged_lines.len() - 1 {
            0 => format!("line {first} of the journal is damaged, and is left out"),
            more => {
                format!("line {first} and {more} more of the journal are damaged, and are left out")
            }
        })
    }

    /// Checks the story of `run`, which has replayed this journal to its end.
    pub(crate) fn story_notice(&self, run: &Timeline) -> Option<StoryNotice> {
        if let Some(then) = self.stamp.at_last_step {
            return StoryNotice::of_counts(&self.stamp, then, counts_so_far(run));
        }
        let commands: Vec<&Command> = self.commands.iter().map(|one| &one.command).collect();
        StoryNotice::of_rules(&self.stamp, &self.scenario, &commands)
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
            saved: Some(Arc::new(self.stamp)),
            ..base
        })
    }
}

/// Returns the step with this index of a session's script.
fn session_step(index: usize, position: RunPosition, action: StepAction) -> ScriptStep {
    ScriptStep {
        timing: StepTiming::AtPosition(position),
        entry: index,
        ..ScriptStep::new(index + 1, action)
    }
}
