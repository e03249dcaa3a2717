//! The option `--program`, which is the only way in which laggard runs a user's code as a replica.

use std::{path::Path, sync::Arc};

use laggard_program::ChildProgram;
use laggard_sim::{protocol::program::NotForPrograms, scenario::Scenario};

use super::error::CliResult;

#[derive(Debug, thiserror::Error)]
#[error("this preset cannot run with --program: {0}")]
struct UnsuitablePreset(NotForPrograms);

/// Makes the file `program`, if there is one, the protocol of `scenario`.
pub(super) fn with_program(
    scenario: Arc<Scenario>,
    program: Option<&Path>,
) -> CliResult<Arc<Scenario>> {
    let Some(path) = program else {
        return Ok(scenario);
    };
    let program = Arc::new(ChildProgram::load(path)?);
    let scenario = Arc::unwrap_or_clone(scenario).with_program(program);
    Ok(Arc::new(scenario.map_err(UnsuitablePreset)?))
}
