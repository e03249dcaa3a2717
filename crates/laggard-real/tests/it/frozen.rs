//! A frozen server carries out what waits in its connections, also after the client has given up.
//!
//! The tests write to the sockets themselves. With a client program they could not know that a
//! request has been sent before they end that program.

use std::{
    io::{ErrorKind, Read as _, Write as _},
    os::unix::net::UnixStream,
    sync::Arc,
    time::Duration,
};

use laggard_run::Outcome;
use laggard_testkit::scenario;

use crate::{server::Server, tool::wait};

const ATTEMPTS: [usize; 3] = [1, 2, 4];

/// Opens a connection, sends `greeting`, and reads until the answer ends with `ready`.
fn open(server: &Server, greeting: &[u8], ready: &[u8]) -> UnixStream {
    let mut connection = server.connect();
    connection
        .set_read_timeout(Some(Duration::from_secs(150)))
        .expect("a timeout");
    connection.write_all(greeting).expect("an open connection");
    let mut answer = Vec::new();
    while !answer.ends_with(ready) {
        let mut byte = [0];
        connection.read_exact(&mut byte).expect("an answer");
        answer.extend(byte);
    }
    connection
}

/// Sends `request` on each connection in turn, times out and closes it. Only then the server thaws.
fn attempt_while_frozen(server: &Server, pool: Vec<UnixStream>, request: &[u8]) {
    server.freeze();
    for mut connection in pool {
        connection
            .set_read_timeout(Some(Duration::from_millis(50)))
            .expect("a timeout");
        connection.write_all(request).expect("an open connection");
        let answer = connection
            .read_exact(&mut [0])
            .map_err(|error| error.kind());
        assert_eq!(answer, Err(ErrorKind::WouldBlock));
    }
    server.thaw();
}

/// Plays the same script in the model. The freeze outlasts all attempts, but causes no failover.
fn assert_model_counts(system: &str, attempts: usize, count: &str) {
    let on_timeout = match attempts - 1 {
        0 => "give_up".to_owned(),
        retries => format!("{{times: {retries}}}"),
    };
    let preset = format!(
        "
title: Attempts at a frozen server
system: {system}
cluster: {{replicas: [a, b]}}
network: {{latency: 1ms}}
clients: [{{name: ann, at: a, on_timeout: {on_timeout}}}]
data: {{likes: {{counter: 0}}}}
script:
  - read: {{key: likes}}
  - freeze: a
  - increment: {{key: likes}}
  - {{pause: 15s, claim: {{timed_out: {{at_least: 1}}}}}}
  - thaw: a
  - {{read: {{key: likes}}, after: 5s}}
expect: [{{read: last, returns: {count}}}]
"
    );
    let scenario = Arc::new(scenario(&preset));
    let report = laggard_explain::run(&scenario, scenario.seed, |_, _| {});
    assert_eq!(
        report.outcome(),
        Outcome::Holds,
        "the real server counted {count}: {:?}\n{preset}",
        report.findings
    );
}

/// Returns a message of PostgreSQL's protocol. The first message of a connection has no `kind`.
fn postgres_message(kind: &[u8], body: &[u8]) -> Vec<u8> {
    let length = u32::try_from(body.len() + 4).expect("a short message");
    [kind, &length.to_be_bytes(), body].concat()
}

#[test]
#[ignore = "needs Redis"]
fn frozen_redis_and_the_model_count_the_same_attempts() {
    let Some(server) = Server::redis() else {
        return;
    };
    let ask = |command| server.execute(command).unwrap();
    for attempts in ATTEMPTS {
        ask("SET likes 0");
        let pool = (0..attempts).map(|_| open(&server, b"PING\r\n", b"+PONG\r\n"));
        attempt_while_frozen(&server, pool.collect(), b"INCR likes\r\n");
        wait("Redis has closed the connections", || {
            ask("CLIENT LIST").lines().count() == 1
        });
        assert_model_counts("redis", attempts, ask("GET likes").trim_matches('"'));
    }
}

#[test]
#[ignore = "needs PostgreSQL"]
fn frozen_postgres_and_the_model_count_the_same_attempts() {
    let Some(server) = Server::postgres() else {
        return;
    };
    let ask = |statement| server.execute(statement).unwrap();
    let startup = postgres_message(b"", b"\0\x03\0\0user\0postgres\0\0");
    let ready = postgres_message(b"Z", b"I");
    let increment = postgres_message(b"Q", b"UPDATE post SET likes = likes + 1\0");
    let connections = "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'";

    ask("CREATE TABLE post AS SELECT 0 AS likes");
    for attempts in ATTEMPTS {
        ask("UPDATE post SET likes = 0");
        let pool = (0..attempts).map(|_| open(&server, &startup, &ready));
        attempt_while_frozen(&server, pool.collect(), &increment);
        wait("PostgreSQL has closed the connections", || {
            ask(connections) == "1"
        });
        assert_model_counts("postgres", attempts, &ask("SELECT likes FROM post"));
    }
}
