//! The interface between the signal watcher and the code that owns the terminal.

/// The functions with which the signal watcher releases the terminal and takes it again.
#[derive(Clone, Copy, Debug)]
#[cfg_attr(not(unix), expect(dead_code, reason = "only Unix has signals"))]
pub(crate) struct TerminalHooks {
    /// Releases the terminal permanently.
    pub restore: fn(),
    /// Releases the terminal until the process continues.
    pub release: fn(),
    /// Takes the terminal again. Returns true if the program now owns it.
    pub(crate) retake: fn() -> bool,
}

/// A message from the signal watcher to the event loop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(not(unix), expect(dead_code, reason = "only Unix has signals"))]
pub(crate) enum SignalEvent {
    /// The program must end. If it is still running after a second, the watcher ends it.
    Terminate(TerminationSignal),
    /// The process was stopped and continues. It owns the terminal again, but must redraw the screen.
    Continued,
    /// The terminal has another size.
    Resized,
}

/// A request to end the program, with the number of its signal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TerminationSignal(pub(super) i32);

impl TerminationSignal {
    /// The terminal is gone. This stands for SIGHUP, and for a hang-up that the device reports.
    pub const HANGUP: Self = Self(1);

    /// Returns 128 plus the number of the signal, which is how shells report it.
    pub fn exit_status(self) -> u8 {
        u8::try_from(128 + self.0).unwrap_or(u8::MAX)
    }
}

/// Whether the program gets clicks and the wheel, or the terminal keeps them for its own selection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum MouseCapture {
    /// Presses, drags and the wheel come in as events.
    #[default]
    On,
    /// The terminal handles the mouse itself.
    Off,
}

impl MouseCapture {
    /// Returns the sequence that turns mouse reports in SGR format on or off. Motion without a
    /// pressed button is not requested, because it would wake an idle program.
    #[cfg(not(windows))]
    pub(super) fn escape_sequence(self) -> &'static [u8] {
        match self {
            Self::On => b"\x1b[?1000h\x1b[?1002h\x1b[?1006h",
            Self::Off => b"\x1b[?1006l\x1b[?1003l\x1b[?1002l\x1b[?1000l",
        }
    }
}
