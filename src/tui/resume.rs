//! The screen's part in the journal: it offers the last session, and keeps the course and the votes by hand.

use std::sync::Arc;

use laggard_lab::{
    ActorHandle, EndedSession, JournalFolder, SavedRun, Snapshot, StatePart, sentences::Refusal,
};
use serde::{Deserialize, Serialize};

use super::{
    registry::{self, Action},
    ui::{Overlay, QuestionPanel, Ui},
};

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
struct ScreenState {
    preset: Option<String>,
    course: Arc<[String]>,
    question: QuestionPanel,
}

#[derive(Debug, Default)]
pub(super) struct SessionResumer {
    last_session: Option<EndedSession>,
    /// The run that the actor is replaying.
    resuming: Option<Arc<SavedRun>>,
    /// The state and the warning that the journal and the user have got last.
    kept: Option<ScreenState>,
    warned: Option<Arc<str>>,
}

impl SessionResumer {
    /// Offers the last session on the status line, if there is one.
    pub(super) fn new(folder: Option<&JournalFolder>, ui: &mut Ui) -> Self {
        let last_session = folder.and_then(|folder| folder.last_session(None));
        if let Some(EndedSession { title, .. }) = &last_session {
            let key = registry::main_key(Action::Resume);
            let offer = format!("{key} brings back the last session");
            ui.status.show(match &ui.status.line {
                Some(before) => format!("{offer}; {before}"),
                None => format!("{offer} ({title})"),
            });
        }
        Self {
            last_session,
            ..Self::default()
        }
    }

    pub(super) fn resume(&mut self, actor: &ActorHandle) -> Result<(), Refusal> {
        let session = self.last_session.as_ref().ok_or(Refusal::NothingToResume)?;
        let (run, file) = session
            .open()
            .map_err(|why| format!("the session cannot be resumed: {why}"))?;
        actor.resume(Arc::clone(self.resuming.insert(Arc::new(run))), file);
        Ok(())
    }

    /// Lets the screen follow a snapshot. During the replay it must not touch the class, which the actor restores.
    pub(super) fn on_snapshot(&mut self, ui: &mut Ui, snapshot: &Snapshot, actor: &ActorHandle) {
        if self.resuming.is_some() && snapshot.replay_status.is_some() {
            return;
        }
        if let Some(run) = self
            .resuming
            .take()
            .filter(|run| Arc::ptr_eq(&run.scenario, &snapshot.scenario))
        {
            self.last_session = None;
            self.kept = None;
            restore(ui, &run);
        }
        ui.on_snapshot(snapshot);
        if let Some(failure) = snapshot
            .journal_failure
            .as_ref()
            .filter(|it| self.warned.as_ref() != Some(it))
        {
            ui.status.warn(failure.to_string());
        }
        self.warned.clone_from(&snapshot.journal_failure);
        let preset = ui.preset.clone();
        let course = Arc::clone(&ui.options.course);
        let state = ScreenState {
            preset,
            course,
            question: ui.question.clone(),
        };
        if self.kept.as_ref() != Some(&state) {
            actor.keep_state(StatePart::Screen, self.kept.insert(state));
        }
    }
}

fn restore(ui: &mut Ui, run: &SavedRun) {
    ui.reset_screen();
    if let Some(ScreenState {
        preset,
        course,
        question,
    }) = run.state(StatePart::Screen)
    {
        ui.preset = preset;
        ui.options.course = course;
        ui.question = question;
    }
    if ui.question.is_open() {
        ui.overlay = Overlay::Question;
    }
    run.damage_warning()
        .into_iter()
        .for_each(|warning| ui.status.warn(warning));
}
