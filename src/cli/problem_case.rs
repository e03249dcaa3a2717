//! The name of one case of a practice problem, such as `quorum:2:481516`. It stands for a preset,
//! which is the run that confirms the answer. The key of an exam prints these names.

use std::{fmt, path::Path};

use laggard_preset::problem::quoted;
use laggard_screen::presets::problems_of;
use laggard_sim::{Seed, scenario::Scenario};

use super::error::{CliError, CliResult};

#[derive(Debug, Clone, Copy)]
pub(super) struct ProblemCase<'a> {
    /// The name or the path of a lesson.
    pub(super) lesson: &'a str,
    /// The number of the problem in its lesson, from 1.
    pub(super) number: usize,
    pub(super) seed: Seed,
}

#[derive(Debug, thiserror::Error)]
#[error(
    "{} has no practice problem {number}\nhelp: a case is named LESSON:PROBLEM:SEED, and this lesson has {count}",
    quoted(.lesson)
)]
struct NoSuchProblem {
    lesson: String,
    number: usize,
    count: usize,
}

impl<'a> ProblemCase<'a> {
    /// Returns `None` if `argument` has another form, or if a file has that name.
    pub(super) fn parse(argument: &'a str) -> Option<Self> {
        let (rest, seed) = argument.rsplit_once(':')?;
        let (lesson, number) = rest.rsplit_once(':')?;
        let case = Self {
            lesson,
            number: number.parse().ok()?,
            seed: Seed(seed.parse().ok()?),
        };
        (!Path::new(argument).exists()).then_some(case)
    }

    /// Returns the run of this case. `lesson` is the lesson that it names.
    pub(super) fn run(self, lesson: &Scenario) -> CliResult<Scenario> {
        let problems = problems_of(lesson)?;
        let problem = self.number.checked_sub(1).and_then(|it| problems.get(it));
        let problem = problem.ok_or_else(|| NoSuchProblem {
            lesson: self.lesson.to_owned(),
            number: self.number,
            count: problems.len(),
        })?;
        let solution = problem.question(self.seed)?.solution();
        solution.map_err(|errors| CliError::document(&errors))
    }
}

impl fmt::Display for ProblemCase<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{}", self.lesson, self.number, self.seed.0)
    }
}
