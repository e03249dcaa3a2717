//! Other processes, files and connections.

use rustix::{
    io::Errno,
    process::{Pid, Resource, Rlimit, getrlimit, setrlimit, test_kill_process},
};
use tokio::net::TcpStream;

/// True if no process has this number.
pub(crate) fn has_exited(process: u32) -> bool {
    i32::try_from(process)
        .ok()
        .and_then(Pid::from_raw)
        .is_some_and(|process| test_kill_process(process) == Err(Errno::SRCH))
}

/// Raises the limit of open files towards `wanted`; returns the limit, at most `wanted`.
pub(crate) fn raise_file_limit(wanted: u64) -> u64 {
    let limit = getrlimit(Resource::Nofile);
    let more = limit.maximum.map_or(wanted, |most| most.min(wanted));
    if limit.current.is_some_and(|files| files < more) {
        let _ = setrlimit(
            Resource::Nofile,
            Rlimit {
                current: Some(more),
                ..limit
            },
        );
    }
    getrlimit(Resource::Nofile)
        .current
        .map_or(wanted, |files| files.min(wanted))
}

/// Closes the connection if its peer acknowledges nothing for this long. Systems without this option take
/// longer.
pub(crate) fn set_tcp_user_timeout(stream: &TcpStream, milliseconds: u32) {
    #[cfg(target_os = "linux")]
    let _ = rustix::net::sockopt::set_tcp_user_timeout(stream, milliseconds);
    #[cfg(not(target_os = "linux"))]
    let _ = (stream, milliseconds);
}
