//! The page through which students take part by phone. [`crate::server`] maps paths to the
//! endpoints.
//!
//! ```text
//! endpoints        the page; join and leave, read and write, vote; the speaker's notes
//! copy_operations  the last operations of each phone that a copy of the run has answered
//! identity         finds the participant of a request by its cookie
//! phone_state      the JSON that a phone may see
//! partition_state  the part of it that is about a partition
//! updates          the stream that sends that JSON whenever it changes
//! ```

pub(crate) mod copy_operations;
pub(crate) mod endpoints;
pub(crate) mod identity;
mod partition_state;
mod phone_state;
pub(crate) mod updates;
