//! The page through which students take part by phone. [`crate::server`] maps paths to the
//! endpoints.
//!
//! ```text
//! endpoints        the page; join and leave, read and write, vote, a stream of changes; the speaker's notes
//! copy_operations  the last operations of each phone that a copy of the run has answered
//! identity         finds the participant of a request by its cookie
//! phone_state      the JSON that a phone may see
//! ```

pub(crate) mod copy_operations;
pub(crate) mod endpoints;
pub(crate) mod identity;
mod phone_state;
