//! The screen while a user's program is the protocol.

use std::sync::Arc;

use laggard_session::SessionRequest;
use laggard_sim::{
    SimDuration, SimTime,
    protocol::program::{NotForPrograms, Program},
};
use laggard_testkit::{
    programs::{Faulty, Gossip, Template},
    scenario,
};

use super::driver::Driver;

const PRESET: &str = "title: My replica
cluster: {replicas: [oslo, lima, pune]}
network: {latency: 1500ms}
clients: [{name: ann, at: oslo}]
script:
  - write: {by: ann, key: x, value: green}
  - pause: 5s
  - read: {by: ann, key: x}";

/// Opens a cluster of three replicas that run `program`, and presses `keys`.
pub(super) fn running(program: impl Program + 'static, keys: &str) -> Driver {
    let scenario = scenario(PRESET).with_program(Arc::new(program));
    Driver::played(scenario.expect("it suits a program"), keys)
}

fn now(driver: &Driver) -> SimTime {
    driver.snapshot().run().position().time
}

#[test]
fn a_card_shows_the_printed_line() {
    insta::assert_snapshot!(running(Gossip::default(), "w|·").text(80, 24));
}

#[test]
fn the_printed_line_rewinds_with_the_run() {
    let mut driver = running(Gossip::default(), "|w|");
    driver.assert_shows(&["> writing green"]);
    driver.rewind();
    assert!(!driver.text(80, 24).contains("> writing"));
}

#[test]
fn enter_shows_the_data_and_the_output() {
    insta::assert_snapshot!(running(Gossip::default(), "w|·⏎").text(80, 24));
}

#[test]
fn a_message_shows_its_content() {
    insta::assert_snapshot!(running(Gossip::default(), "wd").text(80, 24));
}

#[test]
fn an_error_shows_its_place_its_cause_and_its_line() {
    insta::assert_snapshot!(running(Faulty, "w|||").text(80, 24));
}

#[test]
fn an_error_stops_every_way_of_going_on() {
    let failed_at = SimTime::ZERO + SimDuration::millis(1_500);
    let mut seeking = running(Faulty, "w");
    seeking.request(SessionRequest::SeekTime(failed_at + SimDuration::secs(9)));
    let drivers = ["w|||", "wg|||", "n|||", "w|||, |||"].map(|keys| running(Faulty, keys));
    for mut driver in drivers.into_iter().chain([seeking]) {
        assert!(!driver.snapshot().clock.is_running());
        for key in [" ", "w", ".", "g"] {
            driver.keys(key);
            assert!(driver.status().contains("cannot continue"), "{key}");
            driver.keys("|");
            assert_eq!(now(&driver), failed_at);
        }
        driver.keys(",");
        assert!(driver.snapshot().program_failure().is_none());
    }
}

#[test]
fn g_says_how_far_it_has_looked() {
    let driver = running(Template, "wg");
    assert!(driver.status().starts_with("no agreement after 40 s"));
}

#[test]
fn an_action_that_does_not_apply_gives_its_reason() {
    for (keys, why) in [
        ("f", NotForPrograms::Fixes),
        (":delete⏎", NotForPrograms::Deletes),
        (":promote⏎", NotForPrograms::Orders),
        (":add-replica⏎", NotForPrograms::Members),
    ] {
        assert_eq!(running(Template, keys).status(), why.to_string());
    }
}

#[test]
fn the_settings_begin_a_new_run_with_the_program() {
    insta::assert_snapshot!(running(Template, "K►►").text(80, 24));
}

#[test]
fn a_run_that_lacks_the_program_says_so() {
    let mut driver = running(Template, "");
    driver.request(SessionRequest::Load(
        Arc::new(scenario(PRESET)),
        scenario(PRESET).seed,
    ));
    driver.assert_shows(&["a built-in protocol, not replica.py"]);
}

#[test]
fn a_grid_shows_the_printed_line_of_the_selected_replica() {
    let preset = scenario("{title: Nine, cluster: {replicas: 9}}");
    let scenario = preset.with_program(Arc::new(Gossip::default()));
    Driver::played(scenario.expect("it suits a program"), "w·").assert_shows(&["> writing"]);
}
