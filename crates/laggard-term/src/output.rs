//! Everything that a full-screen program does to its terminal. Tests put an emulated terminal in
//! the place of the real one.

use std::fmt::Debug;

use super::guard::{self, MouseCapture, SuspendError, TerminalGone};

/// The receiver of frames and of other escape sequences.
pub trait TerminalOutput: Debug {
    /// Writes all of `bytes` at once.
    ///
    /// # Errors
    ///
    /// Fails if the terminal is gone.
    fn write(&mut self, bytes: &[u8]) -> Result<(), TerminalGone>;

    /// Switches mouse reporting on or off.
    ///
    /// # Errors
    ///
    /// Fails if the terminal is gone.
    fn set_mouse(&mut self, mouse: MouseCapture) -> Result<(), TerminalGone>;

    /// Gives the terminal to the shell, as Ctrl-Z does.
    ///
    /// # Errors
    ///
    /// Fails if there is no job control, or if the stop signal cannot be sent.
    fn suspend(&mut self) -> Result<(), SuspendError>;
}

/// The terminal that the [`TerminalGuard`](guard::TerminalGuard) holds.
#[derive(Debug)]
pub(crate) struct GuardedTerminal;

impl TerminalOutput for GuardedTerminal {
    fn write(&mut self, bytes: &[u8]) -> Result<(), TerminalGone> {
        guard::write(bytes)
    }

    fn set_mouse(&mut self, mouse: MouseCapture) -> Result<(), TerminalGone> {
        guard::set_mouse(mouse)
    }

    fn suspend(&mut self) -> Result<(), SuspendError> {
        guard::suspend()
    }
}
