//! Input and output that only Unix has: arguments that are not text, and devices.

use std::{ffi::OsStr, fs, io, os::unix::ffi::OsStrExt as _, process::Stdio};

use laggard_testkit::{repository, sample};

use super::{errors, refused};
use crate::binary::raw_command;

#[test]
fn arguments_that_are_no_text_are_refused() {
    for arguments in [
        &[&b"\xff\xfe"[..]][..],
        &[b"run", b"\xff.yaml"],
        &[b"check", b"a\x1b[2J\xc3"],
    ] {
        let printed = refused(arguments.iter().map(|bytes| OsStr::from_bytes(bytes)));
        assert!(!printed.contains('\x1b'), "{printed:?}");
    }
    let printed = refused(["check", "a\x1b[2Jb"]);
    assert!(!printed.contains('\x1b'), "{printed:?}");
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "needs /dev/full")]
fn a_full_disk_is_not_passed_over_in_silence() {
    let full = fs::OpenOptions::new()
        .write(true)
        .open("/dev/full")
        .expect("a device");
    let output = raw_command()
        .arg("systems")
        .stdout(full)
        .stderr(Stdio::piped())
        .output()
        .expect("a program");
    assert_eq!(output.status.code(), Some(2));
    assert!(
        errors(&output).starts_with("error: standard output could not be written"),
        "{}",
        errors(&output)
    );
}

#[test]
fn a_reader_that_has_gone_turns_no_failure_into_a_success() {
    let folder = tempfile::tempdir().expect("a folder");
    let stale = "{data: {x: 0}, cluster: {replicas: [a, b]}, expect: [{stale_reads: 0}],
      script: [write: {at: a, key: x, value: 1}, {read: {at: b, key: x}, after: 1ms}]}";
    let history = r#"{"process": 0, "f": "write", "value": 1, "start": 0, "end": 1}
        {"process": 1, "f": "read", "value": null, "start": 2, "end": 3}"#;
    let homework = repository().join("tests/stored/0.2.0/homework/ben-roy.part1.yaml");
    fs::write(folder.path().join("stale.yaml"), stale).expect("a file");
    fs::write(folder.path().join("stale.json"), history).expect("a file");
    fs::copy(homework, folder.path().join("ben.yaml")).expect("a file");
    for (line, status) in sample(
        [
            ("run stale.yaml", 1),
            ("run stale.yaml --format json", 1),
            ("check stale.yaml", 1),
            ("judge stale.json --model register", 1),
            ("grade part1 ben.yaml --seed 1", 1),
            ("find unavailable stale.yaml --faults none --runs 2", 1),
            ("sweep stale.yaml --seeds 1..2", 141),
            ("--linear stale.yaml", 141),
            ("why stale.yaml", 0),
            ("export stale.yaml --format csv", 0),
            ("list", 0),
        ],
        1,
    ) {
        let (reader, writer) = io::pipe().expect("a pipe");
        drop(reader);
        let mut command = raw_command();
        command.args(line.split(' ')).current_dir(folder.path());
        let output = command
            .stdin(Stdio::null())
            .stdout(writer)
            .output()
            .expect("a program");
        let said = errors(&output);
        assert_eq!(output.status.code(), Some(status), "{line}: {said}");
        assert!(
            !said.contains("error") && !said.contains("pipe"),
            "{line}: {said}"
        );
    }
}
