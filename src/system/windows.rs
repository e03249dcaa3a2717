//! The Windows side: the console reports keys as events, and programs get no signals that matter here.

mod machine;
mod terminal;

pub(crate) use machine::{
    can_suspend, exit_on_termination, has_exited, raise_file_limit, set_tcp_user_timeout,
    survive_file_size_limit, suspend, watch_signals,
};
pub(crate) use terminal::{TerminalReader, is_writable, plain_output_reason, set_mouse, write_to_terminal};
