//! A player's progress through the levels. Each stage offers choices, and a user interface picks
//! one.
//!
//! ```text
//! Levels ─► Briefing ─► Playing ─► won ─► Debrief ─► FixMenu ─► FixResult
//!                          └─────► lost ─► "it cannot be done" ─► Debrief, if the search agrees
//! ```

use laggard_run::Timeline;
use laggard_sim::SimTime;
use laggard_solver::{GameMove, GameRun};
use laggard_support::text::pluralize;

use crate::{
    defence::{calm_prices, prices, repeat_attack, with_fix},
    levels::NamedLevel,
    position::GamePosition,
    progress::{GameProgress, LevelRecord},
    run::{LevelRun as _, start_level},
    search::{LevelSearch, SCREEN_BUDGET},
    words::attack_text,
};

/// An action that a page offers the player.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GameChoice {
    /// Shows the list of levels.
    Levels,
    /// Opens the level with this index.
    Level(usize),
    /// Starts or restarts the script.
    Begin,
    /// Lets the upcoming event happen.
    Pass,
    /// Makes a move before the upcoming event.
    Move(GameMove),
    /// Goes back by one turn.
    Undo,
    /// Shows the next hint.
    Hint,
    /// Claims that the level cannot be won, which a search then checks.
    ClaimImpossible,
    /// Continues from the winning moment to the end of the script.
    FinishStory,
    /// Shows why the attack worked.
    Debrief,
    /// Shows the settings that might stop the attack.
    FixMenu,
    /// Repeats the attack against the fix with this index.
    Fix(usize),
}

#[derive(Debug, Default)]
pub(super) enum GameStage {
    #[default]
    Levels,
    Briefing,
    /// At a turn, or at the end of the script.
    Playing,
    /// The stage after a win, or after a proof that no win exists. For a proof, the field is the
    /// number of games searched.
    Debrief(Option<u64>),
    FixMenu,
    FixResult(Box<FixTrial>),
}

/// The player's attack against one fix.
#[derive(Debug)]
pub(super) struct FixTrial {
    pub(super) fix: usize,
    pub(super) end: GamePosition,
    /// The moment at which the attack wins in spite of the fix.
    pub(super) winning_moment: Option<Timeline>,
    /// The fix's costs in a game without any move. `attack_prices` has its costs under the attack.
    pub(super) calm_prices: Vec<String>,
    pub(super) attack_prices: Vec<String>,
    /// The search for all attacks against the fix, or `None` if the player's own attack still
    /// wins.
    pub(super) search: Option<LevelSearch>,
}

/// The state of the game for one player.
#[derive(Debug, Default)]
pub struct GameSession {
    pub(super) levels: Vec<NamedLevel>,
    /// The index of the open level, or of the last one that was open.
    pub(super) current: usize,
    pub(super) stage: GameStage,
    /// The open level before its script starts.
    pub(super) start: Option<GameRun>,
    /// Each position of the present attempt, the present one last.
    pub(super) positions: Vec<GamePosition>,
    /// The moment at which the current attempt was won. It is shown until the player lets the
    /// script end.
    pub(super) winning_moment: Option<Timeline>,
    hints_shown: usize,
    /// The indexes of the fixes that have been tried against the current attack.
    pub(super) tried_fixes: Vec<usize>,
    /// A hint, or the answer to the last choice.
    pub(super) note: Option<String>,
    /// The levels solved so far.
    pub progress: GameProgress,
}

impl GameSession {
    /// Begins with the list of levels, at the first one that is not solved.
    pub fn new(levels: Vec<NamedLevel>, progress: GameProgress) -> Self {
        let current = levels
            .iter()
            .position(|level| progress.of(&level.name).is_none())
            .unwrap_or(0);
        Self {
            levels,
            current,
            progress,
            ..Self::default()
        }
    }

    /// Carries out `choice`, or ignores it if the stage does not allow it. If the script advanced,
    /// returns the time at which it resumed.
    pub fn choose(&mut self, choice: GameChoice) -> Option<SimTime> {
        let is_playing = matches!(self.stage, GameStage::Playing);
        let is_won = self.positions.last().is_some_and(GamePosition::is_won);
        self.note = None;
        match choice {
            GameChoice::Levels => self.stage = GameStage::Levels,
            GameChoice::Level(index) => {
                self.start = Some(start_level(&self.levels.get(index)?.scenario)?);
                self.current = index;
                self.stage = GameStage::Briefing;
                self.hints_shown = 0;
                self.positions.clear();
            }
            GameChoice::Begin => {
                self.positions.clear();
                self.go_to(GamePosition::next(self.start.clone()?));
                return Some(SimTime::ZERO);
            }
            GameChoice::Pass | GameChoice::Move(_) if is_playing => {
                let here = self
                    .positions
                    .last()
                    .filter(|here| !here.offers().is_empty())?;
                let from = here.run.timeline.position().time;
                let next = if let GameChoice::Move(game_move) = choice {
                    here.play(game_move)
                } else {
                    here.clone().pass()
                };
                self.go_to(next);
                return Some(from);
            }
            GameChoice::Undo if is_playing && self.positions.len() > 1 => {
                drop(self.positions.pop());
            }
            GameChoice::Undo if is_playing => self.note = Some("This is the first turn.".into()),
            GameChoice::Hint if is_playing || matches!(self.stage, GameStage::Briefing) => {
                self.note = self.next_hint();
            }
            GameChoice::ClaimImpossible if is_playing => self.judge_claim(),
            GameChoice::FinishStory if is_playing && is_won => {
                return Some(self.winning_moment.take()?.position().time);
            }
            GameChoice::Debrief if is_won => self.stage = GameStage::Debrief(None),
            GameChoice::FixMenu if is_won => self.stage = GameStage::FixMenu,
            GameChoice::Fix(index) if is_won => return self.try_fix(index),
            _ => {}
        }
        None
    }

    fn go_to(&mut self, position: GamePosition) {
        if position.is_won() {
            self.record(LevelRecord {
                moves: Some(position.run.moves.len()),
                fixed: false,
            });
        }
        self.winning_moment = position.winning_moment();
        self.positions.push(position);
        self.tried_fixes.clear();
        self.stage = GameStage::Playing;
    }

    fn record(&mut self, result: LevelRecord) {
        self.progress
            .record(&self.levels[self.current].name, result);
    }

    /// The author's hints, then the engine's solution, then the first hint again.
    fn next_hint(&mut self) -> Option<String> {
        let start = self.start.as_ref()?;
        let hints = &start.level().hints;
        let index = self.hints_shown % (start.level().hints.len() + 1);
        self.hints_shown += 1;
        if let Some(hint) = hints.get(index) {
            let then = if index + 1 == hints.len() {
                " (The next hint is the solution.)"
            } else {
                ""
            };
            return Some(format!("Hint: {hint}{then}"));
        }
        let search = LevelSearch::of(start, SCREEN_BUDGET);
        Some(match search.wins.first() {
            Some(moves) => format!("Solution: {}", attack_text(&repeat_attack(start, moves).run)),
            None if search.is_proof() => "Solution: play to the end, then say that it cannot be done.".into(),
            None => {
                "This level is too large for a quick search. `laggard play --solve` searches longer.".into()
            }
        })
    }

    fn judge_claim(&mut self) {
        let Some(start) = &self.start else { return };
        let search = LevelSearch::of(start, SCREEN_BUDGET);
        if search.is_proof() {
            self.stage = GameStage::Debrief(Some(search.tried.games));
            return self.record(LevelRecord::default());
        }
        self.note = Some(match search.wins.first() {
            Some(moves) => {
                let moves = pluralize(moves.len() as u64, "move");
                format!("It can be done. The search found a way with {moves}.")
            }
            None => "This level is too large for a quick search. `laggard check` searches longer."
                .into(),
        });
    }

    /// Repeats the attack against a fix. Returns the time at which the script resumed, or `None` if
    /// the fix cannot be tried.
    fn try_fix(&mut self, index: usize) -> Option<SimTime> {
        let start = self.start.as_ref()?;
        let won = self.positions.last()?;
        let fixed = match with_fix(start, start.level().fixes.get(index)?) {
            Ok(fixed) => fixed,
            Err(why) => {
                self.note = Some(format!("This setting cannot be used: {why}."));
                return None;
            }
        };
        let end = repeat_attack(&fixed, &won.run.moves);
        if end.run.is_cut_off() {
            self.note = Some("With this setting the story is too long to play to the end.".into());
            return None;
        }
        let trial = FixTrial {
            fix: index,
            winning_moment: end.winning_moment(),
            calm_prices: calm_prices(start, &fixed),
            attack_prices: prices(&won.run, &end.run),
            search: (!end.is_won()).then(|| LevelSearch::of(&fixed, SCREEN_BUDGET)),
            end,
        };
        self.record(LevelRecord {
            moves: Some(won.run.moves.len()),
            fixed: !trial.end.is_won(),
        });
        self.tried_fixes.push(index);
        self.stage = GameStage::FixResult(Box::new(trial));
        Some(SimTime::ZERO)
    }
}
