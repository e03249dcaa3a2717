//! The page through which students take part by phone. [`crate::server`] maps paths to the
//! endpoints.
//!
//! ```text
//! endpoints        the page; join and leave, read and write, vote; the speaker's notes
//! phone_state      the JSON that a phone may see
//! partition_state  the part of it that is about a partition
//! updates          the stream that sends that JSON whenever it changes
//! ```

pub(crate) mod endpoints;
mod partition_state;
mod phone_state;
pub(crate) mod updates;
