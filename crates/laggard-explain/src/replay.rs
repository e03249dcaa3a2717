//! Repeats the commands of one run in another run, which has other settings or another seed.
//!
//! ```text
//! command_timing   what a command of the main run waits for
//! phases           the waits and commands that repeat it under a change
//! command_replay   performs these phases, in slices of work
//! added_waits      the options that give `laggard run` the same order
//! ```

pub(crate) mod added_waits;
pub(crate) mod command_replay;
pub(crate) mod command_timing;
mod phases;

pub use command_replay::{CommandReplay, RepeatResult, RepeatedCommand, ReplayDelay};
pub use command_timing::TimedCommand;
