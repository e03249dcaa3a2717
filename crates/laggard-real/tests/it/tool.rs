//! Runs `laggard-real` in a test.

use std::{
    io::{BufRead as _, BufReader},
    process::{Child, Command},
    thread,
    time::Duration,
};

/// The command that plays a preset; `None`, with a message, without the servers or without `RUNS=all`.
pub(crate) fn play(
    system: &str,
    preset: &str,
    version: fn() -> Result<String, String>,
) -> Option<Command> {
    let is_there = if laggard_testkit::runs(0, 1) > 0 {
        version()
    } else {
        Err("it takes half a minute; RUNS=all does it".to_owned())
    };
    if let Err(why) = is_there {
        #[expect(clippy::print_stderr, reason = "whoever runs the tests should know")]
        {
            eprintln!("skipped: {why}");
        }
        return None;
    }
    let mut command = Command::new(env!("CARGO_BIN_EXE_laggard-real"));
    command.args([system, "--untimed", preset]);
    Some(command)
}

/// Waits until it says something with `sign`; gives the line.
pub(crate) fn hear(child: &mut Child, sign: &str) -> String {
    let told = BufReader::new(child.stderr.as_mut().expect("a pipe"))
        .lines()
        .map_while(Result::ok);
    told.into_iter()
        .find(|line| line.contains(sign))
        .expect("it says so")
}

/// Waits for what must come; far longer than it may take, since the machine may have other things to do.
pub(crate) fn wait(what: &str, come: impl Fn() -> bool) {
    let is_so = (0..1_200).any(|_| {
        thread::sleep(Duration::from_millis(50));
        come()
    });
    assert!(is_so, "{what}");
}
