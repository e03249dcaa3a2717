//! The levels that a player has solved.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The best result of each solved level, by its name.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GameProgress(BTreeMap<String, LevelRecord>);

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct LevelRecord {
    /// The fewest moves of a win; `None` if the player has shown that the level cannot be won.
    pub(super) moves: Option<usize>,
    /// True if a fix has stopped the player's attack.
    #[serde(rename = "cured")]
    pub(super) fixed: bool,
}

impl GameProgress {
    pub(super) fn of(&self, level: &str) -> Option<LevelRecord> {
        self.0.get(level).copied()
    }

    /// Keeps the better of the new result and an earlier one.
    pub(super) fn record(&mut self, level: &str, new: LevelRecord) {
        let best = self.0.entry(level.to_owned()).or_insert(new);
        best.moves = best.moves.into_iter().chain(new.moves).min();
        best.fixed |= new.fixed;
    }

    /// Adds the results of `other`, keeping the better result of each level.
    pub fn merge(&mut self, other: &Self) {
        for (level, record) in &other.0 {
            self.record(level, *record);
        }
    }
}
