//! The files of a session on the screen: what the user saves, the journal from which a session
//! resumes, and a preset that is watched for changes.

pub(super) mod resume;
pub(super) mod save;
pub mod watch;
