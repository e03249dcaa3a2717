//! Tests of `laggard --linear` over pipes. The same input gives the same output, whatever the
//! terminal and the environment.

use std::{
    fs,
    io::{BufRead as _, BufReader, Write as _},
    path::Path,
    process::Stdio,
};

use crate::binary::{RunToEnd as _, laggard, raw_command};

const LESSON: &[u8] =
    b"status\nw red\nwait 1s\n2\nr\nwhy\ng\np\nw\nwait 5s\nP\nrun until converged\nstatus\n";

#[test]
fn the_same_lines_have_the_same_bytes_whatever_the_environment() {
    let plain = laggard(["--linear"]).write_stdin(LESSON).finish();
    assert_eq!((plain.status.code(), &*plain.stderr), (Some(0), &b""[..]));
    let text = String::from_utf8(plain.stdout.clone()).expect("UTF-8");
    for words in [
        "Favorite color.",
        "STALE: 1 version behind",
        "To recover,",
        "the wait is over: all replicas agree",
    ] {
        assert!(text.contains(words), "no {words} in {text}");
    }
    assert!(
        text.chars().all(|c| c == '\n' || !c.is_control()),
        "{text:?}"
    );
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("linear-config");
    fs::create_dir_all(folder.join("laggard")).expect("a folder");
    fs::write(folder.join("laggard/config.yaml"), "thme: nonsense\n").expect("a file");
    let mut other = laggard(["--linear", "favorite-color"]);
    other
        .env("XDG_CONFIG_HOME", &folder)
        .env("TERM", "dumb")
        .env("LC_ALL", "C")
        .env("LAGGARD_THEME", "nonsense");
    let other = other.write_stdin(LESSON).finish();
    assert_eq!((other.status.code(), other.stdout), (Some(0), plain.stdout));
}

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
fn quit_and_the_end_of_the_input_end_it_well() {
    for input in [
        &b""[..],
        b"quit\nw\n",
        b"q",
        b"status",
        b"\xff\xfd\n\x00\x1b[2J\nw\r\n",
    ] {
        let output = laggard(["--linear"]).write_stdin(input).finish();
        let text = String::from_utf8(output.stdout).expect("UTF-8");
        assert_eq!(
            (output.status.code(), &*output.stderr),
            (Some(0), &b""[..]),
            "{input:?}"
        );
        assert!(
            text.chars().all(|c| c == '\n' || !c.is_control()),
            "{text:?}"
        );
    }
}

#[test]
fn conflicting_arguments_are_refused() {
    for (arguments, words) in [
        (
            &["--linear", "-"][..],
            "standard input is needed for the commands",
        ),
        (&["--linear", "no-such-preset"], "no-such-preset"),
        (&["--linear", "--theme", "dark"], "cannot be used with"),
        (&["--linear", "--remote"], "cannot be used with"),
        (&["--linear", "--mouse=off"], "cannot be used with"),
    ] {
        let output = laggard(arguments).finish();
        let message = String::from_utf8(output.stderr).expect("UTF-8");
        assert_eq!(output.status.code(), Some(2), "{message}");
        assert!(
            message.contains(words) && output.stdout.is_empty(),
            "{message}"
        );
    }
}

#[test]
fn a_replica_takes_no_key_and_no_command_away_by_its_name() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("linear-names");
    fs::create_dir_all(&folder).expect("a folder");
    let file = folder.join("names.yaml");
    fs::write(
        &file,
        "title: Names\ncluster: {replicas: [c, w, status, oslo, \"1\"]}\n",
    )
    .expect("a file");
    let answers = |lines: &[u8]| {
        let output = laggard(["--linear", file.to_str().expect("UTF-8")])
            .write_stdin(lines)
            .finish();
        assert_eq!(output.status.code(), Some(0));
        String::from_utf8(output.stdout).expect("UTF-8")
    };
    let greeting = answers(b"");
    assert!(
        greeting.contains("c, w, status, 1 are keys or commands too: pick c picks the replica."),
        "{greeting}"
    );
    for (line, answer) in [
        ("c", "c crashed"),
        ("w", "wrote"),
        ("status", "CONVERGED"),
        ("pick w", "w is selected"),
        ("2", "w is selected"),
        ("oslo", "oslo is selected"),
        ("1", "c is selected"),
        ("pick 1", "1 is selected"),
    ] {
        let printed = answers(line.as_bytes());
        let printed = printed.strip_prefix(&greeting).expect("the greeting first");
        assert!(printed.contains(answer), "{line}: {printed}");
    }
    assert!(!answers(b"open-preset quorum").contains("are keys or commands too: pick n"));
}

#[test]
fn an_explanation_ends_with_its_key() {
    let output = laggard(["sessions", "--linear"])
        .write_stdin("write x key=zz\nnext-key\nwhy 2\ntell-back\n")
        .finish();
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
}

#[test]
fn a_share_without_a_unit_is_refused_wherever_it_is_typed() {
    let lines = "set loss 1\nset loss 0.05\nset duplication 1\nset loss 0\nset loss 5%\n";
    let printed =
        String::from_utf8(laggard(["--linear"]).write_stdin(lines).finish().stdout).expect("UTF-8");
    for (words, times) in [
        (
            "`1` has no unit; write `100%` or `1%`, whichever is meant",
            2,
        ),
        (
            "`0.05` has no unit; write `5%` or `0.05%`, whichever is meant",
            1,
        ),
        ("loss on all links", 2),
    ] {
        assert_eq!(
            printed.matches(words).count(),
            times,
            "{words} in {printed}"
        );
    }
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
