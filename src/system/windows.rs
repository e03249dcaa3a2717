//! The Windows side: the console reports keys as events, and programs get no signals that matter here.

mod machine;
mod terminal;

pub(crate) use machine::has_exited;
pub(crate) use terminal::{TerminalReader, plain_output_reason, set_mouse};
