//! A write with a condition is done only if the condition holds, whatever its method and its client.

use std::{fs, path::Path};

use crate::http::Server;

const PROFILE: &str = "/users/ada/profile";

fn if_match(write: &str) -> String {
    format!("If-Match: \"{write}\"")
}

#[test]
fn the_header_names_the_version_whatever_the_client_has_read() {
    let server = Server::start("dynamodb-global");
    let put = |client: &str, header: &str| {
        server
            .ask_with(
                &format!("PUT /kv/desk?at=us1&client={client}"),
                header,
                client,
            )
            .0
    };
    assert_eq!(put("ann", &if_match("w1")), 412);
    assert!(
        !server.ask("GET /state", "").1.contains("desk"),
        "a refused write leaves no key"
    );
    assert_eq!(put("ann", "X: "), 200);
    assert_eq!(put("cid", &if_match("w1")), 200, "cid has never read it");
    assert_eq!(put("ann", &if_match("w1")), 412, "though ann saw w1 last");
    assert_eq!(put("ann", &if_match("w2")), 200);
    assert_eq!(
        put("ann", &format!("{}\r\n{}", if_match("w3"), if_match("w1"))),
        400
    );
    assert_eq!(
        server
            .ask_with("DELETE /kv/desk?at=us1", &if_match("w2"), "")
            .0,
        412
    );
    assert_eq!(
        server
            .ask_with("DELETE /kv/desk?at=us1", &if_match("w3"), "")
            .0,
        200
    );
}

#[test]
fn a_patch_merges_only_into_the_version_that_it_names() {
    let primary = "title: Slow\ncluster: {replicas: [a, b, c], replication: {primary: {}}}\n\
                   network: {latency: 1s}\ndata: {x: 1}\n";
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("slow-primary.yaml");
    fs::write(&file, primary).expect("a file");
    for (preset, leader, query) in [
        ("dynamodb-global", "us1", "?at=us2"),
        (file.to_str().expect("UTF-8"), "a", ""),
    ] {
        let server = Server::start(preset);
        let at_leader = format!("{PROFILE}?at={leader}");
        let patch = |place: &str, header: &str, body| {
            server.ask_with(&format!("PATCH {place}"), header, body).0
        };
        let anywhere = format!("{PROFILE}{query}");
        assert_eq!(
            patch(&at_leader, "If-None-Match: *", r#"{"a":1}"#),
            200,
            "{preset}"
        );
        assert_eq!(
            patch(&at_leader, "If-None-Match: *", r#"{"b":1}"#),
            412,
            "{preset}"
        );
        assert_eq!(
            patch(&anywhere, &if_match("w7"), r#"{"c":1}"#),
            412,
            "{preset}"
        );
        assert_eq!(
            patch(&anywhere, &if_match("w1"), r#"{"d":1}"#),
            200,
            "{preset}"
        );
        assert_eq!(
            patch(&anywhere, &if_match("w1"), r#"{"e":1}"#),
            412,
            "{preset}"
        );
        server.ask("POST /wait", "10s");
        assert_eq!(
            server.ask(&format!("GET {at_leader}"), ""),
            (200, r#"{"a":1,"d":1}"#.into())
        );
    }
}

#[test]
fn a_patch_with_an_unsupported_header_writes_nothing() {
    let profile = ("PATCH /users/user123/profile", "{}");
    let count = ("PATCH /kv/likes", r#"{"increment": 1}"#);
    for (preset, (request, body), header, status) in [
        ("user-profile", profile, &*if_match("w0"), 501),
        ("user-profile", profile, "If-None-Match: *", 501),
        ("user-profile", profile, "Laggard-Context: {}", 400),
        ("counter", count, &*if_match("w0"), 400),
    ] {
        let server = Server::start(preset);
        assert_eq!(
            server.ask_with(request, header, body).0,
            status,
            "{request} {header}"
        );
        assert!(
            server
                .ask("GET /metrics", "")
                .1
                .contains("\nlaggard_writes_total 0\n")
        );
    }
}

#[test]
fn couchdb_answers_an_old_revision_with_a_conflict() {
    let server = Server::start("couchdb-notes");
    let write = |request: &str, version: &str| {
        let request = format!("{request}?at=phone");
        server.ask_with(&request, &if_match(version), "{}").0
    };
    assert_eq!(write("PUT /kv/note", "w0"), 200);
    assert_eq!(write("PUT /kv/note", "w0"), 409);
    assert_eq!(write("PUT /kv/other", "w0"), 409);
    assert_eq!(write("DELETE /kv/note", "w1"), 200);
    assert_eq!(server.ask(&format!("PUT {PROFILE}?at=phone"), "{}").0, 200);
    assert_eq!(write(&format!("PATCH {PROFILE}"), "w3"), 200);
    assert_eq!(write(&format!("PATCH {PROFILE}"), "w3"), 409);
}
