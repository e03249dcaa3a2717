//! The entry point of the installed program, and the subcommands that the web page lacks.

mod args;
mod command_group;
mod find;
mod grade;
mod handout;
mod help;
mod judge;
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
mod usage;
mod watch;
mod why_seeds;

use std::{env, ffi::OsString, path::Path, sync::Arc};

use clap::{CommandFactory as _, FromArgMatches as _};
pub(super) use laggard_http::{parse_address, parse_host_name, parse_join_code};
use laggard_preset::schema::schema;
use laggard_program::ChildProgram;
use laggard_search::story::Stories;
use laggard_sim::{
    protocol::program::{NotForPrograms, Program},
    scenario::Scenario,
};
use laggard_support::log_file;

pub use self::help::parser;
pub(super) use self::{
    args::Args,
    measured::{expand_changes, find_preset},
    paths::expand_presets,
    serve::{RunningServer, Server},
    watch::watcher,
};
use self::{
    args::{CliCommand, UtilCommand},
    watch::WatchError,
};
use super::{
    check, commands,
    error::{CliResult, EXIT_REFUSED},
    export,
    link::expand_first_argument,
    output::{OutputGuard, print_result, redirect},
    play,
    run::run_preset,
};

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
    let is_link = expand_first_argument(&mut words)?;

    let parsed = parser()
        .try_get_matches_from(&words)
        .and_then(|matches| Args::from_arg_matches(&matches));
    let mut args = match parsed {
        Ok(args) => args,
        Err(error) => return usage::report(error, &words[1..]),
    };
    if is_link {
        check_link(&mut args)?;
    }

    // The shell may have connected a file to standard input.
    #[cfg(unix)]
    laggard_support::files::protect_input(Path::new("/dev/stdin"));
    log_file::start()?;
    dispatch(&args)
}

fn dispatch(args: &Args) -> CliResult {
    match &args.command {
        None => commands::open(&args.screen),
        Some(CliCommand::Lesson(args)) => commands::lesson(args),
        Some(CliCommand::Play(args)) => play::play(args),
        Some(CliCommand::Notes { appearance }) => notes::notes(appearance),
        Some(CliCommand::New { name }) => new::new(name.as_deref()),
        Some(CliCommand::Run(args)) => run_preset(args),
        Some(CliCommand::Why(args)) => why_seeds::why(args),
        Some(CliCommand::Sweep(args)) => sweep::sweep(args),
        Some(CliCommand::Check(args)) => check::check(args),
        Some(CliCommand::Find(args)) => find::find(args),
        Some(CliCommand::Serve(args)) => serve::serve(args),
        Some(CliCommand::Export(args)) => export::export(args),
        Some(CliCommand::Handout(args)) => {
            args.output.write(|format| handout::handout(args, format))
        }
        Some(CliCommand::Grade(args)) => grade::grade(args),
        Some(CliCommand::Judge(args)) => args.output.write(|format| judge::judge(args, format)),
        Some(CliCommand::Staleness(args)) => args
            .output
            .write(|format| staleness::staleness(args, format)),
        Some(CliCommand::List { words, output }) => {
            output.write(|format| list::list(words, format))
        }
        Some(CliCommand::Systems { name, output }) => {
            output.write(|format| systems::systems(name.as_deref(), format))
        }
        Some(CliCommand::Util(command)) => util(command),
    }
}

fn util(command: &UtilCommand) -> CliResult {
    let (text, file) = match command {
        UtilCommand::Completions { shell, file } => {
            let mut script = Vec::new();
            clap_complete::generate(*shell, &mut Args::command(), "laggard", &mut script);
            (String::from_utf8_lossy(&script).into_owned(), file)
        }
        UtilCommand::Man(file) => (manual::page(), file),
        UtilCommand::Schema(file) => (format!("{:#}\n", schema()), file),
    };
    redirect(file.path(), || print_result(&text))
}

/// Checks the arguments that came from a link. Links come from other people, so they must not run
/// code, write files or open ports.
fn check_link(args: &mut Args) -> CliResult<()> {
    if args.screen.program.path().is_some() {
        return Err(NotForPrograms::Records.into());
    }
    let is_game =
        matches!(&args.command, Some(CliCommand::Play(play)) if play.server.serve.is_none());
    match args.presentation() {
        Some(presentation) if presentation.watch => Err(WatchError::Link.into()),
        Some(presentation) if presentation.server.serve.is_none() => Ok(()),
        None if is_game => Ok(()),
        _ => Err(ForbiddenLink.into()),
    }
}

pub(super) fn load_program(path: &Path) -> CliResult<Arc<dyn Program>> {
    Ok(Arc::new(ChildProgram::load(path)?))
}

/// Returns a story of `stage`, which is shrunk if the stage's program fails it.
pub(super) fn shrink_story(
    stage: &Arc<Scenario>,
    name: &str,
    program: Option<&Path>,
) -> CliResult<Arc<Scenario>> {
    let stories = Stories::new(stage)?;
    let id = stories.find(name)?;
    let program = program.map(ChildProgram::load).transpose()?;
    let faster = program.map(|program| Arc::new(program.without_texts()) as Arc<dyn Program>);
    let line = progress::percent_line(format!("Looking for a short form of story {id}"));
    Ok(stories.shrink(id, faster, &|percent| line.set_position(percent as u64))?)
}

/// Returns the stories with which `stage` is graded by default, or none if they are invalid.
pub(super) fn stories_of(stage: &Scenario) -> Vec<Arc<Scenario>> {
    grade::stories_of(&Arc::new(stage.clone()))
}
