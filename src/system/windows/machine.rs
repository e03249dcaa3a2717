//! Other processes, files and connections.

use std::process::Command;

use tokio::net::TcpStream;

/// True if no process has this number. The program `tasklist` knows; if it fails, the process counts as
/// running.
pub(crate) fn has_exited(process: u32) -> bool {
    let filter = format!("PID eq {process}");
    let output = Command::new("tasklist")
        .args(["/FI", &filter, "/FO", "CSV", "/NH"])
        .output();
    output.is_ok_and(|list| {
        list.status.success() && !String::from_utf8_lossy(&list.stdout).contains('"')
    })
}

/// Connections are no files on Windows, so it has no such limit.
pub(crate) fn raise_file_limit(wanted: u64) -> u64 {
    wanted
}

/// Windows detects a dead connection itself, later.
pub(crate) fn set_tcp_user_timeout(_: &TcpStream, _: u32) {}
