//! Rules for lessons only: sentences are short, most of them have a claim that the run judges, and every question gets an
//! answer.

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

/// Two lines of a projector.
const MAX_LETTERS: usize = 140;
/// One sentence in five may have no claim.
const SENTENCES_PER_ASIDE: usize = 5;

impl PresetResolver<'_> {
    pub(super) fn check_lesson(&mut self, lesson: &Lesson, script: &[StepConfig], at: PathRef) {
        self.check_text(&lesson.predict, &at.key("predict"), LineMode::One);
        self.check_text(&lesson.rule, &at.key("rule"), LineMode::Many);
        self.check_text(
            lesson.beyond.as_deref().unwrap_or_default(),
            &at.key("beyond"),
            LineMode::Many,
        );
        let steps = &script[..script.len().min(MAX_STEPS)];
        let known = |name: &String| TERMS.iter().any(|term| term.name == name);
        for (index, name) in lesson
            .terms
            .iter()
            .enumerate()
            .filter(|(_, name)| !known(name))
        {
            let message = format!("help has no word {}", quoted(name));
            let help = suggestion(name, TERMS.iter().map(|term| term.name));
            self.report
                .add_at_value(&at.key("terms").index(index), message)
                .help = help;
        }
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
            line: self.source_line(&at.path()).0,
        }
    }

    fn check_sentences(&mut self, steps: &[StepConfig]) {
        let script = BorrowedPath::Root.key("script");
        let mut said = 0;
        let mut asides = Vec::new();
        for (index, step) in steps.iter().enumerate() {
            let Some(text) = &step.say else { continue };
            said += 1;
            let step_at = script.index(index);
            let letters = text.trim().chars().count();
            if letters > MAX_LETTERS {
                let message = format!(
                    "this sentence has {letters} letters, and the back row reads two lines"
                );
                let help = format!("say it in {MAX_LETTERS}, or in two sentences");
                self.add_error(&step_at.key("say"), message, help);
            }
            if step.claim.is_none() {
                asides.push(index);
            }
        }
        if let Some(index) = asides
            .first()
            .filter(|_| asides.len() * SENTENCES_PER_ASIDE > said)
        {
            let message = format!(
                "{} of {said} sentences claim nothing that the run could judge",
                asides.len()
            );
            let help = "say beside it what must be true then, such as `claim: {read: last, stale: true}`; one in five may \
                        go without";
            self.add_error(&script.index(*index).key("say"), message, help);
        }
    }

    /// Reports questions without a later operation that names the right choice.
    fn check_questions(&mut self, steps: &[StepConfig]) {
        let script = BorrowedPath::Root.key("script");
        for (index, _) in steps
            .iter()
            .enumerate()
            .filter(|(_, step)| step.predict.is_some())
        {
            let mut after = steps[index + 1..]
                .iter()
                .take_while(|step| step.predict.is_none());
            if !after.any(|step| step.answer.is_some()) {
                let help = "let the run answer it: `answer`, with the letter, beside the `read` or `judge` that shows it";
                self.add_error(
                    &script.index(index).key("predict"),
                    "nothing answers this question",
                    help,
                );
            }
        }
    }
}
