//! The implementation for the web page, on WASI. The terminal is xterm.js, and there are no
//! threads, signals or other processes. The JavaScript side is in `crates/laggard-web`.

pub(crate) mod events;
mod machine;
mod terminal;
mod turns;

pub(crate) use machine::{CLIPBOARD_OWNER, has_exited};
pub(crate) use terminal::{
    TerminalReader, disable_raw_mode, enable_raw_mode, plain_output_reason, set_mouse,
    terminal_size,
};
pub use turns::run_turn;
pub(crate) use turns::{for_each_line, forward_input, run_to_end};
