//! Every stale read has a cause.

use std::sync::Arc;

use laggard_explain::diagnosis::DiagnosisSubject;
use laggard_run::check::AnomalyKind;

use super::support::{Explained, explained, runs, scenario};

/// Explains the first stale read under each of 20 seeds that has one.
fn stale_reads(preset: &str) -> Vec<Explained> {
    let mut all = Vec::new();
    for mut run in runs(scenario(&format!("title: A stale read\n{preset}"))) {
        let Some(stale) = run.ledger().anomalies().of(AnomalyKind::StaleRead) else {
            continue;
        };
        let anomaly = Arc::clone(&stale.first);
        run.seek(anomaly.position);
        all.push(explained(&run, &DiagnosisSubject::Anomaly(anomaly)));
    }
    assert!(!all.is_empty(), "no stale read in {preset}");
    all
}

/// Asserts that the cause of every stale read contains `words`.
fn assert_cause(preset: &str, words: &str) {
    for Explained { cause, .. } in stale_reads(preset) {
        assert!(cause.contains(words), "{preset}\n{cause}");
    }
}

#[test]
fn a_read_that_is_stale_because_a_replica_joined_gets_that_cause() {
    let script = |replica| {
        format!("data: {{x: 1}}\nscript: [{{add_replica: {replica}}}, {{read: {{key: x, at: d}}}}]")
    };
    let without_bootstrap = script("{name: d, bootstrap: false, before: b}");
    assert_cause(&without_bootstrap, "d joined without bootstrap");
    assert_cause(
        &format!("system: redis\n{}", script("d")),
        "d was added later",
    );
}

#[test]
fn a_read_that_is_stale_because_a_replica_left_gets_that_cause() {
    for (writes_at, reads_at, words) in [
        ("a", "c", "c has left the cluster"),
        ("c", "a", "the replica that has it has left the cluster"),
    ] {
        let preset = format!(
            "system: redis
data: {{x: 1}}
script:
  - remove_replica: c
  - write: {{key: x, value: 2, at: {writes_at}}}
  - pause: 1s
  - read: {{key: x, at: {reads_at}}}"
        );
        for Explained { cause, .. } in stale_reads(&preset) {
            assert!(cause.contains(words), "{cause}");
        }
    }
}

/// Returns steps that read `x` at each of three replicas.
fn read_everywhere() -> String {
    ["a", "b", "c"]
        .map(|at| format!("  - read: {{key: x, at: {at}}}\n"))
        .concat()
}

#[test]
fn a_higher_replication_factor_is_a_cause() {
    for origin in [
        "data: {x: 1}\nscript:",
        "script:\n  - write: {key: x, value: 1}",
    ] {
        let preset = format!(
            "cluster: {{replication: {{leaderless: {{n: 1}}}}}}
{origin}
  - pause: 1s
  - set: {{n: 3}}
{}",
            read_everywhere()
        );
        assert_cause(
            &preset,
            "became a replica when the replication factor changed",
        );
    }
}

#[test]
fn a_lower_replication_factor_is_a_cause() {
    let ring = scenario("title: T\ncluster: {replication: {leaderless: {n: 1}}}\ndata: {x: 0}");
    let run = runs(ring).next().expect("a run");
    let simulation = run.simulation();
    let owner = simulation.owners(laggard_sim::KeyId(0)).next();
    let names = simulation.names();
    let remaining = names.node(owner.expect("a replica"));
    let other = if remaining == "a" { "b" } else { "a" };
    let preset = format!(
        "data: {{x: 0}}
script:
  - crash: {remaining}
  - write: {{key: x, value: 1, at: {other}, level: quorum}}
  - pause: 1s
  - restart: {remaining}
  - set: {{n: 1}}
  - read: {{key: x, at: {remaining}}}"
    );
    assert_cause(&preset, "when the replication factor changed");
}

#[test]
fn a_replica_without_a_copy_in_flight_has_a_reason() {
    let write = "  - write: {key: x, value: 1, at: a}\n  - pause: 1s\n";
    let read = "  - read: {key: x, at: c}";
    let gossip = "{leaderless: {replicate: gossip, anti_entropy: {every: 1h}}}";
    let cases = [
        (
            "{leaderless: {}}",
            format!("{write}  - destroy: c\n  - restart: c\n"),
            "c lost its disk",
        ),
        (
            "{leaderless: {}}",
            format!("  - crash: c\n{write}  - restart: c\n"),
            "c was down",
        ),
        (
            "{postgres: {}}",
            format!(
                "  - crash: a\n  - promote: b\n  - pause: 5s\n{}",
                write.replace("at: a", "at: b")
            ),
            "c still followed a",
        ),
        (
            "{multi_region: {regions: {east: [a], west: [b, c]}}}",
            "  - write: {key: x, value: 1, at: a}\n".to_owned(),
            "reach",
        ),
        (gossip, write.to_owned(), "c waits for anti-entropy"),
        (gossip, format!("  - isolate: c\n{write}"), "c is cut off"),
    ];
    for (replication, steps, words) in cases {
        let preset = format!("cluster: {{replication: {replication}}}\nscript:\n{steps}{read}");
        assert_cause(&preset, words);
    }
}

#[test]
fn the_replica_that_answered_is_explained_and_not_the_one_that_was_asked() {
    let preset = "system: dynamodb
network: {latency: 1ms, links: [{from: a, to: c, latency: 300ms}]}
script:
  - write: {key: x, value: 1}
  - pause: 10ms
  - read: {key: x, at: b}";
    for Explained { cause, details } in stale_reads(preset) {
        assert!(cause.contains("asked b, but c answered"), "{cause}");
        assert!(cause.contains("reach"), "{cause}");
        assert!(
            details.is_empty() || details.starts_with("c is STALE"),
            "{details}"
        );
    }
}

#[test]
fn a_coordinator_without_a_copy_is_not_taken_for_the_replica_that_lags() {
    let preset = "cluster: {replicas: 5, replication: {leaderless: {n: 3}}}
network:
  latency: 1ms
  links: [{between: [a, b], latency: 300ms}, {between: [a, e], latency: 300ms}, {between: [a, d], latency: 9ms}]
script:
  - write: {key: x, value: 1, at: a}
  - read: {key: x, at: d}";
    for Explained { cause, details } in stale_reads(preset) {
        let lagging = ["b", "e"]
            .into_iter()
            .find(|name| cause.contains(&format!("waited for {name},")));
        let lagging = lagging.expect(&cause);
        assert!(cause.contains(&format!("will reach {lagging}.")), "{cause}");
        assert!(
            details.contains(&format!("{lagging} is STALE")),
            "{details}"
        );
    }
}

#[test]
fn a_copy_that_arrives_during_the_read_came_too_late() {
    let preset = "cluster: {replicas: 5, replication: {leaderless: {n: 5, read: two}}}
network:
  latency: 90ms
  links: [{from: a, to: b, latency: 20ms}, {from: a, to: c, latency: 20ms}, {between: [b, c], latency: 15ms}]
script:
  - write: {key: x, value: 1, at: a}
  - read: {key: x, at: b}";
    assert_cause(preset, "too late for the read");
}

#[test]
fn a_write_that_is_not_known_to_be_committed_is_a_cause() {
    let preset = "cluster: {replication: {primary: {read_concern: majority}}}
script:
  - write: {key: x, value: 1}
  - read: {key: x}";
    assert_cause(preset, "did not know that a majority has it");
}
