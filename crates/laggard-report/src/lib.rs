//! The text that `laggard run` and `laggard why` print. This crate reads no arguments and prints
//! nothing, so the cases in `tests/cases` of the repository test it without the program.

mod check_result;
pub mod figure_tables;
mod fix_list;
mod many_seeds;
mod run;
mod varied_delays;
mod verbosity;
mod why;

pub use check_result::{CheckedPreset, FailedCheck};
pub use many_seeds::{ManyRuns, PlanPlayer};
pub use run::{RunText, run_text};
pub use verbosity::Verbosity;
pub use why::{FixScope, WhyAnswer, WhyError, WhyJson, why_text};
