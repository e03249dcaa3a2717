//! The table of settings lists everything that can be set, and each setting changes only itself.

use laggard_sim::{
    action::{Command, HintRules, ProtocolOption, ReplicationFactor, SettingChange},
    net::LinkChange,
};

use super::{SettingId, TurnDirection};
use crate::tui::{
    state::SettingRow,
    tests::{
        pictures::monitored,
        regions::stage as of_preset,
        stage::{Stage, favourite_colour},
    },
};

/// Returns the settings that a command changes. The match is exhaustive, so a new command must be
/// added here.
fn changed_by(command: &Command) -> &'static [SettingId] {
    match command {
        Command::Set(setting) => match setting {
            SettingChange::LatencyPercent(_) => &[SettingId::Latency],
            SettingChange::Copies(_) => &[SettingId::Copies],
            SettingChange::WriteLevel(_) => &[SettingId::WriteLevel, SettingId::Followers],
            SettingChange::ReadLevel(_) => &[SettingId::ReadLevel],
            SettingChange::AntiEntropy(_) => &[
                SettingId::AntiEntropy,
                SettingId::Style,
                SettingId::FanOut,
                SettingId::Digest,
            ],
            SettingChange::Timeout(_) => &[SettingId::Timeout],
            SettingChange::MinReplicas(_) => &[SettingId::MinReplicas],
            SettingChange::MaxLag(_) => &[SettingId::MaxLag],
            SettingChange::Protocol(ProtocolOption::SemiSyncMode(_)) => {
                &[SettingId::SemiSyncMode, SettingId::Followers]
            }
            SettingChange::Protocol(rule) => setting_of_option(*rule),
            SettingChange::Apply { .. } => &[SettingId::Apply],
            SettingChange::StandbyNames(_) => &[SettingId::StandbyNames, SettingId::Followers],
            SettingChange::Cache(_) => &[SettingId::Cache, SettingId::CacheTtl],
            SettingChange::Hints(_) => &[SettingId::Hints, SettingId::HintHolder],
        },
        Command::SetLink { change, .. } => match change {
            LinkChange::Delay(_) => &[SettingId::Latency],
            LinkChange::Loss(_) => &[SettingId::Loss],
            LinkChange::Duplicate(_) => &[SettingId::Duplication],
            LinkChange::Order(_) => &[SettingId::Order],
        },
        Command::Submit(_)
        | Command::AddKey(_)
        | Command::Partition { .. }
        | Command::Heal(_)
        | Command::Fault(..)
        | Command::Repair(_)
        | Command::Message { .. }
        | Command::DropNext(..)
        | Command::Skew { .. }
        | Command::Join(_)
        | Command::Leave(_)
        | Command::SetClient { .. }
        | Command::Promote(..)
        | Command::Admin(..)
        | Command::Cache(_)
        | Command::Members(_) => &[],
        Command::Workload(_) | Command::Traffic(_) => &[SettingId::Traffic],
    }
}

/// Returns the setting that has the same name as a protocol option.
fn setting_of_option(rule: ProtocolOption) -> &'static [SettingId] {
    let has_its_name =
        |setting: &[SettingId]| format!("{rule:?}").starts_with(&format!("{:?}(", setting[0]));
    SettingId::ALL
        .chunks(1)
        .find(|setting| has_its_name(setting))
        .expect("each has a setting")
}

fn stages() -> Vec<Stage> {
    let mut hints = favourite_colour(5);
    hints.settings.leaderless_mut().expect("leaderless").hints = Some(HintRules::default());
    let sql = ["postgres-standby-ahead", "mariadb-lost-order"].map(of_preset);
    [favourite_colour(5), hints, monitored()]
        .map(Stage::new)
        .into_iter()
        .chain(sql)
        .collect()
}

/// Returns the value that a setting shows.
fn value(stage: &Stage, setting: SettingId) -> String {
    match setting.state(&stage.snapshot()) {
        Ok(current) => current.value,
        Err(why) => format!("missing: {why}"),
    }
}

#[test]
fn a_setting_changes_only_itself_and_explains_each_value() {
    for mut stage in laggard_testkit::sample(stages(), 2) {
        stage.keys("K");
        for setting in SettingId::ALL {
            stage.ui.settings.chosen = SettingRow::Live(*setting);
            for turn in [TurnDirection::Up, TurnDirection::Down] {
                for _ in 0..20 {
                    let Ok(state) = setting.state(&stage.snapshot()) else {
                        break;
                    };
                    assert!(
                        !state.meaning.is_empty() && state.meaning.chars().count() <= 152,
                        "{}",
                        state.meaning
                    );
                    let Some(command) = state.command_for(turn).cloned() else {
                        break;
                    };
                    assert!(
                        changed_by(&command).contains(setting),
                        "{setting:?} gives {command:?}"
                    );
                    let before = value(&stage, *setting);
                    stage.keys(if turn == TurnDirection::Up {
                        "►"
                    } else {
                        "◄"
                    });
                    assert_ne!(
                        value(&stage, *setting),
                        before,
                        "{setting:?} after {command:?}: {}",
                        stage.status()
                    );
                }
            }
        }
    }
}

#[test]
fn what_is_typed_is_what_the_setting_shows() {
    for (setting, typed, shows) in [
        (SettingId::WriteLevel, "quorum", "QUORUM"),
        (SettingId::WriteLevel, "2", "2"),
        (SettingId::ReadLevel, "all", "ALL"),
        (SettingId::Timeout, "700ms", "700ms"),
        (SettingId::AntiEntropy, "off", "off"),
        (SettingId::AntiEntropy, "1500ms", "every 1.5s"),
        (SettingId::Hints, "5min", "for 5min"),
        (SettingId::Loss, "7%", "7%"),
        (SettingId::Duplication, "3%", "3%"),
    ] {
        let mut stage = Stage::after(5, "K");
        stage.ui.settings.chosen = SettingRow::Live(setting);
        stage.keys(&format!("⏎{typed}⏎"));
        assert_eq!(value(&stage, setting), shows, "{}", stage.status());
    }
    let mut stage = Stage::after(5, "=K");
    stage.ui.settings.chosen = SettingRow::Live(SettingId::Latency);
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
        (SettingId::WriteLevel, "9", "needs 9 replicas; N is 5"),
        (SettingId::ReadLevel, "most", "levels are"),
        (SettingId::Timeout, "5", "for example"),
        (SettingId::Loss, "120%", "100%"),
    ] {
        let mut stage = Stage::after(5, "K");
        stage.ui.settings.chosen = SettingRow::Live(setting);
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
    assert_eq!(value(&stage, SettingId::Copies), "eu 3, us 3");
    let copies = SettingId::Copies.state(&stage.snapshot()).expect("a state");
    assert!(
        copies.command_for(TurnDirection::Up).is_none(),
        "no zone has more than three replicas"
    );
    let fewer = copies.command_for(TurnDirection::Down).expect("a command");
    stage.execute(fewer.clone());
    assert_eq!(value(&stage, SettingId::Copies), "eu 2, us 2");

    let typed = |stage: &Stage, text: &str| {
        (SettingId::Copies.parser().expect("it can be typed").parse)(text, &stage.snapshot())
    };
    let copies = |zones: &[u16]| {
        Ok(Command::Set(SettingChange::Copies(
            ReplicationFactor::PerZone(zones.to_vec()),
        )))
    };
    assert_eq!(typed(&stage, "us 3"), copies(&[2, 3]));
    assert_eq!(typed(&stage, "eu 1, us 0"), copies(&[1, 0]));
    for wrong in ["3", "ue 1", "eu 4", "eu x", "eu 0, us 0", ""] {
        assert!(typed(&stage, wrong).is_err(), "{wrong}");
    }
}
