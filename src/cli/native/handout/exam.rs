//! `laggard handout --versions`: the practice problems of some lessons on paper.

use laggard_screen::{
    link::RunLink,
    presets::builtin_text,
    print::handout::{Exam, ExamCase, ExamProblem, Markup},
};
use laggard_sim::Seed;
use laggard_support::shell::shell_quote;

use super::{
    LoadedLesson,
    problems::{LessonProblem, Problems, secret_seed},
};
use crate::cli::{
    error::CliResult, native::args::HandoutArgs, output::print_error, problem_case::ProblemCase,
};

#[derive(Debug, thiserror::Error)]
#[error(
    "an answer key needs the seed of its exam\n\
     help: write the exam first, without `--answers`, and add the `--seed` that it prints"
)]
struct KeyWithoutSeed;

/// Returns the exam for `lessons`, or its answer key.
pub(super) fn exam(
    args: &HandoutArgs,
    lessons: &[LoadedLesson],
    markup: Markup,
) -> CliResult<String> {
    let problems = Problems::of(&args.lesson, lessons)?;
    if args.answers && args.seed.value.is_none() {
        return Err(KeyWithoutSeed.into());
    }
    let seed = args.seed.value.map_or_else(secret_seed, Seed);
    let versions = usize::from(args.versions.unwrap_or(1));
    let exam = Exam {
        title: problems.title.clone(),
        seed,
        problems: problems.map(|item| {
            let mut drawn = ExamProblem::draw(&item.problem, item.place, versions, seed)?;
            if !args.answers {
                drawn.illustrate(item.lesson.scenario.lesson.as_ref(), markup);
            }
            Ok(drawn)
        })?,
    };
    if args.answers {
        return Ok(exam.key(markup, |index, case| command(&problems.list[index], case)));
    }
    if args.seed.value.is_none() {
        print_error(&format!(
            "note: `--seed {} --answers` writes the key of this exam, so save that number and keep it secret",
            seed.0
        ));
    }
    Ok(exam.sheets(markup))
}

/// Returns the command that plays the run behind the answer to `case`.
fn command(item: &LessonProblem<'_>, case: &ExamCase) -> String {
    let preset = item.lesson.preset.as_str();
    // Such a lesson has no name, so a link carries the whole run.
    let argument = if (preset == "-" || RunLink::is_link(preset))
        && let Ok(run) = case.question.solution()
    {
        RunLink::to_preset(&run, run.seed).to_string()
    } else {
        let is_built_in = builtin_text(preset).is_some();
        let name = ProblemCase {
            lesson: if is_built_in {
                item.lesson.name()
            } else {
                preset
            },
            number: item.number,
            seed: case.seed,
        };
        name.to_string()
    };
    format!("laggard {}", shell_quote(&argument))
}
