//! Headers mean to a browser or a library what they mean to us.

use std::fs;

use crate::http::{Server, header};

fn start(preset: &str) -> Server {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("preset.yaml");
    fs::write(&file, preset).expect("a file");
    Server::start(file.to_str().expect("UTF-8"))
}

#[test]
fn no_response_may_be_cached() {
    let server = start("cluster: {replicas: [a, b], conflicts: siblings}\ndata: {x: 1}");
    for at in ["a", "b"] {
        server.ask(&format!("PUT /kv/x?at={at}&client=at-{at}"), at);
    }
    for request in [
        "GET /kv/x",
        "GET /kv/none",
        "PUT /kv/x",
        "GET /state",
        "GET /history",
        "GET /",
        "GET /nothing",
    ] {
        let answer = server.answer(request, "X: ", "");
        assert_eq!(
            header(&answer, "cache-control"),
            Some("no-store"),
            "{request}"
        );
    }
}

#[test]
fn the_tag_of_another_run_matches_only_the_same_value() {
    const KEY: &str = "/kv/desk?at=us1";
    let with_value = |value: &str| {
        let server = Server::start("dynamodb-global");
        let written = server.answer(&format!("PUT {KEY}"), "X: ", value);
        let tag = header(&written, "etag").expect("a tag").to_owned();
        (server, tag)
    };
    let (_, tag) = with_value("green");
    for (value, statuses) in [("red", [200, 412]), ("green", [304, 200])] {
        let (server, _) = with_value(value);
        let read = server.ask_with(&format!("GET {KEY}"), &format!("If-None-Match: {tag}"), "");
        let write = server.ask_with(&format!("PUT {KEY}"), &format!("If-Match: {tag}"), "blue");
        assert_eq!([read.0, write.0], statuses, "{value}");
    }
}

#[test]
fn any_name_survives_in_the_headers() {
    for (name, encoded, in_json) in [
        ("zürich", "z%C3%BCrich", r"z\u00fcrich"),
        ("東😀", "%E6%9D%B1%F0%9F%98%80", r"\u6771\ud83d\ude00"),
        ("100%", "100%25", "100%"),
    ] {
        let server = start(&format!(
            "cluster: {{replicas: ['{name}', b], conflicts: siblings}}\ndata: {{x: 1}}"
        ));
        let put = format!("PUT /kv/x?at={encoded}");
        let written = server.answer(&put, "Cookie: city=Zürich; client=ada", "jam");
        assert_eq!(header(&written, "laggard-replica"), Some(encoded));
        assert_eq!(header(&written, "laggard-client"), Some("ada"));
        let context = header(&written, "laggard-context").expect("a context");
        assert!(context.contains(in_json), "{context}");

        server.ask_with(&put, &format!("Laggard-Context: {context}"), "007");
        let (status, value) = server.ask(&format!("GET /kv/x?at={encoded}"), "");
        assert_eq!((status, value.trim_end()), (200, "007"));
    }
}
