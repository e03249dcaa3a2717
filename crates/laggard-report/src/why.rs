//! The answer of `laggard why`, as text and as JSON.

mod answer;
mod json;
mod question;
mod risks;
mod text;

use laggard_preset::problem::quoted;
use laggard_run::Timeline;
use laggard_sim::SimTime;
use thiserror::Error;

use self::question::QuestionError;
pub use self::{answer::WhyAnswer, json::WhyJson};

/// The reason why a question cannot be answered.
#[derive(Debug, Error)]
pub enum WhyError {
    #[error(
        "--at {at}: the run ends at {end}, and nothing happens after that\nhelp: choose an \
         earlier time, or leave out --at"
    )]
    AfterEnd { at: SimTime, end: SimTime },
    #[error("cannot explain {}: {source}", quoted(.what))]
    InvalidQuestion { what: String, source: QuestionError },
}

/// Which fixes an answer lists.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FixScope {
    /// The fixes for the cause.
    Named,
    /// Every change that the system has.
    All,
}

/// Returns what `laggard why PRESET WHAT` prints at the playhead of `timeline`, without
/// [what could go wrong](WhyAnswer::search_risks). For a read or a lost write, it also rewinds
/// `timeline` to that moment.
///
/// # Errors
///
/// Fails if `what` names nothing that can be explained.
pub fn why_text(timeline: &mut Timeline, what: &str) -> Result<String, WhyError> {
    WhyAnswer::of(timeline, what, FixScope::Named).map(|answer| answer.text(timeline))
}
