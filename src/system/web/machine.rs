//! A page is the only process of its machine, and gets no signals.

use std::io;

use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};

use crate::system::notice::{SignalEvent, TerminalHooks};

pub(crate) const IS_WEB_PAGE: bool = true;

/// The standard library's function panics under WASI.
pub(crate) fn process_id() -> u32 {
    1
}

pub(crate) fn has_exited(process: u32) -> bool {
    process != process_id()
}

/// No signal ends the program here: the write fails by itself.
pub(crate) fn survive_file_size_limit() {}

/// A page gets no signals.
pub(crate) fn exit_on_termination() {}

pub(crate) fn can_suspend() -> bool {
    false
}

pub(crate) fn suspend() -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

/// A new size arrives with the keys, as an escape sequence.
#[expect(clippy::unnecessary_wraps, reason = "it can fail on other systems")]
pub(crate) fn watch_signals(_: TerminalHooks) -> io::Result<UnboundedReceiver<SignalEvent>> {
    Ok(unbounded_channel().1)
}
