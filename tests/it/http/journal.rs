//! `laggard serve --resume`, and a journal as the input of other commands.

use std::{fs, path::Path, process::Command};

use laggard_testkit::{repository, runs};

use super::Server;
use crate::binary::{RunToEnd as _, laggard, raw_command};

const PHONES: u32 = 60;

#[test]
#[ignore = "needs time"]
fn a_long_class_is_resumed_and_replayed_byte_for_byte() {
    let state = Path::new(env!("CARGO_TARGET_TMPDIR")).join("long-class");
    let _ = fs::remove_dir_all(&state);
    let server = Server::with_state(&["user-profile"], Some(&state));
    let phones: Vec<String> = (0..PHONES)
        .map(|number| server.join(&format!("pupil{number}")))
        .collect();
    // Each phone asks every ten seconds; 40 rounds make more operations than a run keeps.
    for round in 0..runs(2, 40) {
        for (number, phone) in (0..).zip(&phones) {
            let body = if (round + number) % 3 == 0 {
                format!(r#"{{"write": "v{round}"}}"#)
            } else {
                "{}".into()
            };
            assert_eq!(server.ask_with("POST /class", phone, &body).0, 200);
        }
        assert_eq!(server.ask("POST /wait", "10s").0, 200);
    }
    let history = |server: &Server| server.ask("GET /history?format=csv", "").1;
    let before = history(&server);
    let address = server.address.clone();
    assert_eq!(before.lines().count(), 1 + (PHONES * runs(2, 40)) as usize);
    drop(server);

    let journal = state.join("laggard/session-1.journal");
    let exported = laggard(["export", "--format", "csv"])
        .arg(&journal)
        .finish();
    assert!(
        String::from_utf8_lossy(&exported.stdout).trim() == before,
        "{}",
        String::from_utf8_lossy(&exported.stderr)
    );

    // Another test may have taken the old port.
    let resumed = Server::with_state(&["--resume", "user-profile", "0"], Some(&state));
    assert!(
        history(&resumed) == before,
        "the history differs after a resume of {address}"
    );
    assert_eq!(resumed.ask_with("POST /class", &phones[59], "{}").0, 200);
    assert!(
        history(&resumed)
            .lines()
            .next_back()
            .is_some_and(|line| line.contains("@pupil59"))
    );
}

#[test]
fn resume_without_a_session_begins_the_named_preset_or_refuses() {
    let state = Path::new(env!("CARGO_TARGET_TMPDIR")).join("no-session");
    let _ = fs::remove_dir_all(&state);
    let refused = laggard(["serve", "--resume"])
        .env("XDG_STATE_HOME", &state)
        .finish();
    assert_eq!(refused.status.code(), Some(2));
    let other = Server::with_state(&["quorum"], Some(&state));
    assert_eq!(other.ask("PUT /kv/mine", "1").0, 200);
    drop(other);
    assert_eq!(
        Server::with_state(&["--resume", "user-profile"], Some(&state))
            .ask("GET /kv/mine", "")
            .0,
        404
    );
}

#[test]
fn resume_without_a_preset_passes_over_a_later_session_that_had_no_server() {
    let state = tempfile::tempdir().expect("a folder");
    let server = Server::with_state(&["user-profile"], Some(state.path()));
    assert_eq!(server.ask("PUT /kv/mine", "1").0, 200);
    drop(server);
    let of_screen = repository().join("tests/stored/0.2.0/runs/kept-fix.journal");
    let later = state.path().join("laggard/session-2.journal");
    fs::write(later, fs::read(of_screen).expect("a journal")).expect("a copy");

    let mut command = raw_command();
    command.args(["serve", "--resume"]);
    let resumed = Server::run(command, Some(state.path()));
    assert!(
        resumed
            .ask("GET /history?format=csv", "")
            .1
            .contains("mine")
    );
}

/// Returns the command that resumes the last session on a free port, without further options.
fn resume() -> Command {
    let mut command = raw_command();
    command.args(["serve", "--resume", "user-profile", "0"]);
    command
}

#[test]
fn a_resumed_server_keeps_its_host_name_and_its_clock() {
    let state = Path::new(env!("CARGO_TARGET_TMPDIR")).join("kept-options");
    let _ = fs::remove_dir_all(&state);
    let by_number = |server: &mut Server| {
        server.address = server.address.replace("room.test", "127.0.0.1");
    };
    let mut first = Server::with_state(&["user-profile", "--host=room.test"], Some(&state));
    by_number(&mut first);
    assert_eq!(first.ask("PUT /kv/note", "tea").0, 200);
    drop(first);

    // The options also outlive a second resume.
    for _ in 0..2 {
        let mut resumed = Server::run(resume(), Some(&state));
        assert!(
            resumed.address.starts_with("room.test:"),
            "{}",
            resumed.address
        );
        by_number(&mut resumed);
        assert_eq!(resumed.ask("POST /wait", "1s").0, 200);
        assert!(
            resumed
                .ask("GET /state", "")
                .1
                .contains(r#""clock":"stopped""#)
        );
    }
}

#[test]
fn a_journal_that_is_passed_over_is_named() {
    let state = Path::new(env!("CARGO_TARGET_TMPDIR")).join("damaged-start");
    let _ = fs::remove_dir_all(&state);
    for value in ["older", "newer"] {
        let server = Server::with_state(&["user-profile"], Some(&state));
        assert_eq!(server.ask("PUT /kv/note?at=oslo", value).0, 200);
    }
    let newer = state.join("laggard/session-2.journal");
    let mut bytes = fs::read(&newer).expect("a journal");
    bytes[20] ^= 1;
    fs::write(&newer, bytes).expect("a journal");

    let errors = state.join("errors");
    let mut command = resume();
    command.stderr(fs::File::create(&errors).expect("a file"));
    let resumed = Server::run(command, Some(&state));
    assert_eq!(
        resumed.ask("GET /kv/note?at=oslo", ""),
        (200, "older".into())
    );
    let errors = fs::read_to_string(errors).expect("a file");
    assert!(
        errors.contains("session-2.journal cannot be resumed"),
        "{errors}"
    );
}
