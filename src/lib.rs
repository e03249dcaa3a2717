//! The `laggard` program: a laboratory for eventual consistency. A laggard is a replica that has
//! not caught up yet.
//!
//! This crate has the command line. It is a library only so that the web page and the generator of
//! the docs can call it. To simulate a cluster in a program of your own, use `laggard-sim`,
//! `laggard-preset` and `laggard-run`. `docs/architecture.md` describes how the crates fit together.
//!
//! # Features
//!
//! `native` is on by default. It adds what the web page leaves out: the HTTP server, most
//! subcommands, and the features that need the user's files, such as `--watch`.

pub mod cli;
