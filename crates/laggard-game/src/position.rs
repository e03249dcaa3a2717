//! A position of the game: a run at a turn, or at its end.

use laggard_run::Timeline;
use laggard_sim::SimTime;
use laggard_solver::{GameMove, GameRun, StepOutcome, UpcomingEvent};

use crate::run::LevelRun as _;

/// A run that is waiting at a turn or has ended.
#[derive(Debug, Clone)]
pub struct GamePosition {
    /// The run, just before the upcoming event or at its end.
    pub run: GameRun,
    /// `None` once the script has ended.
    pub(super) turn: Option<OpenTurn>,
}

#[derive(Debug, Clone)]
pub(super) struct OpenTurn {
    pub(super) upcoming: UpcomingEvent,
    /// The moves that are possible at this turn. The list is never empty.
    pub(super) offers: Vec<GameMove>,
    /// The run just after the event.
    pub(super) after: Box<GameRun>,
}

impl GamePosition {
    /// Advances `run` to the next turn at which a move is possible, or to its end.
    pub fn next(mut run: GameRun) -> Self {
        while run.moves_left() > 0 {
            // Whether an event is a turn is known only after it has happened. So a copy runs ahead,
            // and the run follows until just before the event.
            let mut ahead = run.clone();
            let upcoming = loop {
                match ahead.step() {
                    StepOutcome::Over => {
                        return Self {
                            run: ahead,
                            turn: None,
                        };
                    }
                    StepOutcome::Happened(event) => break event,
                    StepOutcome::Background => {}
                }
            };
            while run.steps + 1 < ahead.steps {
                run.step();
            }
            run.timeline.rest_until(ahead.timeline.position().time);
            let offers = run.offers(upcoming);
            if !offers.is_empty() {
                return Self {
                    run,
                    turn: Some(OpenTurn {
                        upcoming,
                        offers,
                        after: Box::new(ahead),
                    }),
                };
            }
            run = ahead;
        }
        Self::end(run)
    }

    /// Plays `run` to its end without further moves.
    pub(crate) fn end(mut run: GameRun) -> Self {
        while !matches!(run.step(), StepOutcome::Over) {}
        Self { run, turn: None }
    }

    /// Returns the moves that are possible now. There are none once the script has ended.
    pub fn offers(&self) -> &[GameMove] {
        self.turn.as_ref().map_or(&[], |turn| &turn.offers)
    }

    /// Lets the upcoming event happen.
    #[must_use]
    pub fn pass(self) -> Self {
        if let Some(turn) = self.turn {
            Self::next(*turn.after)
        } else {
            self
        }
    }

    /// Returns the position after a move, or the unchanged position if the move is not offered.
    #[must_use]
    pub fn play(&self, game_move: GameMove) -> Self {
        let Some(turn) = self
            .turn
            .as_ref()
            .filter(|turn| turn.offers.contains(&game_move))
        else {
            return self.clone();
        };
        let mut run = self.run.clone();
        run.make(game_move, turn.upcoming);
        Self::next(run)
    }

    /// Lets all remaining turns pass.
    #[must_use]
    pub fn finish(self) -> Self {
        if let Some(turn) = self.turn {
            Self::end(*turn.after)
        } else {
            self
        }
    }

    /// Returns true if the script has ended and the goal holds.
    pub fn is_won(&self) -> bool {
        self.turn.is_none() && self.run.meets_goal()
    }

    /// Returns the run at the moment when the game was won. This is the earliest moment after the
    /// last move from which the goal holds until the end. Returns `None` unless the game is won.
    pub(super) fn winning_moment(&self) -> Option<Timeline> {
        if !self.is_won() {
            return None;
        }
        let mut timeline = self.run.timeline.clone();
        let end = timeline.position();
        timeline.seek(
            self.run
                .moves
                .last()
                .map_or(timeline.beginning(), |last| last.position),
        );
        let mut reached = None;
        while timeline.position().step < end.step && timeline.step_within(SimTime::MAX) == Ok(true)
        {
            if timeline.meets(&self.run.level().reached) {
                reached.get_or_insert(timeline.position());
            } else {
                reached = None;
            }
        }
        timeline.seek(reached.unwrap_or(end));
        Some(timeline)
    }

    /// Returns true if the script has ended without the goal. A run that was cut off is neither won
    /// nor lost.
    pub(super) fn is_lost(&self) -> bool {
        self.turn.is_none() && !self.run.is_cut_off() && !self.is_won()
    }
}
