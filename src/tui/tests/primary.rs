//! The settings of a primary: what a write waits for, and who replaces the primary.

use laggard_sim::NodeId;

use super::stage::Stage;

#[test]
fn a_write_is_acknowledged_once_the_chosen_followers_have_it() {
    for (turns, copies) in [1, 2, 3, 5].into_iter().enumerate() {
        let mut stage = Stage::built_in("favorite-color");
        stage.keys(&format!("K►►⎋:primary⏎▼{}⎋w", "►".repeat(turns)));
        let snapshot = stage.wait_secs(14).snapshot();
        let write = snapshot.operations.operations.last().expect("a write");
        assert_eq!((write.required, snapshot.tally.writes), (copies, 1));
    }
}

#[test]
fn each_kind_of_primary_can_wait_for_a_follower() {
    for preset in [
        "redis-failover",
        "postgres-saved-profile",
        "mariadb-zero-lag",
    ] {
        for (keys, acknowledged) in [("", 1), (":write-level⏎", 0)] {
            let mut stage = Stage::built_in(preset);
            stage.keys(&format!("{keys}|1pw|"));
            assert_eq!(
                stage.snapshot().tally.writes,
                acknowledged,
                "{preset} {keys}"
            );
        }
    }
}

#[test]
fn only_automatic_failover_replaces_a_crashed_primary() {
    for size in ["", "K►⎋", "K►►⎋", "K⏎9⏎⎋"] {
        for (turns, is_replaced) in [("►", true), ("►◄", false)] {
            let mut stage = Stage::built_in("favorite-color");
            stage.keys(&format!("{size}:primary⏎⎋:failover⏎{turns}"));
            assert_eq!(
                stage.status().contains("faster links"),
                is_replaced,
                "{}",
                stage.status()
            );
            stage.keys("⎋||1c");
            let snapshot = stage.wait_secs(20).snapshot();
            let mut primaries = snapshot.run.simulation().primaries();
            assert_eq!(
                primaries.any(|node| node != NodeId(0)),
                is_replaced,
                "{size}{turns}"
            );
        }
    }
}
