//! The kinds of runs that a cluster can drive.

use laggard_run::{CommandSource, Timeline};
use laggard_sim::{CommandError, SimDuration, Simulation, action::Command, data::KeyState};

use crate::limits::UnlessHalted as _;

/// A simulation, together with whatever records or checks its steps.
pub trait Run {
    /// Returns the present state.
    fn simulation(&self) -> &Simulation;

    /// Gives a command.
    ///
    /// # Errors
    ///
    /// Fails if the simulation refuses the command.
    fn try_to(&mut self, command: Command) -> Result<(), CommandError>;

    /// Performs every event that is due within `span`, and advances the clock by it.
    fn wait(&mut self, span: SimDuration);
}

impl Run for Timeline {
    fn simulation(&self) -> &Simulation {
        Self::simulation(self)
    }

    fn try_to(&mut self, command: Command) -> Result<(), CommandError> {
        self.apply(command, CommandSource::Program)
    }

    fn wait(&mut self, span: SimDuration) {
        self.advance_to(self.position().time + span).unless_halted();
    }
}

/// A bare simulation records nothing, which makes a long run quicker.
impl Run for Simulation {
    fn simulation(&self) -> &Simulation {
        self
    }

    fn try_to(&mut self, command: Command) -> Result<(), CommandError> {
        self.apply(&command, &mut Vec::new())
    }

    fn wait(&mut self, span: SimDuration) {
        let limit = self.position().time + span;
        let mut facts = Vec::new();
        while self.step_within(limit, &mut facts).unless_halted() {
            facts.clear();
        }
        self.advance_clock(limit);
    }
}

/// Returns the values of all siblings as sorted text.
pub fn values(held: &KeyState) -> Vec<String> {
    let versions = held.versions().iter();
    let mut values: Vec<String> = versions.map(|version| version.value.to_string()).collect();
    values.sort();
    values
}
