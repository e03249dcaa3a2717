//! A replica leaves a leaderless cluster, or is replaced (`docs/members.md#leaving`).

use laggard_run::check::{AbsenceCause, GapKind, explain};
use laggard_sim::{
    KeyId, OperationOutcome, SimDuration,
    action::{
        Command,
        ConsistencyLevel::{All, One, Quorum},
        MemberChange, Membership, NodeFault,
    },
};
use laggard_testkit::Cluster;

use super::{KEYS, Members as _, add, cassandra, cleanup, filled, keys, removal};

/// Writes the keys of `d` to it and one other replica, and the other keys to all replicas.
fn write_on_d_and_one_other(cluster: &mut Cluster) {
    for key in keys() {
        let mut others = cluster.owners(key);
        others.retain(|node| *node != cluster.node("d"));
        if others.len() == 2 {
            cluster.write_without(key, others[key.index() % 2]);
        } else {
            cluster.write("new").key(key).at("a").level(All).outcome();
        }
    }
}

/// Asserts that about half of the `written` keys are left on one replica, and that QUORUM misses
/// some of those. `gap` is the cause at the replica that copied them.
fn assert_half_are_left_on_one(cluster: &Cluster, written: usize, gap: GapKind) {
    let left_on_one = cluster.left_on_one();
    assert!((written / 3..=2 * written / 3).contains(&left_on_one.len()));

    let key = left_on_one[0];
    let has_gap = |node| {
        let why = explain(node, key, cluster.simulation(), cluster.ledger());
        let cause = why.traces.first().and_then(|trace| trace.absence);
        matches!(cause, Some(AbsenceCause::Gap(kind, _)) if kind == gap)
    };
    assert!(cluster.owners(key).into_iter().any(has_gap));

    let mut reader = cluster.fork();
    let missed: Vec<KeyId> = keys()
        .filter(|key| reader.read().key(*key).at("a").level(Quorum).value() == "old")
        .collect();
    assert!(!missed.is_empty() && missed.iter().all(|key| left_on_one.contains(key)));
    assert!(keys().all(|key| reader.read().key(key).at("a").level(All).value() == "new"));
}

#[test]
fn a_decommission_keeps_the_number_of_copies_and_takes_about_a_minute() {
    let mut cluster = cassandra(4, 3);
    cluster.write_on_two_of_three();
    cluster.remove("d");
    let took = cluster.finish_change();
    assert!(
        (SimDuration::secs(60)..SimDuration::secs(66)).contains(&took),
        "{took}"
    );
    assert!(keys().all(|key| cluster.holders(key, "new") == 2));
    assert_eq!(
        cluster.simulation().membership(cluster.node("d")),
        Membership::Left
    );
    assert_eq!(cluster.simulation().convergence_blocker(), None);
    assert!(
        cluster
            .refusal(Command::Fault(NodeFault::Restart, cluster.node("d")))
            .contains("d has left")
    );
}

#[test]
fn a_decommission_below_n_must_be_forced() {
    let mut cluster = cassandra(3, 3);
    assert!(
        cluster
            .refusal(removal(cluster.node("c")))
            .contains("fewer than N = 3")
    );
    cluster.apply(Command::Members(MemberChange::Remove {
        node: cluster.node("c"),
        force: true,
    }));
    cluster.finish_change();
    let write = cluster.write("new").key("k0").at("a").level(Quorum);
    assert!(write.outcome().is_ok());
    let write = cluster.write("new").key("k0").at("a").level(All);
    assert!(write.outcome().is_refusal());
}

#[test]
fn without_cassandra_n_shrinks_and_the_leaving_replica_hands_its_writes_over() {
    let mut cluster = filled("");
    cluster.isolate("c");
    let write = cluster.write("new").key("k0").at("c").level(One);
    assert!(write.outcome().is_ok());
    cluster.heal();
    for node in ["c", "b"] {
        cluster.remove(node);
        cluster.finish_change();
    }
    assert_eq!(cluster.simulation().settings().copies, 1);
    assert_eq!(cluster.read().key("k0").at("a").level(All).value(), "new");
    assert!(
        cluster
            .refusal(removal(cluster.node("a")))
            .contains("no other replica")
    );
}

#[test]
fn a_former_owner_brings_deleted_keys_back_unless_it_was_cleaned_up() {
    for (gc_grace, cleans_up, come_back) in [
        ("5s", false, true),
        ("5s", true, false),
        ("1h", false, false),
    ] {
        let mut cluster = filled(&format!(
            "system: cassandra
cluster: {{replication: {{leaderless: {{tombstones: {{gc_grace: {gc_grace}, compact_every: 1s}}}}}}}}"
        ));
        cluster.apply(add("d"));
        cluster.finish_change();
        let moved = cluster.keys_of("d");
        if cleans_up {
            cluster.apply(cleanup());
        }
        for key in keys() {
            cluster.delete().key(key).at("a").level(All).outcome();
        }
        cluster.remove("d");
        cluster.finish_change();

        for key in keys() {
            let is_back = come_back && moved.contains(&key);
            assert_eq!(
                cluster.read().key(key).at("a").level(All).value() == "old",
                is_back
            );
            assert_eq!(cluster.holders(key, "old"), if is_back { 3 } else { 0 });
        }
    }
}

#[test]
fn removing_a_dead_node_copies_from_one_survivor_which_may_lack_the_write() {
    let mut cluster = cassandra(4, 3);
    write_on_d_and_one_other(&mut cluster);
    let written = cluster.keys_of("d").len();
    cluster.crash("d");
    cluster.remove("d");
    assert!(
        cluster
            .try_to(Command::Fault(NodeFault::Restart, cluster.node("d")))
            .is_err()
    );
    cluster.finish_change();
    assert_half_are_left_on_one(&cluster, written, GapKind::TookOver);
}

#[test]
fn a_cassandra_node_that_has_lost_its_disk_does_not_restart() {
    let mut cluster = cassandra(3, 3);
    let restart = Command::Fault(NodeFault::Restart, cluster.node("a"));
    cluster.destroy("a");
    assert!(cluster.refusal(restart.clone()).contains("replace_address"));
    let replace = Command::Members(MemberChange::Replace(cluster.node("a")));
    assert_eq!(
        cluster.simulation().recovery(cluster.node("a")),
        Some(replace)
    );

    let mut cluster = filled("system: riak");
    cluster.destroy("a");
    cluster.apply(restart);
}

#[test]
fn a_replacement_copies_from_one_survivor_before_it_serves() {
    let mut cluster = cassandra(4, 3);
    write_on_d_and_one_other(&mut cluster);
    let written = cluster.keys_of("d").len();
    cluster.destroy("d");
    cluster.apply(Command::Members(MemberChange::Replace(cluster.node("d"))));
    assert_eq!(
        cluster.write("new").key("k0").at("d").level(One).outcome(),
        OperationOutcome::StillJoining
    );
    cluster.finish_change();
    cluster.wait(SimDuration::secs(5));
    assert_half_are_left_on_one(&cluster, written, GapKind::Replaced);

    cluster.apply(Command::Repair(None));
    cluster.wait(SimDuration::secs(1));
    assert_eq!(
        keys()
            .filter(|key| cluster.holders(*key, "new") == 3)
            .count(),
        KEYS
    );
}

#[test]
fn a_replacement_that_crashes_must_begin_again() {
    let mut cluster = cassandra(3, 3);
    let replace = Command::Members(MemberChange::Replace(cluster.node("c")));
    cluster.crash("c");
    cluster.apply(replace.clone());
    cluster.wait(SimDuration::secs(32));
    cluster.crash("c");
    assert!(
        cluster
            .try_to(Command::Fault(NodeFault::Restart, cluster.node("c")))
            .is_err()
    );
    cluster.apply(replace);
    cluster.finish_change();
    assert!(cluster.simulation().converged());
}
