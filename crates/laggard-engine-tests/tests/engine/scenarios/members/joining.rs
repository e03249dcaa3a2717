//! A replica joins a leaderless cluster (`docs/members.md#joining`).

use laggard_run::check::{AbsenceCause, GapKind, explain};
use laggard_sim::{
    EventKind, KeyId, NodeId, OperationOutcome, SimDuration,
    action::{
        ConsistencyLevel::{All, EachQuorum, LocalQuorum, One, Quorum},
        Membership, NewReplica,
    },
    protocol::MessageKind,
};
use laggard_testkit::Cluster;

use super::{Members as _, add, add_replica, cassandra, filled, keys, set_copies};

/// Returns the keys that `replica` will own once it has joined.
fn future_keys(cluster: &Cluster, replica: &str) -> Vec<KeyId> {
    let node = cluster.node(replica);
    let view = cluster.simulation().view();
    keys()
        .filter(|key| view.replicas[node.index()].will_own[key.index()])
        .collect()
}

/// Returns the number of answers that the last operation waited for.
fn last_required(cluster: &Cluster) -> u16 {
    let mut facts = cluster.run.fact_log().facts().rev();
    let required = facts.find_map(|fact| match fact.kind {
        EventKind::Asked { required, .. } => Some(required),
        _ => None,
    });
    required.expect("an operation")
}

#[test]
fn a_join_moves_keys_only_to_the_new_replica_and_leaving_moves_them_back() {
    for (replicas, copies) in [(1, 1), (3, 1), (3, 2), (5, 3), (7, 2)] {
        let mut cluster = cassandra(replicas, copies);
        let before: Vec<Vec<NodeId>> = keys().map(|key| cluster.owners(key)).collect();
        let added = NodeId::at(replicas);
        cluster.apply(add("new"));
        cluster.finish_change();

        assert!(!cluster.keys_of(added).is_empty());
        for key in keys() {
            let mut owners = cluster.owners(key);
            assert_eq!(owners.len(), usize::from(copies));
            owners.retain(|node| *node != added);
            assert!(before[key.index()].starts_with(&owners), "{key}");
            assert_eq!(cluster.holders(key, "old"), usize::from(copies));
        }

        cluster.remove(added);
        cluster.finish_change();
        assert!(keys().all(|key| cluster.owners(key) == before[key.index()]));
    }
}

#[test]
fn the_ring_shows_the_first_owner_of_each_key_before_and_after_a_join() {
    let mut cluster = cassandra(4, 2);
    for name in ["e", "f", "g"] {
        let [ring] = &cluster.simulation().rings()[..] else {
            panic!("one ring");
        };
        for key in keys() {
            let next = ring
                .tokens
                .iter()
                .find(|(token, _)| *token >= ring.keys[key.index()]);
            assert_eq!(next.unwrap_or(&ring.tokens[0]).1, cluster.owners(key)[0]);
        }
        cluster.apply(add(name));
        cluster.finish_change();
    }
}

#[test]
fn a_joining_node_gets_the_writes_of_its_future_keys_and_no_reads() {
    let mut cluster = cassandra(3, 3);
    cluster.apply(add("d"));
    let future = future_keys(&cluster, "d");
    for key in keys() {
        let write = cluster.write("new").key(key).at("a").level(One);
        assert!(write.outcome().is_ok());
        assert_eq!(cluster.held("d", key) == "new", future.contains(&key));
        assert_eq!(cluster.read().key(key).at("b").level(All).value(), "new");
    }
    let is_read_at_d = |kind: &EventKind| {
        matches!(
            kind,
            EventKind::Sent {
                to, kind: MessageKind::Read, .. } if *to == cluster.node("d")
        )
    };
    assert!(
        !cluster
            .run
            .fact_log()
            .facts()
            .any(|fact| is_read_at_d(&fact.kind))
    );
    assert_eq!(
        cluster
            .write("new")
            .key(future[0])
            .at("d")
            .level(One)
            .outcome(),
        OperationOutcome::StillJoining
    );
}

#[test]
fn a_write_of_a_key_that_moves_needs_one_more_acknowledgement() {
    let mut cluster = cassandra(3, 3);
    cluster.apply(add("d"));
    let future = future_keys(&cluster, "d");
    let staying = keys()
        .find(|key| !future.contains(key))
        .expect("a key that stays");
    for (level, usual) in [(One, 1), (Quorum, 2), (All, 3)] {
        let write = cluster.write("new").key(future[0]).at("a").level(level);
        assert!(write.outcome().is_ok());
        assert_eq!(last_required(&cluster), usual + 1);
        let write = cluster.write("new").key(staying).at("a").level(level);
        assert!(write.outcome().is_ok());
        assert_eq!(last_required(&cluster), usual);
    }

    // Any three of the four will do.
    cluster.freeze("c");
    let write = cluster.write("new").key(future[0]).at("a").level(Quorum);
    assert!(write.outcome().is_ok());
    cluster.thaw("c");
    cluster.freeze("d");
    let write = cluster.write("new").key(future[0]).at("a").level(Quorum);
    assert!(write.outcome().is_ok());

    let timed_out = |received, required| OperationOutcome::TimedOut {
        received,
        required,
        lost: None,
    };
    assert_eq!(
        cluster
            .write("new")
            .key(future[0])
            .at("a")
            .level(All)
            .outcome(),
        timed_out(3, 4)
    );
    cluster.freeze("c");
    assert_eq!(
        cluster
            .write("new")
            .key(future[0])
            .at("a")
            .level(Quorum)
            .outcome(),
        timed_out(2, 3)
    );
    let write = cluster.write("new").key(staying).at("a").level(Quorum);
    assert!(write.outcome().is_ok());
}

#[test]
fn only_the_zone_of_the_joining_node_needs_one_more_acknowledgement() {
    let mut cluster = filled(
        "system: cassandra
cluster:
  replicas: [{name: a, zone: eu}, {name: b, zone: eu}, {name: c, zone: us}]
  replication: {leaderless: {n: {eu: 2, us: 1}}}",
    );
    assert!(cluster.refusal(add("d")).contains("`zone`"));
    cluster.apply(add_replica(NewReplica {
        zone: Some("eu".into()),
        ..NewReplica::named("d")
    }));
    let key = future_keys(&cluster, "d")[0];
    let write = cluster.write("new").key(key).at("c").level(EachQuorum);
    assert!(write.outcome().is_ok());

    cluster.freeze("d");
    let write = cluster.write("new").key(key).at("c").level(LocalQuorum);
    assert!(write.outcome().is_ok());
    let write = cluster.write("new").key(key).at("a").level(LocalQuorum);
    assert!(write.outcome().is_uncertain());
    let timed_out = OperationOutcome::TimedOut {
        received: 3,
        required: 4,
        lost: None,
    };
    assert_eq!(
        cluster
            .write("new")
            .key(key)
            .at("c")
            .level(EachQuorum)
            .outcome(),
        timed_out
    );
}

#[test]
fn a_joining_node_waits_and_then_copies_from_the_replica_that_gives_a_key_up() {
    let mut cluster = cassandra(3, 3);
    cluster.write_on_two_of_three();
    cluster.apply(add("d"));
    assert!(
        cluster
            .refusal(set_copies(2))
            .contains("d is still joining")
    );
    assert!(cluster.refusal(add("e")).contains("d is still joining"));
    cluster.wait(SimDuration::millis(29_900));
    assert!(keys().all(|key| cluster.held("d", key).is_empty()));
    assert!(!cluster.simulation().settled());

    cluster.finish_change();
    assert_eq!(
        cluster.simulation().membership(cluster.node("d")),
        Membership::Member
    );
    assert!(keys().all(|key| cluster.holders(key, "new") == 2));
}

#[test]
fn a_copy_waits_for_its_source_and_goes_on_after_the_heal() {
    let mut cluster = cassandra(3, 3);
    cluster.apply(add("d"));
    cluster.cut("c", "d");
    cluster.wait(SimDuration::secs(100));
    assert!(cluster.simulation().settled());
    for stream in cluster.simulation().transfer().expect("a join").streams {
        assert_eq!(
            stream.copied,
            if stream.from == cluster.node("c") {
                0
            } else {
                stream.total
            }
        );
    }

    cluster.heal();
    cluster.finish_change();
    assert!(keys().all(|key| cluster.holders(key, "old") == 3));
}

#[test]
fn without_bootstrap_a_node_owns_its_keys_at_once_and_is_empty() {
    let empty = NewReplica {
        bootstrap: false,
        ..NewReplica::named("d")
    };
    let mut cluster = cassandra(3, 3);
    cluster.apply(add_replica(empty.clone()));
    let missed: Vec<KeyId> = keys()
        .filter(|key| {
            cluster
                .read()
                .key(*key)
                .at("d")
                .level(One)
                .value()
                .is_empty()
        })
        .collect();
    assert_eq!(missed, cluster.keys_of("d"));
    assert_eq!(cluster.ledger().tally.stale_reads, missed.len() as u64);
    let why = explain(
        cluster.node("d"),
        missed[0],
        cluster.simulation(),
        cluster.ledger(),
    );
    assert!(matches!(
        why.traces[0].absence,
        Some(AbsenceCause::Gap(GapKind::JoinedEmpty, _))
    ));

    let missed_through_a = keys()
        .filter(|key| {
            cluster
                .read()
                .key(*key)
                .at("a")
                .level(One)
                .value()
                .is_empty()
        })
        .count();
    assert!(missed_through_a < missed.len() / 3);
    assert!(keys().all(|key| cluster.read().key(key).at("d").level(Quorum).value() == "old"));

    let mut cluster = cassandra(3, 3);
    cluster.write_on_two_of_three();
    cluster.apply(add_replica(empty));
    let left_on_one = cluster.left_on_one();
    assert!((20..=45).contains(&left_on_one.len()), "{left_on_one:?}");
    let missed: Vec<KeyId> = keys()
        .filter(|key| cluster.read().key(*key).at("d").level(Quorum).value() != "new")
        .collect();
    assert!(!missed.is_empty() && missed.iter().all(|key| left_on_one.contains(key)));
}
