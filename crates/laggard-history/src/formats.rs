//! Floor 5: reads histories that Jepsen, porcupine or another program recorded. Returns the operations, or the first error
//! with its line, its column and advice. Limits everything: bytes, events, nesting, digits. [`crate::history`]
//! interprets the operations.

mod edn;
mod etcd;
mod jepsen;
mod json;
mod pair;
mod place;
mod read;
mod recording;
mod transaction;

pub use edn::parse_value;
pub use place::HistoryParseError;
pub use read::{build_history, read};
pub use recording::{
    HistoryFormat, MAX_BYTES, MAX_DIGITS, MAX_EVENTS, MAX_NESTING, RecordedHistory,
};

#[cfg(test)]
mod tests;
