//! The implementation for Unix.

mod machine;
mod signals;
mod terminal;

pub(crate) use machine::has_exited;
pub(crate) use signals::{can_suspend, exit_on_termination, suspend, watch_signals};
pub(crate) use terminal::{
    TerminalReader, is_writable, plain_output_reason, set_mouse, write_to_terminal,
};
