//! The implementation for Windows, where the console reports keys as events.

mod machine;
mod terminal;

pub use machine::has_exited;
pub use terminal::plain_output_reason;
pub(crate) use terminal::{TerminalReader, set_mouse};
