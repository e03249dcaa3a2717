//! Changes of Cassandra's replication factor (`docs/members.md#changing-n`).

use laggard_sim::{
    KeyId, SimDuration,
    action::{
        Command,
        ConsistencyLevel::{All, One, Quorum},
    },
};

use super::{KEYS, Members as _, cassandra, cleanup, filled, keys, set_copies};

#[test]
fn only_cassandra_accepts_n_above_the_number_of_nodes() {
    assert!(cassandra(3, 3).try_to(set_copies(5)).is_ok());
    assert!(filled("").try_to(set_copies(5)).is_err());
}

#[test]
fn from_one_to_three_copies_two_thirds_of_reads_at_one_find_nothing() {
    let mut cluster = cassandra(3, 1);
    cluster.apply(set_copies(3));
    let reads = keys().flat_map(|key| ["a", "b", "c"].map(|node| (node, key)));
    let misses = reads.filter(|(node, key)| {
        cluster
            .read()
            .key(*key)
            .at(*node)
            .level(One)
            .value()
            .is_empty()
    });
    assert_eq!(misses.count(), 2 * KEYS);

    for key in keys() {
        assert_eq!(cluster.holders(key, "old"), 1, "ONE repairs nothing");
        assert_eq!(cluster.read().key(key).at("a").level(All).value(), "old");
        assert_eq!(cluster.holders(key, "old"), 3);
    }
}

#[test]
fn after_raising_n_quorum_asks_the_old_owner_and_repairs_one_replica() {
    for copies in [2, 3] {
        for coordinator in ["a", "b", "c"] {
            let mut cluster = cassandra(3, 1);
            cluster.apply(set_copies(copies));
            for key in keys() {
                assert_eq!(
                    cluster
                        .read()
                        .key(key)
                        .at(coordinator)
                        .level(Quorum)
                        .value(),
                    "old"
                );
                assert_eq!(cluster.holders(key, "old"), 2);
            }
        }
    }
}

#[test]
fn after_raising_n_quorum_misses_all_keys_of_an_old_owner_that_is_down() {
    let mut cluster = cassandra(3, 1);
    let keys_of_c = cluster.keys_of("c");
    cluster.apply(set_copies(3));
    cluster.crash("c");
    cluster.wait(SimDuration::secs(30));
    let missed: Vec<KeyId> = keys()
        .filter(|key| {
            cluster
                .read()
                .key(*key)
                .at("a")
                .level(Quorum)
                .value()
                .is_empty()
        })
        .collect();
    assert_eq!(missed, keys_of_c);
}

#[test]
fn one_repair_at_one_node_fills_all_replicas_of_its_keys() {
    let mut cluster = cassandra(4, 1);
    cluster.apply(set_copies(3));
    cluster.apply(Command::Repair(Some(cluster.node("a"))));
    cluster.wait(SimDuration::secs(1));
    for key in keys() {
        let expected = if cluster.owners(key).contains(&cluster.node("a")) {
            3
        } else {
            1
        };
        assert_eq!(cluster.holders(key, "old"), expected);
    }
}

#[test]
fn lowering_n_deletes_nothing_until_a_cleanup() {
    for (cleans_up, former_replicas_give) in [(false, "old"), (true, "")] {
        let mut cluster = cassandra(3, 3);
        cluster.apply(set_copies(1));
        for key in keys() {
            let change = if key.0 % 2 == 0 {
                cluster.write("new")
            } else {
                cluster.delete()
            };
            change.key(key).at("a").outcome();
        }
        if cleans_up {
            cluster.apply(cleanup());
        }
        cluster.apply(set_copies(3));

        for key in keys() {
            let expected = cluster.held(cluster.owners(key)[0], key);
            let answers =
                ["a", "b", "c"].map(|node| cluster.read().key(key).at(node).level(One).value());
            let outdated = answers
                .iter()
                .filter(|answer| *answer == former_replicas_give);
            assert_eq!(outdated.count(), 2);
            assert_eq!(cluster.read().key(key).at("a").level(All).value(), expected);
        }
    }
}

#[test]
fn lowering_n_hides_a_write_that_the_remaining_replica_missed() {
    let mut cluster = cassandra(3, 3);
    for key in keys() {
        cluster.write_without(key, "c");
    }
    cluster.apply(set_copies(1));
    cluster.apply(Command::Repair(None));
    cluster.wait(SimDuration::secs(1));
    let hidden: Vec<KeyId> = keys()
        .filter(|key| cluster.read().key(*key).at("a").level(All).value() == "old")
        .collect();
    assert_eq!(hidden, cluster.keys_of("c"));
    assert_eq!(cluster.lost_writes(), 0);

    let mut cleaned = cluster.fork();
    cleaned.apply(cleanup());
    let lost = cleaned.lost_writes();
    assert_eq!(lost, hidden.len() as u64);

    cluster.apply(set_copies(3));
    assert!(keys().all(|key| cluster.read().key(key).at("a").level(All).value() == "new"));
}
