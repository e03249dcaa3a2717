//! The content of a handout: what a preset said and asked, the run's answers, and a replay of the run for the pictures.

use std::sync::Arc;

use laggard_lab::{
    EventLine, Narrator, Snapshot, SnapshotSeries, StepFocus, class::participants::AnswerState,
    outcome,
};
use laggard_run::{RunReport, script::LessonPrompt};
use laggard_sim::{
    KeyId, RunPosition, Seed,
    scenario::{Lesson, PredictionChoice, Scenario, StepAction},
};

use crate::{classroom::course::lesson_name, link::RunLink, terminal::shell::shell_quote};

/// How to open the preset from the command line and in the web page.
#[derive(Debug, Clone, Default)]
pub struct PresetReference {
    /// None for a preset from standard input.
    pub preset: Option<String>,
    /// The number of a lesson of the course, from 1.
    pub lesson: Option<usize>,
    /// The address of the web page, and the link that opens the run there.
    pub page: String,
    pub link: RunLink,
}

/// A finished run and its narration.
#[derive(Debug)]
pub struct HandoutContent {
    pub reference: PresetReference,
    pub seed: Seed,
    pub items: Vec<HandoutItem>,
    /// Every event of the run.
    pub events: Vec<EventLine>,
    report: RunReport,
    /// For each step of the script: the key in its picture, and the request.
    focus_by_step: Vec<KeyId>,
}

/// A sentence, or a question.
#[derive(Debug)]
pub struct HandoutItem {
    pub line: NarrationLine,
    pub question: Option<AnsweredQuestion>,
}

#[derive(Debug, Clone)]
pub struct NarrationLine {
    pub text: Arc<str>,
    pub at: RunPosition,
}

#[derive(Debug)]
pub struct AnsweredQuestion {
    pub choices: Vec<PredictionChoice>,
    /// The run's answer, in the words of the choices if it is one of them.
    pub answer: Option<Arc<str>>,
    /// The step of the script that gave the answer.
    answer_step: usize,
    /// The event of the read that gave the answer.
    pub event: Option<EventLine>,
    /// The next sentence of the script. It explains the answer, and so gives it away.
    pub reason: Option<NarrationLine>,
}

impl AnsweredQuestion {
    pub fn correct_choice(&self) -> Option<&PredictionChoice> {
        self.choices
            .iter()
            .find(|choice| Some(&choice.text) == self.answer.as_ref())
    }

    /// The answer with the letter of its choice: `b: green`.
    pub(super) fn lettered_answer(&self) -> Option<String> {
        let letter = self
            .correct_choice()
            .map_or_else(String::new, |choice| format!("{}: ", choice.letter));
        self.answer.as_ref().map(|answer| letter + answer)
    }
}

impl HandoutContent {
    pub fn of(scenario: &Arc<Scenario>, seed: Seed, reference: PresetReference) -> Self {
        let mut events = Vec::new();
        let report = laggard_lab::run(scenario, seed, |timeline, fact| {
            events.extend((Narrator { timeline }).line(fact));
        });
        let focus_by_step = focus_by_step(scenario);
        let mut content = Self {
            reference,
            seed,
            items: Vec::new(),
            events,
            focus_by_step,
            report,
        };
        content.items = content.build_items();
        if content.items.is_empty() {
            let text = "The preset has no narration, so this is the end of its run.".into();
            let at = content.report.timeline.end();
            content.items.push(HandoutItem {
                line: NarrationLine { text, at },
                question: None,
            });
        }
        content
    }

    pub fn scenario(&self) -> &Arc<Scenario> {
        self.report.timeline.simulation().scenario()
    }

    pub fn lesson(&self) -> Option<&Lesson> {
        self.scenario().lesson.as_deref()
    }

    pub fn has_questions(&self) -> bool {
        self.items.iter().any(|item| item.question.is_some())
    }

    /// True if the class may read this item before it has answered: a question, a sentence before the first question, or the
    /// sentence that leads into a later one. All other sentences explain answers.
    pub(super) fn is_before_answers(&self, item: usize) -> bool {
        let is_question = |item: &HandoutItem| item.question.is_some();
        let (before, from_here) = self.items.split_at(item);
        !before.iter().any(is_question) || from_here.iter().take(2).any(is_question)
    }

    /// Every sentence and question, in order.
    pub fn narration(&self) -> impl Iterator<Item = &NarrationLine> {
        self.items.iter().flat_map(|item| {
            let reason = item
                .question
                .as_ref()
                .and_then(|question| question.reason.as_ref());
            [&item.line].into_iter().chain(reason)
        })
    }

    /// True if a sentence or a question stands at this position.
    pub(super) fn is_narrated(&self, at: RunPosition) -> bool {
        self.narration().any(|line| line.at == at)
    }

    /// The commands that repeat the run, each with a comment.
    pub fn commands(&self) -> Vec<(String, &'static str)> {
        let Some(preset) = self.reference.preset.as_deref().map(shell_quote) else {
            return Vec::new();
        };
        let seed = self.seed.0;
        let has_own_seed = self.seed == self.scenario().seed;
        let open = match self.reference.lesson.filter(|_| has_own_seed) {
            Some(_) => format!("laggard lesson {}", lesson_name(&preset)),
            None if has_own_seed => format!("laggard {preset}"),
            None => format!("laggard {preset} --seed {seed}"),
        };
        vec![
            (open, "on the screen; n goes on"),
            (
                format!("laggard run {preset} --seed {seed}"),
                "every event as a line",
            ),
        ]
    }

    /// Plays the run again and visits these moments, which are in order.
    pub fn replay(&self, moments: &[RunPosition], mut visit: impl FnMut(RunPosition, &Snapshot)) {
        let mut run = self.report.timeline.restarted();
        let mut snapshots = SnapshotSeries::default();
        for moment in moments {
            run.replay_to(&self.report.timeline, *moment);
            let position = run.position();
            let question = self.question_at(position);
            let step = self
                .report
                .step_positions
                .partition_point(|done| *done < position);
            let focus = self
                .focus_by_step
                .get(question.unwrap_or(step))
                .or(self.focus_by_step.last());
            let key = focus.copied().unwrap_or(self.scenario().focus);
            let mut snapshot = snapshots.take(&run, key);
            if let Some(step) = question {
                // The picture at a question shows neither its answer nor the answers that clients got earlier.
                snapshot.script.said = LessonPrompt::of(&self.scenario().script[step]);
                snapshot.script.next = step + 1;
                snapshot.operations = Arc::default();
            }
            visit(*moment, &snapshot);
        }
    }

    /// The run beside the one that the script compares it with during this line, if it does.
    pub(super) fn comparison(&self, line: &NarrationLine) -> Option<Snapshot> {
        let mut steps = self
            .scenario()
            .script
            .iter()
            .zip(&self.report.step_positions);
        let step =
            steps.position(|(step, at)| step.prompt() == Some(&*line.text) && *at == line.at)?;
        let change = StepFocus::of(self.scenario(), step).comparison?;
        let key = self.focus_by_step[step];
        let mut run = self.report.timeline.restarted();
        run.replay_to(&self.report.timeline, line.at);
        let mut snapshot = laggard_lab::paused_snapshot(&run, key, None);
        snapshot.comparison = Some(Arc::new(laggard_lab::paused_comparison(&run, change, key)?));
        Some(snapshot)
    }

    /// The step that asks a question at this position.
    fn question_at(&self, position: RunPosition) -> Option<usize> {
        let mut steps = self
            .scenario()
            .script
            .iter()
            .zip(&self.report.step_positions);
        steps.rposition(|(step, at)| {
            *at == position && matches!(step.action, StepAction::Predict { .. })
        })
    }

    fn build_items(&self) -> Vec<HandoutItem> {
        let mut items: Vec<HandoutItem> = Vec::new();
        for (step, at) in self.report.step_positions.iter().enumerate() {
            let line = |text: &Arc<str>| NarrationLine {
                text: Arc::clone(text),
                at: *at,
            };
            match &self.scenario().script[step].action {
                StepAction::Say(text) => {
                    let last_question = items
                        .iter_mut()
                        .rev()
                        .find_map(|item| item.question.as_mut());
                    match last_question.filter(|it| it.reason.is_none() && it.answer_step < step) {
                        Some(question) => question.reason = Some(line(text)),
                        None => items.push(HandoutItem {
                            line: line(text),
                            question: None,
                        }),
                    }
                }
                StepAction::Predict { question, choices } => {
                    let answered = self.answer_question(step, choices.clone());
                    items.push(HandoutItem {
                        line: line(question),
                        question: Some(answered),
                    });
                }
                _ => {}
            }
        }
        items
    }

    /// Finds the first step after the question that answers it.
    fn answer_question(
        &self,
        question_step: usize,
        choices: Vec<PredictionChoice>,
    ) -> AnsweredQuestion {
        let after = question_step + 1;
        let steps = self
            .scenario()
            .script
            .iter()
            .zip(&self.report.step_positions)
            .enumerate()
            .skip(after);
        let mut steps =
            steps.take_while(|(_, (step, _))| !matches!(step.action, StepAction::Predict { .. }));
        let mut run = self.report.timeline.restarted();
        let mut snapshots = SnapshotSeries::default();
        let found = steps.find_map(|(step, (_, at))| {
            run.replay_to(&self.report.timeline, *at);
            let mut snapshot = snapshots.take(&run, self.scenario().focus);
            snapshot.script.next = step + 1;
            snapshot.script.judged = self
                .report
                .judged
                .iter()
                .find(|(judge, _)| *judge == step)
                .cloned();
            outcome(&snapshot, after).map(|answer| (answer, step, *at))
        });
        let (answer, answer_step, event) = match found {
            Some((AnswerState::Known(answer), step, at)) => {
                // No single event shows what a `judge` step has found.
                let is_read = matches!(
                    self.scenario().script[step].action,
                    StepAction::Request { .. }
                );
                let event = self
                    .events
                    .iter()
                    .rev()
                    .find(|event| is_read && event.at <= at);
                (Some(answer), step, event.cloned())
            }
            _ => (None, question_step, None),
        };
        AnsweredQuestion {
            choices,
            answer,
            answer_step,
            event,
            reason: None,
        }
    }
}

/// A step without a focus of its own keeps the last one.
fn focus_by_step(scenario: &Scenario) -> Vec<KeyId> {
    let mut current = scenario.focus;
    let focus_of = |step| {
        let focus = StepFocus::of(scenario, step);
        current = focus.key.unwrap_or(current);
        current
    };
    (0..scenario.script.len()).map(focus_of).collect()
}
