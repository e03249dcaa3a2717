//! Finds the problems of the lessons that a command line names, and opens a student's homework.

use std::sync::Arc;

use laggard_practice::{Homework, LessonProblems, ProblemError, SheetError, StudentName, Syllabus};
use laggard_preset::problem::quoted;
use laggard_sim::{Seed, scenario::Lesson};
use laggard_support::{files::is_pattern, text::join};

use super::{
    error::CliResult,
    input::{expand_lesson_lists, find_lesson, load},
};
use crate::{
    course::{lessons::lesson_name, parts::Part},
    presets::problems_of,
    tui::{files::homework::read_answers, state::Assignment},
};

#[derive(Debug, thiserror::Error)]
enum HomeworkError {
    #[error("{}: {source}", quoted(.lesson))]
    InvalidProblem {
        lesson: String,
        source: ProblemError,
    },
    #[error(
        "these lessons have no practice problems\nhelp: choose a part of the course, such as part1, or add `lesson.problems` to your lesson"
    )]
    NoProblems,
    #[error(
        "cannot continue the homework in `{file}`: {source}\nhelp: use the same command as before, or move the file elsewhere to start again"
    )]
    OtherFile { file: String, source: SheetError },
}

/// The problems of some lessons, in their order.
pub(super) struct ProblemSet {
    pub(super) syllabus: Syllabus,
    last_lesson: Option<Arc<Lesson>>,
}

impl ProblemSet {
    /// Reads the problems of lessons, of parts of the course, and of lists of lessons.
    pub(super) fn of(lessons: &[String]) -> CliResult<Self> {
        let mut presets = Vec::new();
        let mut found = Vec::new();
        let mut last_lesson = None;
        for lesson in expand_lesson_lists(lessons)? {
            let preset = find_lesson(&lesson)?;
            let scenario = load(&preset)?;
            let problems = problems_of(&scenario)
                .map_err(|source| HomeworkError::InvalidProblem { lesson, source })?;
            let name = lesson_name(&preset).to_owned();
            found.push(LessonProblems { name, problems });
            presets.push(preset);
            last_lesson = scenario.lesson.clone().or(last_lesson);
        }
        if found.iter().all(|lesson| lesson.problems.is_empty()) {
            return Err(HomeworkError::NoProblems.into());
        }

        // The name must not depend on how the lessons were spelled on the command line.
        let part = match Part::all().iter().find(|part| part.lessons == presets) {
            Some(part) => part.name(),
            None => join(found.iter().map(|lesson| &lesson.name), " "),
        };
        Ok(Self {
            syllabus: Syllabus {
                part,
                lessons: found,
            },
            last_lesson,
        })
    }
}

/// Makes the student's questions, and fills in the answers from an earlier sitting.
pub(super) fn open(lessons: &[String], student: &StudentName, seed: Seed) -> CliResult<Assignment> {
    let set = ProblemSet::of(lessons)?;
    let name = match lessons.first() {
        // The file gets the name that it would have if the shell had expanded the pattern.
        Some(first) if is_pattern(first.as_ref()) => &set.syllabus.lessons[0].name,
        first => first.map_or("", |lesson| lesson_name(lesson)),
    };
    let file = format!("{}.{name}.yaml", student.slug());
    let mut assignment = Assignment {
        homework: Homework::new(&set.syllabus, student.clone(), seed)?,
        lesson: set.last_lesson,
        file: file.clone(),
        saved: None,
        current: 0,
    };
    read_answers(&mut assignment).map_err(|source| HomeworkError::OtherFile { file, source })?;
    Ok(assignment)
}
