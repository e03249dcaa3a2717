//! The tests of scripts, checkers and the timeline.

mod gossip;
mod long_runs;
mod mutations;
mod timeline;
