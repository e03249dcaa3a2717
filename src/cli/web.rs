//! What the command line does without the feature `native`, as in the web page.
//!
//! All commands and options still parse, so that an unavailable one can fail with a message that
//! says what it needs.

use std::{
    convert::Infallible,
    io,
    net::{Ipv4Addr, SocketAddr},
    path::Path,
    sync::Arc,
};

use laggard_live::{
    ActorHandle, JournalFolder, LaboratoryOptions, ServerInfo, class::participants::Classroom,
    sentences::Refusal,
};
use laggard_sim::{Seed, protocol::program::Program, scenario::Scenario};

use super::{
    args::{
        AppearanceArgs, Args, CuresArgs, FindArgs, GradeArgs, HandoutArgs, MergeArgs, ServeArgs,
        StalenessArgs, SweepArgs,
    },
    error::CliResult,
};
pub(super) use crate::presets::find_preset;
use crate::tui::files::watch::PresetWatcher;

/// A feature that the user asked for but that the web page lacks.
#[derive(Debug, thiserror::Error)]
enum Unavailable {
    #[error("a web page cannot simulate many runs; the installed program can")]
    ManyRuns,
    #[error("a web page cannot run a program of your own; the installed laggard can")]
    Program,
    #[error("`find` works only in a terminal")]
    Find,
    #[error("the web page cannot grade")]
    Grade,
    #[error("only the installed program can write a Moodle quiz")]
    Quiz,
    #[error("`laggard staleness` needs the installed program")]
    Staleness,
    #[error("{}", Refusal::NeedsNativeProgram("the speaker's notes"))]
    Notes,
    #[error("{}", Refusal::NeedsNativeProgram("HTTP, and a class by phone"))]
    Server,
    #[error(
        "--watch needs a preset file, but the web page has no files\nhelp: `laggard new mine` \
         writes a file to begin with; then `laggard mine.yaml --watch`"
    )]
    Watch,
}

pub(super) fn load_program(_: &Path) -> CliResult<Arc<dyn Program>> {
    Err(Unavailable::Program.into())
}

/// Returns `None`, because a page could not run the program.
pub(super) fn program_template(_: &str) -> Option<&'static str> {
    None
}

pub(super) fn cures(_: &CuresArgs) -> CliResult {
    Err(Unavailable::ManyRuns.into())
}

pub(super) fn sweep(_: &SweepArgs) -> CliResult {
    Err(Unavailable::ManyRuns.into())
}

pub(super) fn merge(_: &MergeArgs) -> CliResult {
    Err(Unavailable::ManyRuns.into())
}

pub(super) fn find(_: &FindArgs) -> CliResult {
    Err(Unavailable::Find.into())
}

pub(super) fn grade(_: &GradeArgs) -> CliResult {
    Err(Unavailable::Grade.into())
}

pub(super) fn quiz(_: &HandoutArgs, _: &[String]) -> CliResult<String> {
    Err(Unavailable::Quiz.into())
}

pub(super) fn staleness(_: &StalenessArgs) -> CliResult {
    Err(Unavailable::Staleness.into())
}

pub(super) fn notes(_: &AppearanceArgs) -> CliResult {
    Err(Unavailable::Notes.into())
}

pub(super) fn serve(_: &ServeArgs) -> CliResult {
    Err(Unavailable::Server.into())
}

pub(super) fn watcher(
    _: &str,
    _: &[String],
    _: Option<Seed>,
    _: Option<&Path>,
) -> CliResult<PresetWatcher> {
    Err(Unavailable::Watch.into())
}

/// Allows every command, because a page can neither write the user's files nor open ports.
pub(super) fn check_link(args: &mut Args) -> CliResult<()> {
    match args.presentation() {
        Some(presentation) if presentation.watch => Err(Unavailable::Watch.into()),
        _ => Ok(()),
    }
}

/// Returns the changes as they are, because a page has no files of latencies to expand.
#[expect(
    clippy::unnecessary_wraps,
    reason = "it can fail in the native program"
)]
pub(super) fn expand_changes(_: &'static str, changes: &[String]) -> CliResult<Vec<String>> {
    Ok(changes.to_vec())
}

/// Returns the arguments as they are, because a page has no folders.
#[expect(
    clippy::unnecessary_wraps,
    reason = "it can fail with the feature `native`"
)]
pub(super) fn expand_presets(arguments: &[String], _: fn(&str) -> bool) -> CliResult<Vec<String>> {
    Ok(arguments.to_vec())
}

/// The server's type. It has no values, because a page cannot open a port.
pub(super) enum Server {}

impl Server {
    pub(super) fn open(_: SocketAddr, _: Option<&str>, _: &[String]) -> CliResult<Self> {
        Err(Unavailable::Server.into())
    }

    pub(super) fn info(&self) -> Arc<ServerInfo> {
        match *self {}
    }

    pub(super) fn spawn(
        self,
        _: Arc<Scenario>,
        _: LaboratoryOptions,
        _: Option<JournalFolder>,
        _: Arc<Classroom>,
    ) -> io::Result<ActorHandle> {
        match self {}
    }
}

/// Accepts any address, because [`Server::open`] later explains that a page cannot open a port.
#[expect(clippy::unnecessary_wraps, reason = "clap needs a `Result`")]
pub(super) fn parse_address(_: &str) -> Result<SocketAddr, Infallible> {
    Ok((Ipv4Addr::LOCALHOST, 0).into())
}

pub(super) fn parse_join_code(code: &str) -> Result<String, Infallible> {
    code.parse()
}

pub(super) fn parse_host_name(name: &str) -> Result<String, Infallible> {
    name.parse()
}
