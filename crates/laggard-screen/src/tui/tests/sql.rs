//! PostgreSQL and MariaDB on the screen: the card of a standby is accurate, and the keys can carry
//! out a failover by hand.

use laggard_preset::settings::{primary, sql};
use laggard_testkit::built_in;
use laggard_view::sentences::Refusal;

use super::{driver::Driver, regions::driver, truth::text_of};
use crate::{
    presets::builtin_presets,
    tui::{frame::coach, linear::Repl},
};

/// Returns the card of a server, by its number, with the log below it.
fn card(driver: &mut Driver, number: usize, width: u16, height: u16) -> String {
    let buffer = driver.buffer(width, height);
    let mut area = driver.ui.frame.cards[number - 1];
    area.height += 9;
    text_of(&buffer, area.intersection(driver.ui.frame.views[0].0))
}

#[track_caller]
fn card_shows(driver: &mut Driver, number: usize, texts: &[&str]) {
    let card = card(driver, number, 80, 24);
    assert!(
        texts.iter().all(|text| card.contains(text)),
        "{texts:?}\n{card}"
    );
}

/// Opens the details of the selected server, checks them, and closes them again.
#[track_caller]
fn details_show(driver: &mut Driver, texts: &[&str]) {
    driver.keys("⏎");
    let screen = driver.text(200, 55);
    assert!(
        texts.iter().all(|text| screen.contains(text)),
        "{texts:?}\n{screen}"
    );
    driver.keys("⎋");
}

#[track_caller]
fn advises(driver: &mut Driver, keys: &str, expected: &str) {
    driver.keys(keys);
    let advice = coach::advice(&driver.ui, &driver.snapshot()).unwrap_or_default();
    assert!(
        advice.starts_with(expected),
        "after {keys:?}: {advice}\n{}",
        driver.text(120, 36)
    );
}

#[test]
fn a_standby_shows_what_it_has_received_and_what_it_has_applied() {
    let mut driver = driver("postgres-saved-profile");
    advises(
        &mut driver,
        "2",
        "Press 1, then w to write at db1, the primary",
    );
    driver.keys("1ww");
    driver.wait(100);
    driver.frame();
    card_shows(
        &mut driver,
        2,
        &["log [", "] [", "applies in 30", "2 behind"],
    );
    advises(
        &mut driver,
        "",
        "Press 2, then r to read at db2 before it catches up",
    );
    driver.keys("2");
    details_show(
        &mut driver,
        &["received 2, applied 0", "readers do not see v2 v3"],
    );
    driver.keys("|");
    let applied = card(&mut driver, 2, 80, 24);
    assert!(
        applied.contains("version 3") && !applied.contains('['),
        "{applied}"
    );
    details_show(&mut driver, &["received 2, applied 2", "replay_lag 0.4s"]);
}

#[test]
fn the_reported_lag_stays_wrong_for_the_first_minute_of_a_partition() {
    let mut driver = driver("mariadb-zero-lag");
    driver.keys("3p1w");
    driver.wait(50_000);
    card_shows(&mut driver, 3, &["reports lag 0", "1 behind"]);
    assert!(card(&mut driver, 3, 200, 55).contains("Seconds_Behind_Master: 0"));
    driver.wait(20_000);
    card_shows(&mut driver, 3, &["reports lag NULL", "not connected"]);
}

#[test]
fn a_waiting_commit_stands_under_the_card_and_can_be_cancelled() {
    let mut driver = driver("postgres-standby-ahead");
    advises(
        &mut driver,
        "2z1w|",
        "Press f to cancel the commit waiting at db1",
    );
    card_shows(
        &mut driver,
        1,
        &["PRIMARY", "[jam]", "1 commit waits", "version 1"],
    );
    details_show(&mut driver, &["synchronous: db2; 1 waits"]);
    driver.keys("f⏎");
    card_shows(&mut driver, 1, &["version 2"]);
    assert!(driver.text(80, 24).contains(" OK"));
    assert!(!card(&mut driver, 1, 80, 24).contains("wait"));
}

#[test]
fn the_advice_leads_through_a_failover_by_hand() {
    let mut driver = driver("postgres-untold-standby");
    driver.keys("1:promote⏎");
    assert_eq!(
        driver.refusal(),
        Some(&Refusal::AlreadyPrimary("db1".into()))
    );
    advises(
        &mut driver,
        "2:promote⏎|1w|3",
        "Press f to tell db3 to follow db2",
    );
    card_shows(&mut driver, 3, &["follows db1"]);
    advises(&mut driver, "f⏎|", "Press f to give db3 the data of db2");
    card_shows(&mut driver, 3, &["cannot follow"]);
    driver.keys("frewind to db2⏎|");
    card_shows(&mut driver, 3, &["DB DOWN"]);
    advises(
        &mut driver,
        "||",
        "Press 1, then f to tell db1 to follow db2",
    );
    driver.keys("1fcopy db2⏎|||");
    assert!(
        driver.snapshot().focus.convergence.converged(),
        "{}",
        driver.text(120, 36)
    );
}

#[test]
fn a_database_can_be_down_while_its_host_is_up() {
    let mut driver = driver("postgres-saved-profile");
    advises(
        &mut driver,
        "fkill⏎",
        "Press f to administer the database on db1",
    );
    card_shows(&mut driver, 1, &["DB DOWN"]);
    details_show(&mut driver, &["was primary"]);
    advises(&mut driver, "|2", "Type :promote to fail over");
    driver.keys("1f⏎|");
    card_shows(&mut driver, 1, &["PRIMARY"]);
    driver.keys("zf");
    assert!(
        driver.status().contains("db1 is frozen"),
        "{}",
        driver.status()
    );
}

#[test]
fn the_balancer_offers_a_standby_that_follows_nobody() {
    let mut driver = driver("patroni-follows-nobody");
    card_shows(&mut driver, 1, &["leader lock"]);
    driver.keys("fcut etcd⏎");
    driver.wait(50_000);
    card_shows(&mut driver, 1, &["follows nobody"]);
    details_show(
        &mut driver,
        &[
            "standby, follows nobody",
            "does not reach etcd",
            "in the pool for reads",
        ],
    );
}

#[test]
fn each_database_has_only_its_own_settings() {
    let own = [
        &sql::APPLY,
        &sql::SYNCHRONOUS_COMMIT,
        &sql::STANDBY_NAMES,
        &sql::SEMI_SYNC,
        &primary::MIN_REPLICAS,
    ];
    for (preset, expected) in [
        ("postgres-price", &own[..3]),
        ("patroni-follows-nobody", &own[..2]),
        ("mariadb-zero-lag", &[&sql::APPLY, &sql::SEMI_SYNC]),
        ("redis-failover", &own[4..]),
    ] {
        let snapshot = driver(preset).snapshot();
        let mut listed = own.to_vec();
        listed.retain(|setting| setting.choices(snapshot.setting_context()).is_ok());
        assert_eq!(listed, expected, "{preset}");
    }
}

#[test]
fn lines_set_the_delay_of_one_standby_and_tell_its_state() {
    let scenario = built_in("postgres-saved-profile");
    let seed = scenario.seed;
    let mut said = String::new();
    let mut repl = Repl::new(scenario.into(), seed);
    for line in [
        "set apply db3 5s",
        "w",
        "wait 1s",
        "pick db3",
        "f pause apply",
        "status",
    ] {
        let _ = repl.execute(line, &mut |text| said += text);
    }
    let db3 = "received 1, applied 0; readers do not see v2; applying is paused";
    assert!(
        said.contains("received 1, applied 1.") && said.contains(db3),
        "{said}"
    );
    assert_eq!(said.matches("last commit at").count(), 1, "{said}");
}

#[test]
fn no_screen_of_a_sql_database_has_the_words_of_redis() {
    let is_sql = |name: &&str| built_in(name).settings.sql().is_some();
    for preset in laggard_testkit::sample(builtin_presets().map(|(name, _)| name).filter(is_sql), 3)
    {
        let mut driver = driver(preset);
        for keys in [
            "w|",
            "2wr",
            "p1w|",
            "c|",
            "2:promote⏎|",
            "PK",
            "K:session mechanism⏎",
            "⎋f",
        ] {
            driver.keys(keys);
            let text = driver.text(200, 55);
            for word in [
                "offset",
                "monitor",
                "READONLY",
                "NOREPLICAS",
                "term ",
                "both sides",
                "no replica is primary",
            ] {
                assert!(
                    !text.contains(word),
                    "{preset} after {keys}: {word}\n{text}"
                );
            }
            let advice = coach::advice(&driver.ui, &driver.snapshot()).unwrap_or_default();
            assert!(advice.chars().count() <= 78, "{advice}");
        }
    }
}
