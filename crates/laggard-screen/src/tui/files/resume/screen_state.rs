//! What a journal keeps of the screen: the place in the course, the question, the practice round and
//! the log of the votes. Each new field needs a default, because older journals lack it.

use std::sync::Arc;

use laggard_session::{SavedRun, StatePart};
use laggard_sim::{Seed, scenario::Scenario};
use serde::{Deserialize, Serialize};

use crate::tui::state::{
    Exercise, Overlay, PracticeRecord, QuestionState, SavedPractice, SummaryPage, Ui, VoteLog,
};

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct ScreenState {
    preset: Option<String>,
    course: Arc<[String]>,
    question: QuestionState,
    vote_log: VoteLog,
    /// True while the last page of the lesson is shown.
    shows_summary: bool,
    practice: Option<SavedPractice>,
    practice_record: PracticeRecord,
    practice_seed: Option<u64>,
    /// True if the run is a question of a homework.
    is_homework: bool,
    /// The addresses at which phones reach the server.
    addresses: Vec<String>,
    /// True until the user quits, so it stays true after a crash or a signal.
    pub(super) is_open: bool,
}

/// The screen of a session that is being resumed.
#[derive(Debug)]
pub(super) struct SavedScreen {
    /// `None` if the session had no screen.
    state: Option<ScreenState>,
    exercise: Exercise,
}

impl ScreenState {
    pub(super) fn of(ui: &Ui) -> Self {
        Self {
            preset: ui.preset.clone(),
            course: Arc::clone(&ui.options.course),
            question: ui.question.clone(),
            vote_log: ui.vote_log.clone(),
            shows_summary: ui.summary_page == SummaryPage::Lesson,
            practice: match &ui.exercise {
                Exercise::Practice(practice) => Some(practice.to_saved()),
                Exercise::None | Exercise::Homework(_) => None,
            },
            practice_record: ui.practice_record.clone(),
            practice_seed: Some(ui.options.practice_seed),
            is_homework: matches!(ui.exercise, Exercise::Homework(_)),
            addresses: addresses(ui).to_vec(),
            is_open: true,
        }
    }

    fn exercise(&self) -> Option<Exercise> {
        let seed = Seed(self.practice_seed?);
        let practice = self.practice.as_ref()?;
        let practice = practice.restore(seed, &self.practice_record)?;
        Some(Exercise::Practice(Box::new(practice)))
    }
}

impl SavedScreen {
    /// Reads the screen of a run. The run of a practice problem becomes a part of its lesson again,
    /// which its text does not say.
    pub(super) fn read(saved: &mut SavedRun) -> Self {
        let state: Option<ScreenState> = saved.state(StatePart::Screen);
        let exercise = state.as_ref().and_then(ScreenState::exercise);
        if let Some(exercise) = &exercise
            && saved.scenario.lesson.is_none()
        {
            saved.scenario = exercise.as_lesson(&saved.scenario);
        }
        Self {
            state,
            exercise: exercise.unwrap_or_default(),
        }
    }

    /// Restores the screen, after the network actor has restored the class and the run of
    /// `scenario`.
    ///
    /// Returns false if the practice problem must be asked again, because it belongs to another
    /// run. That happens if the program was killed between two runs, or if the problem has changed.
    pub(super) fn restore(self, ui: &mut Ui, scenario: &Scenario) -> bool {
        ui.reset_screen();
        let Some(state) = self.state else {
            return true;
        };
        if let Some(warning) = address_warning(&state.addresses, ui) {
            ui.status.warn(warning);
        }
        if state.practice.is_some() && !self.exercise.is_active() {
            let warning = "the practice cannot go on, because its problems are no longer valid";
            ui.status.warn(warning.into());
        }
        if state.is_homework {
            let warning =
                "no answer is saved here: to continue the homework, run its command again";
            ui.status.warn(warning.into());
        }
        ui.preset = state.preset;
        ui.options.course = state.course;
        ui.options.practice_seed = state.practice_seed.unwrap_or(ui.options.practice_seed);
        ui.question = state.question;
        ui.vote_log.restore(state.vote_log);
        ui.practice_record = state.practice_record;
        ui.exercise = self.exercise;
        if state.shows_summary && !ui.exercise.is_active() && scenario.lesson.is_some() {
            ui.summary_page = SummaryPage::Lesson;
        }
        if ui.question.is_open() {
            ui.overlay = Overlay::Question;
        }
        match &mut ui.exercise {
            Exercise::Practice(practice) if !practice.is_at(scenario) => {
                practice.is_answered = false;
                false
            }
            _ => true,
        }
    }
}

fn addresses(ui: &Ui) -> &[String] {
    let server = ui.options.server.as_ref();
    server.map_or(&[], |server| &server.addresses)
}

/// Returns a warning if the class has phones, which may be waiting at one of the `saved` addresses
/// in vain.
fn address_warning(saved: &[String], ui: &Ui) -> Option<String> {
    let class = ui.class.state();
    class
        .present()
        .find(|phone| !phone.has_joined_this_process)?;
    let Some(server) = &ui.options.server else {
        return Some("no phone can return: start laggard with --serve, and resume again".into());
    };
    let is_unchanged = !saved.is_empty() && saved.iter().all(|old| server.addresses.contains(old));
    (!is_unchanged).then(|| format!("to return, the phones must open {}", server.join_url(0)))
}
