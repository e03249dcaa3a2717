//! Chooses the front end for the commands that have two: the screen or plain lines.

use laggard_sim::Seed;

use super::{
    args::{LessonArgs, ScreenArgs},
    error::CliResult,
    homework, linear, screen,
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
