//! Reads the files of the repository and the presets in its pages.

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use laggard_sim::scenario::Scenario;

/// Returns the root folder of the repository.
pub(crate) fn root() -> &'static Path {
    let manifest_folder = Path::new(env!("CARGO_MANIFEST_DIR"));
    manifest_folder.ancestors().nth(2).expect("crates/xtask")
}

/// Reads a text file, whose `path` is absolute or relative to the root.
pub(crate) fn read(path: impl AsRef<Path>) -> String {
    let path = root().join(path);
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Returns the files with this `extension` in `folder` and in all folders below it.
pub(crate) fn files_below(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).expect("the folder is readable") {
        let path = entry.expect("the entry is readable").path();
        if path.is_dir() {
            files.extend(files_below(&path, extension));
        } else if path.extension().is_some_and(|found| found == extension) {
            files.push(path);
        }
    }
    files
}

/// Returns the code of each Rust file in and below `folders`. The keys are paths from the root, with
/// `/` on every platform.
pub(crate) fn read_sources(folders: &[&str]) -> BTreeMap<String, String> {
    let mut sources = BTreeMap::new();
    for folder in folders {
        for file in files_below(&root().join(folder), "rs") {
            let path = file
                .strip_prefix(root())
                .expect("the file is below the root");
            sources.insert(path.to_string_lossy().replace('\\', "/"), read(&file));
        }
    }
    sources
}

/// Returns the contents of the YAML code blocks in `page`.
pub(crate) fn yaml_blocks(page: &str) -> Vec<&str> {
    page.split("```yaml\n")
        .skip(1)
        .filter_map(|rest| rest.split("```").next())
        .collect()
}

/// Parses a preset that must be valid.
pub(crate) fn parse(preset: &str) -> Arc<Scenario> {
    match laggard_preset::parse("docs", preset.as_bytes()) {
        Ok(scenario) => Arc::new(scenario),
        Err(errors) => panic!("{errors}\n{preset}"),
    }
}

/// Parses the first YAML code block of the page at `path`.
pub(crate) fn first_preset(path: &str) -> Arc<Scenario> {
    parse(yaml_blocks(&read(path))[0])
}
