//! The option `--program`, which makes a user's code the protocol. Only the command line can name
//! such code, here and in `laggard grade`.

use std::{path::Path, sync::Arc};

use laggard_screen::presets::UnsuitablePreset;
use laggard_sim::{
    action::ClusterSettings,
    protocol::program::{NotForPrograms, Program},
    scenario::Scenario,
};

use super::{
    args::{ProgramArgs, StoryArg},
    edition,
    error::CliResult,
    input::apply_overrides,
};

impl ProgramArgs {
    /// Returns the file that the option names.
    pub(super) fn path(&self) -> Option<&Path> {
        self.program.as_deref()
    }

    /// Prepares the program, without running any of it.
    pub(super) fn load(&self) -> CliResult<Option<Arc<dyn Program>>> {
        self.path().map(edition::load_program).transpose()
    }

    /// Applies the `changes` of `--set` to `preset`, and then makes the program its protocol.
    pub(super) fn apply(
        &self,
        preset: &Arc<Scenario>,
        changes: &[String],
    ) -> CliResult<Arc<Scenario>> {
        self.install(preset, apply_overrides(Arc::clone(preset), changes)?)
    }

    /// Makes the program the protocol of `changed`, which `--set` has made from `preset`.
    pub(super) fn install(
        &self,
        preset: &Scenario,
        changed: Arc<Scenario>,
    ) -> CliResult<Arc<Scenario>> {
        match self.load()? {
            Some(program) => with_program_after_changes(preset, &changed, &program, "--set"),
            None => Ok(changed),
        }
    }
}

impl StoryArg {
    /// Returns the chosen story of `stage`, or else `stage` itself.
    pub(super) fn apply(
        &self,
        stage: Arc<Scenario>,
        program: &ProgramArgs,
    ) -> CliResult<Arc<Scenario>> {
        match &self.name {
            Some(name) => edition::shrink_story(&stage, name, program.path()),
            None => Ok(stage),
        }
    }
}

/// Makes `program` the protocol of `changed`, which the `options` have made from `preset`. Fails if
/// they have changed a setting that the program replaces.
pub(super) fn with_program_after_changes(
    preset: &Scenario,
    changed: &Arc<Scenario>,
    program: &Arc<dyn Program>,
    options: &'static str,
) -> CliResult<Arc<Scenario>> {
    let scenario = with_program(Arc::clone(changed), Some(program))?;
    if changes_protocol(&preset.settings, &changed.settings) {
        return Err(UselessChange { options }.into());
    }
    Ok(scenario)
}

#[derive(Debug, thiserror::Error)]
#[error(
    "{options} cannot change this with --program: {}",
    NotForPrograms::Setting
)]
struct UselessChange {
    options: &'static str,
}

/// Returns true if a setting differs that a program replaces.
fn changes_protocol(old: &ClusterSettings, new: &ClusterSettings) -> bool {
    old.anti_entropy != new.anti_entropy
        || old.propagation != new.propagation
        || old.write_level != new.write_level
        || old.read_level != new.read_level
        || old.clocks != new.clocks
        || old.truncate_at != new.truncate_at
        || old.protocol != new.protocol
}

/// Makes `program`, if there is one, the protocol of `scenario`.
pub(super) fn with_program(
    scenario: Arc<Scenario>,
    program: Option<&Arc<dyn Program>>,
) -> Result<Arc<Scenario>, UnsuitablePreset> {
    let Some(program) = program else {
        return Ok(scenario);
    };
    let scenario = Arc::unwrap_or_clone(scenario).with_program(Arc::clone(program))?;
    Ok(Arc::new(scenario))
}
