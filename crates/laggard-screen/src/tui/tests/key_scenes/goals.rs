//! The solutions of the lessons' goals.

/// The name of each lesson, in the order of the course, and the keys that reach its goal.
///
/// An attempt starts with the clock paused. A `|` lets at least one second pass, and much more on a
/// busy machine. So a key that must come before some event is pressed while the clock is paused.
pub(crate) const GOAL_KEYS: &[(&str, &str)] = &[
    ("lesson-copies", "pw ||"),
    ("lesson-conflicts", "wi2w |"),
    ("lesson-gossip", "wi2w ||||||||"),
    ("lesson-ring", "aa:add-replica⏎6z3w |||"),
];
