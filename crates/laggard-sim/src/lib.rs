//! The engine of `laggard`: floors 0 to 4 of `docs/architecture.md`, from time and randomness to verdicts and the timeline.
//! It knows neither a screen nor a clock. It is a separate crate, so that a change in the upper floors does not rebuild it,
//! and so that the engine is compiled for speed and the rest for size.

pub mod action;
pub mod base;
pub mod check;
pub mod data;
pub mod net;
pub mod protocol;
#[cfg(test)]
#[path = "../tests/support/runs.rs"]
mod runs;
pub mod scenario;
pub mod session;
pub mod sim;
pub mod timeline;
