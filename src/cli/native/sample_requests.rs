//! The first requests that `laggard serve` prints, for the user to paste.

use laggard_session::ServerInfo;
use laggard_sim::{NodeId, protocol::ReplicaRole};
use laggard_support::shell::shell_quote;
use laggard_view::Snapshot;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

/// The characters that are escaped in a URL: all but the unreserved ones of RFC 3986.
const RESERVED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'.')
    .remove(b'_')
    .remove(b'~');

/// In Windows PowerShell, `curl` alone is another program.
const CURL: &str = if cfg!(windows) { "curl.exe" } else { "curl" };

/// Returns a PUT and a GET as commands of curl.
pub(super) fn sample_requests(server: &ServerInfo, snapshot: &Snapshot) -> String {
    let settings = &snapshot.view.settings;
    let key = snapshot.view.key_name(snapshot.focus.key);
    let takes_put = !settings.is_crdt(snapshot.focus.key)
        && !settings
            .conflict_resolution(snapshot.focus.key)
            .keeps_revisions();
    let (path, value) = match key.strip_suffix(".profile") {
        _ if !takes_put => ("kv/example".to_owned(), "green"),
        Some(user) => (
            format!("users/{}/profile", utf8_percent_encode(user, RESERVED)),
            r#"{"favorite_color":"green"}"#,
        ),
        None => (
            format!("kv/{}", utf8_percent_encode(key, RESERVED)),
            "green",
        ),
    };

    let url = |node: NodeId| {
        let replica = utf8_percent_encode(snapshot.view.replica_name(node), RESERVED);
        shell_quote(&format!(
            "http://{}/{path}?at={replica}",
            server.addresses[0]
        ))
    };
    let is_leader = |node: &NodeId| {
        snapshot
            .view
            .replica(*node)
            .role
            .is_some_and(ReplicaRole::is_leader)
    };
    let writer = snapshot.node_ids().find(is_leader).unwrap_or_default();
    // Another replica may show an old value. Without one it would answer 404, which looks like a mistake.
    let has_old_value = |node: &NodeId| {
        takes_put
            && *node != writer
            && !snapshot
                .run()
                .simulation()
                .held(*node, snapshot.focus.key)
                .is_empty()
    };
    let reader = snapshot.node_ids().find(has_old_value).unwrap_or(writer);

    let curl = match &server.codes {
        Some(codes) => format!(
            "{CURL} -H {}",
            shell_quote(&format!("Authorization: Bearer {}", codes.join))
        ),
        None => CURL.to_owned(),
    };
    format!(
        "Write and read in another terminal:\n  {curl} -X PUT {} -d {}\n  {curl} -i {}\n",
        url(writer),
        shell_quote(value),
        url(reader)
    )
}
