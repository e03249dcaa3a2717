//! The implementation for Unix.

mod machine;
mod signals;
mod terminal;

pub use machine::has_exited;
pub use signals::{before_termination, exit_on_termination};
pub(crate) use signals::{can_suspend, suspend, watch_signals};
pub use terminal::plain_output_reason;
pub(crate) use terminal::{TerminalReader, is_writable, set_mouse, write_to_terminal};
