//! Takes the terminal and gives it back in every case: quit, error, panic in any thread, deadly signal, suspension, lost
//! terminal.
//!
//! All bytes for the terminal pass one lock, which also knows whether the terminal is ours. So no frame can land on a
//! screen that the shell has again. Nothing here may panic or wait for long: the exit must work even when the terminal
//! takes no more bytes.

mod ownership;

use std::io::{IsTerminal as _, stdout};

use tokio::sync::mpsc::UnboundedReceiver;

pub use crate::system::{MouseCapture, TerminationSignal};
use crate::system::{SignalEvent, plain_output_reason, watch_signals};

pub(crate) use ownership::write;
pub use ownership::{EnterError, TerminalGone, restore, set_mouse, suspend};

/// Holds the terminal. Dropping it gives the terminal back.
#[derive(Debug)]
pub struct TerminalGuard {
    signals: Option<UnboundedReceiver<SignalEvent>>,
}

impl TerminalGuard {
    /// Catches signals and panics from here on, then switches to raw mode and the alternate screen, hides the cursor, and
    /// asks for bracketed paste and the mouse.
    pub fn enter(mouse: MouseCapture) -> Result<Self, EnterError> {
        if !stdout().is_terminal() {
            return Err(EnterError::NoTerminal);
        }
        if let Some(why) = plain_output_reason() {
            return Err(EnterError::Unsupported(why));
        }
        ownership::PANIC_HOOK.call_once(ownership::restore_before_panics_are_printed);
        let guard = Self {
            signals: Some(watch_signals(ownership::TERMINAL_HOOKS)?),
        };
        ownership::acquire(&mut ownership::lock(), mouse)?;
        Ok(guard)
    }

    /// The signals, for the one event loop. The second caller gets `None`.
    pub(crate) fn take_signals(&mut self) -> Option<UnboundedReceiver<SignalEvent>> {
        self.signals.take()
    }
}

impl Drop for TerminalGuard {
    fn drop(&mut self) {
        restore();
    }
}
