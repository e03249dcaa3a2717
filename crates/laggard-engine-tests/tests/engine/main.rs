//! The tests of the simulation and its checkers that need Rust: laws over random runs, measured
//! ranges, and scenarios that a preset cannot express. The usual test is a case in `tests/cases` of
//! the repository.

mod caches;
mod conditions;
mod floods;
mod gossip;
mod laws;
mod long_runs;
mod message_index;
// The deliberate bugs exist only in builds with debug assertions.
#[cfg(debug_assertions)]
mod mutations;
mod player;
mod scenarios;
mod settings;
mod sql;
mod support;
mod timeline;
