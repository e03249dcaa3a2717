//! Levels by zone, and different levels for writes and reads.

use laggard_lab::statistics::own_settings;
use laggard_run::check::AnomalyKind;

use super::support::{candidate, preventions, runs_with, scenario};

/// Returns a preset that writes in the north, and reads at `reader`.
fn two_zones(reader: &str) -> String {
    format!(
        "title: Two data centres
system: cassandra
cluster:
  replicas:
    - {{name: n1, zone: north}}
    - {{name: n2, zone: north}}
    - {{name: s1, zone: south}}
    - {{name: s2, zone: south}}
  replication: {{leaderless: {{n: {{north: 2, south: 2}}, write: local_one, read: local_one}}}}
network: {{latency: 2ms, links: [{{between: [north, south], latency: 60ms}}]}}
script:
  - write: {{key: seat, value: taken, at: n1}}
  - read: {{key: seat, at: {reader}}}"
    )
}

#[test]
fn a_local_quorum_is_the_first_fix_for_a_stale_read_in_the_same_zone() {
    let preset = two_zones("n2");
    let fixes = preventions(AnomalyKind::StaleRead, &preset);
    assert_eq!(fixes[0], "reads and writes at LOCAL_QUORUM", "{fixes:?}");
    for run in runs_with(&preset, "reads and writes at LOCAL_QUORUM") {
        assert_eq!(run.ledger().tally.stale_reads, 0);
    }
}

#[test]
fn a_stale_read_in_another_zone_needs_a_quorum_in_each_zone() {
    let fixes = preventions(AnomalyKind::StaleRead, &two_zones("s1"));
    let expected = [
        "writes at EACH_QUORUM and reads at LOCAL_QUORUM",
        "writes at LOCAL_QUORUM and reads at EACH_QUORUM",
    ];
    assert_eq!(fixes[..2], expected, "{fixes:?}");
}

#[test]
fn either_the_writes_or_the_reads_may_wait_for_all_replicas() {
    for system in ["cassandra", "riak"] {
        let preset = format!(
            "title: One ring
system: {system}
cluster: {{replication: {{leaderless: {{write: one, read: one}}}}}}
script:
  - write: {{key: seat, value: taken, at: a, level: one}}
  - read: {{key: seat, at: b, level: one}}"
        );
        assert_eq!(candidate(&preset, "LOCAL_QUORUM"), None);
        for words in ["at ALL and reads at ONE", "at ONE and reads at ALL"] {
            for run in runs_with(&preset, words) {
                let tally = run.ledger().tally;
                assert_eq!((tally.reads, tally.stale_reads), (1, 0), "{words}");
            }
            let change = candidate(&preset, words).expect("a fix");
            let settings = own_settings(&scenario(&preset), &change).expect("real settings");
            assert!(!settings.contains('{'), "{settings}");
        }
    }
}
