//! The journal records a running session in a file, so that nothing is lost if the process is
//! killed.
//!
//! The network actor appends each command before it sends the answer. The file is never synced, so
//! a power cut can lose the last seconds.
//!
//! ```text
//! $XDG_STATE_HOME/laggard/session-17.journal      the first run of a session
//! $XDG_STATE_HOME/laggard/session-17-2.journal    a later run of the same session
//!
//! start · command · end · command · state · keep · command · end …      one record on each line
//! ```
//!
//! A journal has the records of one version, and replays exactly under its rules. If a resumed
//! journal does not, it stays as it is, and the session goes on in a new one.

pub(crate) mod file;
pub(crate) mod json_patch;
pub(crate) mod record;
pub(crate) mod saved_run;

/// False in the web page, which has no folder for journals. Code that writes or resumes one asks
/// this first, so that it is left out of the page's download.
pub const KEEPS_JOURNALS: bool = cfg!(not(target_family = "wasm"));
