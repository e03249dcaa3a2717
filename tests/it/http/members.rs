//! Replicas join and leave over HTTP.

use serde_json::Value;

use crate::http::Server;

fn membership(server: &Server, index: usize) -> Value {
    let state: Value = serde_json::from_str(&server.ask("GET /state", "").1).expect("JSON");
    state["replicas"][index]["membership"].clone()
}

#[test]
fn a_replica_that_was_added_can_be_asked_crashed_and_removed() {
    let server = Server::start("user-profile");
    let post = |path: &str, body: &str| server.ask(&format!("POST /{path}"), body);
    assert_eq!(server.ask("PUT /kv/x?level=all", "1").0, 200);

    assert_eq!(post("add_replica", "rome").0, 200);
    assert_eq!(membership(&server, 3), "joining");
    let (status, why) = server.ask("GET /kv/x?at=rome", "");
    assert!(
        status == 503 && why.contains("still joining"),
        "{status} {why}"
    );
    assert!(
        post("add_replica", "bern")
            .1
            .contains("rome is still joining")
    );

    post("wait", "1min");
    assert_eq!(membership(&server, 3), Value::Null);
    assert_eq!(server.ask("GET /kv/x?at=rome", ""), (200, "1".to_owned()));

    for path in ["cleanup", "crash", "remove_replica"] {
        assert_eq!(post(path, "rome").0, 200, "{path}");
    }
    post("wait", "1min");
    assert_eq!(membership(&server, 3), "left");
    let (_, why) = server.ask("GET /kv/x?at=rome", "");
    assert!(why.contains("rome has left the cluster"), "{why}");
}
