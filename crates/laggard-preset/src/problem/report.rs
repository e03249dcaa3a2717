//! Collects problems while a file is checked.

use super::document_error::{DocumentError, DocumentErrors, MAX_PROBLEMS, SourceRange};
use crate::document::{DocumentPath, DocumentTree};

type LocateFn = fn(&DocumentTree, &DocumentPath) -> SourceRange;

/// Collects the problems of a file, so that one reading reports all of them.
#[derive(Debug)]
pub struct ErrorCollector<'a> {
    pub(crate) document: &'a DocumentTree,
    pub(crate) problems: Vec<DocumentError>,
}

impl<'a> ErrorCollector<'a> {
    pub const fn new(locations: &'a DocumentTree) -> Self {
        Self {
            document: locations,
            problems: Vec::new(),
        }
    }

    /// Adds a problem with the value at `path` and returns it, for its help.
    pub fn add_at_value(
        &mut self,
        path: impl Into<DocumentPath>,
        message: impl Into<String>,
    ) -> &mut DocumentError {
        self.add(path.into(), message.into(), DocumentTree::value_range)
    }

    /// A problem with the key that ends `path`, or with the item, if it ends in a position.
    pub fn add_at_key(
        &mut self,
        path: impl Into<DocumentPath>,
        message: impl Into<String>,
    ) -> &mut DocumentError {
        self.add(path.into(), message.into(), DocumentTree::key_range)
    }

    fn add(&mut self, path: DocumentPath, message: String, locate: LocateFn) -> &mut DocumentError {
        let index = self.problems.len();
        let range = locate(self.document, &path);
        self.problems
            .push(DocumentError::new(path, message).at(range));
        &mut self.problems[index]
    }

    /// True after [`MAX_PROBLEMS`]. A check that may find a problem in every value asks this first: each place costs a
    /// walk through the text.
    pub const fn is_full(&self) -> bool {
        self.problems.len() >= MAX_PROBLEMS
    }

    /// Fails with all problems in the order of the file, if there are any.
    pub fn finish(self) -> Result<(), DocumentErrors> {
        DocumentErrors::new(self.document.source().clone(), self.problems).map_or(Ok(()), Err)
    }
}
