//! Expands the wildcards and folders among the arguments of a command that takes several files.
//!
//! Shells on Windows leave wildcards to the program. They are expanded on every platform, so that a
//! command means the same everywhere.

use std::{
    io,
    path::{Path, PathBuf},
};

use glob::MatchOptions;
use laggard_preset::problem::quoted;
use laggard_screen::link::RunLink;
use laggard_support::files::{
    YAML_EXTENSIONS, has_extension, is_hidden, is_left_by_tool, is_pattern, list_folder,
};

use crate::cli::error::CliResult;

/// The reason why an argument stands for no file.
#[derive(Debug, thiserror::Error)]
enum PathError {
    #[error("no file matches {}\nhelp: check the pattern, or name the folder instead", quoted(.0))]
    NoMatch(String),
    #[error("the folder {} has no YAML files\nhelp: name the folder that directly contains them", quoted(.0))]
    NoPresets(String),
    #[error("the folder {} cannot be read: {source}", quoted(.folder))]
    Unreadable { folder: String, source: io::Error },
}

/// Replaces each pattern among `arguments` by the files and folders that it matches.
pub(super) fn expand_patterns(arguments: &[impl AsRef<Path>]) -> CliResult<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for path in arguments.iter().map(AsRef::as_ref) {
        let text = path.to_string_lossy();
        // A shell that expands `answers/*` itself includes these files.
        let is_stray = arguments.len() > 1 && path.file_name().is_some_and(is_left_by_tool);
        if is_pattern(path) && !RunLink::is_link(&text) {
            paths.extend(matching_paths(&text)?);
        } else if !is_stray {
            paths.push(path.to_owned());
        }
    }
    Ok(paths)
}

/// Returns the paths that match `pattern` in upper or lower case, sorted by name.
fn matching_paths(pattern: &str) -> Result<Vec<PathBuf>, PathError> {
    let options = MatchOptions {
        case_sensitive: false,
        ..MatchOptions::new()
    };
    // As on Windows, a bracket is an ordinary character.
    let found = glob::glob_with(&pattern.replace('[', "[[]"), options);
    let paths: Vec<PathBuf> = found
        .into_iter()
        .flatten()
        .flatten()
        .filter(|path| !path.file_name().is_some_and(is_hidden))
        .collect();
    if paths.is_empty() {
        return Err(PathError::NoMatch(pattern.to_owned()));
    }
    Ok(paths)
}

/// Expands the patterns among `arguments`, and replaces each folder by the YAML files directly in
/// it. An argument for which `is_built_in` holds keeps its meaning, even if a folder has that name.
pub(in crate::cli) fn expand_presets(
    arguments: &[String],
    is_built_in: fn(&str) -> bool,
) -> CliResult<Vec<String>> {
    let mut presets = Vec::new();
    for path in expand_patterns(arguments)? {
        let name = path.to_string_lossy().into_owned();
        if path.is_dir() && name != "-" && !is_built_in(&name) {
            presets.extend(presets_in(name)?);
        } else {
            presets.push(name);
        }
    }
    Ok(presets)
}

fn presets_in(folder: String) -> Result<Vec<String>, PathError> {
    let entries = match list_folder(Path::new(&folder)) {
        Ok(entries) => entries,
        Err(source) => return Err(PathError::Unreadable { folder, source }),
    };
    let presets: Vec<String> = entries
        .iter()
        .map(std::fs::DirEntry::path)
        .filter(|path| has_extension(path, YAML_EXTENSIONS) && !path.is_dir())
        .map(|path| path.to_string_lossy().into_owned())
        .collect();
    if presets.is_empty() {
        return Err(PathError::NoPresets(folder));
    }
    Ok(presets)
}
