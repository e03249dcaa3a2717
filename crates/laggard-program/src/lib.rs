//! Runs a user's own code in child processes, as a [`Program`](laggard_sim::protocol::program::Program)
//! for the simulation. There is no sandbox: the code has all the rights of the user.
//!
//! ```no_run
//! use std::{path::Path, sync::Arc};
//!
//! let program = Arc::new(laggard_program::ChildProgram::load(Path::new("replica.py"))?);
//! # Ok::<(), laggard_program::LoadError>(())
//! ```
//!
//! ```text
//! launcher  finds out how to start a file, and finds Python
//! system    what the operating system says about a process
//! encoding  the bytes of a call and of its result
//! worker    one child process, and its pipes
//! reuse     remembers the results that depend on neither time nor chance
//! pool      gives each thread a process, and replaces those that fail
//! ```

#![warn(missing_docs)]

mod encoding;
mod launcher;
mod pool;
mod reuse;
mod system;
mod worker;

pub use launcher::{LoadError, is_python_file};
pub use pool::ChildProgram;
pub use worker::end_all_processes;

/// The Python program from which a student starts. It answers clients, but replicates nothing.
pub const TEMPLATE: &str = include_str!("template.py");
