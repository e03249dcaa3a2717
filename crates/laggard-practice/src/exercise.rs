//! Histories in the notations of textbooks, such as `P1: W(x)a / P2: R(x)a`.
//!
//! [`Exercise::read`] must never skip text that it does not understand, because the verdict would
//! then be about another history. `docs/exercises.md` lists the notations.
//!
//! ```text
//! rows, table, events   the layouts of a text, which all have the same `operation`s
//! subject               recognises texts that are not histories of reads and writes
//! obstacle              finds the text that an error should point at
//! stray                 finds the one word without which a refused text could be read
//! meaning               decides what subscripts and lone arguments mean, and leaves a `note`
//! reader                turns the result into a history
//! doubt                 asks the author if a likely `slip` would change a verdict
//! clocks                exercises on logical clocks, which have a notation of their own
//! solution, answers     the verdicts, or the results that the reads with `?` may have
//! ```

mod answers;
pub mod clocks;
mod cursor;
mod doubt;
mod error;
mod events;
mod explanation;
mod meaning;
mod note;
mod obstacle;
mod operation;
mod reader;
mod rows;
mod slip;
mod solution;
mod stray;
mod subject;
mod table;

use laggard_preset::problem::{DocumentError, DocumentErrors, SourceFile};

pub use answers::Answers;
use error::Mistake;
pub use explanation::{Explanation, model_in_prose};
pub use note::Note;
pub use reader::{Exercise, MAX_EXERCISE_BYTES};
pub use solution::Solution;

impl Exercise {
    /// Reads `text`, which errors call `name`.
    ///
    /// # Errors
    ///
    /// Fails at the first text that is not understood, if the times are incomplete or impossible, if
    /// the history is empty or too large, or if a likely slip would change a verdict.
    pub fn read(name: &str, text: &str) -> Result<Self, DocumentErrors> {
        if text.len() > MAX_EXERCISE_BYTES {
            let mistake = Mistake::TooLarge(MAX_EXERCISE_BYTES / 1024, "KiB");
            let error = DocumentError::general(mistake.to_string()).help(mistake.help());
            return Err(DocumentErrors::unreadable(name, error));
        }
        let source = SourceFile {
            name: name.to_owned(),
            text: text.to_owned(),
        };
        let error = match Self::parse(text) {
            Ok(exercise) => match doubt::check(text) {
                Ok(()) => return Ok(exercise),
                Err(question) => question.in_source(&source),
            },
            Err(error) => {
                // One word can hide the only sign of an exercise on clocks.
                let is_readable = |text: &str| {
                    Self::is_in_notation(text) || clocks::ClockExercise::is_in_notation(text)
                };
                stray::find(&source, &error.range, is_readable)
                    .unwrap_or_else(|| error.in_source(&source))
            }
        };
        Err(DocumentErrors::one(source, error))
    }
}

#[cfg(test)]
mod tests;
