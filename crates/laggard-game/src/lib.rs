//! The game `laggard play`. A level runs a script, and the player disturbs it as a network would.
//!
//! ```text
//! levels    a level and its name
//! run       begins a game under the rules of a level
//! position  a run at a turn; a move or a pass gives the next position
//! search    finds every way to win, with `laggard-solver`
//! defence   repeats an attack against a changed setting, and measures its cost
//! check     verifies what a level claims about itself
//! breach    explains why an attack works
//! words     describes turns and moves
//! log       lists the events in words for beginners
//! session   a player's progress through the levels
//! page      presents each stage of a session as text and choices
//! ```
//!
//! A level has few turns and few moves, so the search can try every position that the player can
//! reach.

#![warn(missing_docs)]

mod breach;
mod check;
mod defence;
mod levels;
mod log;
mod page;
mod position;
mod progress;
mod run;
mod search;
mod session;
mod words;

pub use check::{check_level, solution_text};
pub use levels::NamedLevel;
pub use log::{LogKind, LogLine};
pub use page::{GamePage, PageParagraph, ShownMove, TextTone};
pub use position::GamePosition;
pub use progress::GameProgress;
pub use run::start_level;
pub use session::{GameChoice, GameSession};
pub use words::{time_text, with_full_stop};
