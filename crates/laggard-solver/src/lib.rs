//! Tries every way to disturb a run. A *game* is one run in which a player makes *moves*, such as
//! the loss of a message or a crash. `laggard play` asks whether a game reaches the goal of a level,
//! and [`RiskSearch`] asks whether one has an anomaly.
//!
//! ```text
//! turn      the event that is about to happen
//! moves     what the player may do at a turn, as commands
//! losses    which messages may be lost, and which share the fate of an earlier one
//! commands  gives the commands of another run again
//! run       plays a script or those commands step by step
//! search    plays every game, those with the fewest moves first
//! risks     tells what could go wrong with the operations of a run
//! ```
//!
//! This is no model checker. It keeps the clock of the simulation, so a timer is never a choice and
//! a message is either on time or lost. In return, it tests the very engine that the screen shows.

#![warn(missing_docs)]

mod commands;
mod losses;
mod moves;
mod risks;
mod run;
mod search;
mod turn;

pub use moves::GameMove;
pub use risks::{
    RiskSearch,
    report::{BadRun, Finding, RiskAnswer, RiskReport},
    risk::Risk,
};
pub use run::{GameRules, GameRun, PlayedMove, StepOutcome};
pub use search::GameSearch;
pub use turn::{CacheMessageName, Turn, TurnMessage, TurnSubject, UpcomingEvent};
