//! Finds and reads the submissions that the arguments of `laggard grade` name.

use std::{
    fs,
    path::{Path, PathBuf},
};

use laggard_preset::document::read_bytes;
use laggard_sim::SharedSort;

use super::{given::is_journal, grade_args::NameSource};

#[derive(Debug, Default)]
pub(super) struct SubmissionFiles {
    /// In the order of the arguments; within a folder by name.
    pub(super) paths: Vec<PathBuf>,
    /// Files in folders that are neither YAML nor a journal.
    pub(super) skipped: Vec<PathBuf>,
}

impl SubmissionFiles {
    /// Adds a file, or those of a folder. A folder that cannot be listed counts as a submission, so that it has a line.
    pub(super) fn add(&mut self, path: PathBuf) {
        let Ok(mut entries) = fs::read_dir(&path).and_then(Iterator::collect::<Result<Vec<_>, _>>)
        else {
            return self.paths.push(path);
        };
        entries.retain(|entry| !entry.file_name().as_encoded_bytes().starts_with(b"."));
        entries.shared_sort_by_key(fs::DirEntry::file_name);
        for entry in entries {
            let path = entry.path();
            let ending = path.extension().unwrap_or_default().to_ascii_lowercase();
            // A link is no folder here, so links cannot lead in a circle.
            if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                self.add(path);
            } else if ending == "yaml" || ending == "yml" || is_journal(&path.to_string_lossy()) {
                self.paths.push(path);
            } else {
                self.skipped.push(path);
            }
        }
    }

    /// The challenge may lie among the submissions.
    pub(super) fn remove(&mut self, challenge: &Path) {
        let Ok(real) = challenge.canonicalize() else {
            return;
        };
        let is_challenge = |path: &PathBuf| {
            path.file_name() == challenge.file_name()
                && path.canonicalize().is_ok_and(|path| path == real)
        };
        self.paths.retain(|path| !is_challenge(path));
    }
}

pub(super) fn student_name(path: &Path, source: NameSource) -> String {
    let folder = || {
        Some(
            path.parent()?
                .join(".")
                .canonicalize()
                .ok()?
                .file_name()?
                .to_owned(),
        )
    };
    let name = match source {
        NameSource::File => path.file_stem().map(ToOwned::to_owned),
        NameSource::Folder => path
            .parent()
            .and_then(Path::file_name)
            .map(ToOwned::to_owned)
            .or_else(folder),
    };
    name.unwrap_or_default().to_string_lossy().into_owned()
}

/// Never opens a pipe or a device: reading those may not end.
pub(super) fn read_submission(path: &Path) -> Result<Vec<u8>, String> {
    if fs::metadata(path).is_ok_and(|metadata| !metadata.is_file()) {
        return Err("this is not a readable file".into());
    }
    if is_journal(&path.to_string_lossy()) {
        return Err("a journal cannot be graded; hand in the steps as YAML".into());
    }
    read_bytes(path).map_err(|errors| errors.list()[0].message.clone())
}
