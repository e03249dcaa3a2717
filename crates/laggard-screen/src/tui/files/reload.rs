//! Reads the file of the open preset again, notices when it has changed, and shows its warnings.

use std::{collections::BTreeMap, path::Path, sync::Arc};

use laggard_explain::script_warnings::quick_warnings;
use laggard_preset::{
    ChangeError, WithChanges as _, document::read_bytes, problem::DocumentErrors,
};
use laggard_session::SessionRequest;
use laggard_sim::{Seed, scenario::Scenario};
use laggard_view::{Snapshot, sentences::Refusal};

use crate::{
    presets::{UnsuitablePreset, find_preset},
    tui::{
        keys::{Action, main_key},
        state::{Ui, refusal},
    },
};

/// The reason why the present text of a file cannot be opened.
#[derive(Debug, thiserror::Error)]
pub(super) enum LoadError {
    #[error("{}", first_mistake(.0))]
    Invalid(#[from] DocumentErrors),
    #[error("--set: {}", .0.headline())]
    Overrides(#[from] ChangeError),
}

fn first_mistake(errors: &DocumentErrors) -> String {
    let mistake = &errors.list()[0];
    match mistake.range {
        Some(range) => format!("line {}: {}", range.line, mistake.message),
        None => mistake.message.clone(),
    }
}

/// Returns the name under which the run was opened, even if the settings have changed it since.
pub(super) fn name_of_run<'a>(ui: &'a Ui, snapshot: &Snapshot) -> Option<&'a String> {
    let first = snapshot.session.restarts.first_scenario.as_ref();
    let opened = first.unwrap_or(&snapshot.scenario);
    ui.inactive_runs.name_of(opened).or(ui.preset.as_ref())
}

/// Returns the name of the run, if it is that of a regular file. Reading a pipe could block.
fn file_of_run<'a>(ui: &'a Ui, snapshot: &Snapshot) -> Option<&'a String> {
    name_of_run(ui, snapshot).filter(|name| Path::new(name).is_file())
}

/// Loads a file, with `--set` and `--seed` if the command line has named it.
pub(super) fn load(path: &str, ui: &Ui) -> Result<(Scenario, Seed), LoadError> {
    let mut scenario = find_preset(path)?;
    let mut seed = None;
    if let Some(launch) = ui.options.launch.as_ref().filter(|it| it.preset == path) {
        let set = &launch.overrides;
        scenario = scenario.with_overrides(set, set)?.with_stops(set)?;
        seed = launch.seed;
    }
    let seed = seed.unwrap_or(scenario.seed);
    Ok((scenario, seed))
}

/// Returns the file that `:reload` would read.
pub(crate) fn check(ui: &Ui, snapshot: &Snapshot) -> Result<String, Refusal> {
    if ui.exercise.is_active() {
        return Err(Refusal::LessonKeepsRun);
    }
    let file = file_of_run(ui, snapshot).cloned();
    file.ok_or_else(|| refusal("this run does not come from a file"))
}

/// Reads the file, and returns the request that plays it to the same step.
pub(crate) fn request(ui: &mut Ui, snapshot: &Snapshot) -> Result<SessionRequest, Refusal> {
    let path = check(ui, snapshot)?;
    let (scenario, seed) = load(&path, ui).map_err(refusal)?;
    let scenario = scenario
        .with_program_of(&snapshot.scenario)
        .map_err(|reason| refusal(UnsuitablePreset::from(reason)))?;
    let warning = change_warning(&path);
    ui.status.warnings.retain(|it| *it != warning);
    ui.remember_run(snapshot);
    ui.forget_old_run();
    ui.preset = Some(path);
    Ok(SessionRequest::ReadAgain(Arc::new(scenario), seed))
}

fn change_warning(path: &str) -> String {
    let name = Path::new(path).file_name().unwrap_or_default().display();
    format!("{name} has changed; {} reads it", main_key(Action::Reload))
}

/// The contents that the files of the runs had when the screen last looked.
#[derive(Debug, Default)]
pub(crate) struct SeenFiles(BTreeMap<String, Vec<u8>>);

impl SeenFiles {
    /// Looks at the file of the run, and warns once of each change.
    pub(crate) fn look(&mut self, ui: &mut Ui, snapshot: &Snapshot) {
        if let Ok(path) = check(ui, snapshot)
            && let Ok(bytes) = read_bytes(Path::new(&path))
        {
            if self.0.get(&path).is_some_and(|seen| *seen != bytes) {
                ui.status.warn(change_warning(&path));
            }
            self.0.insert(path, bytes);
        }
    }
}

/// The preset that the screen has opened last, and its warnings.
#[derive(Debug, Default)]
pub(crate) struct FileWarnings {
    opened: Option<Arc<Scenario>>,
    warnings: Vec<String>,
}

impl FileWarnings {
    /// If another preset has been opened or its file was read again, replaces the warnings.
    pub(crate) fn look(&mut self, ui: &mut Ui, snapshot: &Snapshot) {
        let first = snapshot.session.restarts.first_scenario.as_ref();
        let opened = first.unwrap_or(&snapshot.scenario);
        if self
            .opened
            .as_ref()
            .is_some_and(|it| Arc::ptr_eq(it, opened))
        {
            return;
        }
        self.opened = Some(Arc::clone(opened));
        let old = std::mem::take(&mut self.warnings);
        ui.status.warnings.retain(|it| !old.contains(it));
        if check(ui, snapshot).is_ok() {
            self.warnings = quick_warnings(opened, snapshot.seed);
        }
        for warning in &self.warnings {
            ui.status.warn(warning.clone());
        }
    }
}
