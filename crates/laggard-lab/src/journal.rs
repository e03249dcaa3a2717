//! The journal keeps a running session in a file, so that a kill loses nothing. It only grows: the actor appends each
//! command before the answer goes out. It never syncs, so a power cut can lose the last seconds.
//!
//! ```text
//! $XDG_STATE_HOME/laggard/session-17.journal        else ~/.local/state; one file for each run
//!
//!   start · command · end · command · state · keep · command · end …        one record on each line
//! ```

pub(crate) mod file;
mod json_patch;
pub(crate) mod record;
pub(crate) mod writer;
