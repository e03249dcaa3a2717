//! The practice problems of some lessons, and the seed of their cases. A quiz and an exam share both.

use std::hash::{BuildHasher as _, RandomState};

use laggard_practice::{Problem, ProblemError};
use laggard_preset::problem::quoted;
use laggard_screen::presets::problems_of;
use laggard_sim::Seed;
use laggard_support::threads;

use super::{LoadedLesson, title::list_title};
use crate::cli::{error::CliResult, native::threads::thread_count};

#[derive(Debug, thiserror::Error)]
enum ProblemsError {
    #[error("{}: {source}", quoted(.lesson))]
    Invalid {
        lesson: String,
        source: ProblemError,
    },
    #[error(
        "a quiz or an exam is made from practice problems, but {} has none\n\
         help: specify a part of the course, such as part1, or add `lesson.problems` to your file",
        quoted(.0)
    )]
    NoProblems(String),
}

/// A problem, with the lesson that it belongs to.
pub(super) struct LessonProblem<'a> {
    pub(super) lesson: &'a LoadedLesson,
    /// The number of the problem in its lesson, from 1.
    pub(super) number: usize,
    /// The number of the problem among those of all lessons, from 1.
    pub(super) place: u64,
    pub(super) problem: Problem,
}

/// At least one problem.
pub(super) struct Problems<'a> {
    pub(super) title: String,
    pub(super) list: Vec<LessonProblem<'a>>,
}

impl<'a> Problems<'a> {
    /// Reads the problems of `lessons`, which `argument` has named.
    pub(super) fn of(argument: &str, lessons: &'a [LoadedLesson]) -> CliResult<Self> {
        let mut list = Vec::new();
        for lesson in lessons {
            let problems = problems_of(&lesson.scenario).map_err(|error| invalid(lesson, error))?;
            for (number, problem) in (1..).zip(problems) {
                list.push(LessonProblem {
                    lesson,
                    number,
                    place: list.len() as u64 + 1,
                    problem,
                });
            }
        }
        let Some(first) = list.first() else {
            return Err(ProblemsError::NoProblems(argument.to_owned()).into());
        };
        let title = list_title(argument).unwrap_or_else(|| first.lesson.scenario.title.clone());
        Ok(Self { title, list })
    }

    /// Applies `work` to each problem, on all cores.
    pub(super) fn map<R: Send + Sync>(
        &self,
        work: impl Fn(&LessonProblem<'a>) -> Result<R, ProblemError> + Sync,
    ) -> CliResult<Vec<R>> {
        let results = threads::map(&self.list, thread_count(None), |item| {
            work(item).map_err(|error| invalid(item.lesson, error))
        });
        Ok(results.into_iter().collect::<Result<_, _>>()?)
    }
}

fn invalid(lesson: &LoadedLesson, source: ProblemError) -> ProblemsError {
    let lesson = lesson.name().to_owned();
    ProblemsError::Invalid { lesson, source }
}

/// Returns a seed that no student can guess. It gives away the answers.
pub(super) fn secret_seed() -> Seed {
    /// Twelve digits are too many to try, and few enough to copy.
    const SEEDS: u64 = 1_000_000_000_000;
    Seed(RandomState::new().hash_one(()) % SEEDS)
}
