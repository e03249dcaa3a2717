//! What the screen and the phones of a class both show.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

/// The first character of every participant's name. Presets cannot use it, so the screen can find
/// all names that it has to hide.
pub const NAME_PREFIX: char = '@';

/// The state of a question's vote and of its right answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AnswerState {
    /// Participants can vote.
    Open,
    /// The vote is over, and the run has not answered yet.
    Pending,
    /// The run's answer, in the words of the choices.
    Known(Arc<str>),
    /// The lesson reveals the answer by some means other than a read.
    Unspecified,
}

/// An operation on an axis that shows only the order of events.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct OperationBar {
    /// The client, the operation and its value, without a verdict.
    pub text: String,
    /// The number of requests and answers before this request.
    pub start: usize,
    /// The number of requests and answers before its answer, or `None` if it has not succeeded.
    pub end: Option<usize>,
}
