//! The messages about the goal of a lesson.

use laggard_support::text::pluralize;

use super::headline::Headline;

/// Returns the message for a goal that the user reached with `needed` actions, when `best` would
/// have been enough.
pub fn goal_reached(needed: usize, best: usize) -> Headline {
    let lead = format!("Reached with {}.", pluralize(needed as u64, "action"));
    if needed > best {
        Headline::new(lead, format!("It can be done with {best}."))
    } else {
        Headline::new(lead, "")
    }
}

/// Returns the message for a user who has no action left, if the run will reach the goal by itself.
pub fn goal_needs_time() -> Headline {
    Headline::new(
        "That works.",
        "The run will reach the goal by itself while the clock runs (Space).",
    )
}

/// Returns how many actions are left to reach a goal.
pub fn actions_left_text(left: usize) -> String {
    format!("({} left)", pluralize(left as u64, "action"))
}

/// The message for a user who has no action left, if the run will not reach the goal.
pub const GOAL_MISSED: &str =
    "No actions are left, and a minute of waiting does not reach the goal.";

#[cfg(test)]
mod tests {
    use super::{GOAL_MISSED, actions_left_text, goal_needs_time, goal_reached};

    #[test]
    fn the_messages_about_a_goal() {
        let lines = [
            goal_reached(3, 3).to_string(),
            goal_reached(4, 3).to_string(),
            actions_left_text(1),
            goal_needs_time().to_string(),
            GOAL_MISSED.to_owned(),
        ];
        insta::assert_snapshot!(lines.join("\n"), @r"
        Reached with 3 actions.
        Reached with 4 actions. It can be done with 3.
        (1 action left)
        That works. The run will reach the goal by itself while the clock runs (Space).
        No actions are left, and a minute of waiting does not reach the goal.
        ");
    }
}
