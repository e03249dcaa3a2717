//! Finds and reads the submissions that the arguments of `laggard grade` name.

use std::{
    fs,
    path::{Path, PathBuf},
};

use laggard_preset::{document::read_bytes, problem::DocumentErrors};
use laggard_program::is_python_file;
use laggard_support::files::{
    YAML_EXTENSIONS, has_extension, is_same_file, list_folder, protect_input,
};

use super::feedback::is_sheet;

/// The reason why a submission cannot be read.
#[derive(Debug, thiserror::Error)]
pub(super) enum SubmissionError {
    #[error("this is not a readable file")]
    NotAFile,
    #[error("this is an archive; unpack it into a folder of the same name, and grade again")]
    Archive,
    #[error("{}", .0.list()[0].message)]
    Unreadable(DocumentErrors),
}

/// What the students hand in. It is displayed as the format of their files.
#[derive(Debug, Clone, Copy, strum::Display)]
pub(super) enum SubmissionKind {
    #[strum(serialize = "YAML")]
    Homework,
    #[strum(serialize = "Python")]
    Program,
}

impl SubmissionKind {
    /// Returns true if `path` has the ending of such a submission.
    pub(super) fn matches(self, path: &Path) -> bool {
        match self {
            Self::Homework => has_extension(path, YAML_EXTENSIONS),
            Self::Program => is_python_file(path),
        }
    }
}

#[derive(Debug)]
pub(super) struct SubmissionFiles {
    kind: SubmissionKind,
    /// The submissions, in the order of the arguments. The files of a folder are sorted by name.
    pub(super) paths: Vec<PathBuf>,
    /// Files in folders whose names have another ending than a submission.
    pub(super) others: Vec<PathBuf>,
}

impl SubmissionFiles {
    pub(super) fn new(kind: SubmissionKind) -> Self {
        Self {
            kind,
            paths: Vec::new(),
            others: Vec::new(),
        }
    }

    /// Adds a file, or the files of a folder. A folder that cannot be listed counts as a
    /// submission, so that the report has a row for it.
    pub(super) fn add(&mut self, path: PathBuf) {
        let Ok(entries) = list_folder(&path) else {
            return self.paths.push(path);
        };

        for entry in entries {
            let path = entry.path();
            // Symbolic links are not followed as folders, so they cannot cause a loop.
            if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                self.add(path);
            } else if self.kind.matches(&path) {
                self.paths.push(path);
            } else {
                self.others.push(path);
            }
        }
    }

    /// Leaves out the teacher's own `file`, which may be in the same folder as the submissions.
    pub(super) fn remove(&mut self, file: &Path) {
        let Ok(file) = file.canonicalize() else {
            return;
        };
        for paths in [&mut self.paths, &mut self.others] {
            paths.retain(|path| !path.canonicalize().is_ok_and(|path| path == file));
        }
    }

    /// Leaves out the feedback sheets that an earlier run has written into `folder`.
    pub(super) fn remove_sheets(&mut self, folder: &Path) {
        self.others.retain(|path| {
            let sheet = folder.join(path.file_name().unwrap_or_default());
            !(is_same_file(path, &sheet) && fs::File::open(path).is_ok_and(is_sheet))
        });
    }

    /// Returns all files, with those of the expected kind first.
    pub(super) fn into_paths(self) -> Vec<PathBuf> {
        [self.paths, self.others].concat()
    }
}

pub(super) fn is_archive(path: &Path) -> bool {
    const EXTENSIONS: [&str; 9] = ["zip", "7z", "rar", "tar", "tgz", "gz", "bz2", "xz", "zst"];
    has_extension(path, &EXTENSIONS) && !path.is_dir()
}

/// Reads a submission. Pipes and devices are refused, because reading them might never end.
pub(super) fn read_submission(path: &Path) -> Result<Vec<u8>, SubmissionError> {
    if fs::metadata(path).is_ok_and(|metadata| !metadata.is_file()) {
        return Err(SubmissionError::NotAFile);
    }
    if is_archive(path) {
        protect_input(path);
        return Err(SubmissionError::Archive);
    }
    read_bytes(path).map_err(SubmissionError::Unreadable)
}
