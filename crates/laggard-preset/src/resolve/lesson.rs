//! Checks the rules that apply only to lessons.
//!
//! Sentences must be short, and every question must get an answer.

use laggard_sim::{
    ClientId,
    scenario::{Goal, ReplicaSpec, limits::MAX_STEPS},
};

use super::{LineMode, PresetResolver};
use crate::{
    document::{BorrowedPath, PathRef},
    file,
    file::{Lesson, StepConfig},
    problem::{quoted, suggestion},
    terms::TERMS,
};

/// The maximum length of a sentence, which fills two lines on a projector.
const MAX_LETTERS: usize = 140;

impl PresetResolver<'_> {
    pub(super) fn check_lesson(&mut self, lesson: &Lesson, script: &[StepConfig], at: PathRef) {
        self.check_text(&lesson.predict, &at.key("predict"), LineMode::One);
        self.check_text(&lesson.rule, &at.key("rule"), LineMode::Many);
        self.check_text(
            lesson.beyond.as_deref().unwrap_or_default(),
            &at.key("beyond"),
            LineMode::Many,
        );
        for (index, name) in lesson.terms.iter().enumerate() {
            if !TERMS.iter().any(|term| term.name == name) {
                let message = format!("the glossary has no term {}", quoted(name));
                let error = self
                    .report
                    .add_at_value(&at.key("terms").index(index), message);
                error.help = suggestion(name, TERMS.iter().map(|term| term.name));
            }
        }

        let steps = &script[..script.len().min(MAX_STEPS)];
        self.check_sentences(steps);
        self.check_questions(steps);
    }

    pub(super) fn goal(
        &mut self,
        goal: &file::GoalConfig,
        replicas: &[ReplicaSpec],
        at: PathRef,
    ) -> Goal {
        self.check_text(&goal.say, &at.key("say"), LineMode::Many);
        Goal {
            text: goal.say.trim_end().into(),
            client: goal
                .by
                .as_ref()
                .map_or(ClientId(0), |name| self.client(name, &at.key("by"))),
            actions: goal.actions as usize,
            reached: self.condition(&goal.reached, &at.key("reached")),
            hints: self.hint_texts(&goal.hints, &at.key("hints")),
            solution: self.script(&goal.solution, replicas, &at.key("solution")),
            line: self.report.document.line(&at.path()),
        }
    }

    fn check_sentences(&mut self, steps: &[StepConfig]) {
        let script = BorrowedPath::Root.key("script");
        for (index, step) in steps.iter().enumerate() {
            let Some(text) = &step.say else { continue };
            let step_at = script.index(index);
            let letters = text.trim().chars().count();
            if letters > MAX_LETTERS {
                let message = format!(
                    "this sentence has {letters} characters, which do not fit the two lines of a caption"
                );
                let help =
                    format!("shorten it to {MAX_LETTERS} characters, or split it into two steps");
                self.add_error(&step_at.key("say"), message, help);
            }
        }
    }

    /// Reports each `predict` that no step answers before the next question.
    fn check_questions(&mut self, steps: &[StepConfig]) {
        let script = BorrowedPath::Root.key("script");
        for (index, step) in steps.iter().enumerate() {
            if step.predict.is_none() {
                continue;
            }
            let mut after = steps[index + 1..]
                .iter()
                .take_while(|step| step.predict.is_none());
            if !after.any(|step| step.answer.is_some()) {
                let help = "add `answer`, with the right letter, beside the `read` or `judge` \
                            that shows it";
                self.add_error(
                    &script.index(index).key("predict"),
                    "nothing answers this question",
                    help,
                );
            }
        }
    }
}
