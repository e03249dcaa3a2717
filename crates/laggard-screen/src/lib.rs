//! The screen of laggard, and what shows the same pictures elsewhere.
//!
//! ```text
//! print ──▶ tui ──▶ course ──▶ presets
//! ```
//!
//! [`tui`] is the screen itself, and [`print`](mod@print) renders handouts, quizzes and pictures
//! without a terminal. [`course`] orders the lessons, [`presets`] finds a preset by its name, and
//! [`link`] encodes a run as a link.
//!
//! The feature `native` is on by default. It adds what the web page leaves out.

#![expect(
    clippy::missing_errors_doc,
    reason = "only the program, its tests and its benchmarks call this library"
)]

pub mod course;
pub mod link;
pub mod presets;
pub mod print;
pub mod tui;
