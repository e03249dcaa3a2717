//! The command line. It starts the commands, prints their errors and decides the exit status.
//!
//! Standard output carries only results, and a closed pipe never turns a failure into a success.
//!
//! There are two entry points: `native` for the installed program, and `web` for the web page. The
//! other modules serve both, and call the one that is compiled `edition`.

mod admin_code;
mod args;
mod check;
mod command_tree;
mod commands;
mod config;
mod error;
mod export;
mod homework;
mod input;
mod linear;
mod link;
mod long_run;
mod output;
mod play;
#[cfg(feature = "native")]
mod problem_case;
mod program;
mod quit;
mod run;
mod screen;
mod screen_settings;
mod stage_warnings;
mod why;

#[cfg(feature = "native")]
mod native;
#[cfg(not(feature = "native"))]
mod web;

pub use command_tree::all_commands;
pub use edition::run;
#[cfg(feature = "native")]
use native as edition;
#[cfg(feature = "native")]
pub use native::parser;
pub use screen_settings::settings_table;
#[cfg(not(feature = "native"))]
use web as edition;
