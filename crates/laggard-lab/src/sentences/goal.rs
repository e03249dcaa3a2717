//! The messages about the goal of a lesson.

use laggard_support::text::pluralize;

/// Returns the message for a goal that the user reached with `needed` actions, when `best` would
/// have been enough.
pub fn goal_reached_text(needed: usize, best: usize) -> String {
    let reached = format!("Reached with {}.", pluralize(needed as u64, "action"));
    if needed > best {
        format!("{reached} It can be done with {best}.")
    } else {
        reached
    }
}

/// Returns how many actions are left to reach a goal.
pub fn actions_left_text(left: usize) -> String {
    format!("({} left)", pluralize(left as u64, "action"))
}

/// The message for a user who has no action left, if the run will reach the goal by itself.
pub const GOAL_NEEDS_TIME: &str =
    "That works. The run will reach the goal by itself, while its clock runs (Space).";

/// The message for a user who has no action left, if the run will not reach the goal.
pub const GOAL_MISSED: &str = "No action is left, and a minute of waiting does not reach the goal.";
