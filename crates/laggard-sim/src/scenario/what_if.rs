//! Changes to a preset, with which a run can be played again for comparison.

mod overriding;

/// A change to a preset, made of one or more assignments.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PresetChange {
    /// The assignments, each as `PATH=VALUE`, as `laggard run PRESET --set` takes them.
    pub set: Vec<String>,
    /// The change in words.
    pub description: String,
}

impl PresetChange {
    /// Returns a change with one assignment.
    pub fn new(set: impl Into<String>, words: impl Into<String>) -> Self {
        Self {
            set: vec![set.into()],
            description: words.into(),
        }
    }

    /// Returns true if `other` is a stronger form of this change, and so need not be tried if this
    /// one helps.
    pub fn covers(&self, other: &Self) -> bool {
        let (Some(own), Some(other)) = (self.set.first(), other.set.first()) else {
            return false;
        };
        match own.split_once('=') {
            Some(("levels", "local_quorum")) => {
                other == "levels=all" || other.contains("each_quorum")
            }
            Some(("levels", "quorum")) => other == "levels=all",
            Some((path, "majority")) => other.starts_with(path),
            _ => false,
        }
    }
}
