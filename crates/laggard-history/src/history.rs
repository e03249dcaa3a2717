//! A history: what clients asked, when, and what they were told. A simulation, or a reader of files, records
//! [`RecordedOperation`]s; [`History::new`] sorts them by key and checks that the model knows them. `check::linear` judges
//! them.
//!
//! An operation takes effect at one moment of its closed interval `[invoked, returned]`: two that share an endpoint
//! are concurrent. One of unknown outcome may take effect at any moment from its invocation on, or never.

mod operations;
mod sort;
mod term;

pub use operations::{
    History, HistoryOutcome, InitialState, ObjectAction, ObjectHistory, ObjectModel, Operation,
    OutcomeCounts, Phase, RecordedOperation, SourceLines,
};
pub use sort::UnsupportedOperation;
pub use term::{HistoryValue, shortened, shortened_to};
