//! A server whose cluster is flooded says so in its answers, on standard error and in its log.

use std::{
    fs,
    io::{BufRead as _, BufReader},
    process::Stdio,
};

use super::{Server, header};
use crate::binary::raw_command;

#[test]
fn a_flooded_server_says_why_it_has_stopped_and_still_shows_its_state() {
    let folder = tempfile::tempdir().expect("a folder");
    let preset = folder.path().join("flood.yaml");
    let text = "cluster:
  replicas: 3
  replication: {leaderless: {write: all, retransmit: 1ms, timeout: 1min}}
network: {latency: 1h}
data: {x: 1}";
    fs::write(&preset, text).expect("a writable folder");
    let log = folder.path().join("log");
    let mut command = raw_command();
    command.env("LAGGARD_LOG", &log).stderr(Stdio::piped());
    let mut server = Server::spawn(command, &[preset.to_str().expect("a path in UTF-8")], None);

    let (status, body) = server.ask("PUT /kv/x", "2");
    assert_eq!(status, 504, "{body}");
    assert!(body.contains("before the answer came"), "{body}");

    let answer = server.answer("GET /kv/x", "Prefer: wait=60", "");
    assert!(answer.starts_with("HTTP/1.1 503"), "{answer}");
    assert!(answer.contains("mostly for resent writes"), "{answer}");
    assert!(answer.contains("set `retransmit: off`"), "{answer}");
    assert_eq!(header(&answer, "retry-after"), None);
    assert_eq!(server.ask("POST /wait", "1s").0, 504);
    assert_eq!(server.ask("GET /state", "").0, 200);

    let errors = BufReader::new(server.child.stderr.take().expect("a pipe"));
    let mut lines = errors.lines().map(|line| line.expect("text"));
    assert!(lines.any(|line| line.starts_with("warning: a flood has stopped the run: ")));
    drop(server);
    let log = fs::read_to_string(log).expect("a log");
    assert_eq!(
        log.matches("a flood has stopped the run").count(),
        1,
        "{log}"
    );
}
