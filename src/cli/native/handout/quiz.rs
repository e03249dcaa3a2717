//! `laggard handout --format moodle`: the practice problems of some lessons as a question bank.

use std::sync::Arc;

use laggard_practice::{Problem, ProblemError};
use laggard_preset::problem::quoted;
use laggard_sim::{Seed, scenario::Scenario};
use laggard_support::{text::pluralize, threads};

use super::list_title;
use crate::{
    cli::{
        error::CliResult,
        given::{find_lesson, load},
        native::{args::HandoutArgs, threads::thread_count},
        output::print_error,
    },
    course::lessons::lesson_name,
    presets::problems_of,
    print::handout::{QuizCategory, distinct_cases, moodle_xml},
};

const DEFAULT_CASES: u16 = 20;

#[derive(Debug, thiserror::Error)]
enum QuizError {
    #[error("{}: {source}", quoted(.lesson))]
    InvalidProblem {
        lesson: String,
        source: ProblemError,
    },
    #[error(
        "a quiz is made from practice problems, but {} has none\n\
         help: specify a part of the course, such as part1, or add `lesson.problems` to your file",
        quoted(.0)
    )]
    NoProblems(String),
}

/// A problem, with the lesson that it belongs to.
struct LessonProblem {
    lesson: String,
    scenario: Arc<Scenario>,
    problem: Problem,
}

/// Returns the quiz for `lessons`, which are the lessons that `args` refers to.
pub(super) fn quiz(args: &HandoutArgs, lessons: &[String]) -> CliResult<String> {
    let problems = load_problems(lessons)?;
    let Some(first) = problems.first() else {
        return Err(QuizError::NoProblems(args.lesson.clone()).into());
    };
    let title = list_title(&args.lesson).unwrap_or_else(|| first.scenario.title.clone());
    let wanted = usize::from(args.cases.unwrap_or(DEFAULT_CASES));
    let seed = Seed(args.seed.value.unwrap_or_default());
    let results = threads::map(&problems, thread_count(None), |item| {
        distinct_cases(&item.problem, item.scenario.lesson.as_ref(), wanted, seed)
    });

    let mut categories = Vec::new();
    for ((number, item), cases) in (1..).zip(&problems).zip(results) {
        let cases = cases.map_err(|source| QuizError::InvalidProblem {
            lesson: item.lesson.clone(),
            source,
        })?;
        // The number keeps equal titles apart, and keeps the order when Moodle sorts by name.
        let name = format!("{number:02} {}: {}", item.lesson, item.problem.title);
        if cases.len() < wanted {
            let found = pluralize(cases.len() as u64, "case");
            print_error(&format!(
                "note: {} has {found} instead of {wanted}, because the problem varies too little",
                quoted(&name)
            ));
        }
        categories.push(QuizCategory { name, cases });
    }
    Ok(moodle_xml(&title, &categories))
}

fn load_problems(lessons: &[String]) -> CliResult<Vec<LessonProblem>> {
    let mut all = Vec::new();
    for name in lessons {
        let preset = find_lesson(name)?;
        let scenario = load(&preset)?;
        let problems = problems_of(&scenario).map_err(|source| QuizError::InvalidProblem {
            lesson: name.clone(),
            source,
        })?;
        all.extend(problems.into_iter().map(|problem| LessonProblem {
            lesson: lesson_name(&preset).to_owned(),
            scenario: Arc::clone(&scenario),
            problem,
        }));
    }
    Ok(all)
}
