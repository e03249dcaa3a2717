//! Reads from the Windows console and configures it.

use std::io::{self, stdout};

use crossterm::{
    ansi_support::supports_ansi,
    event::{DisableMouseCapture, EnableMouseCapture},
    execute,
};

use crate::platform::{notice::MouseCapture, xterm_events::encode_event};

/// The console's keyboard, mouse and size.
#[derive(Debug)]
pub(crate) struct TerminalReader;

impl TerminalReader {
    #[expect(clippy::unnecessary_wraps, reason = "it can fail on Unix")]
    pub(crate) fn open() -> io::Result<Self> {
        Ok(Self)
    }

    /// Waits for the next event and returns the bytes that xterm would send for it. Returns `None`
    /// once the console is gone.
    #[expect(clippy::unused_self, reason = "it is a file on Unix")]
    pub(crate) fn read(&self, _: usize) -> Option<Vec<u8>> {
        loop {
            let bytes = encode_event(&crossterm::event::read().ok()?);
            if !bytes.is_empty() {
                return Some(bytes);
            }
        }
    }
}

/// Turns escape sequences on. Returns the reason why the screen cannot be drawn if that fails.
pub fn plain_output_reason() -> Option<String> {
    (!supports_ansi())
        .then(|| "this console does not support escape sequences (Windows 10 and later do)".into())
}

pub(crate) fn set_mouse(mouse: MouseCapture) -> io::Result<()> {
    match mouse {
        MouseCapture::On => execute!(stdout(), EnableMouseCapture),
        MouseCapture::Off => execute!(stdout(), DisableMouseCapture),
    }
}
