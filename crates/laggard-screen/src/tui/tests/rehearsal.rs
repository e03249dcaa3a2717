//! In the opening preset, a demonstration has the same outcome however long the speaker talks.

use laggard_run::check::AnomalyKind;
use laggard_session::SessionRequest;
use laggard_sim::{
    NodeId, SimDuration, SimTime,
    action::{Command, ConsistencyLevel, HealTarget, SettingChange},
};
use laggard_testkit::{expect_at_least, for_draws, runs, sample};
use laggard_view::Snapshot;
use proptest::{collection::vec, prelude::*, sample::select};

use super::driver::Driver;

/// The keys that change the design of the opening preset.
const DESIGNS: [&str; 5] = ["", "K►►⎋", ":siblings⏎⎋", ":counter⏎⎋", ":add-replica⏎"];

/// What a speaker does to the selected replica. Common gestures are listed more than once.
const GESTURES: [&str; 17] = [
    "w",
    "w",
    "w",
    "iw",
    "r",
    "r",
    "r",
    "p",
    "P",
    "c",
    "C",
    "cC",
    "z",
    ":destroy⏎C",
    "l3x⎋",
    "l1o⎋",
    "l2++⎋",
];

fn opening() -> Driver {
    Driver::built_in("favorite-color")
}

fn use_quorums(driver: &mut Driver) {
    for change in [SettingChange::WriteLevel, SettingChange::ReadLevel] {
        driver.execute(Command::Set(change(ConsistencyLevel::Quorum)));
    }
}

/// Returns the opening preset after each of 20 waits.
fn at_each_starting_time() -> impl Iterator<Item = Driver> {
    sample(0..20, 4).map(|index| {
        let mut driver = opening();
        driver.wait(index * 530);
        driver
    })
}

fn now(driver: &Driver) -> SimTime {
    driver.snapshot().run().position().time
}

fn anomalies(driver: &Driver) -> Vec<AnomalyKind> {
    let snapshot = driver.snapshot();
    let anomalies = snapshot.run().ledger().anomalies().iter();
    anomalies.map(|anomaly| anomaly.kind).collect()
}

fn is_at_rest(snapshot: &Snapshot) -> bool {
    let simulation = snapshot.run().simulation();
    simulation.message_descriptions().next().is_none()
        && simulation.open_operations() == 0
        && snapshot.view.transfer.is_none()
        && snapshot.time_until_catch_up().is_none()
}

/// Lets exactly this much time pass, even if an anomaly would stop the clock.
fn talk(driver: &mut Driver, millis: u64) {
    driver.request(SessionRequest::Wait(SimDuration::millis(millis)));
}

fn converges_once_faults_end(driver: &mut Driver) -> bool {
    driver.execute(Command::Heal(HealTarget::All));
    let snapshot = driver.snapshot();
    for node in snapshot.node_ids() {
        if let Some(recovery) = snapshot.run().simulation().recovery(node) {
            driver.execute(recovery);
        }
    }
    talk(driver, 3_600_000);
    driver.snapshot().run().simulation().converged()
}

#[test]
fn a_longer_wait_at_rest_changes_no_verdict_and_no_value() {
    let pauses = select(&[307, 4_111, 7_019, 23_003][..]);
    let turn = (1..=3_u8, select(&GESTURES[..]), pauses, 1..30_000_u64);
    let lectures = (select(&DESIGNS[..]), any::<bool>(), vec(turn, 1..25));
    let mut longer_waits = 0;
    for_draws(runs(4, 40), &lectures, |(design, has_quorums, turns)| {
        let [mut rehearsal, mut lecture] = [opening(), opening()];
        for driver in [&mut rehearsal, &mut lecture] {
            driver.keys(design);
            if has_quorums {
                use_quorums(driver);
            }
        }
        for (replica, gesture, pause, extra) in turns {
            if is_at_rest(&lecture.snapshot()) {
                talk(&mut lecture, extra);
                longer_waits += 1;
            }
            for driver in [&mut rehearsal, &mut lecture] {
                driver.select_replica(replica).keys(gesture);
                talk(driver, pause);
            }
            prop_assert_eq!(rehearsal.values(), lecture.values());
            prop_assert_eq!(anomalies(&rehearsal), anomalies(&lecture));
        }
        prop_assert!(converges_once_faults_end(&mut lecture));
        Ok(())
    });
    expect_at_least(longer_waits, 70, "longer waits");
}

#[test]
fn a_read_behind_a_slow_or_cut_link_is_stale() {
    for link in ["1l3+++⎋", "1l3x⎋"] {
        for seconds in [2, 10] {
            for mut driver in at_each_starting_time() {
                driver.keys(link);
                driver.keys("1w");
                driver.wait_secs(seconds).keys("3r");
                assert_eq!(driver.snapshot().time_until_catch_up(), None);
                assert!(anomalies(&driver).contains(&AnomalyKind::StaleRead));
                assert!(converges_once_faults_end(&mut driver));
            }
        }
    }
}

#[test]
fn a_write_on_each_side_is_lost_when_a_copy_has_crossed_the_healed_link() {
    // After 2 s, the first copy is still in flight, and has 1 s to go.
    for (seconds, until_loss) in [(2, 1), (10, 2)] {
        for mut driver in at_each_starting_time() {
            driver.keys("3pw1w");
            driver.wait(1);
            driver.wait_secs(seconds).keys("P");
            driver.wait(until_loss * 1_000 - 100);
            assert!(!anomalies(&driver).contains(&AnomalyKind::LostWrite));
            driver.wait(200);
            assert!(anomalies(&driver).contains(&AnomalyKind::LostWrite));
        }
    }
}

#[test]
fn a_read_at_a_restarted_replica_is_stale() {
    for mut driver in at_each_starting_time() {
        driver.keys("3c1w||||||3C|||||r");
        assert!(anomalies(&driver).contains(&AnomalyKind::StaleRead));
        assert!(converges_once_faults_end(&mut driver));
    }
}

/// Writes to oslo and lima while tokyo is down, and brings lima back without its disk.
fn lose_a_disk_of_the_quorum(driver: &mut Driver) {
    use_quorums(driver);
    driver.keys("3c1w||||||2:destroy⏎C3C");
}

#[test]
fn a_quorum_read_after_a_lost_disk_is_stale() {
    for mut driver in at_each_starting_time() {
        lose_a_disk_of_the_quorum(&mut driver);
        driver.keys("|||||r|||||");
        assert!(anomalies(&driver).contains(&AnomalyKind::StaleRead));
        assert!(converges_once_faults_end(&mut driver));
    }
}

#[test]
fn a_card_that_has_changed_shows_what_it_answered() {
    let mut driver = opening();
    lose_a_disk_of_the_quorum(&mut driver);
    driver.wait(8_500);
    driver.keys("r|||||");
    assert!(!driver.snapshot().focus.convergence.is_stale(NodeId(1)));
    driver.assert_shows(&["answered nothing"]);
}

#[test]
fn the_countdown_can_be_held_and_skipped() {
    // In the last story, the replicas cannot agree, because lima stays down.
    for story in ["3c1w||||3C", "wd/oslo→tokyo⏎drop⏎⎋", "2c3c1w||||3C"] {
        let mut driver = opening();
        driver.keys(story);
        let start = now(&driver);
        driver.keys("|||| |||");
        driver.assert_shows(&["anti-entropy in 6 s", "Press g to skip ahead."]);
        driver.keys(" g");
        assert_eq!(now(&driver).since(start), SimDuration::secs(10));
        driver.wait_secs(4);
        assert_eq!(driver.values()[2], "green", "{story}");
    }
}
