//! One thing of a preset that might have been different, to play a run again with. Each protocol names those of its own
//! settings that are worth a try, in its section.

mod changed_commands;

pub use changed_commands::step_key;

/// One thing that might have been different.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PresetChange {
    /// Each as `PATH=VALUE`, for `laggard run PRESET --set`.
    pub set: Vec<String>,
    pub description: String,
}

impl PresetChange {
    pub fn new(set: impl Into<String>, words: impl Into<String>) -> Self {
        Self {
            set: vec![set.into()],
            description: words.into(),
        }
    }

    /// Whether `other` asks for more of the same, and need not be tried where this one helps.
    pub fn covers(&self, other: &Self) -> bool {
        let (Some(own), Some(other)) = (self.set.first(), other.set.first()) else {
            return false;
        };
        match own.split_once('=') {
            Some(("levels", "quorum")) => other == "levels=all",
            Some((path, "majority")) => other.starts_with(path),
            _ => false,
        }
    }
}
