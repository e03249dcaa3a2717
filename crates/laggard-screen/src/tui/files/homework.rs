//! Finds and reads the file that holds a student's answers so far.

use std::{
    fs,
    path::{Path, PathBuf},
};

use laggard_practice::{AnswerSheet, SheetError};
use laggard_preset::document::read_bytes;

use crate::tui::state::Assignment;

/// The last line of a hidden file whose answers the web page has downloaded. As a comment, it does
/// not keep any version from reading the file.
const DOWNLOADED: &str = "# downloaded\n";

/// Takes the answers from the working file, if there is one, and learns whether the student holds
/// them. Another window may have written it.
pub fn read_answers(assignment: &mut Assignment) -> Result<(), SheetError> {
    let Some(bytes) = read_file(&assignment.working_file)? else {
        return Ok(());
    };
    assignment.merge(&AnswerSheet::parse(&bytes)?)?;
    let is_delivered = !assignment.is_in_page() || bytes.ends_with(DOWNLOADED.as_bytes());
    match &assignment.saved {
        Some(saved) if is_delivered => assignment.delivered.clone_from(saved),
        _ => assignment.delivered.fill(None),
    }
    Ok(())
}

/// Returns what the working file should hold.
pub(super) fn working_text(assignment: &Assignment) -> String {
    let mut text = assignment.homework.to_yaml();
    if assignment.is_in_page() && !assignment.has_undelivered() {
        text += DOWNLOADED;
    }
    text
}

/// Reads a file of answers. Returns `None` if there is no such file.
pub fn read_sheet(path: &Path) -> Result<Option<AnswerSheet>, SheetError> {
    let bytes = read_file(path)?;
    bytes.map(|bytes| AnswerSheet::parse(&bytes)).transpose()
}

fn read_file(path: &Path) -> Result<Option<Vec<u8>>, SheetError> {
    if !path.exists() {
        return Ok(None);
    }
    read_bytes(path)
        .map(Some)
        .map_err(|errors| SheetError::Damaged(errors.list()[0].message.clone()))
}

/// Returns the working files in `folder` that the web page has stored for a homework called `file`.
pub fn hidden_files(folder: &Path, file: &str) -> impl Iterator<Item = PathBuf> {
    let ending = format!(".{file}");
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries
        .map(|entry| entry.path())
        .filter(move |path| path.to_string_lossy().ends_with(&ending))
}
