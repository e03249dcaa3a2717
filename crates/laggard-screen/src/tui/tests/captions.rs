//! Every claim of a caption is true, and the caption fits two rows, along every script and in the
//! walk.

mod judge;

use std::collections::BTreeSet;

use laggard_testkit::{expect_at_least, sample, scenario};
use laggard_view::Snapshot;
use unicode_width::UnicodeWidthStr;

use self::judge::is_true;
use super::{
    cache::{SEVERAL, servers},
    driver::{Driver, favourite_colour},
    walk::{Extra, Law, LawResult, Moment, SYSTEMS, Start, assert_laws_hold, improvised, require},
};
use crate::{
    presets::builtin_presets,
    tui::{frame::caption::Caption, keys::Action},
};

pub(super) const LAWS: &[Law] = &[
    Law::when("the caption is true", Moment::has_new_state, |it| {
        is_true(&it.newest)
    }),
    Law::when("the caption fits two rows", Moment::has_new_state, |it| {
        fits_two_rows(&it.newest)
    }),
];

/// The width of a caption on a screen of 80 columns.
const WIDTH: u16 = 78;

pub(super) fn caption(driver: &Driver) -> String {
    let lines = Caption::new(&driver.ui, &driver.snapshot()).lines(WIDTH);
    lines
        .iter()
        .map(ToString::to_string)
        .collect::<Vec<_>>()
        .join("\n")
}

fn favorite_color() -> Driver {
    Driver::built_in("favorite-color")
}

#[test]
fn the_caption_of_a_workload_stays_and_no_loss_stops_its_clock() {
    let preset = "title: Busy
cluster: {replicas: [a, b, c], replication: {leaderless: {write: quorum, read: quorum}}}
network: {latency: 200ms}
data: {x: 0}
workload: {rate: 50/s, reads: 50%}
";
    let mut driver = Driver::new(scenario(preset));
    let mut captions = BTreeSet::new();
    for _ in 0..100 {
        driver.wait(50);
        driver.frame();
        captions.insert(caption(&driver));
    }
    assert!(driver.snapshot().clock.is_running() && !driver.snapshot().lost_writes().is_empty());
    assert_eq!(captions.len(), 1, "{captions:#?}");
}

#[test]
fn a_busy_run_reports_a_stale_read_whose_write_is_still_in_flight() {
    let preset = "title: Busy
cluster: {replication: {leaderless: {write: one, read: one}}}
network: {latency: 10s}
data: {x: 0}
workload: {rate: 20/s, reads: 80%}
";
    let mut driver = Driver::new(scenario(preset));
    driver.wait_secs(1).keys("1w2r");
    // The replica will accept a newer write within a second, which is no arrival of this one.
    assert!(caption(&driver).contains("is due"), "{}", caption(&driver));

    driver.keys(" ");
    driver.wait_secs(2);
    assert!(driver.snapshot().is_busy());
    assert!(driver.snapshot().caption().kind.is_anomaly());
}

#[test]
fn a_standby_that_has_received_a_write_is_distinguished_from_one_that_has_applied_it() {
    let mut driver = Driver::built_in("postgres-saved-profile");
    driver.keys("1w");
    driver.wait(30);
    driver.frame();
    assert_eq!(
        check(&driver, "a standby"),
        "NotApplied",
        "{}",
        caption(&driver)
    );
}

#[test]
fn two_primaries_are_split_brain_and_an_anomaly_once_both_have_taken_a_write() {
    let mut driver = Driver::new(super::pictures::monitored());
    driver.keys("p||||||||||");
    assert!(
        caption(&driver).contains("If both take writes"),
        "{}",
        caption(&driver)
    );
    driver.keys("w3w");
    assert_eq!(
        check(&driver, "two primaries"),
        "SplitBrain",
        "{}",
        caption(&driver)
    );
    assert!(
        caption(&driver).contains("Both have taken writes"),
        "{}",
        caption(&driver)
    );
}

#[test]
fn no_timeout_is_promised_for_a_read_whose_cache_was_switched_off() {
    let start = Start::new(servers("cluster: {replicas: 3}", SEVERAL[1]));
    assert_laws_hold(
        &start,
        r#"d Enter r (1 s) Space : "cache off" Enter Space (1 s);"#,
    );
}

#[test]
fn a_partition_heals_after_a_write_at_a_primary_that_was_promoted_again() {
    let keys = r#": "primary" Enter 2 : "promote" Enter (4 s) 1 : "promote" Enter (4 s)
        3 p 1 W "1 key=x" Enter a P;"#;
    assert_laws_hold(&Start::built_in("favorite-color"), keys);

    let mut driver = favorite_color();
    driver.keys(":primary⏎2:promote⏎||||1:promote⏎||||3p1W1 key=x⏎aP");
    let text = caption(&driver);
    assert!(text.contains("The partition has healed."), "{text}");
}

#[test]
fn a_long_reason_for_a_missing_write_gives_way_to_a_short_sentence() {
    let cluster = improvised(4, SYSTEMS[0], Extra::Cache("latency: 1s"));
    let keys = r#"3 c 1 w (6 s) 3 C : "remove-replica" Enter (12 s) r 1 r (12 s);"#;
    assert_laws_hold(&Start::new(cluster), keys);
}

#[test]
fn an_entry_is_not_called_old_if_the_store_has_lost_it() {
    let start = Start::new(servers("cluster: {replicas: 1}", SEVERAL[3]));
    assert_laws_hold(&start, r#"r (12 s) r : "add-empty-replica" Enter (1 s);"#);
}

#[test]
fn a_json_value_is_shortened_in_the_same_way_beside_its_key() {
    let mut driver = Driver::built_in("user-profile");
    driver.keys("W4 key=qc⏎a2pw1w");
    assert!(!caption(&driver).contains('{'), "{}", caption(&driver));
}

#[test]
fn no_timeout_is_promised_for_a_read_that_will_settle_for_one_replica() {
    let preset = "title: A table
system: dynamodb
cluster: {replicas: [a, b, c], replication: {multi_region: {read: eventual, timeout: 1s}}}
network: {latency: 100ms}
clients: [{name: ben, at: c}]
keys: [x]
script: [{isolate: c}, {read: {by: ben, at: c, key: x}}]";
    assert_laws_hold(&Start::new(scenario(preset)), "n;");
}

#[test]
fn an_exported_caption_names_no_key() {
    let driver = Driver::after(3, "w");
    let exported = Caption::of_snapshot(&driver.snapshot(), driver.ui.styles());
    assert!(exported.advice.is_none() && exported.headline.lead.contains("saved green"));
}

#[test]
fn a_click_on_a_key_of_the_key_line_presses_it() {
    let mut driver = Driver::new(favourite_colour(3));
    let text = driver.text(80, 24);
    let column = text
        .lines()
        .last()
        .and_then(|keys| keys.find("w write"))
        .expect("the key for writing");
    let at = ratatui::layout::Position::new(u16::try_from(column).expect("a column"), 23);
    assert_eq!(driver.ui.frame.action_at(at), Some(Action::Write));
}

fn fits_two_rows(snapshot: &Snapshot) -> LawResult {
    let caption = snapshot.caption();
    [caption.lead, caption.rest]
        .into_iter()
        .try_for_each(|row| {
            let fits = row.width() <= usize::from(WIDTH);
            require(fits && !row.to_lowercase().contains("you's"), || row)
        })
}

/// Checks the present caption, and returns the name of its kind.
#[track_caller]
pub(super) fn check(driver: &Driver, context: &str) -> &'static str {
    let snapshot = driver.snapshot();
    if let Err(why) = is_true(&snapshot).and_then(|()| fits_two_rows(&snapshot)) {
        panic!("{context}: {why}");
    }
    snapshot.caption().kind.into()
}

#[test]
fn every_caption_is_true_and_fits_two_rows_along_the_script_of_each_preset() {
    let mut kinds = BTreeSet::new();
    for (name, _) in sample(builtin_presets(), 4) {
        let mut driver = Driver::built_in(name);
        for press in 0..200 {
            let script = driver.snapshot().script.clone();
            if script.next == script.steps {
                break;
            }
            driver.request(laggard_session::SessionRequest::NextStep);
            driver.wait(500);
            let context = format!("{name} at step {}, press {press}", script.next);
            kinds.insert(check(&driver, &context));
        }
    }
    for kind in [
        "Saved",
        "StaleRead",
        "QuorumRead",
        "LostWrite",
        "Conflict",
        "Converged",
        "Failed",
        "Promoted",
    ] {
        let count = usize::from(kinds.contains(kind));
        expect_at_least(count, 1, &format!("captions of the kind {kind}"));
    }
}

#[test]
fn a_confirmation_that_waited_for_the_disk_is_shown_for_its_full_time() {
    let mut driver = Driver::after(3, "w");
    if !driver.snapshot().clock.is_running() {
        driver.keys(" ");
    }
    let mut status = std::mem::take(&mut driver.ui.status);
    status.show("saved");
    driver.wait(6_000);
    status.on_snapshot(&driver.snapshot());
    assert!(!status.is_outdated(&driver.snapshot()));
    // The clock of a quiet cluster waits, so keep it going.
    driver.keys("w");
    driver.wait(6_000);
    assert!(status.is_outdated(&driver.snapshot()));
}
