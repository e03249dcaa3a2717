//! Plays the script of a scenario, judges the run, and rewinds it.

pub mod check;
mod headless;
pub mod script;
mod timeline;

pub use headless::{
    ExpectationName, ExpectationResult, RunDetail, RunOptions, RunReport, is_cut_off, replay, run,
    run_with, workload_operations,
};
pub use timeline::*;
