//! Reads the files of the repository, and writes or checks the generated ones.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context as _, Result, ensure};
use laggard_transcript::first_difference;

/// What to do with a generated file that is out of date.
#[derive(Clone, Copy)]
pub(crate) enum Mode {
    Write,
    Check,
}

/// The text that a file of the repository should have.
pub(crate) struct GeneratedFile {
    /// The path, relative to the root of the repository.
    pub(crate) path: String,
    pub(crate) text: String,
}

/// Returns the root folder of the repository.
pub(crate) fn root() -> PathBuf {
    let mut folder = PathBuf::from(env!("CARGO_MANIFEST_DIR"));
    folder.pop();
    folder.pop();
    folder
}

/// Reads a text file, whose `path` is relative to the root.
pub(crate) fn read(path: &str) -> Result<String> {
    fs::read_to_string(root().join(path)).with_context(|| format!("cannot read {path}"))
}

/// Writes a file, and creates its folder if necessary.
pub(crate) fn write(path: &Path, contents: impl AsRef<[u8]>) -> Result<()> {
    if let Some(folder) = path.parent() {
        fs::create_dir_all(folder)?;
    }
    fs::write(path, contents).with_context(|| format!("cannot write {}", path.display()))
}

/// Writes the files that are out of date. In [`Mode::Check`], fails instead and names the `task`
/// that would update them.
pub(crate) fn update(files: &[GeneratedFile], mode: Mode, task: &str) -> Result<()> {
    let mut outdated = Vec::new();
    for file in files {
        let stored = read(&file.path).unwrap_or_default();
        if stored == file.text {
            continue;
        }
        match mode {
            Mode::Write => write(&root().join(&file.path), &file.text)?,
            Mode::Check => outdated.push(first_difference(&file.path, &stored, &file.text)),
        }
    }
    ensure!(
        outdated.is_empty(),
        "out of date: {}\nhelp: run `cargo xtask {task}`, and read the diff",
        outdated.join("\n")
    );
    Ok(())
}
