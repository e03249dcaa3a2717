//! What the operating system says about a process: how much it has computed, and who is at fault if
//! it does not start or has ended.

use std::{fs, io, process::ExitStatus, time::Duration};

/// The unit of the times in Linux's `/proc`.
const CLOCK_TICK: Duration = Duration::from_millis(10);
/// `ERROR_BAD_EXE_FORMAT` or `ENOEXEC`, which have no [`io::ErrorKind`].
const BAD_FORMAT: i32 = if cfg!(windows) { 193 } else { 8 };

/// Returns the CPU time of the living processes of a group. It is zero except on Linux.
pub(crate) fn cpu_time_of_group(group: u32) -> Duration {
    let processes = fs::read_dir("/proc").into_iter().flatten().flatten();
    processes
        .filter_map(|process| fs::read_to_string(process.path().join("stat")).ok())
        .filter_map(|status| cpu_time_of_member(&status, group))
        .sum()
}

/// Reads a line of `proc_pid_stat(5)`, in which the fields after the name are numbered from 3.
fn cpu_time_of_member(status: &str, group: u32) -> Option<Duration> {
    let (_, fields) = status.rsplit_once(')')?;
    let field = |number: usize| {
        fields
            .split_whitespace()
            .nth(number - 3)?
            .parse::<u32>()
            .ok()
    };
    if field(5)? != group {
        return None;
    }
    Some(CLOCK_TICK * field(14)?.saturating_add(field(15)?))
}

/// Returns true if a process did not start because of its file, and not for lack of resources.
pub(crate) fn is_fault_of_file(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::NotFound | io::ErrorKind::PermissionDenied
    ) || error.raw_os_error() == Some(BAD_FORMAT)
}

/// What has ended a process.
#[derive(Debug, Clone, Copy)]
#[cfg_attr(
    not(unix),
    expect(dead_code, reason = "only signals tell the causes apart")
)]
pub(crate) enum Ending {
    /// It has exited or crashed.
    Itself,
    /// The timer that the Python runner sets for the CPU time of a call.
    CpuTimer,
    /// A person or the system, for example for lack of memory.
    Killed,
}

impl From<ExitStatus> for Ending {
    #[cfg(unix)]
    fn from(status: ExitStatus) -> Self {
        use std::os::unix::process::ExitStatusExt as _;

        use rustix::process::Signal;

        // A shell that has started the program adds 128 to the signal, and exits with that.
        let number = status.signal().or(status.code().map(|code| code - 128));
        match number.and_then(Signal::from_named_raw) {
            Some(Signal::PROF) => Self::CpuTimer,
            Some(Signal::KILL | Signal::TERM | Signal::HUP | Signal::INT | Signal::XCPU) => {
                Self::Killed
            }
            _ => Self::Itself,
        }
    }

    #[cfg(not(unix))]
    fn from(_: ExitStatus) -> Self {
        Self::Itself
    }
}
