//! Monitors watch the primary and promote a replica when it fails.

use laggard_sim::{
    NodeId, SimDuration,
    action::{Command, FailoverMode, MonitorRules, NodeFault},
    net::PartitionShape,
    protocol::primary::{DiscardReason, MemberRole, PromotionCause, ReplicationEvent, Resync},
};

use super::{
    A, B, C, cut_off, discarded, give, heal, held, news, pass, role, sentinels, set_of, write,
    written,
};

#[test]
fn an_acknowledged_write_is_lost_in_a_failover() {
    let mut timeline = set_of(3, sentinels);
    assert!(write(&mut timeline, A, 1).is_ok());
    pass(&mut timeline, 1_000);
    cut_off(&mut timeline, A);
    let lost = [2, 3].map(|value| written(&write(&mut timeline, A, value)));
    assert_eq!(
        timeline.ledger().lost_writes(timeline.simulation()),
        0,
        "one member holds them still"
    );
    pass(&mut timeline, 10_000);
    assert_eq!(timeline.simulation().primaries().count(), 2, "split brain");
    let risen = timeline
        .simulation()
        .primaries()
        .find(|node| *node != A)
        .expect("promoted");
    let kept = written(&write(&mut timeline, risen, 4));
    heal(&mut timeline);
    pass(&mut timeline, 5_000);
    assert_eq!(
        role(&timeline, A),
        MemberRole::Primary,
        "nobody has told it yet"
    );
    pass(&mut timeline, 7_000);
    assert_eq!(
        role(&timeline, A),
        MemberRole::Replica { of: Some(risen) },
        "the old primary rejoins"
    );
    assert_eq!(discarded(&timeline, A, DiscardReason::Resynced), lost);
    assert_eq!([A, B, C].map(|node| held(&timeline, node)), [Some(4); 3]);
    let losses = timeline.ledger().losses(timeline.simulation());
    assert_eq!(
        losses.iter().map(|loss| loss.write).collect::<Vec<_>>(),
        lost
    );
    let record = timeline.ledger().find(lost[1]).expect("remembered");
    let shown = (0..3)
        .map(NodeId)
        .any(|node| record.reflected(node).is_some());
    assert!(!shown, "what was reflected is undone");
    assert!(
        timeline
            .ledger()
            .find(kept)
            .is_some_and(|record| record.consistent.is_some())
    );
    let told = news(&timeline);
    let index =
        |wanted: &dyn Fn(&ReplicationEvent) -> bool| told.iter().position(|(_, news)| wanted(news));
    let steps = [
        index(&|news| matches!(news, ReplicationEvent::Suspected { node: A })),
        index(&|news| {
            matches!(
                news,
                ReplicationEvent::AgreedDown {
                    node: A,
                    agreeing: 2
                }
            )
        }),
        index(&|news| matches!(news, ReplicationEvent::Authorised { votes: 2, .. })),
        index(&|news| {
            matches!(
                news,
                ReplicationEvent::BecamePrimary {
                    how: PromotionCause::FailedOver,
                    ..
                }
            )
        }),
        index(&|news| {
            matches!(
                news,
                ReplicationEvent::Resynced {
                    how: Resync::Full,
                    ..
                }
            )
        }),
    ];
    assert!(
        steps.is_sorted() && steps[0].is_some(),
        "{steps:?} in {told:?}"
    );
}

#[test]
fn a_minority_of_monitors_decides_nothing() {
    let mut timeline = set_of(3, sentinels);
    give(
        &mut timeline,
        Command::Partition {
            name: None,
            shape: PartitionShape::Groups(vec![vec![A, B], vec![C]]),
        },
    );
    pass(&mut timeline, 60_000);
    assert_eq!(timeline.simulation().primaries().collect::<Vec<_>>(), [A]);
    assert!(
        news(&timeline).contains(&(C, ReplicationEvent::Suspected { node: A })),
        "though it takes it for down"
    );
}

#[test]
fn monitors_in_a_hurry_trust_who_answers() {
    let mut timeline = set_of(3, |policy| {
        policy.failover = FailoverMode::Monitors(MonitorRules {
            down_after: SimDuration::millis(500),
            quorum: 2,
            nodes: vec![A, B, C],
        });
    });
    pass(&mut timeline, 20_000);
    assert!(news(&timeline).is_empty(), "{:?}", news(&timeline));
}

#[test]
fn candidates_are_ordered_by_priority_then_offset() {
    // C has the larger offset, so it wins unless B has a better priority, which is a smaller
    // number. A priority of 0 excludes a replica.
    for (priorities, risen) in [
        ([100, 50, 100], B),
        ([100, 100, 100], C),
        ([100, 0, 100], C),
        ([100, 0, 0], A),
    ] {
        let mut timeline = set_of(3, |policy| {
            sentinels(policy);
            policy.priorities = priorities.into();
        });
        pass(&mut timeline, 3_000);
        give(
            &mut timeline,
            Command::Partition {
                name: None,
                shape: PartitionShape::OneWay { from: A, to: B },
            },
        );
        assert!(write(&mut timeline, A, 2).is_ok());
        pass(&mut timeline, 1_500);
        assert_eq!((held(&timeline, B), held(&timeline, C)), (None, Some(2)));
        give(&mut timeline, Command::Fault(NodeFault::Freeze, A));
        pass(&mut timeline, 20_000);
        let primaries: Vec<NodeId> = [A, B, C]
            .into_iter()
            .filter(|n| role(&timeline, *n) == MemberRole::Primary)
            .collect();
        let now = primaries
            .iter()
            .copied()
            .find(|node| *node != A)
            .unwrap_or(A);
        assert_eq!(now, risen, "priorities {priorities:?}");
    }
}
