//! Runs a user's own code in child processes, as a [`Program`](laggard_sim::protocol::program::Program)
//! for the simulation. The code has all the rights of the user, unless it is loaded with an
//! [`Isolation`].
//!
//! ```no_run
//! use std::{path::Path, sync::Arc};
//!
//! let program = Arc::new(laggard_program::ChildProgram::load(Path::new("replica.py"))?);
//! # Ok::<(), laggard_program::LoadError>(())
//! ```
//!
//! ```text
//! launcher     finds out how to start a file
//! interpreter  finds the real Python, or the interpreter of a script
//! isolation    gives a process a folder of its own, and few variables
//! confinement  has the kernel deny a process all else
//! obstacle     recognises the errors that those two may have caused
//! system       what the operating system says about a process
//! encoding     the bytes of a call and of its result
//! worker       one child process, and its pipes
//! complaint    finds the error message of a process that has died
//! reuse        remembers the results that depend on neither time nor chance
//! pool         gives each thread a process, and replaces those that fail
//! ```

#![warn(missing_docs)]

mod complaint;
mod confinement;
mod encoding;
mod interpreter;
mod isolation;
mod launcher;
mod obstacle;
mod pool;
mod reuse;
mod system;
mod worker;

pub use confinement::{Confinement, is_read_only_container};
pub use isolation::Isolation;
pub use launcher::{LoadError, is_python_file};
pub use obstacle::Obstacle;
pub use pool::ChildProgram;
pub use worker::end_all_processes;

/// The Python program from which a student starts. It answers clients, but replicates nothing.
pub const TEMPLATE: &str = include_str!("template.py");
