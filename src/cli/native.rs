//! The entry point of the installed program, and the subcommands that the web page lacks.

mod args;
mod command_group;
mod figure_tables;
mod find;
mod grade;
mod handout;
mod help;
mod judge;
mod link;
mod list;
mod manual;
mod measured;
mod new;
mod notes;
mod paths;
mod progress;
mod sample_requests;
mod serve;
mod staleness;
mod sweep;
mod systems;
mod threads;
mod varied_delays;
mod watch;
mod why_seeds;

use std::{env, ffi::OsString, path::Path, sync::Arc};

use clap::{
    CommandFactory as _, FromArgMatches as _,
    error::{ContextKind, ErrorKind},
};
pub(super) use laggard_http::{parse_address, parse_host_name, parse_join_code};
use laggard_preset::schema::schema;
use laggard_program::ChildProgram;
use laggard_sim::protocol::program::{NotForPrograms, Program};
use laggard_support::{log_file, text::quoted};

pub use self::why_seeds::why_with_seeds_text;
pub(super) use self::{
    args::Args,
    measured::{expand_changes, find_preset},
    paths::expand_presets,
    serve::Server,
    watch::watcher,
};
use self::{args::CliCommand, watch::WatchError};
use super::{
    commands,
    error::{CliError, CliResult, EXIT_REFUSED},
    export,
    given::{hint, is_name},
    headless,
    link::expand_first_argument,
    output::{OutputGuard, print, write_output},
    play,
};

/// The errors for a command line that names no subcommand but has more arguments than a single
/// preset.
#[derive(Debug, thiserror::Error)]
enum UsageError {
    #[error(
        "options before a command apply only to the screen, which takes a preset and no command\n\
         put a command's options after it: `laggard lesson quorum --remote`, `laggard run quorum --seed 7`"
    )]
    OptionBeforeCommand,
    #[error("no command is called {}\n{}", quoted(.0), hint(.0))]
    UnknownCommand(String),
    #[error("the screen shows one preset at a time\n`laggard check PRESET...` checks several")]
    SeveralPresets,
}

#[derive(Debug, thiserror::Error)]
#[error("a link may only open a preset, a lesson or the game")]
struct ForbiddenLink;

/// Runs the program and returns its exit status.
pub fn run() -> u8 {
    let _output = OutputGuard;
    let result = run_command_line();
    laggard_program::end_all_processes();
    result.unwrap_or_else(|error| {
        error.print();
        EXIT_REFUSED
    })
}

fn run_command_line() -> CliResult {
    let mut words: Vec<OsString> = env::args_os().collect();
    let link = expand_first_argument(&mut words)?;

    let parsed = help::parser()
        .try_get_matches_from(&words)
        .and_then(|matches| Args::from_arg_matches(&matches));
    let mut args = match parsed {
        Ok(args) => args,
        Err(error) => return report_usage(&error, words.get(1)),
    };
    if let Some(link) = link {
        check_link(&mut args)?;
        if let Some(presentation) = args.presentation() {
            presentation.link_version = link.other_version;
        }
    }

    log_file::start()?;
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

    drop(error.print());
    match error.kind() {
        ErrorKind::DisplayHelp | ErrorKind::DisplayVersion => Ok(0),
        _ => Ok(EXIT_REFUSED),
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

fn dispatch(args: &Args) -> CliResult {
    match &args.command {
        None => commands::open(&args.screen),
        Some(CliCommand::Lesson(args)) => commands::lesson(args),
        Some(CliCommand::Play(args)) => play::play(args),
        Some(CliCommand::Notes { appearance }) => notes::notes(appearance),
        Some(CliCommand::New { name }) => new::new(name.as_deref()),
        Some(CliCommand::Run(args)) => commands::run(args),
        Some(CliCommand::Why(args)) => why_seeds::why(args),
        Some(CliCommand::Sweep(args)) => sweep::sweep(args),
        Some(CliCommand::Merge(args)) => sweep::merge(args),
        Some(CliCommand::Check(args)) => headless::check(args),
        Some(CliCommand::Find(args)) => find::find(args),
        Some(CliCommand::Serve(args)) => serve::serve(args),
        Some(CliCommand::Export(args)) => export::export(args),
        Some(CliCommand::Handout(args)) => handout::handout(args),
        Some(CliCommand::Grade(args)) => grade::grade(args),
        Some(CliCommand::Link {
            preset,
            seed,
            set,
            page,
        }) => link::print_link(preset, *seed, set, page),
        Some(CliCommand::Judge(args)) => judge::judge(args),
        Some(CliCommand::Staleness(args)) => staleness::staleness(args),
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

/// Checks the arguments that came from a link. Links come from other people, so they must not run
/// code, write files or open ports.
fn check_link(args: &mut Args) -> CliResult<()> {
    if args.screen.code.program.is_some() {
        return Err(NotForPrograms::Records.into());
    }
    let is_game = matches!(&args.command, Some(CliCommand::Play(play)) if play.class.is_none());
    match args.presentation() {
        Some(presentation) if presentation.watch => Err(WatchError::Link.into()),
        Some(presentation) if presentation.serve.is_none() => Ok(()),
        None if is_game => Ok(()),
        _ => Err(ForbiddenLink.into()),
    }
}

pub(super) fn load_program(path: &Path) -> CliResult<Arc<dyn Program>> {
    Ok(Arc::new(ChildProgram::load(path)?))
}
