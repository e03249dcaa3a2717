//! The tests of the program. Most run the real binary, on the command line or in a pseudo-terminal.
//!
//! A test waits for a state that stays, and never asserts how long something takes. What depends on
//! time is tested inside the library, on a paused clock.

mod any_steps;
mod binary;
mod command_line;
mod export;
mod find;
mod formulas;
mod handout;
mod homework;
mod http;
mod judge;
mod lab;
mod linear;
mod links;
mod many_runs;
mod moodle;
mod mutants;
mod play;
mod preset_words;
mod presets;
mod programs;
mod python_state;
mod quiz;
mod recording;
mod rewind;
mod staleness;
mod stored;
mod stored_homework;
mod whole_input;
mod why;

#[cfg(unix)]
mod browser;
#[cfg(target_os = "linux")]
mod confinement;
#[cfg(unix)]
mod network;
#[cfg(unix)]
mod screen;
#[cfg(unix)]
mod support;
#[cfg(unix)]
mod terminal;
