//! The terminal of laggard: input events, the event loop, themes, SVG pictures and recordings. This
//! crate knows nothing of the simulation.
//!
//! ```text
//! terminal ──▶ input ──▶ event_loop ──▶ the application
//! terminal ◀── guard ◀── output ◀── screen ◀──╯   draws with the styles of a theme
//! ```
//!
//! [`svg`] and [`cast`] write the same frames to files. [`platform`] has everything that differs
//! between Unix, Windows and the web page.

#![warn(missing_docs)]

pub mod cast;
pub mod clipboard;
pub mod event_loop;
pub mod guard;
pub mod input;
pub mod output;
pub mod platform;
pub mod queries;
pub mod screen;
pub mod svg;
pub mod theme;
