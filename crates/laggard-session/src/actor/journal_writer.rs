//! Follows a session and its class, and appends every change to the journal of the run.

use std::{
    collections::{BTreeMap, VecDeque},
    io::{self, ErrorKind},
    sync::Arc,
};

use laggard_run::{LoggedCommand, Timeline};
use laggard_sim::{OperationId, RunPosition, SimDuration, action::Command};
use laggard_support::io::describe_io_error;
use serde::Serialize;
use serde_json::Value as Json;

use crate::{
    class::participants::{ClassState, Classroom},
    journal::{
        KEEPS_JOURNALS,
        file::{JournalFile, JournalFolder, KEPT_RUNS},
        json_patch,
        record::{JournalRecord, RunEnd, StatePart},
        saved_run::SavedRun,
    },
    live_session::{LiveSession, ScriptProgress},
};

/// An upper bound for the bytes that the records of one request need.
const REQUEST_BYTES: usize = 16 << 10;
/// The interval at which the journal records the time while no client receives an answer.
const END_INTERVAL: SimDuration = SimDuration::secs(1);

/// Writes the journal of the network actor's run. The default writer keeps no journal.
#[derive(Debug, Default)]
pub struct JournalWriter {
    /// The folder for new journals, or `None` if no journal is kept.
    folder: Option<JournalFolder>,
    pub(crate) class: Arc<Classroom>,
    /// The state of the screen and of the server.
    parts: BTreeMap<StatePart, Json>,
    /// The number of the session's run.
    run_number: u64,
    /// `None` until the run has something worth keeping.
    journal: Option<RunJournal>,
    /// The journals of earlier runs with the numbers of these runs, the oldest first. They stay
    /// open, because undo may return to them, and their locks mark the session as running.
    earlier: VecDeque<(u64, RunJournal)>,
    /// The journal of a run that the current one has replaced, as in a reload. It is removed once
    /// the current run is on disk, so that an hour of editing does not push out all other runs.
    superseded: Option<JournalFile>,
    /// The journal that the session is replaying.
    resuming: Option<(Arc<SavedRun>, JournalFile)>,
    /// A warning for the user, as long as the latest records could not be written.
    pub(crate) failure: Option<Arc<str>>,
}

/// The state that the current run's journal describes, and the records not yet written.
#[derive(Debug, Default)]
struct RunJournal {
    file: Option<JournalFile>,
    /// The resumed journal that this one succeeds. It stays locked until `file` is written.
    predecessor: Option<JournalFile>,
    unwritten: String,
    /// The number of recorded commands, including those that the timeline has pruned.
    commands: usize,
    end: RunPosition,
    /// The file has every command before this step.
    written_steps: u64,
    /// Operations of the log that have no answer at `end`.
    unanswered: Vec<OperationId>,
    state: Json,
    script: ScriptProgress,
    /// The class that was recorded last.
    class: Option<Arc<ClassState>>,
    /// The number of clients at that time. It matters because a participant can get a client without
    /// any change to the class.
    clients: usize,
}

impl JournalWriter {
    /// Returns a writer that records `class` and the run in `folder`. Without a folder it writes
    /// nothing.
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

    /// Continues this file as soon as the session has replayed it.
    pub(crate) fn resume(&mut self, saved: Arc<SavedRun>, file: JournalFile) {
        self.resuming = Some((saved, file));
    }

    /// Reserves disk space for the records of one more request.
    pub(crate) fn reserve(&mut self, live: &mut LiveSession) -> io::Result<()> {
        if !KEEPS_JOURNALS {
            return Ok(());
        }
        self.follow_run(live);
        self.begin(live);
        self.record(live);
        let consequence = "the server refuses writes";
        self.write(consequence, |file, unwritten| {
            file.reserve((unwritten.len() + REQUEST_BYTES) as u64)
        })
    }

    /// Appends everything that has changed, and then removes a superseded journal. A run gets a
    /// journal only once it has something to resume.
    pub(crate) fn append(&mut self, live: &mut LiveSession) {
        if !KEEPS_JOURNALS {
            return;
        }
        self.follow_run(live);
        let has_script = || !live.script_progress().performed.is_empty();
        let has_class = || self.class.state().present().next().is_some();
        if !live.timeline().log().is_empty()
            || has_script()
            || has_class()
            || live.is_chosen_cluster()
        {
            self.begin(live);
        }
        self.record(live);

        if self.has_unwritten() {
            let written = self.write(
                "killing the program would lose the last commands",
                |file, unwritten| {
                    file.append(unwritten)?;
                    unwritten.clear();
                    Ok(())
                },
            );
            if written.is_err() {
                return;
            }
        }

        if let Some(journal) = &mut self.journal {
            journal.written_steps = live.timeline().end().step;
        }
        if let Some(superseded) = self.superseded.take() {
            superseded.remove();
        }
    }

    /// Returns true if the journal lacks some of its records.
    pub(crate) fn has_unwritten(&self) -> bool {
        self.journal
            .as_ref()
            .is_some_and(|journal| !journal.unwritten.is_empty())
    }

    /// Returns the session of the journal that was open last.
    fn session(&self) -> Option<u64> {
        let mut earlier = self
            .earlier
            .iter()
            .rev()
            .filter_map(|(_, journal)| journal.file.as_ref());
        Some(self.superseded.as_ref().or(earlier.next())?.session)
    }

    /// Continues the journal that the current run had before it was left.
    fn reopen_earlier_journal(&mut self) {
        let index = self
            .earlier
            .iter()
            .position(|(number, _)| *number == self.run_number);
        self.journal = index
            .and_then(|index| self.earlier.remove(index))
            .map(|(_, journal)| journal);
        let Some(journal) = &mut self.journal else {
            return;
        };
        if let (Some(folder), Some(file)) = (&self.folder, &mut journal.file) {
            folder.make_latest(file);
        }
        journal.set_states(&self.parts);
    }

    /// Returns false if the command at this position could not be written.
    pub(crate) fn has_kept(&self, command: RunPosition) -> bool {
        self.journal
            .as_ref()
            .is_none_or(|journal| command.step < journal.written_steps)
    }

    /// Changes the journal if the session has gone to another run.
    fn follow_run(&mut self, live: &mut LiveSession) {
        let resumed = if live.is_replaying() {
            None
        } else {
            self.resuming.take()
        };
        if self.run_number == live.run_number {
            return;
        }

        if let Some(journal) = self.journal.take() {
            if live.superseded_run == Some(self.run_number) {
                self.superseded = journal.file.or(self.superseded.take());
            } else {
                self.earlier.push_back((self.run_number, journal));
            }
        }
        self.run_number = live.run_number;
        self.reopen_earlier_journal();
        if self.earlier.len() >= KEPT_RUNS {
            self.earlier.pop_front();
        }

        let scenario = live.timeline().simulation().scenario();
        // After a cancelled replay, the new run is not the one that the file describes.
        if let Some((saved, file)) = resumed
            && Arc::ptr_eq(&saved.scenario, scenario)
        {
            self.continue_resumed_journal(&saved, file, live);
        }
    }

    /// Restores the class that `file` has recorded, and makes the file the journal of the current
    /// run. If the run is not exactly the recorded one, a new journal succeeds the file instead.
    fn continue_resumed_journal(
        &mut self,
        saved: &SavedRun,
        mut file: JournalFile,
        live: &mut LiveSession,
    ) {
        self.class
            .restore(saved.state(StatePart::Class).unwrap_or_default());
        // The screen sends its state again after it has restored the saved one.
        self.parts.remove(&StatePart::Screen);

        let positions = live.take_resumed_positions();
        let replayed = saved.commands.iter().zip(positions);
        let mut journal = RunJournal {
            state: saved.state.clone(),
            ..RunJournal::default()
        };
        let is_exact = replayed.clone().all(|(old, new)| Some(old.position) == new);
        if is_exact && saved.can_continue {
            if let Some(folder) = &self.folder {
                folder.make_latest(&mut file);
            }
            journal.file = Some(file);
            journal.commands = saved.commands.len();
            journal.end = saved.end;
        } else {
            journal.predecessor = Some(file);
            journal.push(&JournalRecord::start(live.timeline()));
            journal.push(&JournalRecord::State(vec![(
                Vec::new(),
                saved.state.clone(),
            )]));
            for (old, position) in replayed {
                if let Some(position) = position {
                    journal.push_command(LoggedCommand {
                        position,
                        ..old.clone()
                    });
                }
            }
            journal.push_end(live.timeline());
        }
        journal.set_states(&self.parts);
        self.journal = Some(journal);
    }

    /// Starts a journal in memory if the run has none. [`Self::write`] creates its file.
    fn begin(&mut self, live: &LiveSession) {
        let timeline = live.timeline();
        // A journal never names a program, so it could not replay such a run.
        let has_program = timeline.simulation().settings().program().is_some();
        if self.journal.is_none() && self.folder.is_some() && !has_program {
            let mut journal = RunJournal {
                state: Json::Object(serde_json::Map::new()),
                ..RunJournal::default()
            };
            journal.push(&JournalRecord::start(timeline));
            journal.set_states(&self.parts);
            self.journal = Some(journal);
        }
    }

    /// Adds the changes of the commands, the run's end, the script and the class to the unwritten
    /// records.
    fn record(&mut self, live: &mut LiveSession) {
        let first_change = live.take_first_change();
        let Some(journal) = &mut self.journal else {
            return;
        };

        let timeline = live.timeline();
        let has_other_commands = journal.record_commands(timeline, first_change);
        let end = timeline.end();
        let was_answered = journal.take_answers(timeline);
        let is_due = !live.is_running() || end.time >= journal.end.time + END_INTERVAL;
        let is_worth_recording = was_answered || is_due;
        let has_new_end = end != journal.end && is_worth_recording;
        if has_other_commands || has_new_end {
            journal.push_end(timeline);
        }

        let script = live.script_progress();
        if script != journal.script {
            journal.set_state(StatePart::Script, &script);
            journal.script = script;
        }

        let class = self.class.state();
        let clients = timeline.simulation().clients().len();
        let recorded = journal.class.as_ref();
        let is_same_class = recorded.is_some_and(|recorded| Arc::ptr_eq(recorded, &class));
        if !is_same_class || journal.clients != clients {
            journal.set_state(StatePart::Class, &class);
            journal.class = Some(class);
            journal.clients = clients;
        }
    }

    /// Creates the file if necessary, then calls `action` with it and the unwritten records. After
    /// an error, the warning for the user names the `consequence`.
    fn write(
        &mut self,
        consequence: &str,
        action: impl FnOnce(&mut JournalFile, &mut String) -> io::Result<()>,
    ) -> io::Result<()> {
        use ErrorKind::{FileTooLarge, QuotaExceeded, StorageFull};
        let session = self.session();
        let (Some(folder), Some(journal)) = (&self.folder, &mut self.journal) else {
            return Ok(());
        };

        let predecessor = journal.predecessor.as_ref();
        let session = predecessor.map(|file| file.session).or(session);
        let file = match &mut journal.file {
            Some(file) => Ok(file),
            None => folder.create(session, &journal.unwritten).map(|file| {
                journal.predecessor = None;
                if self.superseded.is_none() {
                    folder.remove_old_runs(file.session);
                }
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
        // In a read-only home or container the file can never be created, but the program must
        // still work.
        let gives_up = journal.file.is_none() && !is_full;
        let consequence = if gives_up {
            "killing the program would lose this session"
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

    fn push_command(&mut self, logged: LoggedCommand) {
        self.push(&JournalRecord::Command(logged));
        self.commands += 1;
    }

    /// Records how far the branch has come, with its counts there.
    fn push_end(&mut self, timeline: &Timeline) {
        self.end = timeline.end();
        let end = if timeline.position() == self.end {
            RunEnd::at_playhead(timeline)
        } else {
            let mut at_end = timeline.copy(None);
            at_end.seek(self.end);
            RunEnd::at_playhead(&at_end)
        };
        self.push(&JournalRecord::End(end));
    }

    /// Records the new commands. Returns true if there were any, or if an undo or a new branch has
    /// changed the past.
    fn record_commands(&mut self, timeline: &Timeline, first_change: Option<usize>) -> bool {
        if let Some(kept) = first_change.filter(|kept| *kept < self.commands) {
            self.commands = kept;
            self.push(&JournalRecord::Keep(kept));
        }
        let known = self.commands.saturating_sub(timeline.pruned_commands());
        let new = timeline.log().get(known..).unwrap_or_default();
        for logged in new {
            self.push_command(logged.clone());
            if matches!(logged.command, Command::Submit(_)) {
                self.unanswered.push(logged.op);
            }
        }
        first_change.is_some() || !new.is_empty()
    }

    /// Removes the answered operations from `unanswered`, and returns true if there were any. A
    /// resumed run must not start before such an answer.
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

    fn set_states(&mut self, parts: &BTreeMap<StatePart, Json>) {
        for (part, state) in parts {
            self.set_state(*part, state);
        }
    }

    /// Records how `state` differs from the last recorded state of `part`.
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
