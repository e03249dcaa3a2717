//! Reads histories that Jepsen, porcupine or another program recorded.
//!
//! [`read()`] returns the operations, or the first error with its line, its column and advice. The
//! numbers of bytes, events, nested brackets and digits are limited, so hostile files are safe.
//! A reader uses every word and field, or names it as an [`IgnoredPart`], or refuses the file.
//! [`build_history`] then interprets the operations by a model.

mod edn;
mod etcd;
mod event_times;
mod failure;
mod fields;
mod ignored;
mod jepsen;
mod json;
mod keys;
mod moment;
mod pair;
mod place;
mod read;
mod recording;
mod transaction;

pub use edn::parse_value;
pub use place::HistoryParseError;
pub use read::{build_history, is_log, read};
pub use recording::{
    HistoryFormat, IgnoredPart, MAX_BYTES, MAX_DIGITS, MAX_EVENTS, MAX_NESTING, RecordedHistory,
};

#[cfg(test)]
mod joined_logs;
#[cfg(test)]
mod tests;
