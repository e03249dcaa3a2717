//! The parts of the command line that need the feature `native`.
//!
//! The rest of the command line reaches them only through this module, under the name `edition`.
//! Without the feature, the module `web` takes that name.

use std::{path::Path, sync::Arc};

pub(super) use laggard_http::{parse_address, parse_host_name, parse_join_code};
use laggard_program::ChildProgram;
use laggard_sim::protocol::program::{NotForPrograms, Program};

use super::{
    args::{Args, CliCommand},
    error::CliResult,
    watch::WatchError,
};
pub(super) use super::{
    cures::cures,
    find::find,
    grade::grade,
    measured::{expand_changes, find_preset},
    notes::notes,
    paths::expand_presets,
    quiz::quiz,
    serve::{Server, serve},
    staleness::staleness,
    sweep::{merge, sweep},
    watch::watcher,
};

#[derive(Debug, thiserror::Error)]
#[error("a link may only open a preset, a lesson or the game")]
struct ForbiddenLink;

pub(super) fn load_program(path: &Path) -> CliResult<Arc<dyn Program>> {
    Ok(Arc::new(ChildProgram::load(path)?))
}

/// Returns the text of a new file called `name`, if that is the name of a Python program.
pub(super) fn program_template(name: &str) -> Option<&'static str> {
    laggard_program::is_python_file(Path::new(name)).then_some(laggard_program::TEMPLATE)
}

/// Checks the arguments that came from a link. Links come from other people, so they must not run
/// code, write files or open ports.
pub(super) fn check_link(args: &mut Args) -> CliResult<()> {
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
