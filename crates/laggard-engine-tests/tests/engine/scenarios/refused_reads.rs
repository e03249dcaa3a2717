//! Replicas of a primary that refuse reads for a while.

use laggard_sim::OperationOutcome;

use crate::scenarios::support::play_with_many_seeds;

#[test]
fn a_member_that_is_cut_off_refuses_reads_after_the_election_timeout() {
    for fault in ["isolate: b", "partition: {from: a, to: b}"] {
        play_with_many_seeds(&format!(
            "title: No reads without a primary
cluster: {{replication: {{primary: {{election: {{timeout: 5s}}, cut_off: refuse, priorities: {{b: 0}}}}}}}}
data: {{price: 3}}
script:
  - pause: 20s
  - {fault}
  - pause: 2s
  - read: {{key: price, at: b}}
    claim: {{read: last, returns: 3}}
  - pause: 3500ms
  - read: {{key: price, at: b}}
    claim: {{read: last, outcome: error}}
  - read: {{key: price, at: c}}
    claim: {{read: last, returns: 3}}
  - heal: all
  - pause: 20s
  - read: {{key: price, at: b}}
    claim: {{read: last, returns: 3}}
"
        ));
    }
}

/// The copy for b begins about 5s after its restart, and takes 10s.
const EMPTY_REDIS_REPLICA: &str = "title: A slow full copy
system: redis
cluster: {replication: {primary: {sync_duration: 10s}}}
data: {price: 3}
script:
  - destroy: b
  - restart: b
  - pause: 3s
  - read: {key: price, at: b}
    claim: {read: last, returns: ~}
  - pause: 5s
  - read: {key: price, at: b}
";

#[test]
fn a_redis_replica_refuses_reads_while_it_loads_a_full_copy() {
    let rest = "  - pause: 10s
  - read: {key: price, at: b}
    claim: {read: last, returns: 3}
";
    for report in play_with_many_seeds(&format!("{EMPTY_REDIS_REPLICA}{rest}")) {
        let read = report
            .timeline
            .history()
            .operations
            .get(1)
            .expect("a second read");
        assert_eq!(read.answer, Some(OperationOutcome::Loading));
    }
}

#[test]
fn a_copy_that_never_arrives_does_not_block_reads_for_ever() {
    for fault in ["isolate: b", "crash: a"] {
        play_with_many_seeds(&format!(
            "{EMPTY_REDIS_REPLICA}  - {fault}
  - pause: 12s
  - read: {{key: price, at: b}}
    claim: {{read: last, returns: ~}}
"
        ));
    }
}
