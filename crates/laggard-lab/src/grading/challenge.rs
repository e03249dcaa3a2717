//! A challenge gives each student a seed and grades submissions.

use std::sync::Arc;

use laggard_run::{
    Timeline,
    check::{Verdict, pluralize},
    script::step_command,
};
use laggard_sim::{
    RandomPurpose, Seed, SimDuration,
    scenario::{Goal, Scenario, ScriptStep, StepAction},
};
use strum::{IntoStaticStr, VariantArray};
use unicode_normalization::UnicodeNormalization as _;

use super::submission::{SubmissionProblem, SubmissionReader};
use crate::grading::goal_attempt::{MissedGoal, check_goal, play_to_goal};

/// Students type their seed, so it has six digits.
const FIRST_SEED: u64 = 100_000;
const SEED_COUNT: u64 = 900_000;

#[derive(Debug)]
pub struct Challenge {
    scenario: Arc<Scenario>,
    goal: Arc<Goal>,
    reader: SubmissionReader,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub enum GradeResult {
    Pass,
    /// The steps keep to the rules, but are too many or miss the goal.
    Fail,
    /// The file is no valid submission, or tries to change the challenge.
    Refused,
}

impl GradeResult {
    /// Returns the word for the result in reports.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SubmissionGrade {
    pub result: GradeResult,
    /// The number of commands in the script; `None` if it is refused.
    pub commands: Option<usize>,
    /// The line of the submission that `reason` is about, from 1.
    pub line: Option<usize>,
    /// Empty for a pass. It may quote the submission, control characters included.
    pub reason: String,
}

impl SubmissionGrade {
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
    /// # Errors
    ///
    /// The reason and a line of help, if the preset is no challenge. They go on the name of the preset.
    pub fn new(scenario: Arc<Scenario>) -> Result<Self, &'static str> {
        if scenario.level.is_some() {
            return Err("is a level of `laggard play`, not a challenge\n\
                help: a challenge has `play.actions` in place of `play.allow`: docs/writing-lessons.md");
        }
        let goal = scenario.goal.clone().filter(|_| scenario.allowed_actions.is_some()).ok_or(
            "is no challenge\nhelp: name the challenge first; it has `play.actions`: docs/writing-lessons.md",
        )?;
        let reader = SubmissionReader::new(Arc::clone(&scenario)).ok_or(
            "is too long\nhelp: it must leave room for a script within the size of a preset",
        )?;
        Ok(Self {
            scenario,
            goal,
            reader,
        })
    }

    /// The same on every machine. Capitals and the Unicode form of the name make no difference.
    pub fn student_seed(&self, student: &str) -> Seed {
        let mix = |seed: Seed, number: u64| seed.stream(RandomPurpose::Prediction, [number, 0]);
        let lowercase = student.to_lowercase();
        let mixed = lowercase.nfc().fold(self.scenario.seed, |seed, c| {
            Seed(mix(seed, c.into()).bits())
        });
        Seed(FIRST_SEED + mix(mixed, 0).below(SEED_COUNT))
    }

    /// Does the teacher's `solution` work with this seed? `None` if the challenge has none.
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
