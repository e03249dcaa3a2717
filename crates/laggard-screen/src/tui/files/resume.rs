//! Resumes an earlier session, and records the screen's own state in the journal.

mod screen_state;

use std::{collections::VecDeque, sync::Arc};

use laggard_session::{
    ActorHandle, EndedSession, JournalFolder, KEEPS_JOURNALS, SavedRun, StatePart,
    class::participants::ClassState,
};
use laggard_view::{Snapshot, sentences::Refusal};

use crate::tui::{
    keys::{self, Action},
    state::{Effect, StatusLine, Ui},
};
use screen_state::{SavedScreen, ScreenState};

#[derive(Debug, Default)]
pub(crate) struct SessionResumer {
    folder: Option<JournalFolder>,
    /// The sessions that `:resume` has reached.
    tried: Vec<u64>,
    /// The remaining runs of the last of them, the latest first. Older sessions come after these.
    runs: VecDeque<EndedSession>,
    /// The journal of `resuming`, which is offered again if the user stops the replay.
    chosen: Option<EndedSession>,
    /// The number of sessions that had ended when the program started.
    session_count: usize,
    /// A warning about the newest journal, if it is not offered because it cannot be read.
    skip_warning: Option<String>,
    /// The run that the network actor is replaying, and its screen.
    resuming: Option<(Arc<SavedRun>, SavedScreen)>,
    /// The state that was last written to the journal.
    journaled_state: Option<ScreenState>,
    /// The journal failure that the user was last warned about.
    reported_failure: Option<Arc<str>>,
}

impl SessionResumer {
    /// Offers the last session on the status line, if there is one. The menu of the course offers
    /// an interrupted class too.
    pub(crate) fn new(folder: Option<&JournalFolder>, ui: &mut Ui) -> Self {
        if !KEEPS_JOURNALS {
            return Self::default();
        }
        let last_session = folder.and_then(|folder| folder.last_session(None));
        if let Some(session @ EndedSession { title, .. }) = &last_session
            && !ui.exercise.is_active()
        {
            let key = keys::main_key(Action::Resume);
            let offer = if ui.options.server.is_some()
                && let Some(phones) = count_interrupted_phones(session)
            {
                ui.offer_class(phones, title);
                format!("{key} restores the class")
            } else {
                format!("{key} restores the last session")
            };
            ui.status.show(match &ui.status.line {
                Some(before) => format!("{offer}; {before}"),
                None => format!("{offer} ({title})"),
            });
        }
        let warnings = folder.map(|folder| folder.skip_warnings(last_session.as_ref()));
        Self {
            skip_warning: warnings.unwrap_or_default().into_iter().next(),
            folder: folder.cloned(),
            session_count: folder
                .iter()
                .flat_map(|folder| folder.ended_sessions(None))
                .count(),
            ..Self::default()
        }
    }

    /// Asks the network actor to replay the latest saved run that has not been tried yet. Each call
    /// thus goes one run further back.
    pub(crate) fn resume(&mut self, actor: &ActorHandle) -> Result<(), Refusal> {
        if !KEEPS_JOURNALS {
            return Err(Refusal::NothingToResume);
        }
        // A journal may have been deleted since it was listed, to make room for newer runs.
        self.runs.retain(|saved| saved.path.exists());
        if self.runs.is_empty()
            && let Some(folder) = &self.folder
            && let Some(session) = folder
                .ended_sessions(None)
                .find(|session| !self.tried.contains(&session.number))
        {
            self.tried.push(session.number);
            self.runs.extend(folder.ended_runs(session.number));
        }
        let session = self
            .chosen
            .insert(self.runs.pop_front().ok_or(Refusal::NothingToResume)?);
        let (mut saved, file) = session
            .open()
            .map_err(|why| format!("the session cannot be resumed: {why}"))?;
        let screen = SavedScreen::read(&mut saved);
        let saved = Arc::new(saved);
        self.resuming = Some((Arc::clone(&saved), screen));
        actor.resume(saved, file);
        Ok(())
    }

    /// Restores the screen if a replay has just ended, passes the snapshot to the UI, warns if the
    /// journal has failed, and records the UI's state.
    ///
    /// Does nothing while a session is being replayed, because the network actor is still restoring
    /// the class.
    pub(crate) fn on_snapshot(&mut self, ui: &mut Ui, snapshot: &Snapshot, actor: &ActorHandle) {
        if !KEEPS_JOURNALS {
            return ui.on_snapshot(snapshot);
        }
        if self.resuming.is_some() && snapshot.session.replay_status.is_some() {
            return;
        }
        self.requeue_cancelled_run(snapshot);
        let has_resumed = self.resuming.is_some();
        let mut is_in_step = true;
        if let Some((saved, screen)) = self.resuming.take() {
            self.journaled_state = None;
            is_in_step = screen.restore(ui, &saved.scenario);
            if let Some(warning) = saved.damage_warning() {
                ui.status.warn(warning);
            }
            if let Some(warning) = self.skip_warning.take() {
                ui.status
                    .warn(format!("this is an older session, because {warning}"));
            }
        }
        ui.has_last_session = self.tried.len() < self.session_count || !self.runs.is_empty();
        if is_in_step {
            ui.on_snapshot(snapshot);
        } else {
            for effect in ui.ask() {
                if let Effect::Request(request) = effect {
                    drop(actor.requests.send(request));
                }
            }
        }
        if has_resumed
            && !self.runs.is_empty()
            && !matches!(ui.status.line, Some(StatusLine::Refused(_)))
        {
            let key = keys::main_key(Action::Resume);
            ui.status.show(format!(
                "the session is restored, and {key} again goes to its previous run"
            ));
        }
        self.report_journal_failure(ui, snapshot);
        self.record_screen_state(ui, actor);
    }

    /// Records that the user has quit, so that the next start does not take this for a crash.
    pub(crate) fn record_quit(&mut self, actor: &ActorHandle) {
        if let (Some(state), None) = (&mut self.journaled_state, &self.resuming) {
            state.is_open = false;
            actor.keep_state(StatePart::Screen, state);
        }
    }

    /// Offers a run again if the user has stopped its replay, in which case `snapshot` still has
    /// another scenario.
    fn requeue_cancelled_run(&mut self, snapshot: &Snapshot) {
        let is_cancelled =
            |(saved, _): &mut (Arc<SavedRun>, _)| !Arc::ptr_eq(&saved.scenario, &snapshot.scenario);
        if self.resuming.take_if(is_cancelled).is_some()
            && let Some(saved) = self.chosen.take()
        {
            self.runs.push_front(saved);
        }
    }

    /// Warns once about each failure to write the journal.
    fn report_journal_failure(&mut self, ui: &mut Ui, snapshot: &Snapshot) {
        if let Some(failure) = &snapshot.session.journal_failure
            && self.reported_failure.as_ref() != Some(failure)
        {
            ui.status.warn(failure.to_string());
        }
        self.reported_failure
            .clone_from(&snapshot.session.journal_failure);
    }

    /// Writes the state of the screen to the journal if it has changed.
    fn record_screen_state(&mut self, ui: &Ui, actor: &ActorHandle) {
        let state = ScreenState::of(ui);
        if self.journaled_state.as_ref() != Some(&state) {
            actor.keep_state(StatePart::Screen, &state);
            self.journaled_state = Some(state);
        }
    }
}

/// Returns the number of phones of a session, if it had any and ended without the user quitting.
fn count_interrupted_phones(session: &EndedSession) -> Option<u64> {
    let (saved, _) = session.open().ok()?;
    let screen: ScreenState = saved.state(StatePart::Screen)?;
    let class: ClassState = saved.state(StatePart::Class)?;
    let phones = class.present().count() as u64;
    (screen.is_open && phones > 0).then_some(phones)
}
