//! Who owns the terminal, and how it changes hands.

use std::{
    io, panic, process,
    sync::{Mutex, MutexGuard, Once, PoisonError, TryLockError},
    thread,
    time::Duration,
};

use thiserror::Error;

use crate::system::{
    self, MouseCapture, TerminalHooks, can_suspend, disable_raw_mode, enable_raw_mode, is_writable,
    write_to_terminal,
};

/// The standard library's exit status after a panic.
const PANIC_EXIT_CODE: i32 = 101;

/// Alternate screen, hidden cursor, bracketed paste.
const ENTER: &[u8] = b"\x1b[?1049h\x1b[?25l\x1b[?2004h";

/// Ends synchronized output, paste, focus reports, attributes and the alternate screen, and shows the cursor. Sent in full
/// every time, because it is harmless to end a mode that is off.
const LEAVE: &[u8] = b"\x1b[?2026l\x1b[?2004l\x1b[?1004l\x1b[0m\x1b[?1049l\x1b[?25h";

/// For the thread that watches signals.
pub(super) const TERMINAL_HOOKS: TerminalHooks = TerminalHooks {
    restore,
    release: lend,
    retake,
};

static OWNERSHIP: Mutex<TerminalOwnership> = Mutex::new(TerminalOwnership::Released);
pub(super) static PANIC_HOOK: Once = Once::new();

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum TerminalOwnership {
    /// The shell has the terminal.
    Released,
    Ours(MouseCapture),
    /// The shell has the terminal until the process continues.
    Lent(MouseCapture),
    /// A panic gave the terminal back. Its message is being printed, then the program ends.
    Panicked,
}

#[derive(Debug, Error)]
pub enum EnterError {
    /// Standard output is not a terminal.
    #[error("there is no terminal to draw on; `laggard run PRESET` works without one")]
    NoTerminal,
    /// The terminal cannot move its cursor, or `TERM` does not name it.
    #[error("{0}, so no screen can be drawn; `laggard --linear [PRESET]` works in plain lines")]
    Unsupported(String),
    /// The terminal refused.
    #[error("the terminal could not be prepared: {0}; `laggard run PRESET` works without it")]
    Refused(#[from] io::Error),
}

/// The terminal went away, or the shell has it again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error("the terminal is gone")]
pub struct TerminalGone;

/// Gives the terminal back. Any thread may call this, any number of times.
pub fn restore() {
    release(|_| TerminalOwnership::Released);
}

/// Switches mouse reporting while the terminal is ours.
pub fn set_mouse(mouse: MouseCapture) -> Result<(), TerminalGone> {
    let mut ownership = lock();
    if let TerminalOwnership::Ours(_) = *ownership {
        system::set_mouse(mouse).map_err(|_| TerminalGone)?;
        *ownership = TerminalOwnership::Ours(mouse);
    }
    Ok(())
}

/// Stops the whole job, as Ctrl-Z does in other programs, so that a pipeline or `cargo run` around us stops too. Returns at
/// once: the thread that watches signals restores the terminal and stops the process. After `fg` the input reports
/// [`Resumed`](crate::terminal::input::InputEvent::Resumed).
pub fn suspend() -> Result<(), String> {
    // Our process group is the session leader's: no shell could continue it once it is stopped.
    if !can_suspend() {
        return Err("no shell to return to: laggard was started without job control".into());
    }
    system::suspend().map_err(|error| format!("could not suspend: {error}"))
}

/// Sends bytes if the terminal is ours. Drops them while the shell has it for a while, because the resumed program repaints
/// everything, and while a panic is printed.
pub(crate) fn write(bytes: &[u8]) -> Result<(), TerminalGone> {
    match *lock() {
        TerminalOwnership::Ours(_) => write_to_terminal(bytes).map_err(|_| TerminalGone),
        TerminalOwnership::Lent(_) | TerminalOwnership::Panicked => Ok(()),
        TerminalOwnership::Released => Err(TerminalGone),
    }
}

/// Gives the terminal back until [`retake`].
fn lend() {
    release(|holding| match holding {
        TerminalOwnership::Ours(mouse) | TerminalOwnership::Lent(mouse) => {
            TerminalOwnership::Lent(mouse)
        }
        TerminalOwnership::Released | TerminalOwnership::Panicked => holding,
    });
}

/// Takes the terminal again when the process continues. Returns true if it is ours now.
fn retake() -> bool {
    let mut ownership = lock();
    let (TerminalOwnership::Ours(mouse) | TerminalOwnership::Lent(mouse)) = *ownership else {
        return false;
    };
    // SIGSTOP gives no chance to leave: crossterm believes that raw mode is on, but the shell has switched it off.
    let _ = disable_raw_mode();
    acquire(&mut ownership, mouse).is_ok()
}

pub(super) fn acquire(ownership: &mut TerminalOwnership, mouse: MouseCapture) -> io::Result<()> {
    // Raw mode first: a process in the background is stopped here, before it writes a byte.
    enable_raw_mode()?;
    *ownership = TerminalOwnership::Ours(mouse);
    write_to_terminal(ENTER)?;
    if mouse == MouseCapture::On {
        system::set_mouse(mouse)?;
    }
    Ok(())
}

/// Returns true if the terminal was ours. If the lock does not come free, a writer waits for a terminal that takes no bytes:
/// then only raw mode ends.
fn release(next: impl FnOnce(TerminalOwnership) -> TerminalOwnership) -> bool {
    let Some(mut ownership) = lock_with_timeout() else {
        let _ = disable_raw_mode();
        return true;
    };
    let was = *ownership;
    if let TerminalOwnership::Ours(_) = was {
        if is_writable() {
            let _ = system::set_mouse(MouseCapture::Off);
            let _ = write_to_terminal(LEAVE);
        }
        let _ = disable_raw_mode();
    }
    *ownership = next(was);
    matches!(was, TerminalOwnership::Ours(_) | TerminalOwnership::Lent(_))
}

/// A panic in any thread or task ends the program while the terminal is ours. A program that goes on half dead in a restored
/// terminal would be worse.
pub(super) fn restore_before_panics_are_printed() {
    let print = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        let was_ours = release(|holding| match holding {
            TerminalOwnership::Ours(_) | TerminalOwnership::Lent(_) => TerminalOwnership::Panicked,
            TerminalOwnership::Released | TerminalOwnership::Panicked => holding,
        });
        print(panic);
        if was_ours {
            process::exit(PANIC_EXIT_CODE);
        }
    }));
}

pub(super) fn lock() -> MutexGuard<'static, TerminalOwnership> {
    OWNERSHIP.lock().unwrap_or_else(PoisonError::into_inner)
}

fn lock_with_timeout() -> Option<MutexGuard<'static, TerminalOwnership>> {
    for _ in 0..20 {
        match OWNERSHIP.try_lock() {
            Ok(holding) => return Some(holding),
            Err(TryLockError::Poisoned(poisoned)) => return Some(poisoned.into_inner()),
            Err(TryLockError::WouldBlock) => thread::sleep(Duration::from_millis(10)),
        }
    }
    None
}
