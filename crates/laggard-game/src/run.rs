//! Connects a level to the games of `laggard-solver`.

use std::sync::Arc;

use laggard_run::CommandSource;
use laggard_sim::scenario::{GameLevel, Scenario};
use laggard_solver::{GameRules, GameRun};

/// The cause of a move's commands in the log.
pub(super) const PLAYER: &str = "you";

/// Returns the start of the level, or `None` if the preset is not a level.
pub fn start_level(scenario: &Arc<Scenario>) -> Option<GameRun> {
    let level = scenario.level.as_ref()?;
    let rules = GameRules {
        max_moves: level.max_moves,
        moves: level.rules.clone(),
        turns: level.turns.clone(),
    };
    let player = CommandSource::Key(PLAYER.into());
    Some(GameRun::of_script(scenario, rules, player))
}

/// A game that [`start_level`] has begun.
pub(super) trait LevelRun {
    /// Returns the rules and the goal.
    fn level(&self) -> &GameLevel;

    /// Returns true if the goal holds, and the game was not cut off.
    fn meets_goal(&self) -> bool;
}

impl LevelRun for GameRun {
    fn level(&self) -> &GameLevel {
        let level = &self.timeline.simulation().scenario().level;
        level.as_ref().expect("the game began as a level")
    }

    fn meets_goal(&self) -> bool {
        !self.is_cut_off() && self.timeline.meets(&self.level().reached)
    }
}
