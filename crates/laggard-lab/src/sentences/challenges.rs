//! Why a challenge forbids a command, and what the user may do in it.

use laggard_run::check::pluralize;
use thiserror::Error;

/// The screen and `laggard grade` give the same reasons.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum ForbiddenCommand {
    #[error("the challenge does not allow `{name}`, only {}", allowed.join(", "))]
    Action {
        name: &'static str,
        allowed: Vec<String>,
    },
    #[error("the challenge does not allow `{field}` in `{action}`")]
    Field {
        action: &'static str,
        field: &'static str,
    },
    /// One key may give several commands.
    #[error("that takes {needed} actions, and you have {} left", pluralize(*left as u64, "action"))]
    TooMany { needed: usize, left: usize },
}

/// The goal of a challenge with the actions that it lists.
pub fn challenge_text(goal: &str, allowed: &[String]) -> String {
    format!("{goal} Allowed: {}.", allowed.join(", "))
}

/// What to do once the goal of a challenge is reached.
pub const SAVE_ANSWER: &str = "The command :save keeps your answer.";
