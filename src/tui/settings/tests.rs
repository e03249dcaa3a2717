//! Values that are typed for a setting, and the ends of its scale.

use laggard_preset::settings::{Change, Setting, leaderless, network, requests};
use laggard_sim::action::{Command, ReplicationFactor, SettingChange};

use crate::tui::{
    state::SettingRow,
    tests::{regions::stage as of_preset, stage::Stage},
};

/// Returns the value that a setting shows.
fn value(stage: &Stage, setting: &'static Setting) -> String {
    setting
        .current(stage.snapshot().setting_context())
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
        let mut stage = Stage::after(5, "K");
        stage.ui.settings.chosen = SettingRow::Run(setting);
        stage.keys(&format!("⏎{typed}⏎"));
        assert_eq!(value(&stage, setting), shows, "{}", stage.status());
    }
    let mut stage = Stage::after(5, "=K");
    stage.ui.settings.chosen = SettingRow::Run(&network::LATENCY);
    stage.keys("⏎3s⏎");
    assert_eq!(
        stage.snapshot().view.links.delay,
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
        let mut stage = Stage::after(5, "K");
        stage.ui.settings.chosen = SettingRow::Run(setting);
        stage.keys(&format!("⏎{typed}⏎"));
        assert!(
            stage.status().contains(says),
            "{setting:?} {typed}: {}",
            stage.status()
        );
    }
}

#[test]
fn an_end_of_the_scale_says_so() {
    let mut stage = Stage::after(3, "K▼▼◄");
    assert!(
        stage.status().contains("this is its limit"),
        "{}",
        stage.status()
    );
    stage.keys("K");
    assert!(
        !stage.text(80, 24).contains("Settings"),
        "K closes what K opened"
    );
}

#[test]
fn arrows_change_n_in_all_zones_and_typing_changes_it_in_one() {
    let mut stage = of_preset("cassandra-multi-dc");
    assert_eq!(value(&stage, &requests::COPIES), "eu: 3, us: 3");
    stage.keys(":copies⏎►");
    assert!(
        stage.refusal().is_some(),
        "no zone has more than three replicas"
    );
    stage.keys("◄");
    assert_eq!(value(&stage, &requests::COPIES), "eu: 2, us: 2");

    let typed = |stage: &Stage, text: &str| {
        (requests::COPIES.parser.expect("it can be typed").parse)(
            text,
            stage.snapshot().setting_context(),
        )
    };
    let copies = |zones: &[u16]| {
        Ok(Change::Command(Command::Set(SettingChange::Copies(
            ReplicationFactor::PerZone(zones.to_vec()),
        ))))
    };
    assert_eq!(typed(&stage, "us 3"), copies(&[2, 3]));
    assert_eq!(typed(&stage, "eu 1, us 0"), copies(&[1, 0]));
    for wrong in ["3", "ue 1", "eu 4", "eu x", "eu 0, us 0", ""] {
        assert!(typed(&stage, wrong).is_err(), "{wrong}");
    }
}
