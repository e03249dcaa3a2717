//! The complete search of a level: every move at every turn, until the moves are spent.

use laggard_solver::{GameRun, GameSearch, PlayedMove};

use crate::run::LevelRun as _;

/// The step budget for all games of a search that the player waits for. It takes about a second.
pub(super) const SCREEN_BUDGET: u64 = 3_000_000;
/// The step budget for `laggard check`. It may take a minute.
pub(super) const CHECK_BUDGET: u64 = 100_000_000;

#[derive(Debug)]
pub(super) struct LevelSearch {
    /// The search, which has ended.
    pub(super) tried: Box<GameSearch>,
    /// The moves of each game that was won, the shortest first.
    pub(super) wins: Vec<Vec<PlayedMove>>,
}

impl LevelSearch {
    pub(super) fn of(start: &GameRun, budget: u64) -> Self {
        let mut tried = Box::new(GameSearch::new(start.clone(), budget));
        let mut wins = Vec::new();
        let mut slice = u64::MAX;
        while let Some(game) = tried.next_game(&mut slice) {
            if game.meets_goal() {
                wins.push(game.moves);
            }
        }
        Self { tried, wins }
    }

    /// True if no game can be won.
    pub(super) fn is_proof(&self) -> bool {
        self.tried.is_complete() && self.wins.is_empty()
    }
}
