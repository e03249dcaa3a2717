//! A write at level ANY whose replica is silent, but not yet believed down.

use laggard_sim::{OperationOutcome, SimDuration, SimTime};

use crate::scenarios::support::play_with_many_seeds;

fn silent_replica(fault: &str, level: &str) -> String {
    format!(
        "title: The only replica is silent
system: cassandra
cluster: {{replicas: [a, b], replication: {{leaderless: {{n: 1}}}}}}
script:
  - {fault}: b
  - write: {{key: x, value: 5, at: a, level: {level}}}
  - read: {{key: x, at: a}}
"
    )
}

#[test]
fn the_hint_at_the_timeout_acknowledges_the_write() {
    for fault in ["crash", "freeze", "isolate"] {
        for report in play_with_many_seeds(&silent_replica(fault, "any")) {
            let write = report
                .timeline
                .history()
                .operations
                .get(0)
                .expect("the write");
            assert!(
                matches!(write.answer, Some(OperationOutcome::Written(_))),
                "{fault}"
            );
            let returned = write.returned.expect("an answer");
            assert_eq!(returned.time(), SimTime::ZERO + SimDuration::secs(2));
        }
    }
}

#[test]
fn the_hint_does_not_count_at_level_one() {
    for report in play_with_many_seeds(&silent_replica("crash", "one")) {
        let write = report
            .timeline
            .history()
            .operations
            .get(0)
            .expect("the write");
        assert!(matches!(
            write.answer,
            Some(OperationOutcome::TimedOut { .. })
        ));
    }
}
