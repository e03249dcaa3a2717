//! A run as data, and the functions that play it.

use std::{fmt, sync::Arc};

use laggard_run::{CommandSource, Timeline};
use laggard_sim::{Fact, Halt, Seed, Simulation, scenario::Scenario};

use super::{
    moves::{Move, STEP_HORIZON},
    recording,
};
use crate::limits::UnlessHalted as _;

/// A complete test run.
#[derive(Clone)]
pub struct Plan {
    /// The cluster. Its `text` is empty if it was built in code.
    pub scenario: Scenario,
    /// The seed of the simulation.
    pub seed: Seed,
    /// The moves, in order.
    pub moves: Vec<Move>,
}

impl Plan {
    /// Starts the cluster, without playing the moves.
    pub fn start(&self) -> Timeline {
        Timeline::new(Arc::new(self.scenario.clone()), self.seed)
    }

    /// Plays the moves on a new timeline.
    pub fn play(&self) -> Timeline {
        let mut timeline = self.start();
        play_moves(&mut timeline, &self.moves);
        timeline
    }
}

impl fmt::Debug for Plan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.scenario.text.is_empty() {
            writeln!(f, "{:?}\n{:?}", self.seed, self.scenario)?;
        } else {
            writeln!(f, "{:?}\n{}", self.seed, self.scenario.text)?;
        }
        for step in &self.moves {
            writeln!(f, "  {step:?}")?;
        }
        Ok(())
    }
}

/// Plays the moves on a timeline. Refused commands are skipped.
pub fn play_moves(timeline: &mut Timeline, moves: &[Move]) {
    for step in moves {
        play_move(timeline, step);
    }
}

/// Plays one move on a timeline, and asserts that a refused command takes no step.
pub fn play_move(timeline: &mut Timeline, step: &Move) {
    recording::note_log(timeline);
    recording::note_move(timeline.simulation(), step);
    let before = timeline.position();
    match step {
        Move::Advance(span) => {
            unless_program_fails(timeline.advance_to(before.time + *span));
        }
        Move::Steps(count) => {
            for _ in 0..*count {
                unless_program_fails(timeline.step_within(before.time + STEP_HORIZON));
            }
        }
        Move::Apply(_) | Move::Choose(_) => {
            if let Some(command) = step.command(timeline.simulation())
                && timeline.apply(command, CommandSource::Program).is_err()
            {
                assert_eq!(timeline.position(), before, "a refused command took a step");
            }
        }
    }
    recording::note_position(timeline.simulation());
}

/// Plays the plan on a new simulation. `after` receives the simulation and the new facts after
/// every step.
pub fn run(plan: &Plan, after: impl FnMut(&Simulation, &[Fact])) -> Simulation {
    let mut simulation = Simulation::new(Arc::new(plan.scenario.clone()), plan.seed);
    run_moves(&mut simulation, &plan.moves, after);
    simulation
}

/// Plays more moves on an existing simulation, like [`run`].
pub fn run_moves(
    simulation: &mut Simulation,
    moves: &[Move],
    mut after: impl FnMut(&Simulation, &[Fact]),
) {
    let mut facts = Vec::new();
    for step in moves {
        recording::note_move(simulation, step);
        let now = simulation.position().time;
        let (limit, mut left) = match step {
            Move::Advance(span) => (now + *span, u64::MAX),
            Move::Steps(count) => (now + STEP_HORIZON, *count),
            Move::Apply(_) | Move::Choose(_) => {
                if let Some(command) = step.command(simulation)
                    && simulation.apply(&command, &mut facts).is_ok()
                {
                    after(simulation, &facts);
                    facts.clear();
                }
                continue;
            }
        };
        while left > 0
            && unless_program_fails(simulation.step_within(limit, &mut facts)) == Some(true)
        {
            after(simulation, &facts);
            facts.clear();
            left -= 1;
        }

        if matches!(step, Move::Advance(_)) && simulation.halt().is_none() {
            simulation.advance_clock(limit);
        }
    }
    recording::note_position(simulation);
}

/// Returns `None` if the user's program has failed, which the law itself should judge.
#[track_caller]
fn unless_program_fails<T>(result: Result<T, Halt>) -> Option<T> {
    match result {
        Err(Halt::ProgramFailed) => None,
        result => Some(result.unless_halted()),
    }
}
