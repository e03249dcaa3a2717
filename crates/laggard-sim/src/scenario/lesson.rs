//! What a scenario says about teaching: its place in the course, and what the phones of a class may
//! do.

use serde::{Deserialize, Serialize};

/// The part of a scenario that makes it a lesson of the course.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lesson {
    /// How many minutes the lesson takes in a class.
    pub minutes: u32,
    /// What a student can predict afterwards. It continues the words "you can predict".
    pub predict: String,
    /// The rule to remember, in a line or two.
    pub rule: String,
    /// The terms that the lesson introduces.
    pub terms: Vec<String>,
    /// What the rule does not guarantee.
    pub beyond: Option<String>,
}

/// What the phones of a class may change.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum PhoneAccess {
    /// Each phone writes only a key of its own, and its reads do not affect the run. The script
    /// runs as it does without phones.
    #[default]
    OwnKey,
    /// Phones are clients of the run on the screen. They may change what the script's reads return,
    /// and so break its claims.
    Shared,
}
