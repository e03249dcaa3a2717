//! The table of knobs is honest: nothing that can be set is left out, and a knob turns only itself.

use crate::{
    action::{Command, HintRules, ProtocolOption, ReplicationFactor, SettingChange},
    net::LinkChange,
    tui::tests::{
        pictures::monitored,
        regions::stage as of_preset,
        stage::{Stage, favourite_colour},
    },
    tui::ui::SettingRow,
};

use super::{Knob, KnobDirection};

/// The knobs that a command turns; a new setting or change of a link cannot be forgotten here.
fn turned_by(command: &Command) -> &'static [Knob] {
    match command {
        Command::Set(setting) => match setting {
            SettingChange::LatencyPercent(_) => &[Knob::Latency],
            SettingChange::Copies(_) => &[Knob::Copies],
            SettingChange::WriteLevel(_) => &[Knob::WriteLevel],
            SettingChange::ReadLevel(_) => &[Knob::ReadLevel],
            SettingChange::AntiEntropy(_) => {
                &[Knob::AntiEntropy, Knob::Style, Knob::FanOut, Knob::Digest]
            }
            SettingChange::Timeout(_) => &[Knob::Timeout],
            SettingChange::MinReplicas(_) => &[Knob::MinReplicas],
            SettingChange::MaxLag(_) => &[Knob::MaxLag],
            SettingChange::Protocol(rule) => called_as(*rule),
            SettingChange::Apply { .. } => &[Knob::Apply],
            SettingChange::StandbyNames(_) => &[Knob::StandbyNames],
            SettingChange::Hints(_) => &[Knob::Hints, Knob::HintHolder],
        },
        Command::SetLink { change, .. } => match change {
            LinkChange::Delay(_) => &[Knob::Latency],
            LinkChange::Loss(_) => &[Knob::Loss],
            LinkChange::Duplicate(_) => &[Knob::Duplication],
            LinkChange::Order(_) => &[Knob::Order],
        },
        Command::Submit(_)
        | Command::AddKey(_)
        | Command::Partition { .. }
        | Command::Heal(_)
        | Command::Fault(..)
        | Command::Repair(_)
        | Command::Message { .. }
        | Command::Skew { .. }
        | Command::Join(_)
        | Command::Leave(_)
        | Command::SetClient { .. }
        | Command::Promote(..)
        | Command::Admin(..)
        | Command::Workload(_) => &[],
    }
}

/// The knob of a rule has its name.
fn called_as(rule: ProtocolOption) -> &'static [Knob] {
    let is_its = |knob: &[Knob]| format!("{rule:?}").starts_with(&format!("{:?}(", knob[0]));
    Knob::ALL
        .chunks(1)
        .find(|knob| is_its(knob))
        .expect("each has a knob")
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

/// The value that a knob shows.
fn value(stage: &Stage, knob: Knob) -> String {
    match knob.state(&stage.snapshot()) {
        Ok(reading) => reading.value,
        Err(why) => format!("missing: {why}"),
    }
}

#[test]
fn a_knob_turns_itself_and_says_what_it_means_at_every_place() {
    for mut stage in stages() {
        stage.keys("K");
        for knob in Knob::ALL {
            stage.ui.settings.chosen = SettingRow::Live(*knob);
            for turn in [KnobDirection::Up, KnobDirection::Down] {
                for _ in 0..20 {
                    let Ok(reading) = knob.state(&stage.snapshot()) else {
                        break;
                    };
                    assert!(
                        !reading.meaning.is_empty() && reading.meaning.chars().count() <= 152,
                        "{}",
                        reading.meaning
                    );
                    let Some(command) = reading.command_for(turn).cloned() else {
                        break;
                    };
                    assert!(
                        turned_by(&command).contains(knob),
                        "{knob:?} gives {command:?}"
                    );
                    let before = value(&stage, *knob);
                    stage.keys(if turn == KnobDirection::Up {
                        "►"
                    } else {
                        "◄"
                    });
                    assert_ne!(
                        value(&stage, *knob),
                        before,
                        "{knob:?} after {command:?}: {}",
                        stage.status()
                    );
                }
            }
        }
    }
}

#[test]
fn a_knob_that_goes_round_comes_back_to_where_it_was() {
    for mut stage in stages() {
        stage.keys("K");
        for knob in Knob::ALL.iter().filter(|knob| knob.parser().is_none()) {
            stage.ui.settings.chosen = SettingRow::Live(*knob);
            match knob.state(&stage.snapshot()) {
                Ok(reading) if !reading.is_fixed() => {}
                Ok(_) | Err(_) => continue,
            }
            let first = value(&stage, *knob);
            let mut seen = vec![first.clone()];
            loop {
                stage.keys("⏎");
                let now = value(&stage, *knob);
                if now == first {
                    break;
                }
                assert!(
                    !seen.contains(&now) && seen.len() < 20,
                    "{knob:?}: {seen:?} then {now}"
                );
                seen.push(now);
            }
            assert!(seen.len() > 1, "{knob:?}");
        }
    }
}

#[test]
fn what_is_typed_is_what_the_knob_shows() {
    for (knob, typed, shows) in [
        (Knob::WriteLevel, "quorum", "QUORUM"),
        (Knob::WriteLevel, "2", "2"),
        (Knob::ReadLevel, "all", "ALL"),
        (Knob::Timeout, "700ms", "700ms"),
        (Knob::AntiEntropy, "off", "off"),
        (Knob::AntiEntropy, "1500ms", "every 1.5s"),
        (Knob::Hints, "5min", "for 5min"),
        (Knob::Loss, "7%", "7%"),
        (Knob::Duplication, "3%", "3%"),
    ] {
        let mut stage = Stage::after(5, "K");
        stage.ui.settings.chosen = SettingRow::Live(knob);
        stage.keys(&format!("⏎{typed}⏎"));
        assert_eq!(value(&stage, knob), shows, "{}", stage.status());
    }
    let mut stage = Stage::after(5, "=K");
    stage.ui.settings.chosen = SettingRow::Live(Knob::Latency);
    stage.keys("⏎3s⏎");
    assert_eq!(
        stage.snapshot().view.links.delay,
        Some(crate::base::SimDuration::secs(3)),
        "the factor is allowed for"
    );
}

#[test]
fn a_knob_refuses_what_makes_no_sense_and_says_why() {
    for (knob, typed, says) in [
        (Knob::WriteLevel, "9", "needs 9 replicas; N is 5"),
        (Knob::ReadLevel, "most", "levels are"),
        (Knob::Timeout, "5", "for example"),
        (Knob::Loss, "120%", "100%"),
    ] {
        let mut stage = Stage::after(5, "K");
        stage.ui.settings.chosen = SettingRow::Live(knob);
        stage.keys(&format!("⏎{typed}⏎"));
        assert!(
            stage.status().contains(says),
            "{knob:?} {typed}: {}",
            stage.status()
        );
    }
}

#[test]
fn an_end_of_the_scale_says_so() {
    let mut stage = Stage::after(3, "K▼▼◄");
    assert!(stage.status().contains("no further"), "{}", stage.status());
    stage.keys("K");
    assert!(
        !stage.text(80, 24).contains("Settings"),
        "K closes what K opened"
    );
}

#[test]
fn n_of_each_zone_is_turned_together_and_typed_apart() {
    let mut stage = of_preset("cassandra-multi-dc");
    assert_eq!(value(&stage, Knob::Copies), "eu 3, us 3");
    let turn = |stage: &mut Stage, turn| {
        let snapshot = stage.snapshot();
        let Ok(reading) = Knob::Copies.state(&snapshot) else {
            panic!("it is here")
        };
        let command = reading.command_for(turn).cloned();
        let typed = |command| {
            crate::lab::LaboratoryRequest::Execute(
                vec![command],
                crate::lab::CommandSource::Program,
            )
        };
        command
            .map(|command| stage.obey(vec![crate::tui::ui::Effect::Request(typed(command))]))
            .is_some()
    };
    assert!(
        !turn(&mut stage, KnobDirection::Up),
        "no zone has more than three replicas"
    );
    assert!(turn(&mut stage, KnobDirection::Down));
    assert_eq!(value(&stage, Knob::Copies), "eu 2, us 2");
    let typed = |stage: &Stage, text: &str| {
        (Knob::Copies.parser().expect("it can be typed").parse)(text, &stage.snapshot())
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
