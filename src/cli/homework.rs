//! Finds the problems of the lessons that a command line names, and opens a student's homework.

use std::sync::Arc;

use laggard_practice::{Homework, Problem, ProblemError, SheetError, StudentName};
use laggard_preset::problem::quoted;
use laggard_sim::{Seed, scenario::Lesson};

use super::{
    error::CliResult,
    given::{expand_lesson_lists, find_lesson, load},
};
use crate::{course::lessons::lesson_name, presets::problems_of, tui::state::Assignment};

#[derive(Debug, thiserror::Error)]
enum HomeworkError {
    #[error("{}: {source}", quoted(.lesson))]
    InvalidProblem {
        lesson: String,
        source: ProblemError,
    },
    #[error(
        "these lessons have no problems\nhelp: name a part of the course, such as part1, or add `lesson.problems`"
    )]
    NoProblems,
    #[error(
        "`{file}` cannot be continued: {source}\nhelp: use the same command as before, or move that file away to begin again"
    )]
    OtherFile { file: String, source: SheetError },
}

/// The problems of some lessons, in their order.
pub(super) struct ProblemSet {
    pub(super) problems: Vec<Problem>,
    last_lesson: Option<Arc<Lesson>>,
}

impl ProblemSet {
    /// Reads the problems of lessons, of parts of the course, and of lists of lessons.
    pub(super) fn of(lessons: &[String]) -> CliResult<Self> {
        let mut problems = Vec::new();
        let mut last_lesson = None;
        for lesson in expand_lesson_lists(lessons) {
            let scenario = load(&find_lesson(&lesson)?)?;
            let own = problems_of(&scenario);
            problems
                .extend(own.map_err(|source| HomeworkError::InvalidProblem { lesson, source })?);
            last_lesson = scenario.lesson.clone().or(last_lesson);
        }
        if problems.is_empty() {
            return Err(HomeworkError::NoProblems.into());
        }
        Ok(Self {
            problems,
            last_lesson,
        })
    }
}

/// Makes the student's questions, and fills in the answers from an earlier sitting.
pub(super) fn open(lessons: &[String], student: &StudentName, seed: Seed) -> CliResult<Assignment> {
    let set = ProblemSet::of(lessons)?;
    let name = lessons.first().map_or("", |lesson| lesson_name(lesson));
    let file = format!("{student}.{name}.yaml");
    let mut assignment = Assignment {
        homework: Homework::new(&set.problems, student.clone(), seed)?,
        lesson: set.last_lesson,
        file: file.clone(),
        saved: None,
        current: 0,
    };
    assignment
        .read_file()
        .map_err(|source| HomeworkError::OtherFile { file, source })?;
    Ok(assignment)
}
