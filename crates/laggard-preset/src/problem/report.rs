//! Collects errors while a file is checked.

use laggard_support::text::quoted;

use super::document_error::{DocumentError, DocumentErrors, MAX_PROBLEMS, Repeats, SourceRange};
use crate::document::{DocumentPath, DocumentTree, PathSegment};

/// Collects the errors of a document, so that all of them can be reported at once.
#[derive(Debug)]
pub struct ErrorCollector<'a> {
    pub(crate) document: &'a DocumentTree,
    /// The first occurrence of each mistake.
    problems: Vec<DocumentError>,
    /// The number of errors that have been added, with their repetitions.
    count: usize,
    /// Takes the help of an error that is not reported by itself.
    discarded: DocumentError,
}

impl<'a> ErrorCollector<'a> {
    /// Creates an empty collector for errors in `document`.
    pub fn new(document: &'a DocumentTree) -> Self {
        Self {
            document,
            problems: Vec::new(),
            count: 0,
            discarded: DocumentError::general(""),
        }
    }

    /// Adds an error that points at the value at `path`. Returns it, so that the caller can add
    /// help.
    pub fn add_at_value(
        &mut self,
        path: impl Into<DocumentPath>,
        message: impl Into<String>,
    ) -> &mut DocumentError {
        self.add(
            DocumentError::new(path.into(), message),
            DocumentTree::value_range,
        )
    }

    /// Adds an error that points at the last key of `path`, or at the item if `path` ends in an
    /// index. Returns it, so that the caller can add help.
    pub fn add_at_key(
        &mut self,
        path: impl Into<DocumentPath>,
        message: impl Into<String>,
    ) -> &mut DocumentError {
        let mut error = DocumentError::new(path.into(), message);
        error.is_at_key = true;
        self.add(error, DocumentTree::key_range)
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
        let mut error = DocumentError::new(path, format!("{message} in {}", quoted(&location)));
        error.message_without_path = Some(message);
        self.add(error, DocumentTree::key_range)
    }

    /// Adds `error` at the place that `locate` finds. A repeated mistake is only counted.
    fn add(
        &mut self,
        error: DocumentError,
        locate: fn(&DocumentTree, &DocumentPath) -> SourceRange,
    ) -> &mut DocumentError {
        self.count += 1;
        if let Some(index) = self.first_like(&error.path, error.reason()) {
            let next_line = || locate(self.document, &error.path).line;
            let first = &mut self.problems[index];
            let repeats = first.repeats.get_or_insert_with(|| {
                Box::new(Repeats {
                    paths: Vec::new(),
                    next_line: next_line(),
                })
            });
            repeats.paths.push(error.path);
        } else if !self.is_full() {
            let range = locate(self.document, &error.path);
            return self.problems.push_mut(error.at(range));
        }
        &mut self.discarded
    }

    /// Returns true if this mistake has been reported for another item of the same list, so that it
    /// needs no help of its own.
    pub(crate) fn is_repeated(&self, path: &DocumentPath, message: &str) -> bool {
        self.first_like(path, message).is_some()
    }

    fn first_like(&self, path: &DocumentPath, reason: &str) -> Option<usize> {
        let is_alike = |pair| match pair {
            (&PathSegment::Index(_), &PathSegment::Index(_)) => true,
            (one, other) => one == other,
        };
        self.problems.iter().position(|first| {
            let (known, new) = (first.path.segments(), path.segments());
            first.reason() == reason
                && known != new
                && known.len() == new.len()
                && known.iter().zip(new).all(is_alike)
        })
    }

    /// Returns the number of errors so far, with their repetitions.
    pub(crate) const fn count(&self) -> usize {
        self.count
    }

    /// Returns the latest error that is not a repetition.
    pub(crate) fn latest(&self) -> Option<&DocumentError> {
        self.problems.last()
    }

    /// Returns true once there are enough errors that checking should stop.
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

#[cfg(test)]
mod tests {
    #[test]
    fn a_repeated_mistake_is_reported_once_and_hides_no_other() {
        for (step, title) in [
            (
                "write: {client: you, key: x, value: v}",
                "unknown setting `client`",
            ),
            ("crash: olso", "`olso`"),
        ] {
            let steps = format!("  - {step}\n").repeat(500);
            let other = step.replace("client", "klient").replace("olso", "lmia");
            let text =
                format!("cluster: {{replicas: [oslo, lima]}}\nscript:\n{steps}  - {other}\n");
            let errors = crate::parse("", text.as_bytes()).expect_err("mistakes");
            assert_eq!(errors.list().len(), 2, "{errors}");
            let first = errors.list()[0].title();
            assert!(first.contains(title), "{first}");
            assert!(
                first.ends_with("(and 499 more times, from line 4 on)"),
                "{first}"
            );
        }
    }
}
