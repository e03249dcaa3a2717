//! What a failover by monitors leaves in the ledger and in the fact log.

use laggard_sim::{
    EventKind, WriteId,
    protocol::primary::{PromotionCause, ReplicationEvent, Resync},
};

use crate::scenarios::support::{node, play_case};

const CASE: &str = "primary/monitors-fail-over-and-lose-writes";

#[test]
fn no_replica_reflects_a_write_that_a_failover_has_discarded() {
    let timeline = play_case(CASE).timeline;
    let lost = timeline
        .ledger()
        .find(WriteId(2))
        .expect("Ann's last write");
    let kept = timeline.ledger().find(WriteId(3)).expect("Ben's write");
    for replica in ['a', 'b', 'c'] {
        assert!(lost.reflected(node(replica)).is_none(), "{replica}");
    }
    assert!(kept.consistent.is_some());
}

#[test]
fn monitors_suspect_agree_and_vote_before_they_promote() {
    let timeline = play_case(CASE).timeline;
    let mut stages = Vec::new();
    for fact in timeline.fact_log().facts() {
        let EventKind::Replication { event, .. } = fact.kind else {
            continue;
        };
        let stage = match event {
            ReplicationEvent::Suspected { .. } => "suspected",
            ReplicationEvent::AgreedDown { agreeing: 2, .. } => "agreed",
            ReplicationEvent::Authorised { votes: 2, .. } => "voted",
            ReplicationEvent::BecamePrimary {
                how: PromotionCause::FailedOver,
                ..
            } => "promoted",
            ReplicationEvent::Resynced {
                how: Resync::Full, ..
            } => "copied",
            _ => continue,
        };
        if !stages.contains(&stage) {
            stages.push(stage);
        }
    }
    assert_eq!(
        stages,
        ["suspected", "agreed", "voted", "promoted", "copied"]
    );
}
