//! The tests of the program: most run the real binary, on the command line or in a pseudo-terminal.

mod browser;
mod command_line;
mod find;
mod grade;
mod handout;
mod http;
mod judge;
mod linear;
mod links;
mod many_runs;
mod milestone;
mod mutants;
mod network;
mod play;
mod presets;
mod screen;
mod staleness;
mod support;
mod terminal;
mod why;
mod with;
mod with_screen;
