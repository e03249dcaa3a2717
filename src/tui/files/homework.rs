//! Finds and reads the file that holds a student's answers so far.

use std::path::PathBuf;

use laggard_practice::{AnswerSheet, SheetError};
use laggard_preset::document::read_bytes;

use crate::tui::state::Assignment;

/// Takes the answers from the working file, if there is one. Another window may have written it.
pub(crate) fn read_answers(assignment: &mut Assignment) -> Result<(), SheetError> {
    let path = working_file(assignment);
    if !path.exists() {
        return Ok(());
    }
    let bytes = read_bytes(&path)
        .map_err(|errors| SheetError::Damaged(errors.list()[0].message.clone()))?;
    assignment.merge(&AnswerSheet::parse(&bytes)?)
}

/// Returns the file that is written after every answer. The web page would download the file to
/// hand in each time, so it has a hidden file, which the browser stores.
pub(super) fn working_file(assignment: &Assignment) -> PathBuf {
    if cfg!(feature = "native") {
        PathBuf::from(&assignment.file)
    } else {
        format!(".{}.{}", assignment.homework.fingerprint(), assignment.file).into()
    }
}
