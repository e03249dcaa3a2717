//! A flood of messages pauses the screen. The run can then be rewound, changed and saved.

use std::sync::Arc;

use laggard_session::{SessionRequest, saved::encode_session};
use laggard_sim::{RunPosition, SimDuration};
use laggard_testkit::scenario;

use super::driver::Driver;

/// Returns a screen on which a write has been resent until the run has stopped.
fn flooded() -> Driver {
    let mut driver = Driver::new(scenario(
        "cluster: {replicas: 6, replication: {leaderless: {n: 6, retransmit: 1ms}}}
network: {latency: 1h}
data: {x: 1}",
    ));
    driver.keys("w");
    driver.wait(12_000);
    driver
}

fn position(driver: &Driver) -> RunPosition {
    driver.snapshot().run().position()
}

#[test]
fn a_flood_pauses_the_run_which_can_be_rewound_saved_and_changed() {
    let mut driver = flooded();
    assert!(!driver.snapshot().clock.is_running());
    insta::assert_snapshot!(driver.text(80, 24));

    let stopped_at = position(&driver);
    for keys in [" ", ".", "g", "w", "r"] {
        driver.keys(keys);
        driver.wait(1_000);
        assert_eq!(position(&driver), stopped_at, "{keys:?}");
        driver.assert_shows(&["A flood has stopped the run."]);
    }

    driver.keys(">");
    driver.assert_shows(&["Speed", "switch retransmission off"]);
    driver.keys("<,");
    assert!(position(&driver) < stopped_at);
    assert_eq!(driver.snapshot().flood(), None);
    driver.run("to-latest");
    assert_eq!(position(&driver), stopped_at);

    let shown = driver.snapshot();
    let saved = encode_session(shown.run());
    let again = laggard_run::run(&Arc::new(scenario(&saved.expect("a preset"))), shown.seed);
    assert_eq!(again.timeline.simulation().flood(), shown.flood());

    driver.keys(":retransmission off⏎w");
    driver.wait(12_000);
    assert_eq!(driver.snapshot().flood(), None);
    assert!(driver.snapshot().clock.is_running());
}

#[test]
#[ignore = "slow"]
fn undo_reaches_fewer_runs_if_they_are_flooded() {
    let mut driver = flooded();
    for _ in 0..6 {
        driver.keys("Rw");
        driver.request(SessionRequest::Wait(SimDuration::secs(12)));
        while driver.snapshot().flood().is_none() {
            driver.wait(100);
        }
    }
    driver.keys("R");
    assert!(
        driver.status().contains("it keeps only 5"),
        "{}",
        driver.status()
    );
}
