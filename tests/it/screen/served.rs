//! HTTP clients use the cluster while the screen shows it.

use std::{
    io::{Read as _, Write as _},
    net::TcpStream,
    time::Duration,
};

use crate::screen::{laggard, shows};

/// Sends a request, and returns the status and the whole response, or `None` if the server is gone.
/// Each of the `headers` must end with CR LF.
pub(super) fn request(
    address: &str,
    request: &str,
    headers: &str,
    body: &str,
) -> Option<(u16, String)> {
    let mut stream = TcpStream::connect(address).ok()?;
    // Only failing tests reach this timeout.
    stream
        .set_read_timeout(Some(Duration::from_secs(120)))
        .ok()?;
    let head = format!(
        "Host: {address}\r\nConnection: close\r\nContent-Length: {}",
        body.len()
    );
    stream
        .write_all(format!("{request} HTTP/1.1\r\n{headers}{head}\r\n\r\n{body}").as_bytes())
        .ok()?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer).ok()?;
    Some((answer.get(9..12)?.parse().ok()?, answer))
}

fn ask(address: &str, line: &str, body: &str) -> u16 {
    request(address, line, "", body).expect("an answer").0
}

#[test]
fn a_stale_read_from_outside_does_not_stop_the_clock_and_a_key_does() {
    let mut pty = laggard(&["--serve", "user-profile"]);
    pty.wait_text("http://127.0.0.1:");
    let text = pty.look().text();
    let address = text
        .split_once("http://")
        .expect("it is told")
        .1
        .split_whitespace()
        .next()
        .unwrap_or_default();
    let profile = "/users/user123/profile";
    let put = ask(
        address,
        &format!("PUT {profile}?at=oslo"),
        r#"{"favorite_color":"green"}"#,
    );
    assert_eq!(put, 200);
    let get = format!("GET {profile}?at=lima");
    for _ in 0..3 {
        assert_eq!(ask(address, &get, ""), 200);
    }
    pty.send(" ");
    pty.wait("the clock stands", |terminal| {
        shows(terminal, &["paused", "STALE"])
    });
    assert_eq!(ask(address, &get, ""), 503);
    pty.send("\r");
    pty.wait_text("3 reads");
    pty.send(" ");
    pty.wait("the clock runs, the address stays", |terminal| {
        shows(terminal, &["running", address])
    });
    assert_eq!(ask(address, &get, ""), 200);
}
