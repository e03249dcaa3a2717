//! The server's own verdict must agree with that of an outside checker, which sees only the
//! responses.

use std::fmt::Write as _;

use laggard_testkit::{TestRng, expect_at_least, runs, seeds};
use rand::{RngExt as _, SeedableRng as _};
use serde_json::Value;

use crate::{
    binary::{RunToEnd as _, laggard},
    http::Server,
};

const OPERATIONS: usize = 50;

/// Picks one of `words` at random.
fn any<'a>(rng: &mut TestRng, words: &[&'a str]) -> &'a str {
    words[rng.random_range(0..words.len())]
}

/// Randomly isolates a replica, heals the network, lets time pass, or does nothing.
fn meddle(server: &Server, rng: &mut TestRng) {
    let replica = any(rng, &["oslo", "lima", "tokyo"]);
    let (what, body) = match rng.random_range(0..10) {
        0 | 1 => ("isolate", replica),
        2 | 3 => ("heal", "all"),
        4 => ("wait", "3s"),
        5 => ("wait", "10s"),
        _ => return,
    };
    // Ignore the status, because healing fails if there is no partition.
    server.ask(&format!("POST /{what}"), body);
}

/// Performs one random operation, and returns its two lines of a Jepsen history.
fn operate(server: &Server, rng: &mut TestRng, levels: &[&str], value: usize) -> String {
    let process = rng.random_range(0..4);
    let at = any(rng, &["oslo", "lima", "tokyo"]);
    let level = any(rng, levels);
    let place = format!("/kv/x?client=c{process}&at={at}&level={level}");
    let writes = rng.random_range(0..3) == 0;
    let (status, found) = if writes {
        server.ask(&format!("PUT {place}"), &value.to_string())
    } else {
        server.ask(&format!("GET {place}"), "")
    };
    let (did, asked) = if writes {
        ("write", value.to_string())
    } else {
        ("read", "nil".to_owned())
    };
    let (end, answer) = match status {
        200 if writes => ("ok", asked.clone()),
        200 => ("ok", found),
        404 if !writes => ("ok", "nil".to_owned()),
        503 => ("fail", asked.clone()),
        504 => ("info", asked.clone()),
        _ => panic!("{place}: {status} {found}"),
    };
    let line = |kind: &str, value: &str| {
        format!("{{:process {process}, :type :{kind}, :f :{did}, :value {value}}}\n")
    };
    line("invoke", &asked) + &line(end, &answer)
}

/// Returns the verdict of `laggard judge` on whether `history` is linearizable.
fn judged(history: &str) -> String {
    let output = laggard(["judge", "--model", "register", "--format", "json", "-"])
        .write_stdin(history)
        .finish();
    let said: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    said["verdict"].as_str().expect("a word").to_owned()
}

#[test]
fn an_outside_checker_finds_the_same_violations() {
    let sessions = runs(2, 10);
    let mut violated = 0;
    for seed in seeds(sessions) {
        let server = Server::start("user-profile");
        let mut rng = TestRng::seed_from_u64(seed);
        // Half of the sessions use only quorums.
        let levels: &[&str] = if seed % 2 == 0 {
            &["quorum"]
        } else {
            &["one", "one", "quorum", "all"]
        };
        let mut history = String::new();
        for value in 1..=OPERATIONS {
            meddle(&server, &mut rng);
            let _ = write!(history, "{}", operate(&server, &mut rng, levels, value));
        }
        let state: Value = serde_json::from_str(&server.ask("GET /state", "").1).expect("JSON");
        let verdicts = state["verdicts"].as_array().expect("a list");
        let own = verdicts
            .iter()
            .find(|verdict| verdict["judged"] == "linearizable (each key)")
            .expect("a verdict");
        let outside = judged(&history);
        let inside = &own["verdict"];
        assert_eq!(*inside, *outside, "session {seed}: {own}\n{history}");
        if outside == "violated" {
            violated += 1;
        }
    }
    expect_at_least(violated, 1, "sessions with a violation");
    expect_at_least(sessions - violated, 1, "sessions without a violation");
}

#[test]
fn the_header_names_the_replica_that_answered_an_eventual_read() {
    let preset = "title: T\nsystem: dynamodb\nnetwork: {latency: 10ms}\ndata: {x: 1}\n";
    let file = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("relayed-read.yaml");
    std::fs::write(&file, preset).expect("a file");
    let server = Server::start(file.to_str().expect("UTF-8"));
    let mut relayed = 0;
    for _ in 0..20 {
        let answer = server.answer("GET /kv/x?at=a", "X: ", "");
        let is_relayed = super::header(&answer, "laggard-replica") != Some("a");
        // Only the answer of another replica crosses the network.
        let has_travelled = super::header(&answer, "laggard-took") == Some("20ms");
        assert_eq!(is_relayed, has_travelled, "{answer}");
        if is_relayed {
            relayed += 1;
        }
    }
    assert!(relayed > 0);
}
