//! The state of a class: its participants, the speaker's notes, and the server's addresses and
//! codes.

pub(crate) mod copy;
pub mod participants;
pub(crate) mod server_info;
pub mod speaker_notes;
