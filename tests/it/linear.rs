//! Tests of `laggard --linear` over pipes. Its examples are in `tests/transcripts`.

use std::{
    io::{BufRead as _, BufReader, Write as _},
    path::Path,
    process::Stdio,
};

use crate::binary::{RunToEnd as _, laggard, raw_command};

#[test]
fn each_line_is_answered_before_the_next_is_read() {
    let mut child = raw_command()
        .args(["--linear", "quorum"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("a program");
    let mut input = child.stdin.take().expect("a pipe");
    let mut lines = BufReader::new(child.stdout.take().expect("a pipe"))
        .lines()
        .map(|line| line.expect("UTF-8"));
    assert!(lines.any(|line| line.starts_with("Type help for the commands")));
    for (line, answer) in [
        ("3", "is selected"),
        ("wait 250ms", "It is 250 ms."),
        ("nonsense", "is not understood"),
    ] {
        writeln!(input, "{line}").expect("it reads");
        input.flush().expect("it reads");
        assert!(
            lines.next().is_some_and(|line| line.contains(answer)),
            "{line}"
        );
    }
    drop(input);
    assert_eq!(
        (lines.next(), child.wait().expect("a program").code()),
        (None, Some(0))
    );
}

#[test]
fn the_status_lists_every_value_that_the_replicas_keep() {
    let preset =
        Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/cases/couchdb/conflict-in-words.yaml");
    for seed in laggard_testkit::sample(1..=20, 10).map(|seed: u8| seed.to_string()) {
        let arguments = ["--linear", "--seed", &seed, preset.to_str().expect("UTF-8")];
        let output = laggard(arguments)
            .write_stdin("n\nwait 10s\nstatus\n")
            .finish();
        let text = String::from_utf8(output.stdout).expect("UTF-8");
        let (_, status) = text.rsplit_once("CONVERGED on x").expect("a status");
        assert!(status.contains("2 values"), "{status}");
        let names_both = |line: &&str| line.contains("two (v1)") && line.contains("three (v2)");
        assert_eq!(status.lines().filter(names_both).count(), 3, "{status}");
    }
}
