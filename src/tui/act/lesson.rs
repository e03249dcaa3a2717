//! The course: the last page of a lesson, the attempt to reach its goal, and questions to the class.

use std::{mem, sync::Arc};

use laggard_lab::{
    GoalAttempt, GoalProgress, LaboratoryRequest, Snapshot,
    class::participants::{AnswerState, NameVisibility, ScreenSummary},
    outcome,
    sentences::{Refusal, SAVE_ANSWER},
};
use laggard_run::script::LessonPrompt;
use laggard_sim::scenario::Goal;

use crate::{
    classroom::{course, parts::Part},
    tui::{
        registry,
        registry::{Action, ActionGroup},
        ui::{ActionResult, Effect, Overlay, QuestionPhase, SummaryPage, Ui, View},
    },
};

impl Ui {
    /// Handles the actions that have a special meaning on the summary page or during an attempt at
    /// a goal. Returns `None` for any other.
    pub(super) fn on_lesson_action(
        &mut self,
        action: Action,
        snapshot: &Snapshot,
    ) -> Option<ActionResult> {
        // Most actions close the summary page. Help and other overlays only cover it.
        let keeps_page = self.overlay.is_open()
            || matches!(action, Action::Help | Action::Palette | Action::Redraw);
        let page = if keeps_page {
            SummaryPage::Hidden
        } else {
            mem::take(&mut self.summary_page)
        };
        let on_page = page == SummaryPage::Shown;
        match (action, &snapshot.goal_attempt) {
            (Action::Close | Action::TellBack | Action::Backward, _)
                if page != SummaryPage::Hidden =>
            {
                Some(Ok(Vec::new()))
            }
            (Action::TellOn | Action::Forward, _)
                if matches!(page, SummaryPage::Course(_) | SummaryPage::Closing) =>
            {
                self.summary_page = page;
                Some(self.leave_rules())
            }
            (Action::Inspect, _) if on_page => {
                let goal = snapshot.scenario.goal.as_ref()?;
                Some(Ok(self.start_attempt(goal, snapshot)))
            }
            (Action::TellOn | Action::Forward, Some(attempt)) => Some(match attempt.progress() {
                GoalProgress::Reached(_) if snapshot.scenario.allowed_actions.is_some() => {
                    Ok(self.done(SAVE_ANSWER))
                }
                GoalProgress::Reached(_) => self.open_next_lesson(),
                _ => self.give_hint(attempt),
            }),
            (Action::TellOn | Action::Forward, None) if self.is_lesson_over(snapshot) => {
                if on_page {
                    return Some(self.open_next_lesson());
                }
                self.summary_page = SummaryPage::Shown;
                Some(Ok(Vec::new()))
            }
            (_, Some(_)) => {
                if !matches!(
                    registry::entry(action)?.group,
                    ActionGroup::Program | ActionGroup::Move
                ) {
                    // The caption goes back from a hint to the goal.
                    self.hint = 0;
                }
                None
            }
            _ => None,
        }
    }

    /// Restarts the lesson's run, and lets the user act as the client that the goal names.
    fn start_attempt(&mut self, goal: &Goal, snapshot: &Snapshot) -> Vec<Effect> {
        self.hint = 0;
        self.view = View::Replicas;
        let home = snapshot
            .scenario
            .client(goal.client)
            .map_or(0, |client| client.node.index());
        self.select_replica(home);
        self.selection.keep_client(goal.client);
        vec![Effect::Request(LaboratoryRequest::Try)]
    }

    fn is_lesson_over(&self, snapshot: &Snapshot) -> bool {
        let script = &snapshot.script;
        let is_at_end = script.next >= script.steps && script.waits_for.is_none();
        snapshot.scenario.lesson.is_some() && is_at_end && !self.question.is_open()
    }

    /// Opens the next lesson. After the last lesson of a course or of a part, shows the rules of all
    /// its lessons instead.
    fn open_next_lesson(&mut self) -> ActionResult {
        if let Some(part) = self.finished_part() {
            self.summary_page = SummaryPage::Course(course::rules(&part.lessons));
            return Ok(Vec::new());
        }
        if let Some(next) = self.next_lesson() {
            return Ok(vec![Effect::OpenPreset(next)]);
        }
        if self.course_position().is_none() {
            return Err(Refusal::LastLesson);
        }
        self.summary_page = SummaryPage::Course(course::rules(&self.options.course));
        Ok(Vec::new())
    }

    /// Goes from the rules of a part to the next part, or to the closing words of the course.
    fn leave_rules(&mut self) -> ActionResult {
        if self.summary_page == SummaryPage::Closing || self.finished_part().is_none() {
            return Err(Refusal::LastLesson);
        }
        if let Some(next) = self.next_lesson() {
            self.summary_page = SummaryPage::Hidden;
            return Ok(vec![Effect::OpenPreset(next)]);
        }
        self.summary_page = SummaryPage::Closing;
        Ok(Vec::new())
    }

    /// Returns the part of the built-in course that ends with the open lesson.
    pub(crate) fn finished_part(&self) -> Option<Part> {
        let lesson = self.preset.as_ref()?;
        Part::of(lesson, &self.options.course).filter(|part| part.lessons.last() == Some(lesson))
    }

    /// Shows the next hint in place of the goal, and after the last one the goal again.
    fn give_hint(&mut self, attempt: &GoalAttempt) -> ActionResult {
        if attempt.goal.hints.is_empty() {
            return Err(Refusal::NoHint);
        }
        self.hint = (self.hint + 1) % (attempt.goal.hints.len() + 1);
        Ok(Vec::new())
    }

    /// Returns what `n` leads to at the end of a lesson, or `None` if nothing follows.
    pub(crate) fn next_lesson_label(&self) -> Option<&'static str> {
        if self.finished_part().is_some() {
            return Some("all the rules");
        }
        match (self.next_lesson(), self.course_position()) {
            (Some(_), _) => Some("the next lesson"),
            (None, Some(_)) => Some("all the rules"),
            (None, None) => None,
        }
    }

    fn next_lesson(&self) -> Option<String> {
        self.options
            .course
            .get(self.course_position()? + 1)
            .cloned()
    }

    /// Returns the index of the open preset in the course, or `None` if it is not part of the
    /// course.
    fn course_position(&self) -> Option<usize> {
        self.options
            .course
            .iter()
            .position(|lesson| Some(lesson) == self.preset.as_ref())
    }

    /// Opens a question when the script reaches it, even if the user has gone back in time to reach
    /// it again.
    pub(super) fn follow_question(&mut self, snapshot: &Snapshot) {
        let step = snapshot.script.next;
        let is_new =
            self.question.step != Some(step) || self.question.phase == QuestionPhase::Closed;
        match &snapshot.script.said {
            Some(LessonPrompt::Question { question, choices }) if is_new => {
                self.class.ask(question, choices);
                self.question.open(step);
                self.overlay = Overlay::Question;
            }
            Some(LessonPrompt::Question { .. }) => {}
            _ if self.question.is_open() => {
                self.question.phase = QuestionPhase::Closed;
                if matches!(self.overlay, Overlay::Question) {
                    self.overlay = Overlay::None;
                }
            }
            _ => {}
        }
    }

    pub(super) fn on_question_action(
        &mut self,
        action: Action,
        snapshot: &Snapshot,
    ) -> ActionResult {
        if !self.question.is_open() {
            return Err(Refusal::NoQuestion);
        }
        let Some(LessonPrompt::Question { question, choices }) = &snapshot.script.said else {
            return Err(Refusal::NoQuestion);
        };
        let class = self.class.state();
        match action {
            Action::VoteAgain => {
                self.question.start_second_vote(&class)?;
                self.class.ask(question, choices);
                Ok(self.done("talk about it; then vote again"))
            }
            Action::Reveal => {
                self.overlay = Overlay::None;
                if let Some(result) = self.question.lock(choices, &class) {
                    self.status.show(result);
                }
                self.class.end_vote();
                Ok(vec![Effect::Request(LaboratoryRequest::NextSentence)])
            }
            _ => {
                self.question.count(action, choices.len())?;
                Ok(Vec::new())
            }
        }
    }

    /// Sends the phones what the screen shows: the sentence of the script, the question and its
    /// answer.
    pub(super) fn update_class(&mut self, snapshot: &Snapshot) {
        let script = &snapshot.script;
        let is_sentence_true =
            !script.changed_by_user && script.claim_result.as_ref().is_none_or(|claim| claim.holds);
        let said = match &script.said {
            Some(LessonPrompt::Text(text)) if is_sentence_true => Some(Arc::clone(text)),
            _ => None,
        };
        if let Some(key) = snapshot.view.keys.get(snapshot.focus.index()) {
            self.class.show(ScreenSummary {
                key: Arc::clone(key),
                said,
                is_paused: !snapshot.is_running(),
                phones: script.phones,
                generation: snapshot.run.generation(),
            });
        }

        let is_asking =
            self.question.is_open() && matches!(script.said, Some(LessonPrompt::Question { .. }));
        let class = self.class.state();
        match class.question.as_ref().map(|question| &question.answer) {
            Some(AnswerState::Open) if !is_asking => self.class.withdraw(),
            Some(AnswerState::Pending) => {
                if let Some(answer) = self.question.step.and_then(|step| outcome(snapshot, step)) {
                    self.class.reveal(answer, snapshot.view.position.at);
                    self.question.record_result(&self.class.state());
                }
            }
            _ => {}
        }
    }

    /// Hides the names of all participants, or shows them again.
    pub(super) fn toggle_names(&mut self) -> Vec<Effect> {
        let key = registry::main_key(Action::Names);
        self.done(match self.class.toggle_names() {
            NameVisibility::Hidden => format!("names are hidden; {key} shows them"),
            NameVisibility::Shown => format!("names are shown; {key} hides them"),
        })
    }
}
