//! Takes over the terminal, and restores it in every case: on quitting, an error, a panic in any
//! thread, a fatal signal or a suspension.
//!
//! All output goes through one lock, which also records whether the program owns the terminal. So
//! no frame can be drawn after the shell has the terminal again. Nothing here may panic or block
//! for long, because exiting must work even if the terminal accepts no more output.

mod ownership;

use std::io::{IsTerminal as _, stdout};

use tokio::sync::mpsc::UnboundedReceiver;

pub use crate::platform::{MouseCapture, TerminationSignal};
use crate::platform::{SignalEvent, plain_output_reason, watch_signals};

pub(crate) use ownership::write;
pub use ownership::{EnterError, SuspendError, TerminalGone, restore, set_mouse, suspend};

/// Holds the terminal. Dropping it gives the terminal back.
#[derive(Debug)]
pub struct TerminalGuard {
    signals: Option<UnboundedReceiver<SignalEvent>>,
}

impl TerminalGuard {
    /// Catches signals and panics from here on, then switches to raw mode and the alternate screen, hides the cursor, and
    /// asks for bracketed paste and the mouse.
    ///
    /// # Errors
    ///
    /// Fails if standard output is not a terminal that can show a screen, or if the signals or the
    /// modes cannot be set up.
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

    /// Hands the receiver of signals to the event loop. Later calls return `None`.
    pub(crate) fn take_signals(&mut self) -> Option<UnboundedReceiver<SignalEvent>> {
        self.signals.take()
    }
}

impl Drop for TerminalGuard {
    fn drop(&mut self) {
        restore();
    }
}
