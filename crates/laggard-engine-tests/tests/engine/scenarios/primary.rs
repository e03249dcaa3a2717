//! A primary and its replicas: scenarios 11, 12 and 18 of `docs/rules.md#scenarios`, and related
//! cases. Replica A is the first primary, and the only key is x.

mod monitors;

use laggard_sim::{
    EventKind, KeyId, MemberView, NodeId, OperationId, OperationOutcome, Probability, Seed,
    SimDuration, WriteId,
    action::{
        ClientOperation, ClientSpec, Command, ConsistencyLevel, Durability, FailoverMode,
        HealTarget, KeyOperation, MonitorRules, NodeFault, PrimaryPolicy, PromotionMethod,
        Protocol, ReplicaWait,
    },
    data::{ConflictResolution, Value},
    net::{LatencyDistribution, LinkChange, LinkSelector, PartitionShape},
    protocol::primary::{DiscardReason, MemberRole, ReplicationEvent, Resync},
    scenario::Scenario,
};

use crate::scenarios::cluster::{Cluster, operation};

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);
const C: NodeId = NodeId(2);
const X: KeyId = KeyId(0);

/// Returns a replica set of `count` members with 20 ms links. `change` adjusts the default policy.
fn replica_set(count: usize, change: impl FnOnce(&mut PrimaryPolicy)) -> Cluster {
    let mut scenario = Scenario::with_replicas(count);
    let mut policy = PrimaryPolicy::of(count);
    change(&mut policy);
    scenario.settings.protocol = Protocol::Primary(Box::new(policy));
    scenario.settings.conflicts = ConflictResolution::LogOrder;
    scenario.clients = vec![ClientSpec::new("you", A)];
    scenario.network.change(
        LinkSelector::All,
        &LinkChange::Delay(LatencyDistribution::Fixed(SimDuration::millis(20))),
    );
    Cluster::start(scenario, Seed(42))
}

fn sentinels(policy: &mut PrimaryPolicy) {
    policy.failover = FailoverMode::Monitors(MonitorRules {
        down_after: SimDuration::secs(5),
        quorum: 2,
        nodes: vec![A, B, C],
    });
}

fn elections(policy: &mut PrimaryPolicy) {
    policy.failover = FailoverMode::Members {
        timeout: PrimaryPolicy::ELECTION_TIMEOUT,
    };
}

fn cut_off(cluster: &mut Cluster, node: NodeId) {
    cluster.apply(Command::Partition {
        name: None,
        shape: PartitionShape::Isolate(node),
    });
}

fn heal(cluster: &mut Cluster) {
    cluster.apply(Command::Heal(HealTarget::All));
}

/// Submits a write of `value` without waiting for its answer.
fn begin_write(
    cluster: &mut Cluster,
    at: NodeId,
    value: i64,
    level: Option<ConsistencyLevel>,
    wait: Option<ReplicaWait>,
) -> OperationId {
    let action = KeyOperation::write(Value::Number(value));
    cluster.submit(ClientOperation {
        wait,
        ..operation(at, X, action, level)
    })
}

/// Writes, waits for `millis`, and returns the answer, which must have come by then.
fn write_within(cluster: &mut Cluster, at: NodeId, value: i64, millis: u64) -> OperationOutcome {
    let op = begin_write(cluster, at, value, None, None);
    cluster.wait_ms(millis);
    cluster.answer(op).expect("answered in time")
}

fn write(cluster: &mut Cluster, at: NodeId, value: i64) -> OperationOutcome {
    write_within(cluster, at, value, 500)
}

fn wait_for(replicas: u16, millis: u64) -> ReplicaWait {
    ReplicaWait {
        replicas,
        timeout: SimDuration::millis(millis),
    }
}

fn held(cluster: &Cluster, node: NodeId) -> Option<i64> {
    match cluster.simulation().held(node, X).versions() {
        [one] => match one.value {
            Value::Number(number) => Some(number),
            _ => panic!("a number was written"),
        },
        [] => None,
        _ => panic!("a primary orders all writes"),
    }
}

fn member(cluster: &Cluster, node: NodeId) -> MemberView {
    cluster.simulation().view().replicas[node.index()]
        .member
        .clone()
        .expect("a member")
}

fn role(cluster: &Cluster, node: NodeId) -> MemberRole {
    member(cluster, node).role
}

fn replication_events(cluster: &Cluster) -> Vec<(NodeId, ReplicationEvent)> {
    let news = cluster
        .timeline
        .fact_log()
        .facts()
        .filter_map(|fact| match &fact.kind {
            EventKind::Replication { node, news } => Some((*node, *news)),
            _ => None,
        });
    news.collect()
}

fn discarded(cluster: &Cluster, at: NodeId, reason: DiscardReason) -> Vec<WriteId> {
    let facts = cluster
        .timeline
        .fact_log()
        .facts()
        .filter_map(|fact| match &fact.kind {
            EventKind::Discarded {
                node, write, why, ..
            } if *node == at && *why == reason => Some(*write),
            _ => None,
        });
    facts.collect()
}

fn written(outcome: &OperationOutcome) -> WriteId {
    match outcome {
        OperationOutcome::Written(write) | OperationOutcome::Waited { write, .. } => *write,
        other => panic!("not written: {other:?}"),
    }
}

#[test]
fn wait_without_a_timeout_waits_for_ever() {
    let mut cluster = replica_set(2, |_| {});
    cut_off(&mut cluster, B);
    let op = begin_write(&mut cluster, A, 2, None, Some(wait_for(1, 0)));
    cluster.wait_ms(3_600_000);
    assert_eq!(cluster.answer(op), None, "an hour is not for ever");
    heal(&mut cluster);
    cluster.wait_ms(5_000);
    assert!(matches!(
        cluster.answer(op),
        Some(OperationOutcome::Waited { replicas: 1, .. })
    ));
}

#[test]
fn scenario_12_an_isolated_primary_accepts_until_the_lag_is_too_long() {
    let mut cluster = replica_set(2, |policy| {
        policy.min_replicas = 1;
        policy.max_lag = SimDuration::secs(10);
    });
    cluster.wait_ms(5_000);
    cut_off(&mut cluster, A);
    let mut last_accepted_lag = None;
    for second in 1..=15 {
        // The lag counts from the replica's last report of its offset, and not from the start of
        // the partition.
        let lag = cluster.simulation().view().replicas[B.index()]
            .member
            .clone()
            .and_then(|member| member.lag);
        let outcome = write_within(&mut cluster, A, second, 0);
        let lag = lag.expect("known to the primary");
        if lag <= SimDuration::secs(10) {
            assert!(outcome.is_ok(), "second {second}, lag {lag}: {outcome:?}");
            last_accepted_lag = Some(lag);
        } else {
            assert_eq!(
                outcome,
                OperationOutcome::NoReplicas {
                    good: 0,
                    required: 1
                },
                "second {second}, lag {lag}"
            );
            assert!(outcome.is_refusal());
        }

        cluster.wait_ms(1_000);
    }

    assert!(
        last_accepted_lag.is_some_and(|lag| lag > SimDuration::secs(8)),
        "it went on accepting for a while"
    );

    let kept = held(&cluster, A);
    assert!(
        kept.is_some_and(|kept| (9..=11).contains(&kept)),
        "{kept:?}"
    );

    heal(&mut cluster);
    // The connection resumes only with its next retransmission, and the wait for that can be as
    // long as the partition lasted.
    cluster.wait_ms(15_000);
    assert!(
        write(&mut cluster, A, 100).is_ok(),
        "a replica is good again"
    );
    assert_eq!(held(&cluster, B), Some(100));
}

#[test]
fn scenario_18_a_write_of_one_member_is_rolled_back_after_a_failover() {
    let mut cluster = replica_set(3, elections);
    assert!(write(&mut cluster, A, 1).is_ok());

    cluster.wait_ms(1_000);
    cut_off(&mut cluster, A);
    let unreplicated = written(&write(&mut cluster, A, 2));
    cluster.wait_ms(30_000);
    assert_eq!(
        role(&cluster, A),
        MemberRole::Replica { of: None },
        "it cannot see a majority"
    );

    let promoted: Vec<NodeId> = cluster.simulation().primaries().collect();
    assert_eq!(promoted.len(), 1);
    assert_ne!(promoted[0], A);
    assert!(write(&mut cluster, promoted[0], 3).is_ok());

    heal(&mut cluster);
    cluster.wait_ms(10_000);
    assert_eq!(
        discarded(&cluster, A, DiscardReason::RolledBack),
        [unreplicated]
    );
    assert_eq!(member(&cluster, A).rolled_back_count, 1);
    assert_eq!(
        member(&cluster, A).rolled_back,
        [unreplicated],
        "it is in the rollback file"
    );
    assert_eq!([A, B, C].map(|node| held(&cluster, node)), [Some(3); 3]);

    let losses = cluster.ledger().losses(cluster.simulation());
    assert_eq!(
        losses.iter().map(|loss| loss.write).collect::<Vec<_>>(),
        [unreplicated],
        "acknowledged, and lost"
    );
}

#[test]
fn a_promotion_by_hand_lets_the_others_go_on_where_they_stopped() {
    let mut cluster = replica_set(3, |_| {});
    assert!(write(&mut cluster, A, 2).is_ok());

    cluster.wait_ms(1_000);
    cluster.apply(Command::Promote(B, PromotionMethod::Hand));
    cluster.wait_ms(3_000);
    assert_eq!(role(&cluster, B), MemberRole::Primary);
    assert_eq!(role(&cluster, A), MemberRole::Replica { of: Some(B) });

    let full = replication_events(&cluster).iter().any(|(_, news)| {
        matches!(
            news,
            ReplicationEvent::Resynced {
                how: Resync::Full,
                ..
            }
        )
    });
    assert!(
        !full,
        "the id before the promotion is good for what was shared: {:?}",
        replication_events(&cluster)
    );
    assert!(write(&mut cluster, B, 3).is_ok());
    assert_eq!([A, B, C].map(|node| held(&cluster, node)), [Some(3); 3]);
}

#[test]
fn what_a_connection_has_lost_for_good_is_sent_again_from_the_backlog_or_in_full() {
    for (backlog, expected) in [
        (1 << 20, Resync::Partial { missed: 500 }),
        (300, Resync::Full),
    ] {
        let mut cluster = replica_set(2, |policy| policy.backlog = backlog);
        cut_off(&mut cluster, B);
        for value in 1..=5 {
            assert!(write(&mut cluster, A, value).is_ok());
        }

        // Wait until the connection has timed out.
        cluster.wait_ms(70_000);
        heal(&mut cluster);
        cluster.wait_ms(5_000);
        assert_eq!(held(&cluster, B), Some(5));

        let how = replication_events(&cluster)
            .iter()
            .find_map(|(_, news)| match news {
                ReplicationEvent::Resynced { how, .. } => Some(*how),
                _ => None,
            });
        assert_eq!(how, Some(expected), "backlog of {backlog} bytes");
        assert_eq!(member(&cluster, B).offset, member(&cluster, A).offset);
    }
}

#[test]
fn a_lost_packet_is_a_late_one() {
    let mut cluster = replica_set(2, |_| {});
    let loss = Probability::percent(40);
    cluster.apply(Command::SetLink {
        scope: LinkSelector::All,
        change: LinkChange::Loss(loss),
    });
    for value in 1..=40 {
        assert!(write_within(&mut cluster, A, value, 50).is_ok());
    }

    // Each loss of a packet doubles the time until its retransmission, so a few packets take
    // minutes.
    cluster.wait_ms(300_000);
    assert_eq!(held(&cluster, B), Some(40));
    assert_eq!(cluster.ledger().tally.lost, 0);
    assert!(
        replication_events(&cluster).is_empty(),
        "the connection stood: {:?}",
        replication_events(&cluster)
    );
}

#[test]
fn without_a_journal_a_restarted_primary_takes_its_replicas_back_with_it() {
    let snapshots = |policy: &mut PrimaryPolicy| {
        policy.durability = Durability::Snapshot {
            every: SimDuration::secs(3_600),
        };
    };
    let mut cluster = replica_set(2, snapshots);
    let lost = written(&write(&mut cluster, A, 2));
    cluster.wait_ms(1_000);
    assert_eq!(held(&cluster, B), Some(2));

    cluster.apply(Command::Fault(NodeFault::Crash, A));
    assert_eq!(discarded(&cluster, A, DiscardReason::Crashed), [lost]);
    assert_eq!(cluster.lost_writes(), 0, "the replica has it");

    cluster.apply(Command::Fault(NodeFault::Restart, A));
    cluster.wait_ms(5_000);
    assert_eq!([A, B].map(|node| held(&cluster, node)), [None; 2]);
    assert_eq!(discarded(&cluster, B, DiscardReason::Resynced), [lost]);
    assert_eq!(cluster.lost_writes(), 1);

    let mut cluster = replica_set(2, |_| {});
    write(&mut cluster, A, 2);
    cluster.apply(Command::Fault(NodeFault::Crash, A));
    cluster.apply(Command::Fault(NodeFault::Restart, A));
    cluster.wait_ms(5_000);
    assert_eq!(
        [A, B].map(|node| held(&cluster, node)),
        [Some(2); 2],
        "a journal keeps everything"
    );
}
