//! Judges the history of a run by the models of [`laggard_history::models`], while the run goes on.
//!
//! ```text
//! checkable_history  the part of a run's history that the models can judge, and evidence in plain words
//! incremental        verdicts on the recorded history of a run, as it grows
//! ```

mod checkable_history;
mod incremental;

pub use incremental::ConsistencyChecker;
