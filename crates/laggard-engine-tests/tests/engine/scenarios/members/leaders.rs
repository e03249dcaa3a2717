//! Replicas join and leave under a protocol with a leader (`docs/members.md#under-a-primary`).

use laggard_sim::{
    ConnectedReplicas, KeyId, NodeId, OperationOutcome, SimDuration,
    action::{ClientOperation, Command, KeyOperation, MemberChange, ReplicaWait},
    data::Value,
    net::PartitionShape,
};

use super::{A, B, C, Cluster, D, add, crash, keys, operation, remove};

const KEY: KeyId = KeyId(0);

fn read_at(cluster: &mut Cluster, node: NodeId) -> OperationOutcome {
    cluster.operate(operation(node, KEY, KeyOperation::Read, None))
}

fn connected(cluster: &Cluster) -> ConnectedReplicas {
    let primary = cluster.simulation().view().replicas.remove(A.index());
    primary.member.expect("a member").connected
}

fn rejoin(node: NodeId) -> Command {
    Command::Members(MemberChange::Rejoin(node))
}

fn write_at(node: NodeId) -> ClientOperation {
    operation(node, KEY, KeyOperation::write(Value::text("new")), None)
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
        let mut cluster = Cluster::new(settings);
        cluster.apply(add("d"));
        assert!(!cluster.simulation().settled(), "{settings}");
        let early = read_at(&mut cluster, D);
        assert!(
            !matches!(&early, OperationOutcome::Found(held) if held.is_empty()),
            "{settings}"
        );
        cluster.finish_change();
        assert!(
            keys().all(|key| cluster.holders(key, "old") == 4),
            "{settings}"
        );

        cluster.apply(remove(B));
        assert!(cluster.operate(write_at(A)).is_ok(), "{settings}");
        cluster.wait(SimDuration::secs(1));
        assert_eq!(cluster.owners(KEY), [A, C, D], "{settings}");
        assert_eq!(cluster.holders(KEY, "new"), 3, "{settings}");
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
        let mut cluster = Cluster::new(settings);
        assert!(cluster.refusal(remove(A)).contains("promote another"));
        cluster.apply(crash(A));
        assert!(cluster.refusal(add("d")).contains("no primary runs"));
    }
}

#[test]
fn members_that_hold_the_committed_writes_cannot_all_be_removed() {
    let mut cluster = Cluster::new("system: mongodb\ncluster: {replicas: 5}");
    cluster.apply(Command::partition(PartitionShape::Groups(vec![vec![
        A, B, C,
    ]])));
    assert!(cluster.operate(write_at(A)).is_ok());
    cluster.apply(remove(B));
    assert!(cluster.refusal(remove(C)).contains("catch up"));
}

#[test]
fn a_new_redis_replica_is_connected_at_once_but_counts_for_wait_only_with_its_copy() {
    let counted = |cluster: &mut Cluster| {
        let wait = Some(ReplicaWait {
            replicas: 3,
            timeout: SimDuration::millis(100),
        });
        match cluster.operate(ClientOperation {
            wait,
            ..write_at(A)
        }) {
            OperationOutcome::Waited { replicas, .. } => replicas,
            other => panic!("{other:?}"),
        }
    };
    let mut cluster = Cluster::new("system: redis");
    cluster.apply(add("d"));
    assert_eq!(cluster.simulation().follows(D), Some(A));
    assert_eq!(counted(&mut cluster), 2);
    assert_eq!(connected(&cluster).count(), 3);
    assert_eq!(connected(&cluster).syncing, [D]);
    cluster.finish_change();
    assert_eq!(counted(&mut cluster), 3);
    assert_eq!(connected(&cluster).online, [B, C, D]);

    cluster.apply(remove(B));
    cluster.apply(Command::partition(PartitionShape::Isolate(C)));
    cluster.wait(SimDuration::secs(50));
    assert_eq!(connected(&cluster).online, [C, D]);
    cluster.wait(SimDuration::secs(20));
    assert_eq!(connected(&cluster).online, [D]);
}

#[test]
fn only_a_replica_that_has_left_and_still_runs_can_return() {
    let mut redis = Cluster::new("system: redis");
    assert!(redis.refusal(rejoin(B)).contains("already"));
    redis.apply(remove(B));
    redis.apply(crash(B));
    assert!(redis.try_to(rejoin(B)).is_err());

    let mut postgres = Cluster::new("system: postgres");
    postgres.apply(remove(B));
    assert!(postgres.refusal(rejoin(B)).contains("add a new replica"));
}
