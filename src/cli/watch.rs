//! `--watch`: which presets the screen may watch.

use std::path::Path;

use laggard_preset::problem::quoted;
use laggard_sim::Seed;

use super::{given::is_journal, output::CliResult};
use crate::{system::IS_WEB_PAGE, tui::watch::PresetWatcher};

const HELP: &str =
    "help: `laggard new mine` writes a file to begin with; then `laggard mine.yaml --watch`";

/// The watcher of the files among the first preset and its course. `seed` overrides theirs.
pub(super) fn watcher(
    preset: &str,
    course: &[String],
    seed: Option<Seed>,
) -> CliResult<PresetWatcher> {
    if IS_WEB_PAGE {
        return Err(link_error());
    }
    let is_preset_file =
        |name: &&str| *name != "-" && Path::new(name).is_file() && !is_journal(name);
    let names = course.iter().map(String::as_str).chain([preset]);
    let files: Vec<String> = names.filter(is_preset_file).map(str::to_owned).collect();
    if !files.is_empty() {
        return Ok(PresetWatcher::new(files, seed));
    }
    let what = match preset {
        "-" => "standard input is none".to_owned(),
        _ if is_journal(preset) => format!("{} is a journal", quoted(preset)),
        _ if Path::new(preset).exists() => format!("{} is no regular file", quoted(preset)),
        _ => format!("{} is built in", quoted(preset)),
    };
    Err(format!(
        "error: --watch needs the file of a preset, and {what}\n{HELP}"
    ))
}

pub(super) fn link_error() -> String {
    let what = if IS_WEB_PAGE {
        "the web page has no files"
    } else {
        "a link is none"
    };
    format!("error: --watch needs the file of a preset, and {what}\n{HELP}")
}
