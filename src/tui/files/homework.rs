//! Finds and reads the file that holds a student's answers so far.

use std::{
    fs,
    path::{Path, PathBuf},
};

use laggard_practice::{AnswerSheet, SheetError};
use laggard_preset::document::read_bytes;

use crate::tui::state::Assignment;

/// Takes the answers from the working file, if there is one. Another window may have written it.
pub(crate) fn read_answers(assignment: &mut Assignment) -> Result<(), SheetError> {
    match read_sheet(&assignment.working_file)? {
        Some(sheet) => assignment.merge(&sheet),
        None => Ok(()),
    }
}

/// Reads a file of answers. Returns `None` if there is no such file.
pub(crate) fn read_sheet(path: &Path) -> Result<Option<AnswerSheet>, SheetError> {
    if !path.exists() {
        return Ok(None);
    }
    let bytes =
        read_bytes(path).map_err(|errors| SheetError::Damaged(errors.list()[0].message.clone()))?;
    AnswerSheet::parse(&bytes).map(Some)
}

/// Returns the working files in `folder` that the web page has stored for a homework called `file`.
pub(crate) fn hidden_files(folder: &Path, file: &str) -> impl Iterator<Item = PathBuf> {
    let ending = format!(".{file}");
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries
        .map(|entry| entry.path())
        .filter(move |path| path.to_string_lossy().ends_with(&ending))
}
