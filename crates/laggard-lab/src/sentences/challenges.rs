//! Why a challenge forbids a command, and what the user may do in it.

use laggard_support::text::pluralize;
use thiserror::Error;

/// The reason why a challenge forbids a command. The screen and `laggard grade` both print it.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum ForbiddenCommand {
    /// The challenge does not allow this kind of action.
    #[error("the challenge does not allow `{name}`, only {}", allowed.join(", "))]
    Action {
        /// The name of the action.
        name: &'static str,
        /// The actions that it allows.
        allowed: Vec<String>,
    },
    /// The challenge allows the action, but not one of its options.
    #[error("the challenge does not allow `{field}` in `{action}`")]
    Field {
        /// The name of the action.
        action: &'static str,
        /// The name of the option.
        field: &'static str,
    },
    /// One key stands for several actions, and the user has too few left.
    #[error("that takes {needed} actions, and you have {} left", pluralize(*left as u64, "action"))]
    TooMany {
        /// The number of actions that the key stands for.
        needed: usize,
        /// The number of actions that the user has left.
        left: usize,
    },
}

/// Returns the goal of a challenge, followed by the actions that it allows.
pub fn challenge_text(goal: &str, allowed: &[String]) -> String {
    format!("{goal} Allowed: {}.", allowed.join(", "))
}

/// What to do once the goal of a challenge is reached.
pub const SAVE_ANSWER: &str = "The command :save keeps your answer.";
