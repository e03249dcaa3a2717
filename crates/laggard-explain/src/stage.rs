//! The result of a stage, which is any preset with checks that runs a user's program
//! (`docs/lab.md#the-result-of-a-stage`). The screen and every command take that result from here.
//!
//! The checkers decide whether a condition holds. This module only finds the first one that does
//! not, and says whom it concerns.
//!
//! | module | subject |
//! |-|-|
//! | `failure` | what is known about a failure |
//! | `unmet` | the failure for each kind of condition |
//! | `replicas`, `operations` | the failures that concern a card, and those that concern a client |
//! | `explanation` | the facts that led to a failure |
//! | `hint` | the hint that fits a failure |

mod explanation;
mod failure;
mod hint;
mod operations;
mod replicas;
mod unmet;

use std::{fmt, sync::Arc};

use laggard_run::{Outcome, Player, Progress, RunOptions, RunReport, Timeline, script::StepResult};
use laggard_sim::{Seed, scenario::Scenario};

pub use failure::{Requirement, StageFailure};
pub use hint::hint;

/// How a program has done in one run of a stage.
#[derive(Debug, Clone, PartialEq)]
pub enum StageResult {
    /// Every check holds.
    Passed,
    /// The first check that does not hold, or the error of the program.
    Failed(Arc<StageFailure>),
    /// The machine has stopped the program, or a check could not be decided. The text says why and
    /// what to do.
    NotGraded(String),
}

/// Returns true if a run of `scenario` ends with a [`StageResult`].
pub fn is_stage(scenario: &Scenario) -> bool {
    scenario.settings.program().is_some() && !scenario.is_saved_session() && scenario.has_checks()
}

/// Plays a stage until its first failure, or else to its end.
pub fn play(scenario: &Arc<Scenario>, seed: Seed) -> StageResult {
    play_on(&mut Timeline::new(Arc::clone(scenario), seed))
}

/// Works like [`play`] on a new `timeline`, for a caller that looks at the run afterwards.
pub fn play_on(timeline: &mut Timeline) -> StageResult {
    resume(Player::of_script(timeline), timeline)
}

/// Plays the rest of a stage, in which nothing has failed so far.
pub fn resume(mut player: Player, timeline: &mut Timeline) -> StageResult {
    let mut budget = RunOptions::default().max_steps;
    loop {
        let step = player.next_step();
        let progress = player.advance(timeline, &mut budget);
        if let Some(result) = StageResult::of_error(timeline, step) {
            return result;
        }
        let failure = match progress {
            Progress::Moved | Progress::ScriptEnded => None,
            Progress::StepDone(result) => unmet::after_step(&result, timeline),
            Progress::OutOfSteps | Progress::Halted(_) => {
                Some(StageFailure::of_endless_run(timeline).in_step(step))
            }
            Progress::Ended => {
                return unmet::at_end(timeline).map_or(StageResult::Passed, StageResult::from);
            }
        };
        if let Some(failure) = failure {
            return failure.into();
        }
    }
}

impl StageResult {
    /// Returns the result if the stage has failed in the step that has just ended.
    pub fn of_step(step: &StepResult, timeline: &Timeline) -> Option<Self> {
        Self::of_error(timeline, Some(step.step))
            .or_else(|| unmet::after_step(step, timeline).map(Self::from))
    }

    /// Returns the result if a call of the program has failed, which happened in `step`.
    pub fn of_error(timeline: &Timeline, step: Option<usize>) -> Option<Self> {
        let error = timeline.simulation().program_failure()?;
        if error.is_inconclusive() {
            return Some(Self::NotGraded(format!(
                "{error}. Try again when the machine is less busy."
            )));
        }
        Some(StageFailure::of_error(timeline, error).in_step(step).into())
    }

    /// Returns the result of a finished run. If a check has failed, it plays the stage again up to
    /// that moment.
    pub fn of_report(report: &RunReport) -> Self {
        if report.outcome() == Outcome::Holds && report.changed.is_empty() {
            return Self::Passed;
        }
        let run = &report.timeline;
        match Self::of_error(run, None) {
            Some(result @ Self::NotGraded(_)) => result,
            _ => play(run.simulation().scenario(), run.seed()),
        }
    }

    /// Returns the failure, if the result is one.
    pub fn failure(&self) -> Option<&Arc<StageFailure>> {
        match self {
            Self::Failed(failure) => Some(failure),
            Self::Passed | Self::NotGraded(_) => None,
        }
    }

    /// Returns the result in capitals, such as `NOT PASSED`.
    pub fn word(&self) -> &'static str {
        match self {
            Self::Passed => "PASSED",
            Self::Failed(_) => "NOT PASSED",
            Self::NotGraded(_) => "NOT GRADED",
        }
    }

    /// Returns the sentences that say what to do next: the next stage after a pass, and the hint
    /// and the lesson after a failure.
    pub fn advice(&self, scenario: &Scenario) -> Vec<String> {
        let stage = scenario.stage.as_deref();
        let mut sentences = Vec::new();
        match self {
            Self::Passed => {
                sentences.push("`laggard grade` tries more runs.".to_owned());
                let next = stage.and_then(|stage| stage.next.as_ref());
                sentences.extend(next.map(|next| format!("The next stage is {next}.")));
            }
            // The hint is about the algorithm, and does not help with an exception.
            Self::Failed(failure) if failure.kind == Requirement::NoError => {}
            Self::Failed(failure) => {
                sentences.extend(failure.hint.clone());
                let lesson = stage.and_then(|stage| stage.lesson.as_ref());
                sentences.extend(lesson.map(|name| format!("See also: laggard lesson {name}")));
            }
            Self::NotGraded(_) => {}
        }
        sentences
    }
}

impl From<StageFailure> for StageResult {
    fn from(failure: StageFailure) -> Self {
        if failure.is_undecided {
            return Self::NotGraded(format!(
                "The history could not be judged. {} Change the stage's script or workload.",
                failure.finding
            ));
        }
        Self::Failed(Arc::new(failure))
    }
}

/// Writes the [word](Self::word) and one sentence.
impl fmt::Display for StageResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sentence = match self {
            Self::Passed => "Your program passed every check in this run.",
            Self::Failed(failure) => &failure.headline,
            Self::NotGraded(why) => why,
        };
        write!(f, "{}: {sentence}", self.word())
    }
}
