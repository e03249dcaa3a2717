//! Follows a laboratory and its class, and appends every change to the journal of the run.

use std::{
    collections::BTreeMap,
    io::{self, ErrorKind},
    sync::Arc,
};

use laggard_preset::io::describe_io_error;
use laggard_run::Timeline;
use laggard_sim::{OperationId, RunPosition, SimDuration, action::Command};
use serde::Serialize;
use serde_json::Value as Json;

use super::{
    file::{JournalFile, JournalFolder},
    json_patch,
    record::{JournalRecord, SavedRun, StatePart},
};
use crate::{
    Laboratory,
    class::participants::{ClassState, Classroom},
    laboratory::StoryProgress,
};

/// More bytes than the records of one request need.
const REQUEST_BYTES: usize = 16 << 10;
/// While the clock runs and no client gets an answer, the journal notes the time this often.
const END_INTERVAL: SimDuration = SimDuration::secs(1);

#[derive(Debug, Default)]
pub struct JournalWriter {
    /// `None`: nothing is kept.
    folder: Option<JournalFolder>,
    pub(crate) class: Arc<Classroom>,
    /// The state of the screen and of the server.
    parts: BTreeMap<StatePart, Json>,
    /// The number of the laboratory's run.
    run: u64,
    /// `None` until the run has something worth keeping.
    journal: Option<RunJournal>,
    /// The file of the run before a reload. It goes when the present run is on the disk: else the saves of one hour would push
    /// all other sessions out of the folder.
    superseded: Option<JournalFile>,
    /// The journal that the laboratory is replaying.
    resuming: Option<(Arc<SavedRun>, JournalFile)>,
    /// Why the journal lacks the last records: a warning for the user while a kill would lose something.
    pub(crate) failure: Option<Arc<str>>,
}

/// What the journal of the present run says, with the records that wait for the disk.
#[derive(Debug, Default)]
struct RunJournal {
    file: Option<JournalFile>,
    unwritten: String,
    /// Forgotten commands count, too.
    commands: usize,
    end: RunPosition,
    /// The file has every command before this step.
    written_steps: u64,
    /// Operations of the log that have no answer at `end`.
    unanswered: Vec<OperationId>,
    state: Json,
    story: StoryProgress,
    /// The class, and the number of clients: a participant gets a client without a change of the class.
    class: Option<(Arc<ClassState>, usize)>,
}

impl JournalWriter {
    pub fn new(folder: Option<JournalFolder>, class: Arc<Classroom>) -> Self {
        Self {
            folder,
            class,
            ..Self::default()
        }
    }

    pub(crate) fn set_state(&mut self, part: StatePart, state: Json) {
        if let Some(journal) = &mut self.journal {
            journal.set_state(part, &state);
        }
        self.parts.insert(part, state);
    }

    /// Continues this file as soon as the laboratory has replayed it.
    pub(crate) fn resume(&mut self, run: Arc<SavedRun>, file: JournalFile) {
        self.resuming = Some((run, file));
    }

    /// Makes room on the disk for one more request. An error has the reason why there is none.
    pub(crate) fn reserve(&mut self, laboratory: &mut Laboratory) -> io::Result<()> {
        self.follow_run(laboratory);
        self.begin(laboratory);
        self.record(laboratory);
        let consequence = "the server refuses writes";
        self.write(consequence, |file, unwritten| {
            file.reserve((unwritten.len() + REQUEST_BYTES) as u64)
        })
    }

    /// Appends everything that has changed.
    pub(crate) fn append(&mut self, laboratory: &mut Laboratory) {
        self.follow_run(laboratory);
        let has_story = || !laboratory.story_progress().performed.is_empty();
        let has_class = || self.class.state().present().next().is_some();
        if !laboratory.timeline().log().is_empty() || has_story() || has_class() {
            self.begin(laboratory);
        }
        self.record(laboratory);

        let has_unwritten = self
            .journal
            .as_ref()
            .is_some_and(|journal| !journal.unwritten.is_empty());
        if has_unwritten {
            let written = self.write("a kill would lose the last commands", |file, unwritten| {
                file.append(unwritten)?;
                unwritten.clear();
                Ok(())
            });
            if written.is_err() {
                return;
            }
        }

        if let Some(journal) = &mut self.journal {
            journal.written_steps = laboratory.timeline().end().step;
            if let Some(superseded) = self.superseded.take() {
                superseded.remove();
            }
        }
    }

    /// False if the disk has refused the command at this position.
    pub(crate) fn has_kept(&self, command: RunPosition) -> bool {
        self.journal
            .as_ref()
            .is_none_or(|journal| command.step < journal.written_steps)
    }

    /// Ends the journal if the laboratory has begun another run.
    fn follow_run(&mut self, laboratory: &Laboratory) {
        let resumed = if laboratory.is_replaying() {
            None
        } else {
            self.resuming.take()
        };
        if self.run == laboratory.run_number {
            return;
        }
        let ended = self
            .journal
            .take()
            .and_then(|journal| journal.file)
            .or(self.superseded.take());
        self.superseded = if laboratory.superseded_run() == Some(self.run) {
            ended
        } else {
            None
        };
        self.run = laboratory.run_number;
        let scenario = laboratory.timeline().simulation().scenario();
        let Some((run, file)) = resumed.filter(|(run, _)| Arc::ptr_eq(&run.scenario, scenario))
        else {
            return;
        };
        self.class
            .restore(run.state(StatePart::Class).unwrap_or_default());
        // The screen sends its state again when it has taken over the saved one.
        self.parts.remove(&StatePart::Screen);
        let mut journal = RunJournal {
            file: Some(file),
            commands: run.commands.len(),
            end: run.end,
            state: run.state.clone(),
            ..RunJournal::default()
        };
        for (part, state) in &self.parts {
            journal.set_state(*part, state);
        }
        self.journal = Some(journal);
    }

    fn begin(&mut self, laboratory: &Laboratory) {
        let timeline = laboratory.timeline();
        if self.journal.is_none() && self.folder.is_some() {
            let mut journal = RunJournal {
                state: Json::Object(serde_json::Map::new()),
                ..RunJournal::default()
            };
            journal.push(&JournalRecord::start(
                timeline.simulation().scenario(),
                timeline.seed(),
            ));
            for (part, state) in &self.parts {
                journal.set_state(*part, state);
            }
            self.journal = Some(journal);
        }
    }

    fn record(&mut self, laboratory: &mut Laboratory) {
        let first_change = laboratory.take_first_change();
        let Some(journal) = &mut self.journal else {
            return;
        };
        let timeline = laboratory.timeline();
        let has_changed_past = journal.record_commands(timeline, first_change);
        let end = timeline.end();
        let was_answered = journal.take_answers(timeline);
        let is_due = !laboratory.is_running() || end.at >= journal.end.at + END_INTERVAL;
        if has_changed_past || end != journal.end && (was_answered || is_due) {
            journal.end = end;
            journal.push(&JournalRecord::End(end));
        }
        let story = laboratory.story_progress();
        if story != journal.story {
            journal.set_state(StatePart::Story, &story);
            journal.story = story;
        }
        let class = self.class.state();
        let clients = timeline.simulation().clients().len();
        if journal
            .class
            .as_ref()
            .is_none_or(|(old, count)| !Arc::ptr_eq(old, &class) || *count != clients)
        {
            journal.set_state(StatePart::Class, &class);
            journal.class = Some((class, clients));
        }
    }

    /// Creates the file if there is none, then calls `action` with it and the records that it lacks. After an error the
    /// warning names the `consequence`.
    fn write(
        &mut self,
        consequence: &str,
        action: impl FnOnce(&mut JournalFile, &mut String) -> io::Result<()>,
    ) -> io::Result<()> {
        use ErrorKind::{FileTooLarge, QuotaExceeded, StorageFull};
        let (Some(folder), Some(journal)) = (&self.folder, &mut self.journal) else {
            return Ok(());
        };
        let file = match &mut journal.file {
            Some(file) => Ok(file),
            None => folder.create(&journal.unwritten).map(|file| {
                journal.unwritten.clear();
                journal.file.insert(file)
            }),
        };
        let Err(error) = file.and_then(|file| action(file, &mut journal.unwritten)) else {
            self.failure = None;
            return Ok(());
        };
        let why = describe_io_error(&error);
        let is_full = matches!(error.kind(), StorageFull | QuotaExceeded | FileTooLarge);
        // A read-only home or container never has room, and the laboratory must work there.
        let gives_up = journal.file.is_none() && !is_full;
        let consequence = if gives_up {
            "a kill would lose this session"
        } else {
            consequence
        };
        self.failure = Some(format!("{consequence}: {why} ({})", folder.0.display()).into());
        if gives_up {
            self.folder = None;
            self.journal = None;
            return Ok(());
        }
        Err(error)
    }
}

impl RunJournal {
    fn push(&mut self, record: &JournalRecord) {
        record.append_to(&mut self.unwritten);
    }

    /// Returns true if earlier commands or the end of the line were taken back.
    fn record_commands(&mut self, timeline: &Timeline, first_change: Option<usize>) -> bool {
        if let Some(kept) = first_change.filter(|kept| *kept < self.commands) {
            self.commands = kept;
            self.push(&JournalRecord::Keep(kept));
        }
        let known = self.commands.saturating_sub(timeline.pruned_commands());
        for logged in timeline.log().iter().skip(known) {
            self.push(&JournalRecord::Command(logged.clone()));
            self.commands += 1;
            self.end = RunPosition {
                step: logged.at.step + 1,
                ..logged.at
            };
            if matches!(logged.command, Command::Submit(_)) {
                self.unanswered.push(logged.op);
            }
        }
        first_change.is_some()
    }

    /// True if a client has got an answer since the last call. A resumed run must not begin before that answer.
    fn take_answers(&mut self, timeline: &Timeline) -> bool {
        let before = self.unanswered.len();
        self.unanswered.retain(|op| {
            timeline
                .history()
                .operation(*op)
                .is_some_and(|operation| operation.answer.is_none())
        });
        self.unanswered.len() < before
    }

    fn set_state(&mut self, part: StatePart, state: &impl Serialize) {
        let new = serde_json::to_value(state).unwrap_or_default();
        let mut changes = Vec::new();
        json_patch::diff(
            self.state.get(part.name()),
            &new,
            &mut vec![part.name().to_owned()],
            &mut changes,
        );
        if !changes.is_empty() {
            self.push(&JournalRecord::State(changes));
            if let Json::Object(parts) = &mut self.state {
                parts.insert(part.name().to_owned(), new);
            }
        }
    }
}
