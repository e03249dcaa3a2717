//! Measured and predicted staleness.

use laggard_explain::sentences::short_duration;
use laggard_sim::{
    SimDuration, SimTime,
    action::{AntiEntropySchedule, PrimaryPolicy, Protocol},
    data::ConflictResolution,
};

use super::driver::{Driver, favourite_colour};

#[test]
fn writes_on_both_sides_of_a_partition_stay_open_and_the_loser_gets_no_time() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys("3pw1w");
    driver.wait_secs(20).keys("⇥⇥⇥");
    driver.assert_shows(&[
        "Time to consistency   2 writes open",
        "growing",
        "differed since",
    ]);
    driver.keys("Pg");
    driver.wait_secs(20).assert_shows(&["1 LOST", "max 22 s"]);
    let snapshot = driver.snapshot();
    let run = snapshot.run();
    let writes = run.ledger().time_to_consistency(run.simulation());
    assert_eq!((writes.times.len(), writes.disappeared), (1, 1));
}

#[test]
fn a_countdown_follows_the_write_along_a_detour() {
    let mut driver = Driver::gossiping();
    driver.keys("1l3+++⎋1w|||3r");
    let caption = driver.text(80, 24);
    let read_at = driver.snapshot().view.position.time;
    driver.keys("g");
    let agreed = driver
        .wait_secs(30)
        .snapshot()
        .run()
        .ledger()
        .converged_since;
    let took = agreed.expect("convergence").since(read_at);
    assert!(took < SimDuration::secs(21), "gossip beats the slow link");
    assert!(
        caption.contains(&format!("there in {}.", short_duration(took))),
        "{took}: {caption}"
    );
}

#[test]
fn the_strip_and_the_caption_agree_on_how_long_the_replicas_differed() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys("||3p1w");
    driver.wait_secs(10).keys("Pg");
    driver.wait_secs(10);
    let agreed = driver
        .snapshot()
        .run()
        .ledger()
        .converged_since
        .expect("convergence");
    let since = |second| short_duration(agreed.since(SimTime::ZERO + SimDuration::secs(second)));
    let differed = since(2);
    let healed = since(12);
    assert!(
        driver
            .text(120, 36)
            .contains(&format!("the replicas differed for {differed}"))
    );
    driver.assert_shows(&[&format!(
        "They differed for {differed}, and agreed {healed} after the heal."
    )]);
}

#[test]
fn turning_a_level_turns_the_prediction() {
    let missed = |driver: &Driver| match &*driver.snapshot().forecast() {
        Ok(forecast) => forecast.stale_at(SimDuration::ZERO),
        Err(why) => panic!("{why}"),
    };
    let mut driver = Driver::after(3, "");
    assert!(missed(&driver).abs_diff(667) < 23);
    driver.open_setting("write level");
    assert!(
        driver.text(200, 55).contains("% stale right after a write"),
        "{}",
        driver.text(200, 55)
    );
    driver.keys("►►");
    assert_eq!(missed(&driver), 0, "W = 3");
    assert!(driver.text(200, 55).contains("Predicted: 0 %"));
}

#[test]
fn where_the_model_does_not_apply_nothing_is_predicted() {
    let mut scenario = favourite_colour(3);
    scenario.settings.protocol = Protocol::Primary(Box::new(PrimaryPolicy::of(3)));
    scenario.settings.conflicts = ConflictResolution::LogOrder;
    scenario.settings.anti_entropy = AntiEntropySchedule::Off;
    let mut driver = Driver::new(scenario);
    driver.keys("K▼▼");
    assert!(driver.snapshot().forecast().is_err());
    assert!(!driver.text(200, 55).contains("Predicted"));
}
