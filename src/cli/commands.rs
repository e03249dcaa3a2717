//! Chooses the front end for the commands that have several: the screen, plain lines or JSON.

use laggard_sim::Seed;

use super::{
    args::{LessonArgs, ReportFormat, RunArgs, ScreenArgs},
    error::{CliResult, OnlyForText},
    given::load,
    headless, homework, json, linear, screen,
    story::Verbosity,
    why,
};

/// `laggard [PRESET]`.
pub(super) fn open(args: &ScreenArgs) -> CliResult {
    if args.linear {
        linear::run(args)
    } else {
        screen::run(args)
    }
}

/// `laggard lesson`.
pub(super) fn lesson(args: &LessonArgs) -> CliResult {
    let lessons = &args.lessons;
    let seed = args.seed.value.unwrap_or(0);
    match &args.student {
        Some(student) if args.linear => {
            linear::run_homework(homework::open(lessons, student, Seed(seed))?)
        }
        Some(student) => screen::run_homework(lessons, student, Seed(seed), &args.presentation),
        None if args.linear => linear::run_lessons(lessons, seed),
        None => screen::run_lessons(lessons, seed, &args.presentation),
    }
}

/// `laggard run`.
pub(super) fn run(args: &RunArgs) -> CliResult {
    args.output.write(|format| print_run(args, format))
}

fn print_run(args: &RunArgs, format: ReportFormat) -> CliResult {
    let scenario = args.code.apply(&load(&args.preset)?, &args.set.values)?;
    let scenario = args.story.apply(scenario)?;
    let seed = args.seed.value.map_or(scenario.seed, Seed);
    if format == ReportFormat::Json {
        if args.verbosity() != Verbosity::Story {
            return Err(OnlyForText("--quiet or --verbose").into());
        }
        return Ok(json::run(&scenario, seed));
    }
    Ok(headless::run(
        &scenario,
        seed,
        args.verbosity(),
        &why::command(args),
    ))
}
