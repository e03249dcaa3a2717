//! The limits and options of connections that differ between operating systems.

use tokio::net::TcpStream;

/// Raises the limit of open files towards `wanted`; returns the limit, at most `wanted`.
#[cfg(unix)]
pub(crate) fn raise_file_limit(wanted: u64) -> u64 {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

    let limit = getrlimit(Resource::Nofile);
    let more = limit.maximum.map_or(wanted, |maximum| maximum.min(wanted));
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

/// Returns `wanted`: connections are not files on Windows, so it has no such limit.
#[cfg(not(unix))]
pub(crate) fn raise_file_limit(wanted: u64) -> u64 {
    wanted
}

/// Closes the connection if its peer acknowledges nothing for this long. Systems without this option take
/// longer.
pub(crate) fn set_tcp_user_timeout(stream: &TcpStream, milliseconds: u32) {
    #[cfg(target_os = "linux")]
    let _ = rustix::net::sockopt::set_tcp_user_timeout(stream, milliseconds);
    #[cfg(not(target_os = "linux"))]
    let _ = (stream, milliseconds);
}
