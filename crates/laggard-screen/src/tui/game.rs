//! The screen of `laggard play`. It shows the pages of a session, and has a few keys of its own.
//!
//! ```text
//! app        the game in the event loop       state          selection, log and votes
//! draw       one frame                        animation      the script between two turns
//! rows       the rows of each part            menu           the choices
//! text       paragraphs and the log           join_page      the QR code for a class
//! ```

mod animation;
mod app;
mod draw;
mod join_page;
mod lines;
mod menu;
mod rows;
mod state;
mod text;

#[cfg(test)]
mod tests;

pub use app::run;
pub use lines::{on_line, page_text};
pub use state::{GameClass, GameScreen};
