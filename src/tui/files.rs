//! The files of a session on the screen: what the user saves, the journal from which a session
//! resumes, the answers to a homework, and a preset that is watched for changes.

pub(crate) mod homework;
pub(super) mod resume;
pub(super) mod save;
pub mod watch;
