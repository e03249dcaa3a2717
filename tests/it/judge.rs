//! Laws of `laggard judge`. Its examples are in `tests/transcripts`.

mod etcd;
mod exercises;
mod figures;

use assert_cmd::Command;

use crate::binary::{RunToEnd as _, laggard};

fn judge(arguments: &[&str], input: &[u8]) -> Command {
    let mut command = laggard(["judge"]);
    command.args(arguments).write_stdin(input);
    command
}

/// Returns the output of a command that must exit with `exit` and print nothing to standard error.
#[track_caller]
fn ends(exit: i32, arguments: &[&str], input: &str) -> String {
    judge(arguments, input.as_bytes()).printed_cleanly(exit)
}

/// Returns the error message for input that must be refused.
#[track_caller]
fn refused(arguments: &[&str], input: &[u8]) -> String {
    judge(arguments, input).refusal()
}
