//! The course: its [`lessons`], the [`parts`] that group them, and the [`bookmark`] that records
//! where the speaker has stopped.

pub mod bookmark;
pub mod lessons;
pub mod parts;
