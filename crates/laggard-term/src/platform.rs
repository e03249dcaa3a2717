//! Everything that differs between Unix, Windows and the web page: terminal I/O, threads, signals
//! and other processes.
//!
//! All three offer the same functions, so no other module needs to know the platform. `native` has
//! what Unix and Windows share, and `not_unix` has what Windows and the web page share.

#[cfg(not(target_family = "wasm"))]
mod native;
#[cfg(not(unix))]
mod not_unix;
mod notice;
#[cfg(unix)]
mod unix;
#[cfg(target_family = "wasm")]
mod web;
#[cfg(windows)]
mod windows;
#[cfg(any(windows, test))]
pub(crate) mod xterm_events;

pub use family::{before_termination, exit_on_termination};
pub(crate) use family::{can_suspend, is_writable, suspend, watch_signals, write_to_terminal};
pub(crate) use here::{TerminalReader, set_mouse};
pub use here::{has_exited, plain_output_reason};
pub use host::{CLIPBOARD_OWNER, events, for_each_line, run_to_end, terminal_size};
pub(crate) use host::{disable_raw_mode, enable_raw_mode, forward_input};
#[cfg(not(target_family = "wasm"))]
use native as host;
#[cfg(not(unix))]
use not_unix as family;
pub use notice::{MouseCapture, TerminationSignal};
pub(crate) use notice::{SignalEvent, TerminalHooks};
#[cfg(unix)]
use unix::{self as here, self as family};
#[cfg(target_family = "wasm")]
pub use web::run_turn;
#[cfg(target_family = "wasm")]
use web::{self as here, self as host};
#[cfg(windows)]
use windows as here;
