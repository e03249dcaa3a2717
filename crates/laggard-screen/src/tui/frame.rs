//! One frame of the session. [`draw`] divides it among these parts, from the top down:
//!
//! ```text
//! header     the title, the tab_bar, the clock and the rules of the cluster
//!            the current view, which is a widget of laggard-widgets, or a panel
//!            invitation  what to try, until the first action
//! footer     caption   what has just happened, with a tip from the coach
//!            question  the choices of a lesson, and the votes
//!            notice    the response to the last key
//! key_line   the keys that are useful now, which the coach chooses too
//! ```
//!
//! `export` draws the same frame without keys and tips, for a file or the clipboard. `figure` puts
//! a title and a caption around a figure.

pub(super) mod caption;
pub(super) mod coach;
mod drag;
pub mod draw;
pub(crate) mod export;
pub mod figure;
mod footer;
pub(super) mod header;
mod invitation;
pub(super) mod key_line;
pub(super) mod lab_stage;
pub(crate) mod notice;
pub(super) mod question;
mod tab_bar;
