//! `laggard play`: the script of a level tells a story, and the player disturbs it as a network would.
//!
//! ```text
//! turn      what is about to happen            moves     what the player may do then, as commands
//! run       the story, step by step            position  a run at a turn; a move or a pass gives the next one
//! search    every way to spend the moves       defence   the same attack with another setting, and the price
//! check     is a level what it claims?         levels    the levels that come with the program
//! words     turns and moves as text            log       what has happened, for newcomers
//! breach    why an attack works
//! session   a player's way through the levels  page      each stage of it as text and choices
//! ```
//!
//! A level has few turns and few moves, so the search is complete: it plays the same positions as the player.

mod breach;
mod check;
mod defence;
mod levels;
mod log;
mod moves;
mod page;
mod position;
mod progress;
mod run;
mod search;
mod session;
mod turn;
mod words;

pub use check::{check_level, solution_text};
pub use levels::NamedLevel;
pub use log::{LogKind, LogLine};
pub use page::{GamePage, ShownMove, TextTone};
pub use position::GamePosition;
pub use progress::GameProgress;
pub use run::GameRun;
pub use session::{GameChoice, GameSession};
pub use words::{time_text, with_full_stop};
