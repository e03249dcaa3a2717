//! Runs the commands that a Markdown page quotes. The book and `tests/transcripts` share this notation.
//!
//! It knows the program only as a file, and must import none of its crates.

mod page;
mod shell;

pub use page::{Runner, first_difference, quoted_file, refresh};
pub use shell::Shell;
