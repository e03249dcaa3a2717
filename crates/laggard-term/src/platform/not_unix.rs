//! What Windows and the web page share. They have no signals to handle, and their terminal always
//! accepts output.

use std::io::{self, Write as _};

use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};

use super::notice::{SignalEvent, TerminalHooks};

/// Does nothing, because Ctrl-C already ends the program on Windows.
pub fn exit_on_termination() {}

/// Does nothing, because there are no signals.
pub fn before_termination(_: impl FnOnce() -> Option<u8> + Send + 'static) {}

/// Returns false, because there is no job control.
pub(crate) fn can_suspend() -> bool {
    false
}

pub(crate) fn suspend() -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

/// Returns a channel that stays empty, because no signals are needed. Ctrl-C and changes of the
/// window's size arrive as input, and closing the window ends the program at once.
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
