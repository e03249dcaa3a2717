//! Tests the first minutes of a user who is slow, or who presses keys in a different order than the
//! advice suggests.

use laggard_explain::EventCategory;
use laggard_sim::{
    Seed, SimDuration,
    net::{LatencyDistribution, LinkProfile, Network},
    scenario::Scenario,
};
use laggard_testkit::{built_in, sample, scenario};
use laggard_view::{PauseKind, StatusMessage};

use super::driver::Driver;
use crate::{presets::lesson_names, tui::frame::coach};

const SEEDS: std::ops::Range<u64> = 0..20;

fn preset(name: &str, seed: u64) -> Scenario {
    Scenario {
        seed: Seed(seed),
        ..built_in(name)
    }
}

#[test]
fn a_script_begins_the_same_whatever_the_user_did_before() {
    let lessons = lesson_names().map(|name| preset(&name, 1));
    for scenario in sample(
        SEEDS
            .map(|seed| preset("favorite-color", seed))
            .chain(lessons),
        1,
    ) {
        let begin = |keys: &str| {
            let mut driver = Driver::new(scenario.clone());
            driver.keys(keys);
            driver.keys("n");
            driver.wait_for_script();
            driver.snapshot()
        };
        let untouched = begin("");
        for (keys, branches) in [("w", 1), ("w|2r", 1), ("2pw||c", 1), ("w|,", 1), ("|||", 0)] {
            let snapshot = begin(keys);
            let name = &scenario.title;
            assert_eq!(
                snapshot.script.said, untouched.script.said,
                "{name} after {keys}"
            );
            assert_eq!(
                snapshot.view.position, untouched.view.position,
                "{name} after {keys}"
            );
            assert_eq!(
                snapshot.recent.events, untouched.recent.events,
                "{name} after {keys}"
            );
            assert!(!snapshot.script.changed_by_user, "{name} after {keys}");
            assert_eq!(
                snapshot.run().branches().len(),
                branches,
                "{name} after {keys}: the user's run is kept"
            );
        }
    }
}

#[test]
fn a_script_begins_anew_after_a_write_at_its_beginning_but_keeps_changed_settings() {
    let mut driver = Driver::new(preset("favorite-color", 1));
    driver.keys("nNNwn");
    assert!(driver.snapshot().focus.convergence.converged());
    assert_eq!(
        driver.snapshot().session.notification.message,
        Some(StatusMessage::ScriptRestarted)
    );
    let mut driver = Driver::new(preset("favorite-color", 1));
    driver.keys("=n");
    assert!(
        driver.snapshot().view.latency_percent > 100
            && driver.snapshot().run().branches().is_empty()
    );
}

/// Opens a script in which Ann writes and Bob reads elsewhere at `level`. The steps in `then`
/// follow.
fn stale_script(level: &str, then: &str, seed: u64) -> Driver {
    let text = format!(
        "title: Stale
seed: {seed}
cluster: {{replicas: [a, b, c], replication: {{leaderless: {{write: one, read: one, timeout: 9s}}}}}}
network: {{latency: 5s, links: [{{between: [b, c], latency: 100ms}}]}}
clients: [{{name: ann, at: a}}, {{name: bob, at: b}}]
data: {{x: old}}
script:
  - write: {{by: ann, key: x, value: new}}
  - read: {{by: bob, key: x, level: {level}}}
{then}"
    );
    Driver::new(scenario(&text))
}

#[test]
fn a_stale_read_of_a_script_stops_the_clock_once_unless_a_sentence_does() {
    let silent = "  - write: {by: ann, key: x, value: newer}\n  - until: converged\n";
    for (seed, level) in SEEDS.flat_map(|seed| [(seed, "one"), (seed, "quorum")]) {
        let mut driver = stale_script(level, silent, seed);
        driver.keys("n||");
        let stopped = driver.snapshot();

        assert_eq!(
            (stopped.clock.is_running(), stopped.script.next),
            (false, 2),
            "{level}"
        );
        assert_eq!(
            stopped.recent.events[0].category,
            EventCategory::StaleRead,
            "{level}"
        );
        driver.keys("n");
        driver.wait_for_script();
        assert!(
            driver.snapshot().script.next > 2,
            "{level}: one press goes on"
        );

        let mut driver = stale_script(level, "  - say: Bob read the old value.\n", seed);
        driver.keys("n||");
        assert!(
            driver.snapshot().script.said.is_some(),
            "{level}: the sentence needs no second press"
        );
    }
}

fn is_held(driver: &Driver) -> bool {
    matches!(
        driver.snapshot().clock.pause(),
        Some(PauseKind::Countdown { .. })
    )
}

#[test]
fn the_clock_waits_at_the_key_that_was_written() {
    let mut scenario = preset("favorite-color", 1);
    scenario.keys.push("size".into());
    let mut driver = Driver::for_newcomer(scenario);
    driver.keys("|Wbig key=size⏎||||||||");
    assert!(is_held(&driver));
    driver.keys("2r");
    assert_eq!(driver.snapshot().findings.tally.stale_reads, 1);
}

#[test]
fn the_clock_waits_once_until_a_slow_user_has_read() {
    for seed in sample(SEEDS, 1) {
        let mut fast = preset("favorite-color", seed);
        fast.network = Scenario::with_replicas(3).network;
        for scenario in [preset("favorite-color", seed), fast] {
            let mut driver = Driver::for_newcomer(scenario.clone());
            driver.keys("|w||||||||");
            assert!(is_held(&driver));
            assert_eq!(follow_advice(&mut driver), "r");
            assert_eq!(driver.snapshot().findings.tally.stale_reads, 1);
            driver.keys("g||||");
            assert!(
                driver.snapshot().clock.is_running()
                    && driver.snapshot().focus.convergence.converged()
            );

            for keys in ["w||| ||||w||||", "wg||||", "w2r ||||", "ww||||"] {
                let mut driver = Driver::for_newcomer(scenario.clone());
                driver.keys(keys);
                assert!(
                    driver.snapshot().focus.convergence.converged(),
                    "{keys}: nothing else holds the clock"
                );
            }
        }
    }
}

/// Presses the keys that the advice names. Returns the last key.
fn follow_advice(driver: &mut Driver) -> String {
    let advice = coach::advice(&driver.ui, &driver.snapshot()).unwrap_or_default();
    let (keys, _) = advice
        .trim_start_matches("Press ")
        .split_once(" to ")
        .expect("keys");
    let keys = keys.replace(", then ", "").replace("Space", " ");
    driver.keys(&keys);
    keys.trim_start_matches(char::is_numeric).to_owned()
}

#[test]
#[ignore = "slow"]
fn the_advice_leads_every_partition_to_a_second_client_and_a_lost_write() {
    for seed in SEEDS {
        let mut alone = preset("favorite-color", seed);
        alone.script = Vec::new();
        alone.expect = Vec::new();
        alone.clients.truncate(1);
        for scenario in [preset("favorite-color", seed), alone] {
            // With `i`, one client writes on both sides of the partition.
            for keys in [
                "p",
                "2p",
                "3p",
                "2pw|1",
                "2pw|1w",
                "3p1w|3iw",
                "2pw|1w|Pg||||||||||||||||||||",
            ] {
                let mut driver = Driver::new(scenario.clone());
                driver.keys("w||||");
                driver.keys(keys);
                let mut pressed = Vec::new();
                while driver.snapshot().findings.losses.is_empty() {
                    pressed.push(follow_advice(&mut driver));
                    driver.keys(if driver.snapshot().clock.run_until.is_some() {
                        "||||||||||||||||||||"
                    } else {
                        "|"
                    });
                    assert!(
                        pressed.len() < 12,
                        "seed {seed}, {keys}, then {pressed:?}\n{}",
                        driver.text(80, 24)
                    );
                }
            }
        }
    }
}

#[test]
fn events_that_are_milliseconds_apart_show_different_times() {
    for (seed, millis) in SEEDS.zip([1, 2, 3, 9, 10, 80].into_iter().cycle()) {
        let mut scenario = preset("favorite-color", seed);
        let latency = LatencyDistribution::Fixed(SimDuration::millis(millis));
        scenario.network = Network::new(3, LinkProfile::plain(latency));
        let mut driver = Driver::new(scenario);
        driver.wait(seed * 1_000);
        driver.keys("w|⇥⇥");
        let text = driver.text(80, 24);
        let time = |row: &str| {
            let (time, _) = row.split_once(" ms ").or(row.split_once(" s "))?;
            time.trim_start_matches([' ', '►']).parse::<f64>().ok()
        };
        let times: Vec<f64> = text.lines().filter_map(time).collect();
        assert!(times.len() == 3 && times[0] < times[2], "{text}");
    }
}
