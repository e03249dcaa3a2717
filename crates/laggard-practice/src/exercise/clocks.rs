//! Exercises on logical clocks: a diagram of messages such as `P: a b / Q: c d / a -> d`, or bare
//! vectors such as `u = (2,1) / v = (1,3)`. `docs/clocks.md` describes the notation.
//!
//! ```text
//! syntax    the rows of a text
//! reader    resolves their names
//! diagram   the clocks of the events (Lamport 1978; Fidge 1988; Mattern 1989), and cuts
//! vectors   compares bare vectors
//! ```

mod diagram;
mod error;
mod reader;
mod syntax;
mod vectors;

pub use diagram::{Cut, Event, EventDiagram, Message};
use laggard_preset::problem::{DocumentError, DocumentErrors, SourceFile};
pub use vectors::Vectors;

use self::error::Mistake;
use super::{MAX_EXERCISE_BYTES, reader::Exercise, stray};

/// An exercise on logical clocks that was typed by hand.
#[derive(Debug)]
pub enum ClockExercise {
    /// Processes, their events, and messages between these.
    Diagram(EventDiagram),
    /// Vectors without a diagram.
    Vectors(Vectors),
}

impl ClockExercise {
    /// Returns true if `text` has a message, a cut or a vector, even if it has mistakes too.
    pub fn is_meant(text: &str) -> bool {
        syntax::has_sign_of_clocks(text)
    }

    pub(super) fn is_in_notation(text: &str) -> bool {
        Self::is_meant(text) && reader::read(text).is_ok()
    }

    /// Reads `text`, which errors call `name`.
    ///
    /// # Errors
    ///
    /// Fails at the first text that is not understood, at an unknown or repeated event, if the
    /// messages form a cycle, or if the exercise is too large.
    pub fn read(name: &str, text: &str) -> Result<Self, DocumentErrors> {
        let document_error =
            |mistake: &Mistake| DocumentError::general(mistake.to_string()).help(mistake.help());
        if text.len() > MAX_EXERCISE_BYTES {
            let mistake = Mistake::TooLarge(MAX_EXERCISE_BYTES / 1024, "KiB");
            return Err(DocumentErrors::unreadable(name, document_error(&mistake)));
        }
        reader::read(text).map_err(|(mistake, range)| {
            let source = SourceFile {
                name: name.to_owned(),
                text: text.to_owned(),
            };
            // One word can make a history look like an exercise on clocks.
            let is_readable =
                |text: &str| Self::is_in_notation(text) || Exercise::is_in_notation(text);
            let error = stray::find(&source, &range, is_readable).unwrap_or_else(|| {
                document_error(&mistake).at(source.range(range.start, range.end))
            });
            DocumentErrors::one(source, error)
        })
    }
}

#[cfg(test)]
mod tests;
