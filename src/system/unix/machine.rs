//! Other processes.

use rustix::{
    io::Errno,
    process::{Pid, test_kill_process},
};

/// True if no process has this number.
pub(crate) fn has_exited(process: u32) -> bool {
    i32::try_from(process)
        .ok()
        .and_then(Pid::from_raw)
        .is_some_and(|process| test_kill_process(process) == Err(Errno::SRCH))
}
