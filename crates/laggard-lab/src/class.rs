//! The state of a class: its participants, the speaker's notes, and what the server tells their phones.

pub(crate) mod copy;
pub mod participants;
pub(crate) mod server_info;
pub mod speaker_notes;
