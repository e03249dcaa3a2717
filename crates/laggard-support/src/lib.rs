//! Functions for [`text`], its [`encoding`], [`threads`] and [`files`] that several crates of
//! laggard share. This crate imports none of the others.
//!
//! ```
//! use laggard_support::{distinct, text};
//!
//! let names = distinct(["oslo", "lima", "oslo"]);
//! assert_eq!(text::join(names, " and "), "oslo and lima");
//! assert_eq!(text::pluralize(2, "replica"), "2 replicas");
//! ```

#![warn(missing_docs)]

mod distinct;
pub mod encoding;
pub mod files;
pub mod io;
#[cfg(not(target_family = "wasm"))]
pub mod log_file;
mod platform;
mod platform_kind;
pub mod shell;
pub mod text;
pub mod text_layout;
pub mod threads;

pub use distinct::distinct;
pub use platform::{process_id, survive_file_size_limit};
pub use platform_kind::Platform;
