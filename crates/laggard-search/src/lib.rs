//! Plays many runs of laggard: [`find`] looks for a script that reaches a goal, [`sweep`] plays
//! every combination of settings and seeds, and [`story`] draws the runs that a program must pass.

#![warn(missing_docs)]

pub mod find;
pub mod story;
pub mod sweep;
