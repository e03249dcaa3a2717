//! `--watch`: which presets the screen may watch.

use std::path::Path;

use laggard_preset::problem::quoted;
use laggard_sim::Seed;

use super::{
    given::is_journal,
    output::{CliResult, watch_error},
};
use crate::tui::watch::PresetWatcher;

/// The watcher of the files among the first preset and its course. `seed` overrides theirs.
pub(super) fn watcher(
    preset: &str,
    course: &[String],
    seed: Option<Seed>,
) -> CliResult<PresetWatcher> {
    let is_preset_file =
        |name: &&str| *name != "-" && Path::new(name).is_file() && !is_journal(name);
    let names = course.iter().map(String::as_str).chain([preset]);
    let files: Vec<String> = names.filter(is_preset_file).map(str::to_owned).collect();
    if !files.is_empty() {
        return Ok(PresetWatcher::new(files, seed));
    }
    let what = match preset {
        "-" => "standard input is not a file".to_owned(),
        _ if is_journal(preset) => format!("{} is a journal", quoted(preset)),
        _ if Path::new(preset).exists() => format!("{} is not a regular file", quoted(preset)),
        _ => format!("{} is built in", quoted(preset)),
    };
    Err(watch_error(&what))
}
