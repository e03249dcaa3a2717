//! Tests the HTTP interface of the real program.

mod access;
mod conditions;
#[cfg(unix)]
mod documented;
mod expiry;
mod faults;
mod flood;
mod headers;
mod identity;
mod journal;
mod log_file;
mod members;
#[cfg(unix)]
mod samples;
mod truth;

use std::{
    io::{BufRead as _, BufReader, Read as _, Write as _},
    net::TcpStream,
    path::Path,
    process::{Child, Command, Stdio},
};

use crate::binary::raw_command;

/// The access code of the class, as an HTTP header.
const CLASS: &str = "Authorization: Bearer GREEN7";

/// A server on a free port, which is killed when dropped. Its clock advances only on request.
struct Server {
    child: Child,
    address: String,
}

impl Server {
    fn start(preset: &str) -> Self {
        Self::with_state(&[preset], None)
    }

    /// Starts a server that requires access codes, as on a network. The class code is in [`CLASS`].
    fn start_for_class() -> Self {
        Self::start_with(&[
            "user-profile",
            "0.0.0.0",
            "--host=127.0.0.1",
            "--code=GREEN7",
        ])
    }

    fn start_with(arguments: &[&str]) -> Self {
        Self::with_state(arguments, None)
    }

    /// Starts a server that keeps its journal in `state`. Without that folder it keeps no journal.
    fn with_state(arguments: &[&str], state: Option<&Path>) -> Self {
        let command = raw_command();
        Self::spawn(command, arguments, state)
    }

    /// Starts the server with `command`, which may have an environment of its own.
    fn spawn(mut command: Command, arguments: &[&str], state: Option<&Path>) -> Self {
        command.args(["serve", "--when-asked"]).args(arguments);
        Self::run(command, state)
    }

    /// Starts the server with `command`, which has all of its arguments.
    fn run(mut command: Command, state: Option<&Path>) -> Self {
        command
            .env_remove("HOME")
            .env_remove("LOCALAPPDATA")
            .env("XDG_STATE_HOME", state.unwrap_or(Path::new("")));
        let mut child = command.stdout(Stdio::piped()).spawn().expect("the program");
        let mut output = BufReader::new(child.stdout.take().expect("a pipe"));
        let mut line = String::new();
        output.read_line(&mut line).expect("a line");
        // Keep the pipe open, because the server prints more lines.
        child.stdout = Some(output.into_inner());
        let url = line.trim().rsplit_once("http://").expect("an address").1;
        Self {
            child,
            address: url.split('/').next().unwrap_or_default().to_owned(),
        }
    }

    /// Sends a request and returns the status and the body of the response.
    fn ask(&self, request: &str, body: &str) -> (u16, String) {
        self.ask_with(request, "X: ", body)
    }

    /// Like [`Self::ask`], with an extra header.
    fn ask_with(&self, request: &str, header: &str, body: &str) -> (u16, String) {
        let answer = self.answer(request, header, body);
        let (head, body) = answer.split_once("\r\n\r\n").expect("a head");
        (
            head[9..12].parse().expect("a status"),
            body.trim().to_owned(),
        )
    }

    fn answer(&self, request: &str, header: &str, body: &str) -> String {
        let mut stream = TcpStream::connect(&self.address).expect("somebody listens");
        let head = format!(
            "Host: {}\r\nConnection: close\r\nContent-Length: {}",
            self.address,
            body.len()
        );
        write!(
            stream,
            "{request} HTTP/1.1\r\n{header}\r\n{head}\r\n\r\n{body}"
        )
        .expect("it is heard");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("it is answered");
        answer
    }

    /// Joins the class as a phone, and returns its `Cookie` header.
    fn join(&self, name: &str) -> String {
        let answer = self.answer("POST /join", "X: ", &format!(r#"{{"name": "{name}"}}"#));
        let (_, cookie) = answer
            .split_once("set-cookie: ")
            .unwrap_or_else(|| panic!("{answer}"));
        format!("Cookie: {}", cookie.split(';').next().unwrap_or_default())
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        drop(self.child.kill());
        drop(self.child.wait());
    }
}

fn header<'a>(answer: &'a str, name: &str) -> Option<&'a str> {
    answer
        .lines()
        .find_map(|line| line.strip_prefix(name)?.strip_prefix(": "))
}

#[test]
fn each_address_takes_the_methods_that_the_document_names() {
    let server = Server::start("user-profile");
    let (_, document) = server.ask("GET /openapi.json", "");
    let document: serde_json::Value = serde_json::from_str(&document).expect("JSON");
    for (path, methods) in document["paths"].as_object().expect("paths") {
        let answer = server.answer(
            &format!("OPTIONS {}", path.replace(['{', '}'], "")),
            "X: ",
            "",
        );
        let allowed = answer
            .lines()
            .find_map(|line| line.strip_prefix("allow: "))
            .expect("the methods");
        let mut allowed: Vec<String> = allowed
            .to_lowercase()
            .split(',')
            .filter(|method| *method != "head")
            .map(str::to_owned)
            .collect();
        allowed.sort();
        let named = methods
            .as_object()
            .expect("methods")
            .keys()
            .filter(|name| *name != "parameters");
        assert_eq!(allowed, named.cloned().collect::<Vec<_>>(), "{path}");
    }
}

#[test]
fn a_write_with_a_context_replaces_only_the_versions_in_it() {
    let server = Server::start("siblings");
    let settled = "PUT /kv/note?at=ams";
    for (request, body) in [
        ("POST /isolate", "ams"),
        (settled, "tea"),
        ("PUT /kv/note?at=lon", "jam"),
        ("POST /heal", "all"),
        ("POST /wait", "30s"),
    ] {
        assert_eq!(server.ask(request, body), (200, "OK".into()), "{request}");
    }
    let read = "GET /kv/note?at=ams";
    assert_eq!(server.ask(read, "").0, 300);
    let with = |context: &str| format!("Laggard-Context: {context}");
    let context = r#"{"ams":1,"lon":1}"#;
    // A context from the previous response is valid at once.
    for context in [context, r#"{"ams":2,"lon":1}"#] {
        assert_eq!(
            server.ask_with(settled, &with(context), "both").0,
            200,
            "{context}"
        );
    }
    assert_eq!(server.ask(read, ""), (200, "both".into()));
    // A write with an older context creates a sibling and loses nothing.
    assert_eq!(server.ask_with(settled, &with(context), "late").0, 200);
    assert_eq!(server.ask(read, ""), (300, r#"["both","late"]"#.into()));
    assert_eq!(
        server.ask_with(settled, &with(r#"{"ams":9}"#), "early").0,
        409
    );
}

#[test]
fn time_passes_only_while_a_request_waits() {
    let server = Server::start("user-profile");
    let read = "GET /kv/user123.profile?level=quorum";
    for (request, body, seconds) in [
        (read, "", 8.0),
        ("POST /wait", "5s", 13.0),
        (read, "", 21.0),
    ] {
        assert_eq!(server.ask(request, body).0, 200);
        let state: serde_json::Value =
            serde_json::from_str(&server.ask("GET /state", "").1).expect("JSON");
        assert_eq!(state["time_s"], seconds, "after {request}");
    }
    server.ask(read, "");
    server.ask("POST /wait", "5s");
    assert!(
        server.ask("GET /state", "").1.contains(r#""time_s":34.0"#),
        "though nobody has looked in between"
    );
}

#[test]
fn a_phone_that_leaves_and_rejoins_is_a_new_client() {
    let server = Server::start("user-profile");
    let read = |phone: &str| server.ask_with("POST /class", phone, "{}").0;
    let first = server.join("ada");
    assert_eq!(read(&first), 200);
    assert_eq!(
        server.ask_with("DELETE /join", &first, ""),
        (200, "OK".into())
    );
    assert_eq!(
        server.ask_with("DELETE /join", &first, "").0,
        403,
        "nobody knows them any more"
    );
    assert_eq!(read(&first), 403, "so they join first");
    let second = server.join("ada");
    assert_eq!(read(&second), 200);
    assert_eq!(server.ask("GET /state", "").1.matches("@ada").count(), 1);
    let history = server.ask("GET /history?format=csv", "").1;
    assert!(
        history.contains(",'@ada,") && history.contains(",'@ada#2,"),
        "{history}"
    );
    assert_eq!(
        server.ask("POST /leave", "@ada").0,
        200,
        "a teacher lets the client leave, and the phone begins anew"
    );
    assert_eq!(read(&second), 200);
    assert!(
        server
            .ask("GET /history?format=csv", "")
            .1
            .contains(",'@ada#3,")
    );
    let third = server.join("𠮷野");
    assert_eq!(read(&third), 200);
    // Some JSON encoders escape every character outside ASCII.
    assert_eq!(
        server.ask("POST /leave", r#""@\ud842\udfb7\u91ce""#),
        (200, "OK".into())
    );
}

#[test]
fn a_request_beyond_a_limit_gets_507_and_the_limit() {
    let named =
        |letter: char, many: usize| (0..many).map(move |number| format!("{letter}{number}"));
    let clients: Vec<String> = named('c', 1_000)
        .map(|name| format!("{{name: {name}}}"))
        .collect();
    let keys = named('k', 10_000).collect::<Vec<_>>().join(", ");
    let preset = format!(
        "title: Full\ncluster: {{replicas: [oslo]}}\nkeys: [{keys}]\nclients: [{}]\n",
        clients.join(", ")
    );
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("full.yaml");
    std::fs::write(&path, preset).expect("a file");
    let server = Server::start(path.to_str().expect("UTF-8"));
    for (request, body, why) in [
        (
            "PUT /kv/new?client=c1",
            "jam",
            "a run has at most 10000 keys",
        ),
        (
            "PUT /kv/k1?client=ann",
            "jam",
            "at most 1000 clients at once",
        ),
        (
            "POST /join",
            r#"{"name": "ada"}"#,
            "The class is full: it is limited to 1000 participants",
        ),
    ] {
        let (status, response) = server.ask(request, body);
        assert!(
            status == 507 && response.contains(why),
            "{request}: {status} {response}"
        );
    }
    assert_eq!(server.ask("POST /leave", "c7").0, 200);
    let ada = server.join("ada");
    assert_eq!(
        server
            .ask_with("POST /class", &ada, r#"{"write": "jam"}"#)
            .0,
        200
    );
}

#[test]
fn a_malformed_body_is_answered_with_an_example() {
    let server = Server::start("counter");
    for (request, body, try_this) in [
        ("POST /join", "[]", r#"{\"name\": \"ada\"}"#),
        ("POST /join", r#"["ada"]"#, r#"{\"name\": \"ada\"}"#),
        ("POST /join", r#"{"nam": "ada"}"#, r#"{\"name\": \"ada\"}"#),
        ("POST /vote", r#"{"choice": "a"}"#, r#"{\"choice\": 0}"#),
        (
            "PATCH /kv/likes",
            r#"{"increment": -1}"#,
            r#"{\"increment\": 1}"#,
        ),
        (
            "POST /set",
            "{timeout: {a: b}}",
            "{latency: 100ms, loss: 1%}",
        ),
        (
            "POST /set",
            "{min_replicas: x}",
            "{latency: 100ms, loss: 1%}",
        ),
        ("POST /partition", "3", "[[oslo], [lima, tokyo]]"),
        ("POST /leave", "zoe", "the name of a client"),
        ("POST /skew", "{replica: oslo}", "{replica: oslo, by: 5s}"),
        ("POST /crash", "[]", "the name of a replica"),
    ] {
        let (status, response) = server.ask(request, body);
        assert!(
            status == 400 && response.contains(try_this),
            "{request} {body}: {status} {response}"
        );
        for ours in [
            "invalid type",
            "script",
            "u32",
            "usize",
            "u64",
            "enum",
            "struct",
            "Never",
        ] {
            assert!(!response.contains(ours), "{request} {body}: {response}");
        }
    }
}

#[test]
fn a_condition_is_checked_where_a_judge_exists_and_refused_elsewhere() {
    let server = Server::start("dynamodb-global");
    for (method, header, body, status) in [
        ("PUT", "If-None-Match: *", "1", 200),
        ("PUT", "If-None-Match: *", "2", 412),
        ("PUT", "If-Match: \"w1\"", "3", 200),
        ("PUT", "If-Match: \"w1\"", "4", 412),
        ("GET", "Laggard-Session: session9", "", 409),
        ("GET", "Origin: http://example.org", "", 403),
    ] {
        let request = format!("{method} /kv/new?client=ada&at=us1");
        assert_eq!(
            server.ask_with(&request, header, body).0,
            status,
            "{header}"
        );
    }

    let without_a_judge = Server::start("user-profile");
    let (status, _) = without_a_judge.ask_with("PUT /users/new/profile", "If-Match: \"w7\"", "{}");
    assert_eq!(status, 501, "reading again would not help");
}

#[test]
#[ignore = "needs time"]
fn a_history_that_shiviz_cannot_draw_is_refused_and_other_formats_remain() {
    let server = Server::start("user-profile");
    let status = |format: &str| server.ask(&format!("GET /history?format={format}"), "").0;
    assert_eq!(status("shiviz"), 200);
    for client in 0..600 {
        server.ask(&format!("PUT /kv/x?client=c{client}"), "v");
    }
    assert_eq!((status("shiviz"), status("csv")), (409, 200));
}

#[test]
fn a_session_gets_its_own_client_even_if_another_client_has_taken_the_next_name() {
    let server = Server::start("user-profile");
    let read = "GET /kv/user123.profile";
    let begin_session = || server.answer(read, "Laggard-Session: new", "");
    assert_eq!(header(&begin_session(), "laggard-client"), Some("session1"));
    server.ask(&format!("{read}?client=session2"), "");
    assert_eq!(header(&begin_session(), "laggard-client"), Some("session3"));
}

#[test]
fn a_request_that_no_preset_could_express_is_rejected_before_it_reaches_the_cluster() {
    let server = Server::start("user-profile");
    assert_eq!(server.ask("GET /kv/user123.profile?level=9", "").0, 400);
    let (_, metrics) = server.ask("GET /metrics", "");
    assert!(metrics.contains("\nlaggard_refused_total 0\n"), "{metrics}");
}

#[test]
fn a_read_gets_304_for_a_version_that_the_client_has_and_404_after_a_delete() {
    let server = Server::start("user-profile");
    let read = "GET /users/user123/profile?at=oslo";
    let status = |tags: &str| {
        let header = format!("If-None-Match: {tags}");
        server.ask_with("GET /kv/user123.profile", &header, "").0
    };
    let answer = server.answer("GET /kv/user123.profile", "X: ", "");
    let tag = header(&answer, "etag").expect("a tag");
    assert_eq!(
        [tag, &format!("\"w7\", W/{tag}"), "*", "\"w7\""].map(status),
        [304, 304, 304, 200]
    );

    server.ask("DELETE /users/user123/profile?at=oslo", "");
    let answer = server.answer(read, "X: ", "");
    assert!(answer.starts_with("HTTP/1.1 404 "), "{answer}");
    assert_eq!(header(&answer, "laggard-replica"), Some("oslo"));
}

#[test]
fn counters_count_and_sets_grow_where_they_are() {
    let server = Server::start("counter");
    let ask = |method: &str, body| server.ask(&format!("{method} /kv/likes?at=ams"), body);
    for (change, count) in [(r#"{"increment": 3}"#, "13"), (r#"{"decrement": 1}"#, "12")] {
        assert_eq!(ask("PATCH", change), (200, "OK".into()));
        assert_eq!(ask("GET", ""), (200, count.into()));
    }
    for (method, body, status) in [
        ("PUT", "5", 409),
        ("DELETE", "", 409),
        ("PATCH", r#"{"add": "jam"}"#, 409),
        ("PATCH", r#"{"increment": 0}"#, 400),
        ("PATCH", "1", 400),
    ] {
        assert_eq!(ask(method, body).0, status, "{method} {body}");
    }

    let server = Server::start("cart-or-set");
    server.ask("PATCH /kv/cart?at=ams", r#"{"add": "jam"}"#);
    server.ask("PATCH /kv/cart?at=ams", r#"{"remove": "pen"}"#);
    assert_eq!(server.ask("GET /kv/cart?at=ams", "").1, r#"["book","jam"]"#);
}

#[test]
fn the_metrics_give_no_time_to_a_write_behind_a_partition() {
    let server = Server::start("favorite-color");
    server.ask("POST /isolate", "tokyo");
    server.ask("PUT /kv/color", "green");
    let (_, metrics) = server.ask("GET /metrics", "");
    assert!(metrics.contains("\nlaggard_open_writes 1\n"), "{metrics}");
    assert!(
        !metrics.contains("\nlaggard_time_to_consistency"),
        "{metrics}"
    );
}
