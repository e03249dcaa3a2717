//! Judges the attempts at the goal of a lesson.

pub(crate) mod goal_attempt;
