//! What the command line does without the feature `native`, as in the web page.
//!
//! All commands and options still parse, so that those that are left out can say what they need.

use std::{
    convert::Infallible,
    io,
    net::{Ipv4Addr, SocketAddr},
    sync::Arc,
};

use laggard_lab::{
    ActorHandle, JournalFolder, LaboratoryOptions, ServerInfo, class::participants::Classroom,
    sentences::Refusal, sweep::SeedRange,
};
use laggard_preset::WithChanges as _;
use laggard_sim::{Seed, scenario::Scenario};

use super::{
    args::{AppearanceArgs, Args, RunArgs, ServeArgs},
    find_args::FindArgs,
    grade_args::GradeArgs,
    output::{CliResult, watch_error},
    staleness_args::StalenessArgs,
    sweep_args::{CuresArgs, MergeArgs, SweepArgs},
};
pub(super) use crate::presets::find_preset;
use crate::tui::watch::PresetWatcher;

const NO_MANY_RUNS: &str = "error: a web page cannot play many runs; the program in a terminal can";

fn needs_native(what: &'static str) -> String {
    format!("error: {}", Refusal::NeedsNativeProgram(what))
}

pub(super) fn cures(_: &CuresArgs) -> CliResult {
    Err(NO_MANY_RUNS.into())
}

pub(super) fn sweep(_: &SweepArgs) -> CliResult {
    Err(NO_MANY_RUNS.into())
}

pub(super) fn merge(_: &MergeArgs) -> CliResult {
    Err(NO_MANY_RUNS.into())
}

pub(super) fn run_seeds(_: &Arc<Scenario>, _: SeedRange, _: &RunArgs) -> CliResult {
    Err(NO_MANY_RUNS.into())
}

pub(super) fn find(_: &FindArgs) -> CliResult {
    Err("error: `find` works only in a terminal".into())
}

pub(super) fn grade(_: &GradeArgs) -> CliResult {
    Err("error: the web page cannot grade".into())
}

pub(super) fn staleness(_: &StalenessArgs) -> CliResult {
    Err("error: `laggard staleness` needs the installed program".into())
}

pub(super) fn notes(_: &AppearanceArgs) -> CliResult {
    Err(needs_native("the speaker's notes"))
}

pub(super) fn serve(_: &ServeArgs) -> CliResult {
    Err(needs_native(SERVER))
}

pub(super) fn watcher(_: &str, _: &[String], _: Option<Seed>) -> CliResult<PresetWatcher> {
    Err(watch_error(NO_FILES))
}

const SERVER: &str = "HTTP, and a class by phone";
const NO_FILES: &str = "the web page has no files";

/// Allows every command, because a page can neither write the user's files nor open ports.
pub(super) fn check_link(args: &mut Args) -> CliResult<()> {
    match args.presentation() {
        Some(presentation) if presentation.watch => Err(watch_error(NO_FILES)),
        _ => Ok(()),
    }
}

/// Applies `--set`. Values cannot name files of latencies.
pub(super) fn change_preset(scenario: &Scenario, changes: &[String]) -> Result<Scenario, String> {
    scenario
        .with_changes(changes)
        .map_err(|error| error.to_string())
}

/// A server, of which none can exist.
pub(super) enum Server {}

impl Server {
    pub(super) fn open(_: SocketAddr, _: Option<&str>, _: &[String]) -> CliResult<Self> {
        Err(needs_native(SERVER))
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

/// Accepts any address, because [`Server::open`] gives the reason why none works.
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
