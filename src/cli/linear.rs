//! `laggard --linear [PRESET]`: reads commands and prints sentences. It needs no terminal and reads
//! no configuration, so the same input always gives the same output.

use std::{borrow::Cow, cell::Cell, ops::ControlFlow, rc::Rc, sync::Arc};

use laggard_explain::script_warnings::quick_warnings;
use laggard_screen::presets::builtin_text;
use laggard_screen::tui::{files::unsaved::UnsavedWork, linear::Repl, state::Assignment};
use laggard_sim::{Seed, scenario::Scenario};
use laggard_support::encoding::{EncodingError, decode_lossy};
use laggard_term::platform::for_each_line;

use super::{
    args::ScreenArgs,
    error::CliResult,
    input::{apply_seed, load_quietly, print_warnings},
    output::{end_with_reader, flush, print},
    quit::LastSave,
    screen::{choose_course, launch},
};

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
    let scenario = args
        .program
        .apply(&load_preset(args.preset())?, &args.set.values)?;
    let scenario = apply_seed(
        args.story.apply(scenario, &args.program)?,
        args.seed.value.map(Seed),
    )?;
    let seed = args.seed.value.map(Seed);
    let (scenario, launch) = launch(args.preset(), scenario, &args.set.values, seed)?;
    let seed = seed.unwrap_or(scenario.seed);
    if builtin_text(args.preset()).is_none() {
        print_warnings(&quick_warnings(&scenario, seed));
    }
    let mut repl = Repl::new(scenario, seed).launched(launch, args.program.path());
    print(&repl.greeting());
    answer_with(repl)
}

pub(super) fn run_lessons(wanted: &[String], practice_seed: u64) -> CliResult {
    let (first, course) = choose_course(wanted)?;
    let scenario = load_preset(&first)?;
    let seed = scenario.seed;
    let mut repl = Repl::new(scenario, seed);
    repl.join_course(first, course, practice_seed);
    print(&repl.greeting());
    answer_with(repl)
}

pub(super) fn run_homework(assignment: Assignment) -> CliResult {
    let repl = Repl::with_homework(assignment, &mut print_line);
    answer_with(repl)
}

fn load_preset(preset: &str) -> CliResult<Arc<Scenario>> {
    if preset == "-" {
        return Err(InputError::PresetOnStandardInput.into());
    }
    load_quietly(preset)
}

fn print_line(sentence: &str) {
    print(&format!("{sentence}\n"));
}

fn answer_with(mut repl: Repl) -> CliResult {
    answer_lines(repl.unsaved(), move |line| {
        repl.execute(line, &mut print_line)?;
        ControlFlow::Continue(repl.unsaved())
    })
}

/// Decodes a line, in which a stray byte only makes an unknown command. Fails at the first line of
/// UTF-16, whose zero bytes are parts of characters, because later lines have no byte order mark.
fn decode_line(line: &[u8]) -> Result<Cow<'_, str>, EncodingError> {
    let text = decode_lossy(line);
    if line.contains(&0) && !text.contains('\0') {
        let before = String::new();
        return Err(EncodingError { before });
    }
    Ok(text)
}

/// Passes each line of standard input to `answer`, which returns the work that is unsaved after it.
/// `unsaved` is that work before the first line. The output is flushed before each line is read.
pub(super) fn answer_lines(
    unsaved: Vec<UnsavedWork>,
    mut answer: impl FnMut(&str) -> ControlFlow<(), Vec<UnsavedWork>> + 'static,
) -> CliResult {
    end_with_reader();
    flush();
    let refusal = Rc::new(Cell::new(None));
    let found = Rc::clone(&refusal);
    let last_save = LastSave::default();
    let mut unsaved = Some(unsaved);
    let pending = last_save.clone();
    let on_line = move |line: &[u8]| {
        // This waits for a line, or the web page would save the work as soon as it opens.
        if let Some(work) = unsaved.take() {
            pending.replace_work(work);
        }
        let next = match decode_line(line) {
            Ok(line) => answer(&line),
            Err(error) => {
                found.set(Some(error));
                ControlFlow::Break(())
            }
        };
        let next = next.map_continue(|work| pending.replace_work(work));
        flush();
        // In the web page, `for_each_line` has returned long before the user quits.
        if next.is_break() {
            pending.run();
        }
        next
    };
    let result = for_each_line(on_line);
    let status = last_save.run();
    result.map_err(InputError::Unreadable)?;
    match refusal.take() {
        Some(error) => Err(InputError::Encoding(error).into()),
        None => Ok(status),
    }
}
