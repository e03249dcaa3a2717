//! `laggard handout --format moodle`: the practice problems of some lessons as a question bank.

use std::path::Path;

use laggard_preset::problem::quoted;
use laggard_screen::print::handout::{QuizCategory, distinct_cases, moodle_files, moodle_xml};
use laggard_sim::Seed;
use laggard_support::{files::WriteMode, text::pluralize};

use super::{
    LoadedLesson,
    problems::{Problems, secret_seed},
};
use crate::cli::{
    error::CliResult,
    native::args::HandoutArgs,
    output::{check_file, print_error, write_file},
};

const DEFAULT_CASES: u16 = 20;
/// A little less than the default of PHP's `upload_max_filesize`, which is 2 MiB.
const MAX_UPLOAD_BYTES: usize = 2_000_000;

/// Returns the quiz for `lessons`, which are the lessons that `args` refers to. If it is too large
/// for one upload, this returns its first file and writes the others beside that of `-o`.
pub(super) fn quiz(args: &HandoutArgs, lessons: &[LoadedLesson]) -> CliResult<String> {
    let problems = Problems::of(&args.lesson, lessons)?;
    let title = &problems.title;
    let wanted = usize::from(args.cases.unwrap_or(DEFAULT_CASES));
    let seed = args.seed.value.map_or_else(draw_seed, Seed);
    let results = problems.map(|item| {
        let lesson = item.lesson.scenario.lesson.as_ref();
        distinct_cases(&item.problem, lesson, wanted, seed)
    })?;

    let mut categories = Vec::new();
    for (item, cases) in problems.list.iter().zip(results) {
        // The number keeps equal titles apart, and keeps the order when Moodle sorts by name.
        let lesson = item.lesson.name();
        let name = format!("{:02} {lesson}: {}", item.place, item.problem.title);
        if cases.len() < wanted {
            let found = pluralize(cases.len() as u64, "case");
            print_error(&format!(
                "note: {} has {found} instead of {wanted}, because the problem varies too little",
                quoted(&name)
            ));
        }
        categories.push(QuizCategory { name, cases });
    }
    let whole = moodle_xml(title, &categories);
    if whole.len() <= MAX_UPLOAD_BYTES {
        return Ok(whole);
    }
    match args.output.file.path() {
        Some(first) if first.is_file() || !first.exists() => {
            let mut files = moodle_files(title, &categories, MAX_UPLOAD_BYTES);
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

/// Returns a secret seed, and prints it.
fn draw_seed() -> Seed {
    let seed = secret_seed();
    print_error(&format!(
        "note: `--seed {}` writes this quiz again, with its answers, so keep that number secret",
        seed.0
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
