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
}
