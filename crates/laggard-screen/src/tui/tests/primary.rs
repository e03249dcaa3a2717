//! The settings of a primary: what a write waits for, and who replaces the primary.

use laggard_sim::NodeId;
use laggard_testkit::{sample, scenario};
use strum::VariantArray as _;

use super::driver::Driver;
use crate::tui::keys::View;

#[test]
fn a_write_is_acknowledged_once_the_chosen_followers_have_it() {
    for (turns, copies) in [1, 2, 3, 5].into_iter().enumerate() {
        let mut driver = Driver::built_in("favorite-color");
        driver.keys(&format!("K►►⎋:primary⏎K▼▼{}⎋w", "►".repeat(turns)));
        let snapshot = driver.wait_secs(14).snapshot();
        let write = snapshot.operations.operations.last().expect("a write");
        assert_eq!(
            (write.required, snapshot.findings.tally.writes),
            (copies, 1)
        );
    }
}

#[test]
fn each_kind_of_primary_can_wait_for_a_follower() {
    for preset in [
        "redis-failover",
        "postgres-saved-profile",
        "mariadb-zero-lag",
    ] {
        for (keys, acknowledged) in [("", 1), (":write level⏎►⎋", 0)] {
            let mut driver = Driver::built_in(preset);
            driver.keys(&format!("{keys}|1pw|"));
            assert_eq!(
                driver.snapshot().findings.tally.writes,
                acknowledged,
                "{preset} {keys}"
            );
        }
    }
}

#[test]
fn only_automatic_failover_replaces_a_crashed_primary() {
    for size in sample(["", "K►⎋", "K►►⎋", "K⏎9⏎⎋"], 1) {
        for (turns, is_replaced) in [("►", true), ("►◄", false)] {
            let mut driver = Driver::built_in("favorite-color");
            driver.keys(&format!("{size}:primary⏎K▼▼▼{turns}"));
            assert_eq!(
                driver.status().contains("faster links"),
                is_replaced,
                "{}",
                driver.status()
            );
            driver.keys("⎋||1c");
            let snapshot = driver.wait_secs(20).snapshot();
            let mut primaries = snapshot.run().simulation().primaries();
            assert_eq!(
                primaries.any(|node| node != NodeId(0)),
                is_replaced,
                "{size}{turns}"
            );
        }
    }
}

#[test]
fn no_view_says_that_a_mongodb_secondary_forwards_a_request() {
    let mut driver = Driver::new(scenario(
        "{title: T, system: mongodb, cluster: {replicas: [ams, lon, par]}, network: {latency: 40ms}, \
         clients: [{name: ann, at: lon}], data: {color: blue}}",
    ));
    driver.keys("2w");
    driver.wait_secs(10);
    driver.assert_shows(&["at ams, which the driver chose."]);
    driver.keys("2r");
    driver.wait_secs(10);
    driver.assert_shows(&["read green at ams."]);
    driver.ui.view = View::Timeline;
    driver.assert_shows(&["driver"]);
    for view in View::VARIANTS {
        driver.ui.view = *view;
        let screen = driver.text(160, 50);
        for claim in ["forward", "passed it on", "lon acknowledged"] {
            assert!(!screen.contains(claim), "{screen}");
        }
    }
}

#[test]
fn a_new_primary_is_never_behind_the_old_one() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys(":primary⏎3p2p1wcP2:promote⏎|1C");
    for _ in 0..10 {
        driver.keys("|·");
        let buffer = driver.buffer(80, 24);
        let card = super::truth::text_of(&buffer, driver.ui.frame.cards[1]);
        assert!(!card.contains("behind"), "{}", driver.text(80, 24));
    }
}
