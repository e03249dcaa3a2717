//! A history lists what clients asked, when, and what they received. A simulation or a file reader
//! produces [`RecordedOperation`]s. [`History::new`] groups them by key and checks that the model
//! supports them, and [`crate::linear`] judges the result.
//!
//! An operation takes effect at one moment of its closed interval `[invoked, returned]`, so two
//! operations that share an endpoint are concurrent. An operation of unknown outcome may take
//! effect at any moment from its invocation on, or never.

mod operations;
mod sort;
mod term;

pub(crate) use operations::is_read;
pub use operations::{
    History, HistoryOutcome, InitialState, ObjectAction, ObjectHistory, ObjectModel, Operation,
    OutcomeCounts, Phase, RecordedOperation, SourceLines,
};
pub use sort::UnsupportedOperation;
pub use term::{HistoryValue, shortened, shortened_to};
