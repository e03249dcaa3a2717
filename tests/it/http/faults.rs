//! Every fault of a preset has an endpoint, which can name any client.

use serde_json::{Value, json};

use crate::http::Server;

/// The keys of a step that are no faults: its timing, its story, and what clients do.
const NO_FAULTS: &str = "after after_answer_to at label since step until when within pause \
    act answer choices claim compare goal hint judge note predict say show phones \
    add decrement delete increment join new_key read remove traffic workload write";

fn state(server: &Server) -> Value {
    serde_json::from_str(&server.ask("GET /state", "").1).expect("JSON")
}

#[test]
fn every_fault_in_the_schema_of_presets_has_an_endpoint() {
    let schema: Value = serde_json::from_str(include_str!(
        "../../../crates/laggard-preset/preset.schema.json"
    ))
    .expect("JSON");
    let steps = schema["$defs"]["StepConfig"]["properties"]
        .as_object()
        .expect("a map");
    let server = Server::start("user-profile");
    for step in steps.keys() {
        if NO_FAULTS.split(' ').all(|other| other != step) {
            assert_eq!(server.ask(&format!("POST /{step}"), "[").0, 400, "{step}");
        }
    }
}

#[test]
fn a_client_of_http_can_lose_a_request_or_an_answer() {
    let server = Server::start("user-profile");
    let put = |value| server.ask("PUT /kv/x?client=zed&at=oslo", value).0;
    assert_eq!(put("1"), 200);
    for (fault, counter, held) in [
        ("drop_request", "requests", "1"),
        ("drop_answer", "answers", "2"),
    ] {
        assert_eq!(server.ask(&format!("POST /{fault}"), "zed").0, 200);
        assert_eq!(state(&server)["drops"]["zed"][counter], 1);
        assert_eq!(put("2"), 504);
        assert_eq!(server.ask("GET /kv/x?at=oslo", "").1, held);
        assert_eq!(state(&server)["drops"], json!({}));
    }
}

#[test]
fn each_cut_of_a_client_takes_effect_is_listed_and_can_be_healed() {
    let server = Server::start("user-profile");
    let put = || server.ask("PUT /kv/x?client=zed&at=oslo", "1").0;
    assert_eq!(put(), 200);
    for (path, body, cut) in [
        ("isolate", "zed", json!({"isolate": ["zed"]})),
        (
            "partition",
            "{between: [zed, oslo]}",
            json!({"between": ["zed", "oslo"]}),
        ),
        (
            "partition",
            "{from: oslo, to: zed}",
            json!({"one_way": ["oslo", "zed"]}),
        ),
        (
            "partition",
            "[[oslo], [lima, tokyo, zed]]",
            json!({"groups": [["oslo"], ["lima", "tokyo", "zed"]]}),
        ),
    ] {
        assert_eq!(server.ask(&format!("POST /{path}"), body).1, "OK");
        let partition = &state(&server)["partitions"][0];
        assert_eq!(partition["cut"], cut);
        assert_eq!(put(), 504, "{body}");
        assert_eq!(
            server
                .ask("POST /heal", partition["name"].as_str().expect("a name"))
                .1,
            "OK"
        );
        assert_eq!(put(), 200, "{body}");
    }
}

#[test]
fn a_message_between_replicas_or_to_the_cache_can_be_dropped() {
    let server = Server::start("user-profile");
    server.ask("PUT /kv/x?at=oslo", "1");
    let state = state(&server);
    let messages = state["messages"].as_array().expect("a list");
    let copy = messages
        .iter()
        .find(|message| message["to"] == "lima")
        .expect("a copy");
    let fault = json!({"number": copy["number"], "do": "drop"});
    assert_eq!(server.ask("POST /message", &fault.to_string()).1, "OK");
    server.ask("POST /wait", "4500ms");
    assert_eq!(server.ask("GET /kv/x?at=tokyo", "").0, 200);
    assert_eq!(server.ask("GET /kv/x?at=lima", "").0, 404);

    let server = Server::start("lesson-caches");
    let old = server.ask("GET /kv/price", "");
    server.ask("POST /wait", "2s");
    assert_eq!(
        server
            .ask("POST /cache", "{do: drop, message: invalidation}")
            .1,
        "OK"
    );
    server.ask("PUT /kv/price?at=db1", "99");
    assert_eq!(server.ask("GET /kv/price", ""), old);
}
