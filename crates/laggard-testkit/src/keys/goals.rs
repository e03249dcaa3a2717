//! The solutions of the lessons' goals.

/// The name of each lesson, in the order of the course, and the keys that reach its goal.
///
/// An attempt starts with the clock paused. A `|` lets at least one second pass, and much more on a
/// busy machine. So a key that must come before some event is pressed while the clock is paused.
pub const GOAL_KEYS: &[(&str, &str)] = &[
    ("lesson-replicas", "w2r"),
    ("lesson-lag", "4p1w ||||||P|||"),
    ("lesson-copies", "pw ||"),
    ("lesson-quorum", "w2w ||"),
    ("lesson-timeouts", "3pw ||P||"),
    ("lesson-sessions", "w2r"),
    ("lesson-read-replicas", "1w2r"),
    ("lesson-monotonic", "w.2r3r"),
    ("lesson-conflicts", "w2w |"),
    ("lesson-cap", ":read-level⏎:read-level⏎3p1w |3r"),
    ("lesson-histories", "w2r"),
    ("lesson-levels", ":write-level⏎pw ||"),
    ("lesson-redis", "pw ||||||||P||||||||||||||||||||||||"),
    ("lesson-cassandra", "w3r |"),
    ("lesson-dynamo", "1c2c5w || 1C2C1r |"),
    ("lesson-clocks", "w2w |||"),
    ("lesson-merging", "w2w ||"),
    ("lesson-retries", "pw |||"),
    ("lesson-gossip", "w2w ||||||||"),
    ("lesson-caches", "w2r |||| ||||"),
    ("lesson-ring", "aa:add-replica⏎6z3w |||"),
];
