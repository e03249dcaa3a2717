//! Practice and homework. Each question is a small scenario of its own, and so is the run that
//! follows an answer.

use std::{mem, sync::Arc};

use laggard_practice::letter;
use laggard_run::script::is_prompt;
use laggard_session::SessionRequest;
use laggard_sim::{Seed, SimTime, scenario::Scenario};
use laggard_view::{AnswerState, Snapshot};

use crate::{
    presets::problems_of,
    tui::{
        keys::Action,
        state::{
            ActionResult, Assignment, Effect, Exercise, Overlay, Practice, SidePanel, SummaryPage,
            Toggle, Ui, View, refusal,
        },
    },
};

/// A step beyond the end of any script.
const END_OF_SCRIPT: usize = usize::MAX;

impl Ui {
    /// Handles the keys that go forward and back among the questions. Returns `None` for any other
    /// action, and within the run after an answer.
    pub(super) fn on_exercise_action(
        &mut self,
        action: Action,
        snapshot: &Snapshot,
    ) -> Option<Vec<Effect>> {
        // The student has submitted the answer with Enter, so Enter also continues after it.
        if action == Action::Inspect
            && matches!(&self.exercise, Exercise::Practice(practice) if practice.is_answered)
            && self.side_panel == SidePanel::Closed
            && self.view == View::Replicas
        {
            return Some(vec![Effect::Action(Action::NextSentence)]);
        }
        let is_forward = match action {
            Action::Reveal | Action::NextSentence | Action::Forward => true,
            Action::PreviousSentence | Action::Backward => false,
            _ => return None,
        };
        let is_asking = matches!(self.overlay, Overlay::Question);
        let is_on_last_page = self.summary_page == SummaryPage::Homework;
        let script = &snapshot.script;
        let is_over = script.next >= script.steps && script.waits_for.is_none();
        Some(match &mut self.exercise {
            Exercise::None => return None,
            Exercise::Practice(practice) if practice.is_answered => {
                // Going back from the first sentence after the answer returns to the question.
                if !is_forward && script.prompt_counts.so_far <= 1 {
                    practice.is_answered = false;
                    return Some(self.ask());
                }
                // Until the run after the answer has ended, the keys move through its script.
                if !is_forward || !is_over {
                    return None;
                }
                self.next_problem()
            }
            Exercise::Homework(assignment) if is_on_last_page => {
                if is_forward {
                    assignment.current = assignment.first_open();
                }
                self.ask()
            }
            // The student has closed the question, perhaps to experiment with its cluster.
            _ if !is_asking => self.ask(),
            Exercise::Practice(_) if is_forward => self.judge_answer(),
            Exercise::Practice(_) => self.end_practice(),
            Exercise::Homework(assignment) if !is_forward => {
                assignment.current = assignment.current.saturating_sub(1);
                self.ask()
            }
            Exercise::Homework(_) => self.next_homework_question(),
        })
    }

    /// Begins a round through the problems of the open lesson.
    pub(super) fn start_practice(&mut self, snapshot: &Snapshot) -> ActionResult {
        if self.exercise.is_active() {
            return Err(refusal("a problem is already open; n continues"));
        }
        let problems = problems_of(&snapshot.scenario).map_err(refusal)?;
        if problems.is_empty() {
            return Err(refusal(
                "this preset has no practice problems; most lessons do",
            ));
        }
        self.practice_record.problems = problems.len();
        let lesson = Arc::clone(&snapshot.scenario);
        let practice = Practice::new(lesson, problems, Seed(self.options.practice_seed));
        self.exercise = Exercise::Practice(Box::new(practice));
        Ok(self.next_problem())
    }

    /// Opens a homework at its first question without an answer, or else at its last page.
    pub fn start_homework(&mut self, mut assignment: Assignment) -> Vec<Effect> {
        let is_complete = assignment.is_complete();
        assignment.current = if is_complete {
            assignment.homework.questions.len() - 1
        } else {
            assignment.first_open()
        };
        self.exercise = Exercise::Homework(Box::new(assignment));
        let effects = self.ask();
        if is_complete {
            self.summary_page = SummaryPage::Homework;
        }
        effects
    }

    /// Draws a question from the next problem and asks it. Ends the round after the last problem,
    /// or with a warning if no question can be drawn.
    fn next_problem(&mut self) -> Vec<Effect> {
        let Exercise::Practice(practice) = &mut self.exercise else {
            return Vec::new();
        };
        let Some(drawn) = practice.draw(&self.practice_record) else {
            return self.end_practice();
        };
        match drawn {
            Ok(question) => {
                self.class.reset();
                self.class.finalize_votes_on(&question.scenario);
                practice.questions.push(question);
                practice.is_answered = false;
                self.ask()
            }
            Err(error) => {
                let effects = self.end_practice();
                let error = error.to_string();
                let first_line = error.lines().next().unwrap_or_default();
                self.status
                    .warn(format!("{first_line}; `laggard check` gives details"));
                effects
            }
        }
    }

    /// Records the results of the round, and returns to the lesson's summary page.
    fn end_practice(&mut self) -> Vec<Effect> {
        let Exercise::Practice(practice) = mem::take(&mut self.exercise) else {
            return Vec::new();
        };
        self.practice_record.rounds += 1;
        let asked = practice
            .questions
            .into_iter()
            .map(|question| question.scenario.text);
        self.practice_record.asked = asked.collect();
        self.practice_record.results = practice.results;
        self.class.reset();
        let effects = self.load(practice.lesson, SessionRequest::RunScriptTo(END_OF_SCRIPT));
        self.summary_page = SummaryPage::Lesson;
        effects
    }

    /// Shows the current question, on a new run.
    pub(crate) fn ask(&mut self) -> Vec<Effect> {
        let Some(question) = self.exercise.question() else {
            return Vec::new();
        };
        let scenario = self.exercise.as_lesson(&question.scenario);
        self.class.reset();
        self.load(scenario, SessionRequest::SkipScriptTo(END_OF_SCRIPT))
    }

    /// Reveals the right choice. After a wrong answer it plays the run that refutes it, and after a
    /// right one it shows only the end of the run.
    fn judge_answer(&mut self) -> Vec<Effect> {
        let Some(question) = self.exercise.question().cloned() else {
            return Vec::new();
        };
        let votes = self.question.votes(&self.class.state());
        let supported = (0..question.choices.len()).filter(|choice| votes[*choice] > 0);
        let favourite = supported.clone().max_by_key(|choice| votes[*choice]);
        let chosen = favourite.or(self.question.marked.map(usize::from));
        // A presenter's remote has no keys for the choices, so it may reveal without one.
        if chosen.is_none() && self.options.remote == Toggle::Off {
            return self.confirm("press the letter of your answer first");
        }
        // A class sees the run that refutes its most common wrong answer.
        let mistakes = supported
            .chain(chosen)
            .filter(|choice| *choice != question.answer);
        let mistake = mistakes.max_by_key(|choice| votes[*choice]);
        let is_right = chosen == Some(question.answer);
        if let Exercise::Practice(practice) = &mut self.exercise {
            practice.is_answered = true;
            // Only the first answer counts: `resize` adds nothing if this question has a result.
            practice.results.resize(practice.questions.len(), is_right);
        }

        self.end_vote();
        let right_text = question.choices[question.answer].text.as_str();
        let answer = AnswerState::Known(right_text.into());
        self.class.reveal(answer, SimTime::ZERO);
        self.record_votes();

        let evidence = &question.choices[mistake.unwrap_or(question.answer)].evidence;
        let request = match evidence.script.iter().position(is_prompt) {
            Some(sentence) if is_right && mistake.is_none() => {
                SessionRequest::SkipScriptTo(sentence + 1)
            }
            _ => SessionRequest::NextSentence,
        };
        let panel = mem::take(&mut self.question);
        let effects = self.load(self.exercise.as_lesson(evidence), request);
        self.question = panel;
        let right = letter(question.answer);
        self.status
            .show(format!("the right answer is {right}: {right_text}"));
        effects
    }

    /// Goes to the next question of a homework, or after the last one to its summary.
    fn next_homework_question(&mut self) -> Vec<Effect> {
        let Exercise::Homework(assignment) = &mut self.exercise else {
            return Vec::new();
        };
        if assignment.current + 1 == assignment.homework.questions.len() {
            self.overlay = Overlay::None;
            self.summary_page = SummaryPage::Homework;
            return vec![Effect::SaveHomework];
        }

        assignment.current += 1;
        self.ask()
    }

    /// Takes the marked choice as the answer, if a homework is open.
    pub(super) fn keep_marked_answer(&mut self) -> Vec<Effect> {
        let (Exercise::Homework(assignment), Some(choice)) =
            (&mut self.exercise, self.question.marked)
        else {
            return Vec::new();
        };
        assignment.answer(choice.into());
        vec![Effect::KeepAnswers]
    }

    /// Opens another run within the same lesson or homework, and sends `request` to it.
    fn load(&mut self, scenario: Arc<Scenario>, request: SessionRequest) -> Vec<Effect> {
        let exercise = mem::take(&mut self.exercise);
        let record = mem::take(&mut self.practice_record);
        let preset = self.preset.take();
        self.reset_screen();
        self.exercise = exercise;
        self.practice_record = record;
        self.preset = preset;

        let seed = scenario.seed;
        let load = SessionRequest::Load(scenario, seed);
        vec![Effect::Request(load), Effect::Request(request)]
    }
}
