//! Values that are typed for a setting, and the ends of its scale.

use laggard_preset::settings::{Change, Setting, leaderless, network, requests};
use laggard_sim::action::{Command, ReplicationFactor, SettingChange};

use crate::tui::{
    state::SettingRow,
    tests::{driver::Driver, regions::driver as of_preset},
};

/// Returns the value that a setting shows.
fn value(driver: &Driver, setting: &'static Setting) -> String {
    setting
        .current(driver.snapshot().setting_context())
        .expect("a value")
        .name
}

#[test]
fn what_is_typed_is_what_the_setting_shows() {
    for (setting, typed, shows) in [
        (&requests::WRITE_LEVEL, "quorum", "quorum"),
        (&requests::WRITE_LEVEL, "2", "2"),
        (&requests::READ_LEVEL, "all", "all"),
        (&requests::TIMEOUT, "700ms", "700ms"),
        (&leaderless::ANTI_ENTROPY, "off", "off"),
        (&leaderless::ANTI_ENTROPY, "1500ms", "every 1.5s"),
        (&leaderless::HINTS, "5min", "5min"),
        (&network::LOSS, "7%", "7%"),
        (&network::DUPLICATION, "3%", "3%"),
    ] {
        let mut driver = Driver::after(5, "K");
        driver.ui.settings.chosen = SettingRow::Run(setting);
        driver.keys(&format!("⏎{typed}⏎"));
        assert_eq!(value(&driver, setting), shows, "{}", driver.status());
    }
    let mut driver = Driver::after(5, "=K");
    driver.ui.settings.chosen = SettingRow::Run(&network::LATENCY);
    driver.keys("⏎3s⏎");
    assert_eq!(
        driver.snapshot().view.links.delay,
        Some(laggard_sim::SimDuration::secs(3)),
        "the factor is allowed for"
    );
}

#[test]
fn a_setting_refuses_what_makes_no_sense_and_says_why() {
    for (setting, typed, says) in [
        (&requests::WRITE_LEVEL, "9", "needs 9 replicas; N is 5"),
        (&requests::READ_LEVEL, "most", "levels are"),
        (&requests::TIMEOUT, "5", "for example"),
        (&network::LOSS, "120%", "100%"),
    ] {
        let mut driver = Driver::after(5, "K");
        driver.ui.settings.chosen = SettingRow::Run(setting);
        driver.keys(&format!("⏎{typed}⏎"));
        assert!(
            driver.status().contains(says),
            "{setting:?} {typed}: {}",
            driver.status()
        );
    }
}

#[test]
fn an_end_of_the_scale_says_so() {
    let mut driver = Driver::after(3, "K▼▼◄");
    assert!(
        driver.status().contains("this is its limit"),
        "{}",
        driver.status()
    );
    driver.keys("K");
    assert!(
        !driver.text(80, 24).contains("Settings"),
        "K closes what K opened"
    );
}

#[test]
fn arrows_change_n_in_all_zones_and_typing_changes_it_in_one() {
    let mut driver = of_preset("cassandra-multi-dc");
    assert_eq!(value(&driver, &requests::COPIES), "eu: 3, us: 3");
    driver.keys(":copies⏎►");
    assert!(
        driver.refusal().is_some(),
        "no zone has more than three replicas"
    );
    driver.keys("◄");
    assert_eq!(value(&driver, &requests::COPIES), "eu: 2, us: 2");

    let typed = |driver: &Driver, text: &str| {
        (requests::COPIES.parser.expect("it can be typed").parse)(
            text,
            driver.snapshot().setting_context(),
        )
    };
    let copies = |zones: &[u16]| {
        Ok(Change::Command(Command::Set(SettingChange::Copies(
            ReplicationFactor::PerZone(zones.to_vec()),
        ))))
    };
    assert_eq!(typed(&driver, "us 3"), copies(&[2, 3]));
    assert_eq!(typed(&driver, "eu 1, us 0"), copies(&[1, 0]));
    for wrong in ["3", "ue 1", "eu 4", "eu x", "eu 0, us 0", ""] {
        assert!(typed(&driver, wrong).is_err(), "{wrong}");
    }
}
