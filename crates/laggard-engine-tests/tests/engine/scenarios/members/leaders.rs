//! Replicas join and leave under a protocol with a leader (`docs/members.md#under-a-primary`).

use laggard_sim::{
    ConnectedReplicas, NodeId, OperationOutcome, SimDuration,
    action::{Command, MemberChange, ReplicaWait},
};
use laggard_testkit::Cluster;

use super::{Members as _, add, filled, keys, removal};

fn connected(cluster: &Cluster) -> ConnectedReplicas {
    let mut replicas = cluster.simulation().view().replicas;
    let primary = replicas.remove(cluster.node("a").index());
    primary.member.expect("a member").connected
}

fn rejoin(node: NodeId) -> Command {
    Command::Members(MemberChange::Rejoin(node))
}

#[test]
fn a_new_replica_copies_first_then_follows_and_can_leave_again() {
    for settings in [
        "cluster: {replication: {primary: {}}}",
        "cluster: {replication: {chain: {}}}",
        "system: mongodb",
        "system: postgres",
        "system: postgres\ncluster: {replication: {postgres: {failover: patroni}}}",
        "system: mariadb",
    ] {
        let mut cluster = filled(settings);
        cluster.apply(add("d"));
        assert!(!cluster.simulation().settled(), "{settings}");
        let early = cluster.read().at("d").outcome();
        assert!(
            !matches!(&early, OperationOutcome::Found(held) if held.is_empty()),
            "{settings}"
        );
        cluster.finish_change();
        assert!(
            keys().all(|key| cluster.holders(key, "old") == 4),
            "{settings}"
        );

        cluster.remove("b");
        assert!(cluster.write("new").at("a").outcome().is_ok(), "{settings}");
        cluster.wait(SimDuration::secs(1));
        assert_eq!(
            cluster.owners("k0"),
            cluster.nodes(&["a", "c", "d"]),
            "{settings}"
        );
        assert_eq!(cluster.holders("k0", "new"), 3, "{settings}");
        assert!(cluster.simulation().converged(), "{settings}");
        assert_eq!(
            cluster.simulation().convergence_blocker(),
            None,
            "{settings}"
        );
    }
}

#[test]
fn a_change_needs_a_primary_and_cannot_remove_it() {
    for settings in ["system: redis", "system: mongodb", "system: postgres"] {
        let mut cluster = filled(settings);
        assert!(
            cluster
                .refusal(removal(cluster.node("a")))
                .contains("promote another")
        );
        cluster.crash("a");
        assert!(cluster.refusal(add("d")).contains("no primary runs"));
    }
}

#[test]
fn members_that_hold_the_committed_writes_cannot_all_be_removed() {
    let mut cluster = filled("system: mongodb\ncluster: {replicas: 5}");
    cluster.split(&[&["a", "b", "c"]]);
    assert!(cluster.write("new").at("a").outcome().is_ok());
    cluster.remove("b");
    assert!(
        cluster
            .refusal(removal(cluster.node("c")))
            .contains("catch up")
    );
}

#[test]
fn a_new_redis_replica_is_connected_at_once_but_counts_for_wait_only_with_its_copy() {
    let counted = |cluster: &mut Cluster| {
        let wait = ReplicaWait {
            replicas: 3,
            timeout: SimDuration::millis(100),
        };
        match cluster.write("new").at("a").waiting_for(wait).outcome() {
            OperationOutcome::Waited { replicas, .. } => replicas,
            other => panic!("{other:?}"),
        }
    };
    let mut cluster = filled("system: redis");
    cluster.apply(add("d"));
    assert_eq!(
        cluster.simulation().follows(cluster.node("d")),
        Some(cluster.node("a"))
    );
    assert_eq!(counted(&mut cluster), 2);
    assert_eq!(connected(&cluster).count(), 3);
    assert_eq!(connected(&cluster).syncing, cluster.nodes(&["d"]));
    cluster.finish_change();
    assert_eq!(counted(&mut cluster), 3);
    assert_eq!(connected(&cluster).online, cluster.nodes(&["b", "c", "d"]));

    cluster.remove("b");
    cluster.isolate("c");
    cluster.wait(SimDuration::secs(50));
    assert_eq!(connected(&cluster).online, cluster.nodes(&["c", "d"]));
    cluster.wait(SimDuration::secs(20));
    assert_eq!(connected(&cluster).online, cluster.nodes(&["d"]));
}

#[test]
fn only_a_replica_that_has_left_and_still_runs_can_return() {
    let mut redis = filled("system: redis");
    assert!(redis.refusal(rejoin(redis.node("b"))).contains("already"));
    redis.remove("b");
    redis.crash("b");
    assert!(redis.try_to(rejoin(redis.node("b"))).is_err());

    let mut postgres = filled("system: postgres");
    postgres.remove("b");
    assert!(
        postgres
            .refusal(rejoin(postgres.node("b")))
            .contains("add a new replica")
    );
}
