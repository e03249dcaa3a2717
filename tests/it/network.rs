//! Tests access control and rate limits of the real program over raw connections. Each test runs in
//! its own network namespace, with an address other than loopback.

use std::{
    io::{BufRead as _, BufReader, Read as _, Write as _},
    net::TcpStream,
    process::{Child, Stdio},
    time::Duration,
};

use crate::{binary::raw_command, support::namespace::is_inside};

/// A private address that exists only in the test's network namespace.
const ADDRESS: &str = "192.168.77.5";
const NETWORK: &str = "ip link set lo up && ip address add 192.168.77.5/24 dev lo";

/// A server that is open to the network, and is killed when dropped.
struct Server {
    child: Child,
    join: String,
    admin: String,
}

impl Server {
    fn start() -> Self {
        let mut command = raw_command();
        let mut child = command
            .args(["serve", "user-profile", "lan:8080"])
            .env("XDG_STATE_HOME", env!("CARGO_TARGET_TMPDIR"))
            .stdout(Stdio::piped())
            .spawn()
            .expect("the program");
        let mut lines = BufReader::new(child.stdout.take().expect("a pipe")).lines();
        let mut after = |mark: &str| {
            let line = lines.next().expect("a line").expect("text");
            line.split_once(mark)
                .unwrap_or_else(|| panic!("no {mark} in {line}"))
                .1
                .to_owned()
        };
        let join = after(&format!("http://{ADDRESS}:8080/?code="));
        Self {
            child,
            join,
            admin: after("admin code, needed to inject faults: "),
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        drop(self.child.kill());
        drop(self.child.wait());
    }
}

fn connect(ip: &str) -> TcpStream {
    let stream = TcpStream::connect((ip, 8080)).expect("a connection");
    // An answer that never comes fails the test.
    stream
        .set_read_timeout(Some(Duration::from_secs(60)))
        .expect("a socket");
    stream
}

/// Sends `text` unchanged, and returns the whole response.
fn tell(ip: &str, text: &str) -> String {
    let mut stream = connect(ip);
    stream.write_all(text.as_bytes()).expect("sent");
    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("an answer");
    answer
}

fn ask(ip: &str, line: &str, more: &str) -> String {
    tell(
        ip,
        &format!("{line} HTTP/1.1\r\nHost: {ip}:8080\r\nConnection: close\r\n{more}\r\n"),
    )
}

fn status(answer: &str) -> &str {
    answer.split(' ').nth(1).unwrap_or_default()
}

#[test]
#[ignore = "needs a network namespace"]
fn a_server_on_the_network_requires_a_code() {
    if !is_inside(NETWORK) {
        return;
    }
    let server = Server::start();
    let join = &server.join;
    let admin = &server.admin;
    let value = "GET /kv/user123.profile";
    for ip in [ADDRESS, "127.0.0.1"] {
        for (line, more, expected) in [
            (value.to_owned(), String::new(), "401"),
            (format!("{value}?code={join}"), String::new(), "200"),
            (
                format!("{value}?code={}&level=one", join.to_lowercase()),
                String::new(),
                "200",
            ),
            (value.to_owned(), format!("Cookie: code={join}\r\n"), "200"),
            (
                value.to_owned(),
                format!("Authorization: Bearer {join}\r\n"),
                "200",
            ),
            (
                "GET /state".into(),
                format!("Cookie: code={join}\r\n"),
                "403",
            ),
            (
                "GET /state".into(),
                format!("Cookie: code={admin}\r\n"),
                "200",
            ),
            (format!("POST /heal?code={join}"), String::new(), "403"),
            (
                format!("{value}?code={join}"),
                "Origin: http://example.org\r\n".into(),
                "403",
            ),
        ] {
            assert_eq!(
                status(&ask(ip, &line, &more)),
                expected,
                "{ip} {line} {more}"
            );
        }
        assert_ne!(
            status(&ask(ip, "GET /", "")),
            "401",
            "the page asks for the code itself"
        );
        let opened = ask(ip, &format!("{value}?code={join}"), "");
        assert!(
            opened.contains(&format!("set-cookie: code={join}; ")),
            "{opened}"
        );
    }
    // A foreign host name that resolves to this server, as in DNS rebinding.
    let rebound =
        format!("{value}?code={admin} HTTP/1.1\r\nHost: example.org\r\nConnection: close\r\n\r\n");
    assert_eq!(status(&tell(ADDRESS, &rebound)), "403");
}

#[test]
#[ignore = "needs a network namespace"]
fn a_flooding_address_is_refused_and_others_are_answered() {
    if !is_inside(NETWORK) {
        return;
    }
    let server = Server::start();
    // Send requests on one connection until the status changes.
    let mut answers = BufReader::new(connect(ADDRESS));
    let mut next = || {
        answers
            .get_mut()
            .write_all(b"GET /favicon.ico HTTP/1.1\r\nHost: localhost\r\n\r\n")
            .expect("sent");
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            assert!(answers.read_line(&mut head).expect("a line") > 0, "{head}");
        }
        let length = head
            .split_once("content-length: ")
            .expect("a length")
            .1
            .lines()
            .next();
        let length = length
            .and_then(|length| length.parse().ok())
            .expect("a number");
        answers.read_exact(&mut vec![0; length]).expect("a body");
        head
    };
    let first = next();
    let refused = (0..100_000)
        .map(|_| next())
        .find(|head| status(head) != status(&first));
    let refused = refused.expect("it is too much");
    assert!(
        status(&refused) == "429" && refused.contains("\r\nretry-after: 1\r\n"),
        "{refused}"
    );

    // Unfinished requests occupy connection slots, but only the slots that belong to the sender's
    // address.
    let half = |_| {
        let mut stream = connect(ADDRESS);
        stream
            .write_all(b"GET / HTTP/1.1\r\nHost: 192")
            .expect("sent");
        stream
    };
    let _open: Vec<TcpStream> = (0..300).map(half).collect();
    let refused = ask(ADDRESS, "GET /", "");
    assert!(
        status(&refused) == "503" && refused.contains("\r\nconnection: close\r\n"),
        "{refused}"
    );
    assert_eq!(
        status(&ask(
            "127.0.0.1",
            &format!("GET /kv/user123.profile?code={}", server.join),
            ""
        )),
        "200"
    );
}

#[test]
#[ignore = "needs a network namespace"]
fn malformed_requests_get_errors_and_change_nothing() {
    if !is_inside(NETWORK) {
        return;
    }
    let server = Server::start();
    let code = format!("Cookie: code={}\r\n", server.admin);
    let put = "PUT /kv/user123.profile";
    let long = format!("X-Long: {}\r\n", "x".repeat(100_000));
    for (line, more, expected) in [
        (put, format!("{code}Content-Length: 1000000000\r\n"), "413"),
        (
            put,
            format!("{code}Transfer-Encoding: chunked\r\n\r\nnothing of a chunk\r\n"),
            "400",
        ),
        ("GET /", long, "431"),
        ("GET /favicon.ico", code.clone(), "404"),
        ("OPTIONS /kv/user123.profile", code.clone(), "405"),
        ("HEAD /kv/user123.profile", code.clone(), "200"),
        ("GET /kv/user123.profile?at=%zz", code.clone(), "400"),
        ("GET /kv/%ff", code.clone(), "400"),
        ("nonsense", String::new(), "400"),
    ] {
        let answer = ask(ADDRESS, line, &more);
        assert_eq!(status(&answer), expected, "{line}: {answer}");
    }
    // The response to an endless body must be readable, although the client keeps sending.
    let mut stream = connect(ADDRESS);
    let head =
        format!("{put} HTTP/1.1\r\nHost: {ADDRESS}\r\n{code}Transfer-Encoding: chunked\r\n\r\n");
    stream.write_all(head.as_bytes()).expect("sent");
    let chunk = format!("1000\r\n{}\r\n", "x".repeat(0x1000));
    for _ in 0..200 {
        stream
            .write_all(chunk.as_bytes())
            .expect("the connection is not broken");
    }
    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("an answer");
    assert_eq!(status(&answer), "413");
    let metrics = ask(ADDRESS, "GET /metrics", &code);
    assert!(metrics.contains("\nlaggard_writes_total 0\n"), "{metrics}");
}
