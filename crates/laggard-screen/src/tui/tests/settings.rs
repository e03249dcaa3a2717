//! The settings panel: its rows, its sentences, and the changes that begin a new run.

use laggard_preset::settings::{Restart, cluster, leaderless, requests, sql};
use laggard_run::CommandSource;
use laggard_session::encode_session;
use laggard_sim::{NodeId, SimDuration, action::ConsistencyLevel, data::ConflictResolution};
use laggard_testkit::sample;

use super::driver::Driver;
use crate::{
    presets::builtin_presets,
    tui::{keys::KeymapLayer, settings::RestartPlan, state::SettingRow},
};

fn opened(preset: &str, keys: &str) -> Driver {
    let mut driver = Driver::built_in(preset);
    driver.keys(keys);
    driver
}

fn replica_names(driver: &Driver) -> Vec<String> {
    let snapshot = driver.snapshot();
    let replicas = snapshot.view.replicas.iter();
    replicas.map(|replica| replica.name.to_string()).collect()
}

#[test]
fn settings_that_do_not_apply_are_hidden() {
    let driver = opened("postgres-price", "K");
    let rows = SettingRow::all(&driver.snapshot());
    assert!(rows.contains(&SettingRow::Run(&sql::SYNCHRONOUS_COMMIT)));
    for row in [
        SettingRow::Run(&cluster::CONFLICTS),
        SettingRow::Run(&cluster::REPLICATION),
        SettingRow::Run(&cluster::FAILOVER),
        SettingRow::Run(&requests::WRITE_LEVEL),
        SettingRow::Run(&leaderless::HINTS),
    ] {
        assert!(!rows.contains(&row), "{row:?}");
    }
}

#[test]
fn the_latency_is_typed_in_milliseconds() {
    let mut driver = opened("favorite-color", "+:latency⏎⏎300⏎");
    let delay = driver.snapshot().view.links.delay;
    assert_eq!(delay, Some(SimDuration::millis(300)));
    assert!(driver.text(80, 24).contains("typically takes 300 ms"));
}

#[test]
fn a_typed_number_of_replicas_begins_a_new_run_with_the_same_settings() {
    let mut driver = opened("favorite-color", "wK▼▼►▲▲");
    driver.assert_shows(&["Enter asks for a number"]);
    assert_eq!(replica_names(&driver).len(), 3);

    driver.keys("⏎5⏎");
    let snapshot = driver.snapshot();
    assert_eq!(
        replica_names(&driver),
        ["oslo", "lima", "tokyo", "rome", "cairo"]
    );
    assert_eq!(snapshot.view.settings.copies, 5);
    assert_eq!(snapshot.view.settings.write_level, ConsistencyLevel::Quorum);
    assert_eq!(snapshot.findings.tally.writes, 0);
    assert!(snapshot.scenario.is_changed, "its script tells of 3 cities");
    assert!(driver.text(80, 24).contains("[5]"));
}

#[test]
fn two_arrows_make_five_full_replicas_with_and_without_a_primary() {
    for preset in ["favorite-color", "redis-failover", "postgres-price"] {
        let mut driver = opened(preset, "w+K");
        let percent = driver.snapshot().view.latency_percent;
        driver.keys(&"►".repeat(5 - replica_names(&driver).len()));
        let snapshot = driver.snapshot();
        let replicas = &snapshot.view.replicas;
        assert_eq!(replicas.len(), 5, "{preset}: {}", driver.status());
        assert!(snapshot.view.transfer.is_none(), "{preset}");
        for replica in replicas {
            assert!(replica.owns[0], "{preset}");
            assert_eq!(replica.held, replicas[0].held, "{preset}");
        }
        assert_eq!(snapshot.view.latency_percent, percent, "{preset}");
    }
}

#[test]
fn undo_returns_to_the_run_before_a_restart_and_redo_repeats_the_restart() {
    let mut driver = opened("favorite-color", "+wK►►⎋5w");
    for (key, replicas, writes) in [
        ("u", 5, 0),
        ("u", 3, 1),
        ("u", 3, 0),
        (":redo⏎", 3, 1),
        (":redo⏎", 5, 0),
        (":redo⏎", 5, 1),
    ] {
        driver.keys(key);
        let text = driver.text(80, 24);
        let found = (
            replica_names(&driver).len(),
            driver.snapshot().findings.tally.writes,
        );
        assert_eq!(found, (replicas, writes), "{text}");
        assert_eq!(driver.snapshot().view.latency_percent, 150);
    }
}

#[test]
fn a_write_crosses_sixty_four_replicas_as_a_wave_and_the_saved_preset_is_short() {
    let driver = opened("favorite-color", "K⏎64⏎⎋w");
    let snapshot = driver.snapshot();
    let network = snapshot.run().simulation().network();
    let from_corner = |to| network.typical(NodeId(0), NodeId(to));
    let expected = [500, 1_000, 500, 750, 3_500, 5_000].map(SimDuration::millis);
    assert_eq!([1, 2, 8, 9, 7, 63].map(from_corner), expected);

    let saved = encode_session(snapshot.run()).expect("a preset");
    assert!(saved.len() < 1_500, "{saved}");
}

#[test]
fn a_cluster_that_grows_and_shrinks_again_has_its_old_replicas_and_links() {
    let first = opened("favorite-color", "").snapshot();
    let again = opened("favorite-color", "K⏎12⏎⏎2⏎►").snapshot();
    assert_eq!(again.scenario.replicas, first.scenario.replicas);
    assert_eq!(again.scenario.network, first.scenario.network);
    assert_eq!(again.scenario.clients, first.scenario.clients);
}

#[test]
fn the_default_preset_runs_with_any_number_of_replicas() {
    let mut driver = opened("favorite-color", "3K");
    for count in [2, 1, 12, 3] {
        driver.keys(&format!("⏎{count}⏎"));
        assert_eq!(replica_names(&driver).len(), count, "{}", driver.status());
        driver.keys("w|||||| K");
        assert_eq!(
            driver.snapshot().findings.tally.writes,
            1,
            "{}",
            driver.status()
        );
        assert!(driver.snapshot().focus.convergence.converged());
    }
    driver.keys("⏎0⏎");
    assert_eq!(driver.ui.layer(), KeymapLayer::Prompt);
    assert!(driver.status().contains("from 1 to"), "{}", driver.status());
}

#[test]
fn another_conflict_rule_keeps_both_writes() {
    let mut driver = opened("favorite-color", ":conflict-rule⏎►⎋");
    let rule = driver.snapshot().view.settings.conflicts;
    assert_eq!(rule, ConflictResolution::Siblings);
    driver.keys("w3iw||||||");
    assert_eq!(
        driver.snapshot().view.replicas[1].held[0].versions().len(),
        2
    );
}

#[test]
fn a_lesson_and_a_cluster_with_zones_refuse_a_new_run_with_other_replicas() {
    for (preset, why) in [("lesson-quorum", "script"), ("cassandra-multi-dc", "zone")] {
        let driver = opened(preset, "K⏎");
        assert!(driver.refusal().is_some(), "{preset}");
        assert!(driver.status().contains(why), "{}", driver.status());
    }
}

#[test]
fn every_preset_takes_one_more_replica_unless_the_panel_says_that_it_is_fixed() {
    for (name, _) in sample(builtin_presets(), 1) {
        let snapshot = opened(name, "").snapshot();
        let count = snapshot.view.replicas.len();
        let restart = Restart::Replicas(count + 1);
        if restart.find_choice(snapshot.setting_context()).is_none() {
            continue;
        }
        let run = RestartPlan::new(&restart, &snapshot, CommandSource::Program);
        let run = run.unwrap_or_else(|why| panic!("{name}: {why}")).run;
        assert_eq!(run.scenario.replicas.len(), count + 1, "{name}");
        if let Err(why) = RestartPlan::new(&Restart::Replicas(1), &snapshot, CommandSource::Program)
        {
            assert!(
                why.to_string().starts_with("no restart with 1 replica: "),
                "{why}"
            );
        }
    }
}

#[test]
fn an_arrow_changes_the_conflict_rule_at_once_and_undo_returns() {
    let mut driver = Driver::built_in("favorite-color");
    let rule = |driver: &Driver| driver.snapshot().view.settings.conflicts;
    let before = rule(&driver);
    driver.keys(":conflict-rule⏎►⎋");
    assert!(rule(&driver).keeps_siblings());
    driver.keys("u");
    assert_eq!(rule(&driver), before);
}

#[test]
fn the_first_write_in_a_large_grid_spreads_gradually() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys("K⏎64⏎⎋w||·");
    let green = driver.values().iter().filter(|it| *it == "green").count();
    assert!((10..40).contains(&green), "{green}");
}

#[test]
fn a_very_wide_window_shows_every_setting() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys("K");
    driver.buffer(200, 50);
    let all = SettingRow::all(&driver.snapshot());
    assert_eq!(driver.ui.frame.settings.rows.len(), all.len());
}

#[test]
fn a_new_run_gives_the_initial_value_only_to_its_owners() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys("K⏎5⏎⎋:copies⏎⏎3⏎⎋wR");
    let values = driver.values();
    assert_eq!(
        values.iter().filter(|value| value.contains("blue")).count(),
        3,
        "{values:?}"
    );
}
