//! Other processes, files and connections, and stand-ins for signals.

use std::{io, process::Command};

use tokio::{
    net::TcpStream,
    sync::mpsc::{UnboundedReceiver, unbounded_channel},
};

use crate::system::notice::{SignalEvent, TerminalHooks};

/// True if no process has this number. The program `tasklist` knows; if it fails, the process counts as
/// running.
pub(crate) fn has_exited(process: u32) -> bool {
    let filter = format!("PID eq {process}");
    let output = Command::new("tasklist").args(["/FI", &filter, "/FO", "CSV", "/NH"]).output();
    output.is_ok_and(|list| list.status.success() && !String::from_utf8_lossy(&list.stdout).contains('"'))
}

/// No signal ends the program here: the write fails by itself.
pub(crate) fn survive_file_size_limit() {}

/// Ctrl-C ends the program by itself.
pub(crate) fn exit_on_termination() {}

/// Connections are no files on Windows, so it has no such limit.
pub(crate) fn raise_file_limit(wanted: u64) -> u64 {
    wanted
}

/// Windows detects a dead connection itself, later.
pub(crate) fn set_tcp_user_timeout(_: &TcpStream, _: u32) {}

/// Windows shells cannot stop and continue a program.
pub(crate) fn can_suspend() -> bool {
    false
}

pub(crate) fn suspend() -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

/// Sends nothing: Ctrl-C is a key, size events come with the keys, and closing the window ends the program at
/// once.
#[expect(clippy::unnecessary_wraps, reason = "elsewhere it can fail")]
pub(crate) fn watch_signals(_: TerminalHooks) -> io::Result<UnboundedReceiver<SignalEvent>> {
    Ok(unbounded_channel().1)
}
