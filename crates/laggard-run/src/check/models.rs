//! Judges the history of a run by the models of [`laggard_history::models`], while the run goes on.
//!
//! ```text
//! checkable_history  the part of a run's history that the models can judge, and evidence in plain words
//! deletes            the choice among several deletes for a read that found nothing
//! incremental        verdicts on the recorded history of a run, as it grows
//! ```

mod checkable_history;
mod deletes;
mod incremental;

pub use incremental::ConsistencyChecker;
