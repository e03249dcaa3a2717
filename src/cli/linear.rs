//! `laggard --linear [PRESET]`: reads commands and prints sentences. It needs no terminal and reads
//! no configuration, so the same input always gives the same output.

use std::{cell::Cell, ops::ControlFlow, path::Path, rc::Rc};

use laggard_support::encoding::{EncodingError, normalize};
use laggard_term::platform::for_each_line;

use super::{
    args::ScreenArgs,
    edition,
    error::CliResult,
    given::load_with_seed,
    output::{flush, print},
    program::with_program,
    screen::choose_course,
};
use crate::tui::{linear::Repl, state::Assignment};

#[derive(Debug, thiserror::Error)]
enum InputError {
    #[error(
        "with --linear, standard input is needed for the commands\nhelp: name the preset or its file"
    )]
    PresetOnStandardInput,
    #[error("standard input cannot be read: {0}")]
    Unreadable(std::io::Error),
    #[error("standard input cannot be read: {0}")]
    Encoding(EncodingError),
}

pub(super) fn run(args: &ScreenArgs) -> CliResult {
    let mut linear = open(args.preset(), args.seed, args.code.path())?;
    if let Some(warning) = args.presentation.version_warning() {
        print(&format!("{warning}\n"));
    }
    print(&linear.greeting());
    answer_lines(move |line| linear.execute(line, &mut print_line))
}

pub(super) fn run_lessons(wanted: &[String], practice_seed: u64) -> CliResult {
    let (first, course) = choose_course(wanted)?;
    let mut linear = open(&first, None, None)?;
    linear.join_course(first, course, practice_seed);
    print(&linear.greeting());
    answer_lines(move |line| linear.execute(line, &mut print_line))
}

pub(super) fn run_homework(assignment: Assignment) -> CliResult {
    let mut linear = Repl::with_homework(assignment, &mut print_line);
    answer_lines(move |line| linear.execute(line, &mut print_line))
}

fn open(preset: &str, seed: Option<u64>, program: Option<&Path>) -> CliResult<Repl> {
    if preset == "-" {
        return Err(InputError::PresetOnStandardInput.into());
    }
    let (scenario, seed) = load_with_seed(preset, seed)?;
    let code = program.map(edition::load_program).transpose()?;
    let scenario = with_program(scenario, code.as_ref())?;
    let linear = Repl::new(scenario, seed);
    Ok(match program {
        Some(file) => linear.with_program(preset, file),
        None => linear,
    })
}

fn print_line(sentence: &str) {
    print(&format!("{sentence}\n"));
}

/// Passes each line of standard input to `answer`. The output is flushed before each line is read.
pub(super) fn answer_lines(mut answer: impl FnMut(&str) -> ControlFlow<()> + 'static) -> CliResult {
    flush();
    let refusal = Rc::new(Cell::new(None));
    let found = Rc::clone(&refusal);
    let on_line = move |line: &[u8]| {
        let next = match normalize(line) {
            Ok(line) => answer(&String::from_utf8_lossy(&line)),
            Err(error) => {
                found.set(Some(error));
                ControlFlow::Break(())
            }
        };
        flush();
        next
    };
    for_each_line(on_line).map_err(InputError::Unreadable)?;
    match refusal.get() {
        Some(error) => Err(InputError::Encoding(error).into()),
        None => Ok(0),
    }
}
