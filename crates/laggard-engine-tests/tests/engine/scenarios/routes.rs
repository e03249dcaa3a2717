//! A client with a route sends each operation to a server that accepts it.

use laggard_sim::{EventKind, NodeId};
use laggard_testkit::play;

use crate::scenarios::support::{node, play_with_many_seeds};

fn redis(route: &str, steps: &str) -> String {
    format!(
        "title: A cache behind a client library
system: redis
cluster: {{replication: {{primary: {{reads_from: primary}}}}}}
clients: [{{name: web, at: c, route: {route}}}]
script:
{steps}
"
    )
}

const ROUTES: [&str; 4] = ["round_robin", "random", "nearest", "sticky"];

#[test]
fn reads_and_writes_go_to_the_primary_if_replicas_refuse_them() {
    let steps = "  - write: {key: cart, value: 1}
  - write: {key: cart, value: 2}
  - read: {key: cart}
  - read: {key: cart}
    claim: {all: [{refused: 0}, {read: last, returns: 2}]}";
    for route in ROUTES {
        play_with_many_seeds(&redis(route, steps));
        let after_failover = format!("  - crash: a\n  - promote: b\n{steps}");
        play_with_many_seeds(&redis(route, &after_failover));
    }
}

/// Returns the replica that each operation of `script` asks, if a client at `a` has this route.
fn asked(route: &str, script: &str) -> Vec<NodeId> {
    let report = play(&format!(
        "title: A route
clients: [{{name: web, at: a, route: {route}}}]
data: {{x: 1}}
script:
{script}"
    ));
    let facts = report.timeline.fact_log().facts();
    facts
        .filter_map(|fact| match fact.kind {
            EventKind::Asked { node, .. } => Some(node),
            _ => None,
        })
        .collect()
}

#[test]
fn routes_go_where_they_say() {
    let read = "  - read: {key: x}\n";
    let reads = read.repeat(4);
    let reads_without_b = format!("  - crash: b\n{reads}");
    let outage = format!("{read}  - crash: a\n{read}  - restart: a\n{read}");
    for (route, script, replicas) in [
        ("fixed", &reads, "aaaa"),
        ("round_robin", &reads, "abca"),
        ("round_robin", &reads_without_b, "acac"),
        ("nearest", &outage, "aba"),
        ("sticky", &outage, "abb"),
    ] {
        let expected: Vec<NodeId> = replicas.chars().map(node).collect();
        assert_eq!(asked(route, script), expected, "{route}");
    }

    let random = asked("random", &read.repeat(12));
    for replica in ['a', 'b', 'c'] {
        assert!(random.contains(&node(replica)), "{random:?}");
    }
}
