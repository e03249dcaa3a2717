//! The interface between the signal watcher and the code that owns the terminal.

/// Functions by which the signal watcher gives back and retakes the terminal.
#[derive(Clone, Copy, Debug)]
#[cfg_attr(not(unix), expect(dead_code, reason = "only Unix has signals"))]
pub(crate) struct TerminalHooks {
    /// Gives it back for good.
    pub(crate) restore: fn(),
    /// Gives it back until the process continues.
    pub(crate) release: fn(),
    /// Takes it again; true if the program now owns it.
    pub(crate) retake: fn() -> bool,
}

/// A message from the signal watcher to the event loop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(not(unix), expect(dead_code, reason = "only Unix has signals"))]
pub(crate) enum SignalEvent {
    /// Finish now. After a second without an answer the watcher ends the program itself.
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
    /// The terminal is gone: SIGHUP, or the device reports it.
    pub const HANGUP: Self = Self(1);

    /// 128 + the signal's number, as shells report it.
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
    Off,
}

impl MouseCapture {
    /// Asks for presses, drags and the wheel in SGR coordinates. Bare motion would wake an idle program.
    #[cfg(not(windows))]
    pub(super) fn escape_sequence(self) -> &'static [u8] {
        match self {
            Self::On => b"\x1b[?1000h\x1b[?1002h\x1b[?1006h",
            Self::Off => b"\x1b[?1006l\x1b[?1003l\x1b[?1002l\x1b[?1000l",
        }
    }
}
