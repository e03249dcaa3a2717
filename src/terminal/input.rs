//! One stream of [`InputEvent`]s: keys, mouse, pastes and answers from the terminal; resizes, termination and resumption from
//! signals. It does not wake up while nothing happens.
//!
//! ```text
//! terminal ──▶ a thread that only reads ──▶ parser ──┐
//! signals  ──▶ guard's signal thread ────────────────┴─▶ InputStream::next
//! ```
//!
//! Bytes come from standard input if that is a terminal, else from the controlling terminal. crossterm does not parse them,
//! because it waits for the end of every sequence that has begun. After Alt-[ and `<` it takes every key for a part of a
//! mouse report, and after a paste without an end for pasted text.

mod parser;
mod read;
mod sequence;

pub use read::{InputStream, size};
pub(crate) use read::{now, sleep_until};
pub use sequence::InputEvent;
