//! Plays every game: each move at each turn, until the moves are spent.
//!
//! The games form a tree, in which a child has the moves of its parent and a later one. The search
//! goes through it level by level, so the first game that meets a test has the fewest moves. It
//! keeps the moves of a parent and not its state. When its turn comes, the parent is played again,
//! and each child begins as a copy of it.

use std::collections::{BTreeSet, VecDeque};

use crate::{
    moves::GameMove,
    run::{GameRun, PlayedMove, StepOutcome},
    turn::Turn,
};

/// A search that yields each game at its end. It works in slices, and within a budget of steps, so
/// its result is the same on every machine.
#[derive(Debug)]
pub struct GameSearch {
    /// The number of games that were played to their end.
    pub games: u64,
    /// The indexes of the rules that some turn has offered.
    pub offered: BTreeSet<usize>,
    /// True if any game was cut off.
    pub has_cut_off_run: bool,
    start: GameRun,
    /// The game that is being played.
    game: Option<GameRun>,
    /// The children of the latest turn that have not begun.
    children: Option<Children>,
    /// The parent that is being played again, and what is still ahead of it.
    replay: Option<(GameRun, Parent)>,
    parents: VecDeque<Parent>,
    /// The steps that are left.
    budget: u64,
    /// The steps that count for one copy of a run.
    copy_cost: u64,
    /// The number of turns in `parents`.
    waiting_turns: u64,
    /// True if a parent was dropped, because the budget could never reach it.
    has_dropped_parent: bool,
}

#[derive(Debug)]
struct Parent {
    moves: VecDeque<PlayedMove>,
    /// The turns after the last move.
    turns: VecDeque<Turn>,
}

#[derive(Debug)]
struct Children {
    /// The parent, just before the event of the turn.
    run: GameRun,
    turn: Turn,
    offers: VecDeque<GameMove>,
}

impl GameSearch {
    /// Prepares the search of all games that begin with `start`.
    pub fn new(start: GameRun, budget: u64) -> Self {
        /// A copy of a small run costs about as much as this many steps.
        const STEPS_PER_COPY: u64 = 100;
        Self {
            games: 0,
            offered: BTreeSet::new(),
            has_cut_off_run: false,
            game: Some(start.clone()),
            children: None,
            replay: None,
            parents: VecDeque::new(),
            budget,
            copy_cost: STEPS_PER_COPY.max(start.timeline.weight()),
            waiting_turns: 0,
            has_dropped_parent: false,
            start,
        }
    }

    /// Returns the steps that are left of the budget.
    pub fn budget(&self) -> u64 {
        self.budget
    }

    /// Returns true if no further game will come.
    pub fn is_over(&self) -> bool {
        self.budget == 0 || self.has_no_work()
    }

    /// Returns true if every game has been played to its end.
    pub fn is_complete(&self) -> bool {
        self.has_no_work() && !self.has_dropped_parent && !self.has_cut_off_run
    }

    fn has_no_work(&self) -> bool {
        self.game.is_none()
            && self.children.is_none()
            && self.replay.is_none()
            && self.parents.is_empty()
    }

    /// Returns the next game at its end, and subtracts the work from `slice`. Returns `None` if the
    /// slice is spent first, or if the search [is over](Self::is_over).
    pub fn next_game(&mut self, slice: &mut u64) -> Option<GameRun> {
        while *slice > 0 && !self.is_over() {
            let Some(game) = &mut self.game else {
                let cost = self.prepare_game();
                self.charge(cost, slice);
                continue;
            };
            let is_over = matches!(game.step(), StepOutcome::Over);
            self.charge(1, slice);
            if is_over {
                let game = self.game.take()?;
                self.record(&game);
                return Some(game);
            }
        }
        None
    }

    /// Subtracts work from the budget and from `slice`, such as that of testing a game.
    pub fn charge(&mut self, steps: u64, slice: &mut u64) {
        self.budget = self.budget.saturating_sub(steps);
        *slice = slice.saturating_sub(steps);
    }

    fn record(&mut self, game: &GameRun) {
        self.games += 1;
        self.has_cut_off_run |= game.is_cut_off();
        let turns = game.turns_since_last_move();
        if game.moves_left() == 0 || turns.is_empty() {
            return;
        }
        if self.waiting_turns * self.copy_cost > self.budget {
            self.has_dropped_parent = true;
            return;
        }
        self.waiting_turns += turns.len() as u64;
        self.parents.push_back(Parent {
            moves: game.moves.iter().copied().collect(),
            turns: turns.iter().copied().collect(),
        });
    }

    /// Does one piece of the work that leads to the next game, and returns its cost.
    fn prepare_game(&mut self) -> u64 {
        if let Some(mut children) = self.children.take() {
            let Some(offer) = children.offers.pop_front() else {
                return 0;
            };
            let turn = children.turn;
            let (mut game, cost) = if children.offers.is_empty() {
                (children.run, 0)
            } else {
                (self.children.insert(children).run.clone(), self.copy_cost)
            };
            self.offered.insert(offer.rule);
            game.make(offer, turn.upcoming);
            self.game = Some(game);
            return cost;
        }
        if self.replay.is_some() {
            return self.continue_replay();
        }
        if let Some(parent) = self.parents.pop_front() {
            self.waiting_turns -= parent.turns.len() as u64;
            self.replay = Some((self.start.clone(), parent));
        }
        self.copy_cost
    }

    /// Advances the parent by one step or move, or prepares the children of its next turn.
    fn continue_replay(&mut self) -> u64 {
        let Some((mut run, mut parent)) = self.replay.take() else {
            return 0;
        };
        let mut cost = 1;
        if let Some(played) = parent.moves.front().copied() {
            if run.steps < played.steps {
                run.step();
            } else {
                run.timeline.rest_until(played.position.time);
                run.make(played.game_move, played.before);
                parent.moves.pop_front();
            }
        } else if let Some(turn) = parent.turns.front().copied() {
            if run.steps < turn.steps {
                run.step();
            } else {
                parent.turns.pop_front();
                if parent.turns.is_empty() {
                    self.children = Some(Children::at(run, turn));
                    return cost;
                }
                self.children = Some(Children::at(run.clone(), turn));
                cost = self.copy_cost;
            }
        }
        self.replay = Some((run, parent));
        cost
    }
}

impl Children {
    fn at(mut run: GameRun, turn: Turn) -> Self {
        run.timeline.rest_until(turn.time);
        Self {
            offers: run.offers(turn.upcoming).into(),
            run,
            turn,
        }
    }
}
