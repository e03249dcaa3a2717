//! What Windows and a web page share: they get no signals that matter here, and their terminal always takes bytes.

use std::io::{self, Write as _};

use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};

use super::notice::{SignalEvent, TerminalHooks};

/// No signal ends the program here: the write fails by itself.
pub(crate) fn survive_file_size_limit() {}

/// On Windows Ctrl-C ends the program by itself.
#[cfg(feature = "native")]
pub(crate) fn exit_on_termination() {}

/// No shell can stop and continue the program.
pub(crate) fn can_suspend() -> bool {
    false
}

pub(crate) fn suspend() -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

/// Sends nothing: Ctrl-C is a key, a new size arrives with the keys, and closing the window ends the program at once.
#[expect(clippy::unnecessary_wraps, reason = "it can fail on Unix")]
pub(crate) fn watch_signals(_: TerminalHooks) -> io::Result<UnboundedReceiver<SignalEvent>> {
    Ok(unbounded_channel().1)
}

pub(crate) fn is_writable() -> bool {
    true
}

pub(crate) fn write_to_terminal(bytes: &[u8]) -> io::Result<()> {
    let mut screen = io::stdout().lock();
    screen.write_all(bytes)?;
    screen.flush()
}
