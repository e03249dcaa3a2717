//! The command line. It starts the commands, prints their errors and decides the exit status.
//!
//! Standard output carries only results, and a closed pipe ends the program quietly.

mod admin_code;
mod args;
mod command_group;
mod config;
mod error;
mod export;
#[cfg_attr(
    not(feature = "native"),
    expect(dead_code, reason = "most tables show many runs")
)]
mod figure_tables;
mod fix_list;
mod given;
mod handout;
mod headless;
mod help;
mod homework;
mod json;
mod judge;
mod linear;
mod link;
mod list;
mod long_run;
mod manual;
mod new;
mod output;
mod play;
mod program;
mod questions;
mod repeated_lines;
mod screen;
mod script_warnings;
mod settings;
mod systems;
mod threads;
mod why;

#[cfg(feature = "native")]
mod cures;
#[cfg(feature = "native")]
mod find;
#[cfg(feature = "native")]
mod grade;
#[cfg(feature = "native")]
mod measured;
#[cfg(feature = "native")]
mod native;
#[cfg(feature = "native")]
mod notes;
#[cfg(feature = "native")]
mod paths;
#[cfg(feature = "native")]
mod progress;
#[cfg(feature = "native")]
mod quiz;
#[cfg(feature = "native")]
mod serve;
#[cfg(feature = "native")]
mod staleness;
#[cfg(feature = "native")]
mod sweep;
mod varied_delays;
#[cfg(feature = "native")]
mod watch;
#[cfg(not(feature = "native"))]
mod web;

use std::ffi::OsString;

use args::{Args, CliCommand, RunArgs};
use clap::{
    CommandFactory as _, FromArgMatches as _,
    error::{ContextKind, ErrorKind},
};
#[cfg(feature = "native")]
pub use cures::{CuresScope, cures_text};
use error::{CliError, CliResult, EXIT_REFUSED};
use given::{hint, is_name, load};
pub use headless::{RunText, run_text};
use laggard_preset::{problem::quoted, schema::schema};
use laggard_sim::Seed;
#[cfg(feature = "native")]
use native as edition;
use output::{OutputGuard, print, write_output};
pub use settings::settings_table;
#[cfg(not(feature = "native"))]
use web as edition;
pub use why::why_text;

use crate::link::RunLink;

/// The errors for a command line that names no subcommand but has more arguments than a single
/// preset.
#[derive(Debug, thiserror::Error)]
enum UsageError {
    #[error(
        "options before a command apply only to the screen, which takes a preset and no command\n\
         put a command's options after it: `laggard lesson quorum --remote`, `laggard run quorum --seed 7`"
    )]
    OptionBeforeCommand,
    #[error("--why needs a preset to run\nname one, as in `laggard run quorum --why`")]
    WhyWithoutPreset,
    #[error("no command is called {}\n{}", quoted(.0), hint(.0))]
    UnknownCommand(String),
    #[error("the screen shows one preset at a time\n`laggard check PRESET...` checks several")]
    SeveralPresets,
}

/// Runs the program and returns its exit status.
pub fn run() -> u8 {
    let _output = OutputGuard;
    let result = run_command_line();
    #[cfg(feature = "native")]
    laggard_program::end_all_processes();
    result.unwrap_or_else(|error| {
        if is_page_address()
            && let Ok(status) = screen::run_preset_list(&error)
        {
            return status;
        }
        error.print();
        EXIT_REFUSED
    })
}

/// Returns true if the web page has opened a screen by an address that has only names and options.
/// A mistake in it leads to the list of presets, because the visitor has no shell. The mistakes of
/// a preset that a link carries are printed as usual.
fn is_page_address() -> bool {
    let address = std::env::args_os().nth(1).unwrap_or_default();
    !cfg!(feature = "native") && address.to_str().is_some_and(has_only_names_and_options)
}

fn has_only_names_and_options(address: &str) -> bool {
    let others = ["--linear", "preset=", "moment="];
    RunLink::is_link(address) && !others.iter().any(|other| address.contains(other))
}

fn run_command_line() -> CliResult {
    let mut words: Vec<OsString> = std::env::args_os().collect();
    let link = match words.get(1).and_then(|word| word.to_str()) {
        Some(word) if RunLink::is_link(word) => Some(link::expand(word)?),
        _ => None,
    };
    if let Some(link) = &link {
        words.splice(1..2, link.words.iter().map(OsString::from));
    }

    let parsed = help::parser()
        .try_get_matches_from(&words)
        .and_then(|matches| Args::from_arg_matches(&matches));
    let mut args = match parsed {
        Ok(args) => args,
        Err(error) => return report_usage(&error, words.get(1)),
    };
    if let Some(link) = link {
        edition::check_link(&mut args)?;
        if let Some(presentation) = args.presentation() {
            presentation.link_version = link.other_version;
        }
    }

    #[cfg(feature = "native")]
    laggard_support::log_file::start()?;
    dispatch(&args)
}

/// Prints clap's message, unless we have a better one. Clap reports `--help` and `--version` as
/// errors too, and those end with status 0.
fn report_usage(error: &clap::Error, first: Option<&OsString>) -> CliResult {
    if error.kind() == ErrorKind::ArgumentConflict
        && error.get(ContextKind::InvalidSubcommand).is_some()
        && let Some(first) = first
    {
        return Err(misplaced_argument_error(&first.to_string_lossy()));
    }

    if error.use_stderr() && is_page_address() {
        return Err(CliError::new(error.to_string()));
    }
    drop(error.print());
    match error.kind() {
        ErrorKind::DisplayHelp | ErrorKind::DisplayVersion => Ok(0),
        _ => Ok(EXIT_REFUSED),
    }
}

fn dispatch(args: &Args) -> CliResult {
    match &args.command {
        None if args.screen.linear => linear::run(&args.screen),
        None => screen::run(&args.screen),
        Some(CliCommand::Lesson {
            lessons,
            student,
            seed,
            linear,
            presentation,
        }) => match student {
            Some(student) if *linear => {
                linear::run_homework(homework::open(lessons, student, Seed(seed.unwrap_or(0)))?)
            }
            Some(student) => {
                screen::run_homework(lessons, student, Seed(seed.unwrap_or(0)), presentation)
            }
            None if *linear => linear::run_lessons(lessons, seed.unwrap_or(0)),
            None => screen::run_lessons(lessons, seed.unwrap_or(0), presentation),
        },
        Some(CliCommand::Play(args)) => play::play(args),
        Some(CliCommand::Notes { appearance }) => edition::notes(appearance),
        Some(CliCommand::New { name }) => new::new(name.as_deref()),
        Some(CliCommand::Run(args)) => run_preset(args),
        Some(CliCommand::Cures(args)) => edition::cures(args),
        Some(CliCommand::Sweep(args)) => edition::sweep(args),
        Some(CliCommand::Merge(args)) => edition::merge(args),
        Some(CliCommand::Check {
            presets,
            seed,
            code,
        }) => headless::check(presets, *seed, code),
        Some(CliCommand::Find(args)) => edition::find(args),
        Some(CliCommand::Serve(args)) => edition::serve(args),
        Some(CliCommand::Export(args)) => export::export(args),
        Some(CliCommand::Handout(args)) => handout::handout(args),
        Some(CliCommand::Grade(args)) => edition::grade(args),
        Some(CliCommand::Link { preset, seed, page }) => link::print_link(preset, *seed, page),
        Some(CliCommand::Judge(args)) => judge::judge(args),
        Some(CliCommand::Staleness(args)) => edition::staleness(args),
        Some(CliCommand::List { words }) => list::list(words),
        Some(CliCommand::Systems { name, json }) => systems::systems(name.as_deref(), *json),
        Some(CliCommand::Schema) => write_output(&format!("{:#}\n", schema()), None),
        Some(CliCommand::Completions { shell }) => {
            let mut text = Vec::new();
            clap_complete::generate(*shell, &mut Args::command(), "laggard", &mut text);
            print(&String::from_utf8_lossy(&text));
            Ok(0)
        }
        Some(CliCommand::Man) => write_output(&manual::page(), None),
    }
}

fn run_preset(args: &RunArgs) -> CliResult {
    let (preset, question) = args.preset_and_question();
    if preset.is_empty() && question.is_some() {
        return Err(UsageError::WhyWithoutPreset.into());
    }
    let scenario = args.code.apply(&load(preset)?, &args.set)?;
    let seed = args.seed.map_or(scenario.seed, Seed);
    match question {
        Some(what) => why::why(&scenario, seed, what, args),
        None if args.json => Ok(json::run(&scenario, seed)),
        None => Ok(headless::run(&scenario, seed, &why::command(args))),
    }
}

/// Guesses the mistake from the first argument.
fn misplaced_argument_error(first: &str) -> CliError {
    if first.starts_with('-') {
        UsageError::OptionBeforeCommand.into()
    } else if is_name(first) {
        UsageError::UnknownCommand(first.to_owned()).into()
    } else {
        UsageError::SeveralPresets.into()
    }
}
