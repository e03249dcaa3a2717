//! Tests of undo, and of running until a condition holds.

use std::sync::Arc;

use laggard_run::script::AwaitedEvent;
use laggard_session::SessionRequest;
use laggard_sim::{
    KeyId, NodeId, Probability, SimDuration, SimTime, action::Condition, scenario::WorkloadSpec,
};

use super::driver::{Driver, favourite_colour};
use crate::tui::keys::{Action, KeymapLayer};

#[test]
fn the_clock_runs_until_the_next_event_of_a_kind_and_stops_there() {
    let now = |driver: &Driver| driver.snapshot().view.position.time;
    // The write reaches the second replica after 2 s.
    let mut driver = Driver::after(3, "w");
    driver.request(SessionRequest::RunTo(AwaitedEvent::Fresh(
        NodeId(1),
        KeyId(0),
    )));
    driver.keys("|||");
    assert_eq!(
        now(&driver),
        SimTime(SimDuration::secs(2).0),
        "{}",
        driver.status()
    );
    assert!(
        !driver.snapshot().clock.is_running()
            && driver.snapshot().focus.convergence.staleness[1].is_none()
    );
    assert!(
        driver.status().starts_with("the wait is over: "),
        "{}",
        driver.status()
    );
    // The partition drops the messages that reach it.
    let mut driver = Driver::after(3, "w");
    driver.request(SessionRequest::RunTo(AwaitedEvent::MessageDropped));
    driver.keys("p||||||||");
    let snapshot = driver.snapshot();
    assert_eq!(
        snapshot.findings.tally.partition
            + snapshot.findings.tally.lost
            + snapshot.findings.tally.down,
        1,
        "{}",
        driver.status()
    );
    assert!(!snapshot.clock.is_running());
    let mut driver = Driver::after(3, "w");
    driver.request(SessionRequest::RunThrough(Condition::Settled));
    driver.keys("||||||");
    assert!(
        driver.status().starts_with("the wait is over: settled"),
        "{}",
        driver.status()
    );
    // No replica is stale, and no operation that could fail is pending.
    driver.keys(" wu");
    driver.request(SessionRequest::RunTo(AwaitedEvent::Failed));
    assert!(
        driver.status().starts_with("the wait would never end: "),
        "{}",
        driver.status()
    );
}

#[test]
fn what_goes_wrong_without_a_key_is_known_as_it_happens() {
    let mut scenario = favourite_colour(3);
    scenario.workload = Some(WorkloadSpec {
        max_operations: None,
        mean_interval: SimDuration::millis(400),
        reads: Probability::percent(70),
        keys: vec![KeyId(0)],
        skew: 0.0,
        stop_at: None,
    });
    let mut driver = Driver::new(scenario);
    let mut counts = Vec::new();
    for _ in 0..20 {
        driver.keys("|");
        if !driver.snapshot().clock.is_running() {
            // The first stale read stops the clock.
            driver.keys(" ");
        }
        let snapshot = driver.snapshot();
        assert_eq!(
            snapshot.run().known_anomalies().iter().count() as u64,
            snapshot.anomaly_counts().total
        );
        counts.push(snapshot.run().known_anomalies().iter().count());
    }
    counts.dedup();
    assert!(counts.len() > 2, "{counts:?}");
}

#[test]
fn stepping_back_ends_a_run_to_a_condition() {
    let mut driver = Driver::after(3, "wg");
    driver.wait(500);
    assert!(driver.snapshot().clock.run_until.is_some());
    driver.keys(",");
    assert!(driver.snapshot().clock.run_until.is_none() && !driver.snapshot().clock.is_running());
    driver.keys(" |||||");
    assert!(
        driver.snapshot().focus.convergence.converged() && driver.snapshot().clock.is_running(),
        "{}",
        driver.status()
    );
}

#[test]
fn what_was_undone_is_no_longer_among_the_events() {
    let mut driver = Driver::after(3, "w|2p|");
    let count_events = |driver: &Driver, words: &str| {
        driver
            .snapshot()
            .recent
            .events
            .iter()
            .filter(|event| event.text.contains(words))
            .count()
    };
    let partitions = count_events(&driver, "lon");
    driver.keys("u");
    assert!(
        count_events(&driver, "lon") < partitions && count_events(&driver, "v2") > 0,
        "{:?}",
        driver.snapshot().recent.events
    );
    driver.keys("u");
    assert_eq!(
        (count_events(&driver, "lon"), count_events(&driver, "v2")),
        (0, 0),
        "{:?}",
        driver.snapshot().recent.events
    );
}

#[test]
fn after_another_command_what_was_undone_before_is_not_done_again() {
    let mut driver = Driver::after(3, "wu2p");
    driver.act(KeymapLayer::Main, Action::Redo);
    assert!(driver.status().contains("nothing"), "{}", driver.status());
    let snapshot = driver.snapshot();
    assert_eq!(
        (
            snapshot.findings.tally.writes,
            snapshot.view.partitions.len()
        ),
        (0, 1)
    );
}

#[test]
fn loading_a_smaller_cluster_selects_a_replica_that_exists() {
    let mut driver = Driver::after(6, "6");
    let seed = driver.snapshot().scenario.seed;
    driver.request(SessionRequest::Load(Arc::new(favourite_colour(3)), seed));
    assert_eq!(driver.ui.selection.replica.index(), 2);
    driver.assert_shows(&["► 3 nyc"]);
}
