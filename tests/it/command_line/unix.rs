//! Input and output that only Unix has: arguments that are not text, and devices.

use std::{ffi::OsStr, fs, os::unix::ffi::OsStrExt as _, process::Stdio};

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
fn an_endless_file_is_refused_at_once() {
    for verb in ["run", "check"] {
        let printed = refused([verb, "/dev/zero"]);
        assert!(
            printed.contains("/dev/zero") && printed.len() < 5_000,
            "{printed}"
        );
    }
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
