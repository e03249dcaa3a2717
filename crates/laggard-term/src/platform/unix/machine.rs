//! Finds out about other processes.

use rustix::{
    io::Errno,
    process::{Pid, test_kill_process},
};

/// Returns true if no process has this id.
pub fn has_exited(process: u32) -> bool {
    i32::try_from(process)
        .ok()
        .and_then(Pid::from_raw)
        .is_some_and(|process| test_kill_process(process) == Err(Errno::SRCH))
}
