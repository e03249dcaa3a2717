//! Reads from and writes to the terminal on Unix.

use std::{env, fs::File, io, os::fd::OwnedFd};

use rustix::{
    event::{PollFd, PollFlags, Timespec, poll},
    io::Errno,
    stdio::{stdin, stdout},
};

use crate::platform::notice::MouseCapture;

/// The terminal's keyboard, even if standard input is a file.
#[derive(Debug)]
pub(crate) struct TerminalReader(OwnedFd);

impl TerminalReader {
    pub(crate) fn open() -> io::Result<Self> {
        let keyboard = if rustix::termios::isatty(stdin()) {
            stdin().try_clone_to_owned()?
        } else {
            File::open("/dev/tty")?.into()
        };
        Ok(Self(keyboard))
    }

    /// Waits for input and returns at most `max_len` bytes. Returns `None` once the terminal is
    /// gone.
    pub(crate) fn read(&self, max_len: usize) -> Option<Vec<u8>> {
        let mut chunk = vec![0; max_len];
        loop {
            match rustix::io::read(&self.0, &mut chunk) {
                Ok(0) => return None,
                Ok(count) => {
                    chunk.truncate(count);
                    return Some(chunk);
                }
                Err(Errno::INTR) => {}
                // Another program made the shared terminal non-blocking.
                Err(Errno::AGAIN) => drop(poll(&mut [PollFd::new(&self.0, PollFlags::IN)], None)),
                Err(_) => return None,
            }
        }
    }
}

/// Returns the reason why the screen cannot be drawn on this terminal, or `None` if it can.
pub fn plain_output_reason() -> Option<String> {
    let variable = |name: &str| env::var(name).unwrap_or_default();
    // Some terminals identify themselves only by these variables.
    let has_other_name = !variable("COLORTERM").is_empty() || !variable("TERM_PROGRAM").is_empty();
    match variable("TERM").as_str() {
        name @ ("dumb" | "unknown") => Some(format!(
            "this terminal cannot move its cursor (TERM={name})"
        )),
        "" if !has_other_name => Some("TERM does not say which terminal this is".into()),
        _ => None,
    }
}

pub(crate) fn set_mouse(mouse: MouseCapture) -> io::Result<()> {
    write_to_terminal(mouse.escape_sequence())
}

/// Returns true if the terminal is ready for output within 200 ms.
pub(crate) fn is_writable() -> bool {
    let limit = Timespec {
        tv_sec: 0,
        tv_nsec: 200_000_000,
    };
    let mut terminal = [PollFd::from_borrowed_fd(stdout(), PollFlags::OUT)];
    poll(&mut terminal, Some(&limit)).is_ok_and(|ready| ready > 0)
}

/// Writes all bytes, in a single system call unless the kernel accepts only some of them.
pub(crate) fn write_to_terminal(mut bytes: &[u8]) -> io::Result<()> {
    while !bytes.is_empty() {
        match rustix::io::write(stdout(), bytes) {
            Ok(0) => return Err(io::ErrorKind::WriteZero.into()),
            Ok(sent) => bytes = &bytes[sent..],
            Err(Errno::INTR) => {}
            // Another program made the shared terminal non-blocking.
            Err(Errno::AGAIN) => {
                poll(
                    &mut [PollFd::from_borrowed_fd(stdout(), PollFlags::OUT)],
                    None,
                )?;
            }
            Err(error) => return Err(error.into()),
        }
    }
    Ok(())
}
