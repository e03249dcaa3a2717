//! The `laggard` program: a laboratory for eventual consistency. A laggard is a replica that has
//! not caught up yet.
//!
//! This crate has the command line, the screen and the built-in presets. It is a library only so
//! that the web page, the tests and the benchmarks can call it. To simulate a cluster in a program
//! of your own, use `laggard-sim`, `laggard-preset` and `laggard-run`. `docs/architecture.md`
//! describes how the crates fit together.
//!
//! # Features
//!
//! `native` is on by default. It adds what the web page leaves out: the HTTP server, most
//! subcommands, and the features that need the user's files, such as `--watch`.

#![expect(
    clippy::missing_errors_doc,
    reason = "only the program, its web page, its tests and its benchmarks call this library"
)]

pub mod cli;
pub mod course;
pub mod link;
pub mod presets;
pub mod print;
pub mod tui;
