//! `laggard handout --format moodle`: the practice problems of some lessons as a question bank.

use std::{
    hash::{BuildHasher as _, RandomState},
    path::Path,
    sync::Arc,
};

use laggard_practice::{Problem, ProblemError};
use laggard_preset::problem::quoted;
use laggard_sim::{Seed, scenario::Scenario};
use laggard_support::{files::WriteMode, text::pluralize, threads};

use super::title::list_title;
use crate::{
    cli::{
        error::CliResult,
        input::{find_lesson, load},
        native::{args::HandoutArgs, threads::thread_count},
        output::{check_file, print_error, write_file},
    },
    course::lessons::lesson_name,
    presets::problems_of,
    print::handout::{QuizCategory, distinct_cases, moodle_files, moodle_xml},
};

const DEFAULT_CASES: u16 = 20;
/// A little less than the default of PHP's `upload_max_filesize`, which is 2 MiB.
const MAX_UPLOAD_BYTES: usize = 2_000_000;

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

/// Returns the quiz for `lessons`, which are the lessons that `args` refers to. If it is too large
/// for one upload, this returns its first file and writes the others beside that of `-o`.
pub(super) fn quiz(args: &HandoutArgs, lessons: &[String]) -> CliResult<String> {
    let problems = load_problems(lessons)?;
    let Some(first) = problems.first() else {
        return Err(QuizError::NoProblems(args.lesson.clone()).into());
    };
    let title = list_title(&args.lesson).unwrap_or_else(|| first.scenario.title.clone());
    let wanted = usize::from(args.cases.unwrap_or(DEFAULT_CASES));
    let seed = Seed(args.seed.value.unwrap_or_else(draw_seed));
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
    let whole = moodle_xml(&title, &categories);
    if whole.len() <= MAX_UPLOAD_BYTES {
        return Ok(whole);
    }
    match args.output.file.path() {
        Some(first) if first.is_file() || !first.exists() => {
            let mut files = moodle_files(&title, &categories, MAX_UPLOAD_BYTES);
            write_further_files(first, &files[1..])?;
            Ok(files.swap_remove(0))
        }
        _ => {
            print_error(
                "warning: this quiz is larger than 2 MB, which some Moodle sites refuse\n\
                 help: with `-o quiz.xml`, it is split into smaller files",
            );
            Ok(whole)
        }
    }
}

/// Returns a seed that no student can guess, and prints it. The seed gives away the answers.
fn draw_seed() -> u64 {
    /// Twelve digits are too many to try, and few enough to copy.
    const SEEDS: u64 = 1_000_000_000_000;
    let seed = RandomState::new().hash_one(()) % SEEDS;
    print_error(&format!(
        "note: `--seed {seed}` writes this quiz again, with its answers, so keep that number secret"
    ));
    seed
}

/// Writes the files that follow `quiz.xml` as `quiz.2-of-3.xml` and `quiz.3-of-3.xml`.
fn write_further_files(first: &Path, texts: &[String]) -> CliResult<()> {
    let count = texts.len() + 1;
    let paths = (2..=count).map(|number| first.with_extension(format!("{number}-of-{count}.xml")));
    for path in paths.clone() {
        check_file(&path)?;
    }
    let mut names = vec![quoted(&first.to_string_lossy())];
    for (path, text) in paths.zip(texts) {
        write_file(&path, text, WriteMode::Replace)?;
        names.push(quoted(&path.to_string_lossy()));
    }
    print_error(&format!(
        "note: the quiz was split, because some Moodle sites refuse files over 2 MB\n\
         help: import each of these files once: {}",
        names.join(", ")
    ));
    Ok(())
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
