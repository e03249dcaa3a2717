//! The implementation for the web page, on WASI. The terminal is xterm.js, and there are no
//! threads, signals or other processes. The JavaScript side is in `crates/laggard-web`.

pub mod events;
mod machine;
mod terminal;
mod turns;

pub use machine::{CLIPBOARD_OWNER, has_exited};
pub(crate) use terminal::{TerminalReader, disable_raw_mode, enable_raw_mode, set_mouse};
pub use terminal::{plain_output_reason, terminal_size};
pub(crate) use turns::forward_input;
pub use turns::{for_each_line, run_to_end, run_turn};
