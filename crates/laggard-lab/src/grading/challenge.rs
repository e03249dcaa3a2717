//! A challenge gives each student a seed and grades submissions.

use std::sync::Arc;

use laggard_run::{Timeline, check::Verdict, script::step_command};
use laggard_sim::{
    RandomPurpose, Seed, SimDuration,
    scenario::{Goal, Scenario, ScriptStep, StepAction},
};
use laggard_support::text::pluralize;
use strum::{IntoStaticStr, VariantArray};
use unicode_normalization::UnicodeNormalization as _;

use super::submission::{SubmissionProblem, SubmissionReader};
use crate::grading::goal_attempt::{MissedGoal, check_goal, play_to_goal};

/// Students type their seed, so it has six digits.
const FIRST_SEED: u64 = 100_000;
const SEED_COUNT: u64 = 900_000;

/// A preset with a goal and a list of allowed actions, against which submissions are graded.
#[derive(Debug)]
pub struct Challenge {
    scenario: Arc<Scenario>,
    goal: Arc<Goal>,
    reader: SubmissionReader,
}

/// Why a preset cannot serve as a challenge. The message is meant to follow the preset's name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ChallengeError {
    /// The preset is a level of the game.
    #[error(
        "is a level of `laggard play`, not a challenge\n\
         help: a challenge has `play.actions` in place of `play.allow`: docs/homework.md"
    )]
    IsLevel,
    /// The preset has no goal or no list of allowed actions.
    #[error(
        "is not a challenge\n\
         help: name the challenge first; it has `play.actions`: docs/homework.md"
    )]
    NoActions,
    /// The preset leaves no room for a script within the size limit.
    #[error("is too long\nhelp: it must leave room for a script within the size of a preset")]
    TooLong,
}

/// The verdict on a submission.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub enum GradeResult {
    /// The steps follow the rules and reach the goal.
    Pass,
    /// The steps follow the rules, but are too many or miss the goal.
    Fail,
    /// The file is not a valid submission, or it tries to change the challenge.
    Refused,
}

impl GradeResult {
    /// Returns the word for the result in reports.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// The verdict on a submission, with its reason.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SubmissionGrade {
    /// The verdict.
    pub result: GradeResult,
    /// The number of commands in the script; `None` if it is refused.
    pub commands: Option<usize>,
    /// The line of the submission that `reason` is about, from 1.
    pub line: Option<usize>,
    /// Why the submission did not pass, or empty if it did. The text may quote the submission,
    /// including control characters.
    pub reason: String,
}

impl SubmissionGrade {
    /// Returns the grade of a submission that is refused for `reason`.
    pub fn refused(reason: String) -> Self {
        Self {
            result: GradeResult::Refused,
            commands: None,
            line: None,
            reason,
        }
    }
}

impl Challenge {
    /// Prepares `scenario` for grading.
    ///
    /// # Errors
    ///
    /// Fails if the preset is not a challenge, or is too long to add a script to.
    pub fn new(scenario: Arc<Scenario>) -> Result<Self, ChallengeError> {
        if scenario.level.is_some() {
            return Err(ChallengeError::IsLevel);
        }
        if scenario.allowed_actions.is_none() {
            return Err(ChallengeError::NoActions);
        }
        let goal = scenario.goal.clone().ok_or(ChallengeError::NoActions)?;
        let reader = SubmissionReader::new(Arc::clone(&scenario)).ok_or(ChallengeError::TooLong)?;
        Ok(Self {
            scenario,
            goal,
            reader,
        })
    }

    /// Derives a student's seed from their name. The seed is the same on every machine, and does
    /// not depend on letter case or Unicode normalization.
    pub fn student_seed(&self, student: &str) -> Seed {
        let mix = |seed: Seed, number: u64| seed.stream(RandomPurpose::Prediction, [number, 0]);
        let lowercase = student.to_lowercase();
        let mixed = lowercase.nfc().fold(self.scenario.seed, |seed, c| {
            Seed(mix(seed, c.into()).bits())
        });
        Seed(FIRST_SEED + mix(mixed, 0).below(SEED_COUNT))
    }

    /// Checks whether the teacher's `solution` works with `seed`. Returns `None` if the challenge
    /// has no solution.
    pub fn check_solution(&self, seed: Seed) -> Option<Verdict> {
        (!self.goal.solution.is_empty()).then(|| check_goal(&self.scenario, &self.goal, seed))
    }

    /// Grades the bytes of a file. Time and memory are bounded for any bytes.
    pub fn grade(&self, submission: &[u8], seed: Seed) -> SubmissionGrade {
        let (result, commands, problem) = match self.reader.read(submission, seed) {
            Err(problem) => (GradeResult::Refused, None, Some(problem)),
            Ok(steps) => {
                let commands = steps.iter().filter_map(step_command).count();
                let problem = self
                    .check_moves(&steps)
                    .and_then(|()| self.play(steps, seed))
                    .err();
                let result = if problem.is_some() {
                    GradeResult::Fail
                } else {
                    GradeResult::Pass
                };
                (result, Some(commands), problem)
            }
        };
        let (line, reason) = problem
            .map(|problem| (problem.line, problem.text))
            .unwrap_or_default();
        SubmissionGrade {
            result,
            commands,
            line,
            reason,
        }
    }

    fn check_moves(&self, steps: &[ScriptStep]) -> Result<(), SubmissionProblem> {
        let moves = self.goal.actions;
        let commands: Vec<&ScriptStep> = steps
            .iter()
            .filter(|step| step_command(step).is_some())
            .collect();
        if commands.is_empty() {
            let text = "the script only waits; it needs a command".into();
            return Err(SubmissionProblem { line: None, text });
        }
        let Some(extra) = commands.get(moves) else {
            return Ok(());
        };
        let text = format!(
            "the challenge allows only {}",
            pluralize(moves as u64, "command")
        );
        Err(SubmissionProblem {
            line: Some(extra.line),
            text,
        })
    }

    fn play(&self, mut script: Vec<ScriptStep>, seed: Seed) -> Result<(), SubmissionProblem> {
        // Claims and questions do not count for the grade, and judging them may take long.
        for step in &mut script {
            step.claim = None;
            if matches!(step.action, StepAction::Judge { .. }) {
                step.action = StepAction::Pause(SimDuration::ZERO);
            }
        }
        let scenario = Arc::new(Scenario {
            script,
            ..Scenario::clone(&self.scenario)
        });
        let mut timeline = Timeline::new(Arc::clone(&scenario), seed);
        play_to_goal(&self.goal, &mut timeline).map_err(|missed| {
            let (step, text) = match missed {
                MissedGoal::TooLong { step } => (Some(step), "this step waits too long".into()),
                MissedGoal::StepFailed { step, why } => (Some(step), why),
                MissedGoal::NotReached => (None, "the steps do not reach the goal".into()),
            };
            SubmissionProblem {
                line: step.map(|step| scenario.script[step].line),
                text,
            }
        })
    }
}
