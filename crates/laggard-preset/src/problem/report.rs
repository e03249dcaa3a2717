//! Collects errors while a file is checked.

use laggard_support::text::quoted;

use super::document_error::{DocumentError, DocumentErrors, MAX_PROBLEMS, SourceRange};
use crate::document::{DocumentPath, DocumentTree};

/// Collects the errors of a document, so that all of them can be reported at once.
#[derive(Debug)]
pub struct ErrorCollector<'a> {
    pub(crate) document: &'a DocumentTree,
    pub(crate) problems: Vec<DocumentError>,
}

impl<'a> ErrorCollector<'a> {
    /// Creates an empty collector for errors in `document`.
    pub const fn new(document: &'a DocumentTree) -> Self {
        Self {
            document,
            problems: Vec::new(),
        }
    }

    /// Adds an error that points at the value at `path`. Returns it, so that the caller can add
    /// help.
    pub fn add_at_value(
        &mut self,
        path: impl Into<DocumentPath>,
        message: impl Into<String>,
    ) -> &mut DocumentError {
        let path = path.into();
        let range = self.document.value_range(&path);
        self.add(path, message.into(), range)
    }

    /// Adds an error that points at the last key of `path`, or at the item if `path` ends in an
    /// index. Returns it, so that the caller can add help.
    pub fn add_at_key(
        &mut self,
        path: impl Into<DocumentPath>,
        message: impl Into<String>,
    ) -> &mut DocumentError {
        let path = path.into();
        let range = self.document.key_range(&path);
        self.add(path, message.into(), range)
    }

    /// Like [`Self::add_at_key`], but the message ends in the words "in PATH", except at the root.
    pub(crate) fn add_in(
        &mut self,
        path: impl Into<DocumentPath>,
        message: impl Into<String>,
    ) -> &mut DocumentError {
        let path = path.into();
        let message = message.into();
        let location = path.to_string();
        if location.is_empty() {
            return self.add_at_key(path, message);
        }
        let error = self.add_at_key(path, format!("{message} in {}", quoted(&location)));
        error.message_without_path = Some(message);
        error
    }

    fn add(
        &mut self,
        path: DocumentPath,
        message: String,
        range: SourceRange,
    ) -> &mut DocumentError {
        let index = self.problems.len();

        self.problems
            .push(DocumentError::new(path, message).at(range));
        &mut self.problems[index]
    }

    /// Returns true once there are enough errors that checking should stop. Locating an error scans
    /// the text, so a check that might fail for every value should call this first.
    pub const fn is_full(&self) -> bool {
        self.problems.len() >= MAX_PROBLEMS
    }

    /// Ends the check.
    ///
    /// # Errors
    /// Returns all collected errors in the order of the file, if there are any.
    pub fn finish(self) -> Result<(), DocumentErrors> {
        match DocumentErrors::new(self.document.source().clone(), self.problems) {
            Some(errors) => Err(errors),
            None => Ok(()),
        }
    }
}
