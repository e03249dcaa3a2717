//! The state of a class: its participants and their places in the network, the speaker's notes, and
//! the server's addresses and codes.

pub(crate) mod copy;
mod fate;
mod home;
pub mod participants;
pub(crate) mod server_info;
pub mod speaker_notes;
mod told_fate;

pub use home::PhonePlace;
