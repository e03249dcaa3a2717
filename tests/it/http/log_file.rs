//! The diagnostic log that `LAGGARD_LOG` asks for.

use std::{fs, path::Path, process::Command};

use super::{CLASS, Server};
use crate::binary::raw_command;

fn command_with_log(path: &Path) -> Command {
    let mut command = raw_command();
    command.env("LAGGARD_LOG", path);
    command
}

#[test]
fn the_log_has_each_request_and_no_secret() {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("requests.log");
    drop(fs::remove_file(&path));
    let arguments = [
        "user-profile",
        "0.0.0.0",
        "--host=127.0.0.1",
        "--code=GREEN7",
    ];
    let server = Server::spawn(command_with_log(&path), &arguments, None);
    assert_eq!(server.ask("PUT /kv/tea?code=GREEN7", "jasmine").0, 200);
    assert_eq!(server.ask_with("GET /openapi.json", CLASS, "").0, 200);
    let (refusal, _) = server.ask("GET /state&code=GREEN7", "");
    drop(server);

    let log = fs::read_to_string(&path).expect("a log");
    for event in [
        "program started",
        "actor started",
        "server listening",
        "connection accepted peer=127.0.0.1:",
        "call received action=write",
        "method=PUT path=/kv/tea status=200",
        "method=GET path=/openapi.json status=200",
        &format!("method=GET path=/state... status={refusal}"),
    ] {
        assert!(log.contains(event), "no {event:?} in {log}");
    }
    for secret in ["GREEN7", "code", "jasmine"] {
        assert!(!log.contains(secret), "{secret:?} in {log}");
    }
}

#[test]
fn a_log_that_cannot_be_opened_stops_the_program_with_advice() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR"));
    for path in [folder, &folder.join("no-such-folder/log")] {
        let output = command_with_log(path)
            .arg("list")
            .output()
            .expect("the program");
        let message = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(2), "{message}");
        assert!(message.starts_with("error: the log file `"), "{message}");
        assert!(message.contains("help: set LAGGARD_LOG to"), "{message}");
    }
}
