//! Reads from and writes to the page's terminal, which is connected to standard input and output.

#![expect(
    clippy::unnecessary_wraps,
    reason = "these functions can fail on other systems"
)]

use std::{
    env,
    io::{self, Read as _, stdin},
};

use crate::platform::{not_unix::write_to_terminal, notice::MouseCapture};

#[derive(Debug)]
pub(crate) struct TerminalReader;

impl TerminalReader {
    pub(crate) fn open() -> io::Result<Self> {
        Ok(Self)
    }

    /// Returns at most `max_len` bytes without waiting, or `None` if nothing has been typed.
    #[expect(clippy::unused_self, reason = "it is a file on other systems")]
    pub(crate) fn read(&self, max_len: usize) -> Option<Vec<u8>> {
        let mut chunk = vec![0; max_len];
        let count = stdin().read(&mut chunk).ok().filter(|count| *count > 0)?;
        chunk.truncate(count);
        Some(chunk)
    }
}

/// Returns `None`, because the page's terminal can always show a screen.
pub fn plain_output_reason() -> Option<String> {
    None
}

pub(crate) fn enable_raw_mode() -> io::Result<()> {
    Ok(())
}

pub(crate) fn disable_raw_mode() -> io::Result<()> {
    Ok(())
}

/// Returns the columns and rows that the terminal had at the start.
///
/// # Errors
///
/// Fails if `COLUMNS` or `LINES` is not a number.
pub fn terminal_size() -> io::Result<(u16, u16)> {
    let number = |name| env::var(name).ok()?.parse().ok();
    number("COLUMNS")
        .zip(number("LINES"))
        .ok_or_else(|| io::ErrorKind::Unsupported.into())
}

pub(crate) fn set_mouse(mouse: MouseCapture) -> io::Result<()> {
    write_to_terminal(mouse.escape_sequence())
}
