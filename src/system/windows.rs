//! The implementation for Windows, where the console reports keys as events.

mod machine;
mod terminal;

pub(crate) use machine::has_exited;
pub(crate) use terminal::{TerminalReader, plain_output_reason, set_mouse};
