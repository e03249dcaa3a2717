//! Access control: host names, cross-site requests and access codes.

use std::{
    io::{Read as _, Write as _},
    net::TcpStream,
    sync::mpsc,
    thread,
};

use crate::http::{CLASS, Server};

const READ: &str = "GET /kv/user123.profile";

#[test]
fn a_request_names_one_host_and_the_server_must_have_that_name() {
    let server = Server::start_with(&[
        "user-profile",
        "--host=localhost",
        "--host=Lab.example:9000",
    ]);
    for (hosts, status) in [
        ("", "400"),
        ("Host: localhost\r\nHost: localhost\r\n", "400"),
        ("Host: localhost\r\nHost: example.org\r\n", "400"),
        ("Host: example.org\r\n", "403"),
        ("Host: lab.example:9000\r\n", "200"),
    ] {
        let mut stream = TcpStream::connect(&server.address).expect("somebody listens");
        write!(
            stream,
            "{READ} HTTP/1.1\r\n{hosts}Connection: close\r\n\r\n"
        )
        .expect("it is heard");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("it is answered");
        assert_eq!(&answer[9..12], status, "{hosts}");
    }
}

#[test]
fn another_site_may_link_to_the_page_and_runs_no_operation() {
    let server = Server::start("user-profile");
    let link = "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Dest: document";
    let image = "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Dest: image";
    for header in [
        link,
        image,
        "Sec-Fetch-Site: same-site",
        "Referer: https://example.org/",
    ] {
        assert_eq!(
            server
                .ask_with(&format!("{READ}?client=intruder"), header, "")
                .0,
            403,
            "{header}"
        );
    }
    assert!(
        !server
            .ask("GET /history?format=csv", "")
            .1
            .contains("intruder")
    );
    assert_eq!(server.ask_with("GET /", image, "").0, 403);
    for header in [
        link,
        "Sec-Fetch-Site: none",
        "Referer: android-app://org.example.scanner/",
    ] {
        assert_eq!(server.ask_with("GET /", header, "").0, 200, "{header}");
    }
    let own_page = format!("Referer: http://{}/", server.address);
    for header in [
        "Sec-Fetch-Site: none",
        "Sec-Fetch-Site: same-origin",
        &own_page,
    ] {
        assert_eq!(server.ask_with(READ, header, "").0, 200, "{header}");
    }
}

#[test]
fn a_refusal_names_its_scheme_and_the_class_reads_the_interface() {
    let server = Server::start_for_class();
    let refused = server.answer("GET /openapi.json", "X: ", "");
    assert!(
        refused.starts_with("HTTP/1.1 401 ") && refused.contains("\nwww-authenticate: Bearer "),
        "{refused}"
    );
    for header in [CLASS, "Authorization: bearer green7"] {
        assert_eq!(
            server.ask_with("GET /openapi.json", header, "").0,
            200,
            "{header}"
        );
    }
}

#[test]
#[ignore = "needs time"]
fn wrong_codes_from_its_address_lock_no_phone_out() {
    let server = Server::start_for_class();
    let opened = server.answer("GET /?code=GREEN7", "X: ", "");
    let cookies = opened
        .lines()
        .filter_map(|line| line.strip_prefix("set-cookie: ")?.split(';').next());
    let phone = format!("Cookie: {}", cookies.collect::<Vec<_>>().join("; "));
    for guess in 0..21 {
        assert_eq!(server.ask(&format!("{READ}?code={guess}"), "").0, 401);
    }
    assert_eq!(
        server.ask_with(READ, CLASS, "").0,
        200,
        "a latecomer has the right code"
    );
    // Send more wrong guesses than may wait in the queue, so that the server refuses the last ones
    // at once.
    let (refusal, refusals) = mpsc::channel();
    for guess in 100..220 {
        let mut stream = TcpStream::connect(&server.address).expect("somebody listens");
        let refusal = refusal.clone();
        write!(
            stream,
            "{READ}?code={guess} HTTP/1.1\r\nHost: localhost\r\n\r\n"
        )
        .expect("it is heard");
        thread::spawn(move || {
            let mut status = [0; 12];
            if stream.read_exact(&mut status).is_ok() && status.ends_with(b"429") {
                refusal.send(()).ok();
            }
        });
    }
    drop(refusal);
    refusals.recv().expect("guessing is slow");
    assert_eq!(
        server.ask_with(READ, &phone, "").0,
        200,
        "this phone has had the right code"
    );
}

#[test]
fn a_server_without_codes_refuses_a_forwarded_request() {
    let server = Server::start("user-profile");
    for header in [
        "X-Forwarded-For: 203.0.113.9",
        "Forwarded: for=unknown",
        "Via: 1.1 proxy",
    ] {
        for request in ["GET /", "GET /state", "POST /heal"] {
            let (status, body) = server.ask_with(request, header, "");
            assert!(
                status == 403 && body.contains("`lan`"),
                "{request} {header}: {body}"
            );
        }
    }
    assert_eq!(server.ask("GET /state", "").0, 200);
}
