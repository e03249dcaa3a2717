//! A read that waits for its session token is answered once that is possible.

use laggard_sim::{EventKind, OperationOutcome, SimDuration, SimTime};

use crate::scenarios::support::play_with_many_seeds;

#[test]
fn a_majority_read_is_answered_when_the_commit_point_arrives() {
    let preset = "title: Read back at a secondary
system: mongodb
cluster: {replication: {primary: {reads_from: any, read_concern: majority, timeout: 20s}}}
network: {latency: 2ms}
clients: [{name: shop, guarantees: [read_your_writes], when_unable: wait}]
script:
  - write: {key: order, value: paid}
  - read: {key: order, at: c}
    claim: {all: [{refused: 0}, {read: last, returns: paid}]}
";
    for report in play_with_many_seeds(preset) {
        let answered = report.step_positions[1];
        assert!(answered.time < SimTime::ZERO + SimDuration::secs(3));
        // A message brought the commit point. The timer of 50 ms did not wake the read.
        let facts = || report.timeline.fact_log().facts();
        let is_deferred = facts().any(|fact| matches!(fact.kind, EventKind::Deferred { .. }));
        let asked = report.step_positions[0].time + SimDuration::millis(4);
        let waited = answered.time.since(asked);
        assert!(is_deferred);
        assert!(
            !waited.0.is_multiple_of(SimDuration::millis(50).0),
            "{waited}"
        );
    }
}

/// Only `a` has the write at first. A retransmission reaches `b`, but never the coordinator `c`.
fn quorum_read(timeout: &str, read: &str) -> String {
    format!(
        "title: The write reaches another replica of the quorum
cluster: {{replication: {{leaderless: {{write: one, retransmit: 3s, timeout: {timeout}}}}}}}
network: {{latency: 40ms}}
clients: [{{name: ann, at: a, guarantees: [read_your_writes], when_unable: wait}}]
script:
  - partition: {{between: [a, c]}}
  - isolate: a
  - write: {{key: order, value: paid}}
  - pause: 1s
  - heal: a
{read}
"
    )
}

#[test]
fn a_read_that_waits_in_vain_names_its_guarantee() {
    for timeout in ["1s", "1040ms", "1080ms"] {
        let preset = quorum_read(timeout, "  - read: {key: order, at: c, level: quorum}");
        for report in play_with_many_seeds(&preset) {
            let read = report.timeline.history().operations.last().expect("a read");
            assert!(
                matches!(read.answer, Some(OperationOutcome::NotFresh(_))),
                "{:?}",
                read.answer
            );
        }
    }
}
