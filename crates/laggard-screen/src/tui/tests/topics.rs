//! Every topic can be started from the first screen: in the settings, by `:`, and from help.

use laggard_preset::settings::{Setting, cache, cluster, primary, requests};
use laggard_session::encode_session;
use laggard_sim::{
    Probability,
    action::Protocol,
    data::{ConflictResolution, ValueKind},
};
use laggard_testkit::{built_in, proptest_config, runs, sample};
use proptest::prelude::*;

use super::driver::Driver;
use crate::{
    presets::builtin_presets,
    tui::{
        keys,
        state::{ListChoice, Overlay, SettingRow, SidePanel, client_context},
    },
};

fn plain(keys: &str) -> Driver {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys(keys);
    driver
}

#[test]
fn each_topic_of_a_lecture_takes_at_most_eight_keys() {
    type IsSetUp = fn(&laggard_view::Snapshot) -> bool;
    let topics: [(&[&str], IsSetUp); 6] = [
        (
            &["K ▼ ► ⎋", ": primary ⏎ ⎋", "? primary ⏎ ⎋"],
            |run| matches!(run.view.settings.protocol, Protocol::Primary(_)),
        ),
        (&[": zones ⏎ ► ⎋", "? zone ⏎ ► ⎋"], |run| {
            run.scenario.topology().zones().len() == 2
        }),
        (&[": cache ⏎", "? cache ⏎"], |run| {
            run.view.settings.cache.is_some()
        }),
        (&[": siblings ⏎ ⎋", "? siblings ⏎ ⎋"], |run| {
            run.view.settings.conflicts == ConflictResolution::Siblings
        }),
        (&[": counter ⏎ ⎋", "? counter ⏎ ⎋"], |run| {
            run.view.settings.kind(run.focus.key) == ValueKind::Counter
        }),
        (&[": loss ⏎ ⏎ 50% ⏎ ⎋"], |run| {
            run.view.links.loss == Some(Probability::percent(50))
        }),
    ];
    for (ways, is_set_up) in topics {
        for keys in ways {
            assert!(keys.split(' ').count() <= 8, "{keys}");
            let driver = plain(&keys.replace(' ', ""));
            assert!(is_set_up(&driver.snapshot()), "{keys}: {}", driver.status());
            assert_eq!(driver.ui.side_panel, SidePanel::Closed, "{keys}");
        }
    }
}

#[test]
fn the_palette_and_help_find_each_setting_by_its_name_and_its_synonyms() {
    for preset in ["favorite-color", "redis-failover", "postgres-price"] {
        let mut driver = Driver::built_in(preset);
        for opener in [":", "?"] {
            driver.keys(opener);
            let Overlay::Choice(_, mut list) = std::mem::take(&mut driver.ui.overlay) else {
                panic!("{opener} opens a list");
            };
            for row in sample(SettingRow::all(&driver.snapshot()), 1) {
                for word in row.synonyms().split_whitespace().chain([row.name()]) {
                    list.edit_by(keys::Action::EraseAll);
                    list.type_text(word);
                    let found = list.filtered();
                    assert!(
                        found.iter().any(|entry| entry.label == row.name()),
                        "{word}"
                    );
                }
            }
        }
    }
}

fn value_of(setting: &'static Setting, driver: &Driver) -> String {
    let value = SettingRow::Run(setting).value_for(driver.ui.selection.client, &driver.snapshot());
    value.expect(setting.label)
}

/// Searches for `words`, and checks that the setting has the value `name`, without a panel.
fn assert_sets(driver: &mut Driver, words: &str, setting: &'static Setting, name: &str) {
    driver.keys(&format!(":{words}⏎"));
    assert_eq!(driver.refusal(), None, "{words}");
    assert_eq!(value_of(setting, driver), name, "{words}");
    assert!(driver.ui.status.line.is_some(), "{words} says nothing");
    assert!(
        !driver.ui.shows_settings() && !driver.ui.overlay.is_open(),
        "{words}"
    );
}

#[test]
fn a_switch_or_a_value_takes_effect_at_once_and_any_other_setting_opens_its_row() {
    for (preset, keys) in sample(
        [
            ("favorite-color", ""),
            ("favorite-color", ":primary⏎iK"),
            ("redis-failover", ""),
            ("postgres-price", ""),
        ],
        1,
    ) {
        let start = || Driver::played(built_in(preset), keys);
        let snapshot = start().snapshot();
        for row in sample(SettingRow::all(&snapshot), 1) {
            let mut driver = start();
            let choices = driver.ui.setting_choices(row, &snapshot);
            if let SettingRow::Run(
                setting @ Setting {
                    is_switch: true, ..
                },
            ) = row
            {
                let context = client_context(driver.ui.selection.client, &snapshot);
                let on = setting
                    .choices(context)
                    .ok()
                    .and_then(|all| all.switched_on());
                let on = &on.expect("a value").name;
                // A name does not toggle.
                assert_sets(&mut driver, row.name(), setting, on);
                assert_sets(&mut driver, row.name(), setting, on);
                assert_sets(
                    &mut driver,
                    &format!("{} off", row.name()),
                    setting,
                    &choices[0].label,
                );
            } else {
                driver.keys(&format!(":{}⏎", row.name()));
                assert!(driver.ui.shows_settings(), "{preset}: {row:?}");
                assert_eq!(driver.ui.settings.chosen, row, "{preset}");
                assert_eq!(
                    driver.snapshot().run().log(),
                    snapshot.run().log(),
                    "{row:?}"
                );
            }
        }
        for entry in sample(start().ui.search_index(&snapshot).into_entries(), 4) {
            if let ListChoice::Value(setting, name) = entry.choice {
                let mut driver = start();
                let before = value_of(setting, &driver);
                assert_sets(
                    &mut driver,
                    &format!("{} {name}", setting.label),
                    setting,
                    &name,
                );
                if name != before {
                    driver.keys("u");
                    assert_eq!(value_of(setting, &driver), before, "{setting:?}");
                }
            }
        }
    }
}

#[test]
fn enter_never_changes_a_setting_and_each_row_can_be_changed() {
    for preset in ["favorite-color", "redis-failover", "cassandra-multi-dc"] {
        let mut driver = Driver::built_in(preset);
        for row in sample(SettingRow::all(&driver.snapshot()), 1) {
            let value = |driver: &Driver| super::setting_laws::shown_value(driver, row);
            let before = value(&driver);
            driver.keys("K");
            driver.ui.settings.chosen = row;
            driver.keys("⏎⎋⎋");
            assert_eq!(value(&driver), before, "{preset}: {row:?}");

            driver.keys("K");
            driver.ui.settings.chosen = row;
            driver.keys("►");
            if value(&driver) == before {
                driver.keys("◄");
            }
            assert_ne!(value(&driver), before, "{preset}: {}", driver.status());
            driver.keys("u⎋");
        }
    }
}

#[test]
fn a_chain_does_not_leave_its_timeout_behind() {
    let driver = plain("K▼►►◄◄");
    assert_eq!(
        driver.snapshot().view.settings,
        plain("").snapshot().view.settings
    );
}

/// The rows that the law turns.
const ROWS: [SettingRow; 9] = [
    SettingRow::Run(&primary::ACKS),
    SettingRow::Run(&cluster::FAILOVER),
    SettingRow::Run(&cluster::REPLICAS),
    SettingRow::Run(&cluster::REPLICATION),
    SettingRow::Run(&cluster::CONFLICTS),
    SettingRow::Run(&cluster::ZONES),
    SettingRow::Run(&requests::WRITE_LEVEL),
    SettingRow::Run(&requests::READ_LEVEL),
    SettingRow::Run(&cache::STRATEGY),
];

/// Presses an arrow key on each row. Each key must change its setting, or say why it does not.
fn turn_rows(driver: &mut Driver, turns: &[(SettingRow, &str)]) -> Vec<String> {
    let mut refusals = Vec::new();
    for (row, key) in turns {
        if row.check(&driver.snapshot()).is_err() {
            continue;
        }
        let before = super::setting_laws::shown_value(driver, *row);
        driver.ui.settings.chosen = *row;
        driver.keys(key);
        if super::setting_laws::shown_value(driver, *row) == before {
            assert!(!driver.status().is_empty(), "{row:?}");
            refusals.push(driver.status());
        }
        driver.text(80, 24);
    }
    refusals
}

fn is_clear(refusal: &str) -> bool {
    refusal.ends_with("this is its limit") || refusal.ends_with("each zone needs a replica")
}

fn turns() -> impl Strategy<Value = Vec<(SettingRow, &'static str)>> {
    let key = prop::sample::select(&["►", "►", "►", "◄"][..]);
    prop::collection::vec((prop::sample::select(&ROWS[..]), key), 1..16)
}

proptest! {
    #![proptest_config(proptest_config(runs(16, 70)))]

    #[test]
    fn any_combination_of_the_first_rows_takes_writes_and_can_be_saved(turns in turns()) {
        let mut driver = plain("K");
        for refusal in turn_rows(&mut driver, &turns) {
            prop_assert!(is_clear(&refusal), "{refusal}");
        }
        let before = driver.values();
        driver.keys("⎋w");
        for _ in 0..4 {
            driver.wait(15_000);
            driver.keys("r");
        }
        let run = driver.snapshot();
        prop_assert_eq!(run.findings.tally.refused + run.findings.tally.timed_out, 0);
        prop_assert!(run.focus.convergence.converged());
        prop_assert_ne!(driver.values(), before);

        let saved = encode_session(run.run());
        let saved = saved.expect("a preset");
        prop_assert!(laggard_preset::parse("saved", saved.as_bytes()).is_ok(), "{saved}");
    }

    #[test]
    fn any_preset_takes_a_combination_or_says_why_not(
        preset in prop::sample::select(builtin_presets().map(|(name, _)| name).collect::<Vec<_>>()),
        turns in turns(),
    ) {
        let mut driver = Driver::built_in(preset);
        driver.keys("K");
        turn_rows(&mut driver, &turns);
        driver.keys("⎋w|r|");
        driver.text(80, 24);
    }
}
