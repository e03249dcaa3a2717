//! The content of a handout: the preset's sentences and questions, the run's answers, and a replay
//! of the run for the pictures.

use std::{iter::Zip, slice::Iter, sync::Arc};

use laggard_explain::{EventLine, Narrator};
use laggard_run::RunReport;
use laggard_sim::{
    RunPosition, Seed, SimTime,
    scenario::{Drawing, Lesson, PredictionChoice, Scenario, ScriptStep, StepAction},
};
use laggard_support::shell::shell_quote;
use laggard_view::{AnswerState, Snapshot, SnapshotSeries, StepFocus, correct_answer};

use crate::{
    course::lessons::lesson_name,
    link::RunLink,
    print::replay::{Moment, Replay},
};

/// The greatest number of rows in the table of events.
const MAX_LISTED_EVENTS: usize = 500;

/// How to open the preset from the command line and in the web page.
#[derive(Debug, Clone, Default)]
pub struct PresetReference {
    /// The preset's name or path, or `None` if it came from standard input.
    pub preset: Option<String>,
    /// The number of a lesson of the course, from 1.
    pub lesson: Option<usize>,
    /// The address of the web page, if one is known.
    pub page: Option<String>,
    /// The link that opens the run in the web page.
    pub link: RunLink,
}

/// A finished run and its narration.
#[derive(Debug)]
pub struct HandoutContent {
    pub reference: PresetReference,
    pub seed: Seed,
    pub items: Vec<HandoutItem>,
    /// The first events of the run, as many as a page lists.
    pub first_events: Vec<EventLine>,
    /// The time of every event of the run.
    pub event_times: Vec<SimTime>,
    pub report: RunReport,
}

/// A command that a handout suggests to its reader.
pub(super) struct ShellCommand {
    pub(super) line: String,
    pub(super) comment: &'static str,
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
    pub position: RunPosition,
}

#[derive(Debug)]
pub struct AnsweredQuestion {
    pub choices: Vec<PredictionChoice>,
    /// The answer that the run gave. If the answer matches a choice, this is the text of that
    /// choice.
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

    /// Returns the answer with the letter of its choice, such as `b: green`.
    pub(super) fn lettered_answer(&self) -> Option<String> {
        let letter = self
            .correct_choice()
            .map_or_else(String::new, |choice| format!("{}: ", choice.letter));
        self.answer.as_ref().map(|answer| letter + answer)
    }
}

impl HandoutContent {
    /// Plays the preset and collects its narration.
    pub fn of(scenario: &Arc<Scenario>, seed: Seed, reference: PresetReference) -> Self {
        let mut first_events = Vec::new();
        let mut event_times = Vec::new();
        let report = laggard_explain::run(scenario, seed, |timeline, fact| {
            let narrator = Narrator { timeline };
            if narrator.is_listed(fact) {
                event_times.push(fact.position.time);
                if first_events.len() < MAX_LISTED_EVENTS {
                    first_events.extend(narrator.line(fact));
                }
            }
        });
        let mut content = Self {
            reference,
            seed,
            items: Vec::new(),
            first_events,
            event_times,
            report,
        };

        content.items = content.build_items();
        if content.items.is_empty() {
            let text = "This preset has no narration. The picture shows the end of its run.".into();
            let position = content.report.timeline.end();
            content.items.push(HandoutItem {
                line: NarrationLine { text, position },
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

    /// Returns the sentence that says what the lesson teaches.
    pub(super) fn objective(&self) -> Option<String> {
        let predict = &self.lesson()?.predict;
        Some(format!(
            "After this lesson, you will be able to predict {predict}."
        ))
    }

    pub fn has_questions(&self) -> bool {
        self.items.iter().any(|item| item.question.is_some())
    }

    /// Returns true if the class may read this item before answering. That holds for a question,
    /// for the sentences before the first question, and for the sentence that leads into a later
    /// question. All other sentences explain answers.
    pub(super) fn is_before_answers(&self, item: usize) -> bool {
        let is_question = |item: &HandoutItem| item.question.is_some();
        let (before, from_here) = self.items.split_at(item);
        !before.iter().any(is_question) || from_here.iter().take(2).any(is_question)
    }

    /// Returns every sentence and question, in order.
    pub fn narration(&self) -> impl Iterator<Item = &NarrationLine> {
        self.items.iter().flat_map(|item| {
            let reason = item
                .question
                .as_ref()
                .and_then(|question| question.reason.as_ref());
            std::iter::once(&item.line).chain(reason)
        })
    }

    /// Returns true if there is a sentence or a question at this position.
    pub(super) fn is_narrated(&self, at: RunPosition) -> bool {
        self.narration().any(|line| line.position == at)
    }

    /// Returns the shell commands that repeat the run, each with a comment.
    pub(super) fn commands(&self) -> Vec<ShellCommand> {
        let Some(preset) = self.reference.preset.as_deref().map(shell_quote) else {
            return Vec::new();
        };
        let seed = self.seed.0;
        let uses_preset_seed = self.seed == self.scenario().seed;
        let open = if !uses_preset_seed {
            format!("laggard {preset} --seed {seed}")
        } else if self.reference.lesson.is_some() {
            format!("laggard lesson {}", lesson_name(&preset))
        } else {
            format!("laggard {preset}")
        };
        vec![
            ShellCommand {
                line: open,
                comment: "watch it step by step",
            },
            ShellCommand {
                line: format!("laggard run {preset} --seed {seed}"),
                comment: "print every event",
            },
        ]
    }

    /// Plays the run again and calls `visit` at each of `moments`, which must be in order.
    pub fn replay(&self, moments: &[RunPosition], mut visit: impl FnMut(RunPosition, &Snapshot)) {
        let mut replay = Replay::new(&self.report, None);
        for position in moments {
            let moment = replay.go_to(*position);
            visit(*position, &replay.snapshot(moment));
        }
    }

    /// Returns a snapshot of two runs side by side, if the script compares them during `line`.
    pub(super) fn comparison(&self, line: &NarrationLine) -> Option<Snapshot> {
        let step = self
            .steps()
            .position(|(step, at)| step.prompt() == Some(&*line.text) && *at == line.position)?;
        StepFocus::of(self.scenario(), step).comparison?;
        let snapshot = Replay::new(&self.report, None).snapshot_with_comparison(Moment {
            position: line.position,
            step: Some(step),
        });
        snapshot.comparison.is_some().then_some(snapshot)
    }

    /// Returns each step of the script that was played, with its position in the run.
    fn steps(&self) -> Zip<Iter<'_, ScriptStep>, Iter<'_, RunPosition>> {
        self.scenario()
            .script
            .iter()
            .zip(&self.report.step_positions)
    }

    /// Returns true if the script asks for a drawing other than the replicas during `line`.
    pub(super) fn has_drawing(&self, line: &NarrationLine) -> bool {
        Moment::at(line.position, &self.report)
            .step
            .is_some_and(|step| StepFocus::of(self.scenario(), step).drawing != Drawing::Replicas)
    }

    /// Returns the sentences and questions of the script. The first sentence after an answer is no
    /// item, but becomes the `reason` of its question.
    fn build_items(&self) -> Vec<HandoutItem> {
        let mut items: Vec<HandoutItem> = Vec::new();
        for (step, at) in self.report.step_positions.iter().enumerate() {
            let line = |text: &Arc<str>| NarrationLine {
                text: Arc::clone(text),
                position: *at,
            };
            match &self.scenario().script[step].action {
                StepAction::Say(text) => {
                    let last_question = items
                        .iter_mut()
                        .rev()
                        .find_map(|item| item.question.as_mut());
                    match last_question {
                        Some(question)
                            if question.reason.is_none() && question.answer_step < step =>
                        {
                            question.reason = Some(line(text));
                        }
                        _ => items.push(HandoutItem {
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

    /// Replays the steps after a question until one of them answers it. The result has no answer if
    /// another question comes first.
    fn answer_question(
        &self,
        question_step: usize,
        choices: Vec<PredictionChoice>,
    ) -> AnsweredQuestion {
        let mut question = AnsweredQuestion {
            choices,
            answer: None,
            answer_step: question_step,
            event: None,
            reason: None,
        };
        let first_step = question_step + 1;
        let mut timeline = self.report.timeline.restarted();
        let mut snapshots = SnapshotSeries::default();

        for (index, (step, at)) in self.steps().enumerate().skip(first_step) {
            if matches!(step.action, StepAction::Predict { .. }) {
                break;
            }
            timeline.replay_to(&self.report.timeline, *at);
            let mut snapshot = snapshots.take(&timeline, self.scenario().focus);
            snapshot.script.next = index + 1;
            let judged = self
                .report
                .judged
                .iter()
                .find(|judged| judged.step == index);
            snapshot.script.judged = judged.cloned();

            let Some(state) = correct_answer(&snapshot, first_step) else {
                continue;
            };
            if let AnswerState::Known(answer) = state {
                question.answer = Some(answer);
                question.answer_step = index;
                // Only a request has a single event that shows its answer. A `judge` step has no
                // such event.
                if matches!(step.action, StepAction::Request { .. }) {
                    let narrator = Narrator {
                        timeline: &timeline,
                    };
                    let mut newest_first = timeline.fact_log().facts().rev();
                    question.event = newest_first.find_map(|fact| narrator.line(fact));
                }
            }
            break;
        }
        question
    }
}
