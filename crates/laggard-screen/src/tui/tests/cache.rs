//! The cache on the screen: its card, its numbered steps, its captions and its settings.

use laggard_preset::settings::cache;
use laggard_sim::{cache::CacheStrategy, scenario::Scenario};
use laggard_testkit::scenario;
use laggard_view::{Snapshot, TraceSide};

use super::{
    course::go_on,
    driver::{Driver, rows},
};
use crate::{
    print::description::describe,
    tui::state::{SettingRow, SummaryPage},
};

const ONE_DATABASE: &str = "cluster: {replicas: [db]}";
const LAGGING_STANDBY: &str = "system: postgres
cluster: {replicas: [db1, db2], replication: {postgres: {apply: 10s}}}
network: {latency: 1ms}";

/// Returns a shop whose price is 10. Each message of its cache takes a second.
pub(super) fn shop(cluster: &str, cache: &str) -> Scenario {
    let preset = format!(
        "title: A shop\n{cluster}\ncache: {{latency: 1s, {cache}}}\n\
         clients: [{{name: ann, timeout: 1min}}, {{name: ben, timeout: 1min}}]\n\
         data: {{price: 10}}"
    );
    scenario(&preset)
}

/// Settings for [`servers`], with two and with four caches.
pub(super) const SEVERAL: [&str; 4] = [
    "instances: [web1, web2]",
    "instances: [web1, web2], broadcast: 2s, ttl: 20s",
    "instances: [web1, web2, web3, web4], broadcast: 2s, fill: lease",
    "instances: [web1, web2, web3, web4], on_write: set",
];

/// The clients of [`servers`]. Cleo goes around the caches.
pub(super) const SERVER_CLIENTS: &str = "[{name: ann, cache: web1, timeout: 1min}, \
    {name: ben, cache: web2, timeout: 1min}, {name: cleo, cache: none}]";

/// Returns a [`shop`] in which Ann uses the cache web1, and Ben uses web2.
pub(super) fn servers(cluster: &str, caches: &str) -> Scenario {
    scenario(&format!(
        "title: A shop\n{cluster}\ncache: {{latency: 1s, {caches}}}\n\
         clients: {SERVER_CLIENTS}\ndata: {{price: 10}}"
    ))
}

/// Ben fills web2. Then Ann writes 12, and her delete arrives at web1.
pub(super) fn write_at_other_cache(caches: &str) -> Driver {
    let mut driver = Driver::new(servers(ONE_DATABASE, caches));
    driver.read_as("ben").wait_secs(3);
    driver.write_as("ann", "12").wait_secs(1).frame();
    driver
}

/// Ben reads, and his fill is held. Then Ann writes 12, and her delete arrives.
pub(super) fn slow_fill(cache: &str) -> Driver {
    let mut driver = Driver::new(shop(ONE_DATABASE, cache));
    driver.read_as("ben").wait_secs(2).hold_message("fill");
    driver.write_as("ann", "12").wait_secs(2).frame();
    driver
}

/// Ann writes 12 at the primary. Then Ben misses, and fills the cache from the standby.
pub(super) fn lagging_standby() -> Driver {
    let mut driver = Driver::new(shop(LAGGING_STANDBY, "fill: lease"));
    driver.select_replica(1).write_as("ann", "12").wait_secs(1);
    driver.select_replica(2).read_as("ben").wait_secs(2);
    run_for(&mut driver, "||·");
    driver
}

/// Presses `keys` with the clock running, even if a stale read has stopped it.
fn run_for(driver: &mut Driver, keys: &str) {
    if !driver.snapshot().clock.is_running() {
        driver.keys(" ");
    }
    driver.keys(keys);
}

/// Returns the numbered steps, such as `1 miss`.
fn steps(snapshot: &Snapshot) -> Vec<String> {
    let steps = snapshot.cache_trace().into_iter();
    steps
        .map(|step| format!("{} {}", step.number, step.words()))
        .collect()
}

/// Returns the row and the column at which `text` first appears.
fn place_of(rows: &[String], text: &str) -> (usize, usize) {
    let found = rows.iter().enumerate().find_map(|(y, row)| {
        let (before, _) = row.split_once(text)?;
        Some((y, before.chars().count()))
    });
    found.unwrap_or_else(|| panic!("no {text:?} in\n{}", rows.join("\n")))
}

#[test]
fn a_slow_fill_is_drawn_as_five_numbered_steps() {
    let mut driver = slow_fill("");
    let expected = ["1 miss", "2 load", "3 commit", "4 delete", "5 fill"];
    assert_eq!(steps(&driver.snapshot()), expected);
    insta::assert_snapshot!(driver.text(80, 24));
    for (width, height) in [(60, 24), (120, 36), (200, 55), (40, 28)] {
        let text = driver.text(width, height);
        assert!(expected.iter().all(|step| text.contains(step)), "{text}");
    }
}

#[test]
fn each_wire_ends_at_the_replica_that_was_asked() {
    let mut driver = lagging_standby();
    insta::assert_snapshot!(driver.text(80, 24));
    // The wires would cross if the writer stayed on the left.
    let mut mirrored = Driver::played(shop("cluster: {replicas: 3}", ""), "3w|1r|||");
    for (driver, written, read) in [(&mut driver, 0, 1), (&mut mirrored, 2, 0)] {
        for (width, height) in [(80, 24), (120, 36)] {
            let rows = rows(&driver.buffer(width, height));
            let cards = &driver.ui.frame.cards;
            let tips = &rows[usize::from(cards[0].y) - 1];
            for (tip, replica) in [("▼", written), ("╭╮", read)] {
                let x = tips
                    .chars()
                    .position(|sign| tip.contains(sign))
                    .expect("a tip");
                let card = cards[replica];
                let columns = usize::from(card.left())..usize::from(card.right());
                assert!(columns.contains(&x), "{}", rows.join("\n"));
            }
            let is_writer_left = place_of(&rows, " commit ").1 < place_of(&rows, " load ").1;
            assert_eq!(is_writer_left, written < read);
        }
    }
}

#[test]
fn only_the_last_miss_the_last_hit_and_the_last_write_are_traced() {
    let mut driver = Driver::played(shop(ONE_DATABASE, ""), "r|||r|r|");
    assert_eq!(
        steps(&driver.snapshot()),
        ["1 miss", "2 load", "3 fill", "4 hit"]
    );
    driver.keys("w|w|r|||");
    let snapshot = driver.snapshot();
    let expected = ["1 commit", "2 delete", "3 miss", "4 load", "5 fill"];
    assert_eq!(steps(&snapshot), expected);
    let last_write = snapshot
        .last_operation_of(TraceSide::Writer)
        .map(|operation| operation.op);
    assert_eq!(snapshot.cache_trace()[0].op, last_write);
}

#[test]
fn the_other_tabs_keep_the_cache_beside_the_replicas() {
    let mut driver = lagging_standby();
    driver.keys("⇥⇥");
    let rows = rows(&driver.buffer(80, 24));
    assert_eq!(place_of(&rows, " cache  ").0, place_of(&rows, "PRIMARY").0);
}

#[test]
fn a_screen_reader_gets_the_entry_and_the_steps() {
    let lines = describe(&lagging_standby().snapshot());
    for line in [
        "The cache holds 10 (v1) and is stale by 1 version",
        "Step 2, ann: delete",
        "Step 4, ben: load 10 at db2",
    ] {
        assert!(lines.contains(line), "{lines}");
    }
}

#[test]
fn the_settings_add_a_cache_and_a_strategy_keeps_its_ttl() {
    let mut driver = Driver::after(3, "K");
    assert!(
        cache::TTL
            .current(driver.snapshot().setting_context())
            .is_err()
    );
    driver.ui.settings.chosen = SettingRow::Run(&cache::STRATEGY);
    driver.keys("►");
    driver.assert_shows(&["commit, then delete", "empty", "A miss fills the cache"]);
    driver.keys("▼⏎7s⏎▲►►");
    let policy = driver.snapshot().view.settings.cache.clone();
    let policy = policy.expect("a cache");
    assert_eq!(policy.ttl, Some(laggard_sim::SimDuration::secs(7)));
    driver.assert_shows(&[CacheStrategy::Set.name(), "TTL 7 s"]);
    driver.keys("◄◄◄");
    assert!(!driver.snapshot().has_cache());
    assert!(!driver.text(80, 24).contains("empty"));
}

#[test]
fn a_question_covers_the_entry_that_the_next_read_returns() {
    let script = "script: [read: {by: ann, key: price}, pause: 2s, \
                  {predict: What now, choices: {a: 10, b: 12}}, {read: {by: ben, key: price}, answer: a}]";
    let mut driver = Driver::new(shop(&format!("{ONE_DATABASE}\n{script}"), ""));
    go_on(&mut driver, "a");
    let snapshot = driver.snapshot();
    assert!(snapshot.hides_cache() && snapshot.hidden_replica().is_none());
    driver.assert_shows(&["3 fill  ?"]);
    assert!(describe(&snapshot).contains("The cache is hidden until you answer."));
}

/// A sentence such as `The delete (4) found nothing` must find `4 delete` in the picture.
#[test]
fn every_step_that_the_lesson_numbers_is_drawn_with_that_number() {
    let numbered = regex_lite::Regex::new(r"\(([0-9])\)").expect("a pattern");
    let expected = ["delete fill", "load miss delete fill"];
    let mut expected = expected.into_iter();
    let mut driver = Driver::built_in("lesson-caches");
    while let Some(said) = go_on(&mut driver, "a")
        && driver.ui.summary_page == SummaryPage::Hidden
    {
        let numbers: Vec<_> = numbered.captures_iter(&said).collect();
        if numbers.is_empty() {
            continue;
        }
        let words: Vec<_> = expected.next().expect("a sentence").split(' ').collect();
        assert_eq!(numbers.len(), words.len(), "{said}");
        for (number, word) in numbers.iter().zip(words) {
            driver.assert_shows(&[&format!(" {} {word}", &number[1])]);
        }
    }
    assert_eq!(expected.next(), None);
}

#[test]
fn each_cache_has_a_card_that_stays_in_its_place() {
    let mut driver = write_at_other_cache(SEVERAL[0]);
    insta::assert_snapshot!(driver.text(80, 24));
    let places = |driver: &mut Driver| {
        let rows = rows(&driver.buffer(80, 24));
        ["cache web1", "cache web2"].map(|title| place_of(&rows, title))
    };
    let before = places(&mut driver);
    driver.read_as("ann").wait_secs(3);
    assert_eq!(places(&mut driver), before);
    let lines = describe(&driver.snapshot());
    for line in [
        "Cache web1 holds 12 (v2)",
        "Cache web2 holds 10 (v1) and is stale",
    ] {
        assert!(lines.contains(line), "{lines}");
    }
}

#[test]
fn the_list_of_messages_drops_the_broadcast_to_one_cache() {
    let mut driver = write_at_other_cache(SEVERAL[2]);
    driver.drop_message("web3");
    let snapshot = driver.snapshot();
    let messages = snapshot.view.cache_messages().iter();
    let caches: Vec<usize> = messages.map(|message| message.cache.index()).collect();
    assert_eq!(caches, [1, 3]);
    driver.drop_message("web2");
    driver.assert_shows(&[
        " broadcast lost",
        "Ann's broadcast to cache web2 was dropped.",
    ]);
}

#[test]
fn each_broadcast_is_a_step_of_its_receiver() {
    let mut driver = Driver::new(servers(ONE_DATABASE, SEVERAL[2]));
    driver.write_as("ann", "12").wait_secs(1);
    let steps = driver.snapshot().cache_trace();
    let broadcasts = steps.iter().filter(|step| step.is_broadcast);
    assert!(broadcasts.map(|step| step.cache.index()).eq(1..4));
    driver.hold_message("web4");
    driver.assert_shows(&["5 broadcast held"]);
}

#[test]
fn an_operation_that_goes_around_the_caches_has_no_step_at_one() {
    let mut driver = Driver::new(servers(ONE_DATABASE, SEVERAL[1]));
    driver.read_as("ben").wait_secs(3).write_as("cleo", "12");
    driver.assert_shows(&[
        "Cleo wrote 12 at db",
        "told no cache",
        "web2 serves the old 10",
    ]);
    driver.read_as("cleo");
    assert_eq!(steps(&driver.snapshot()).len(), 3);
}

#[test]
fn the_timeline_has_a_lifeline_and_the_strip_a_ribbon_for_each_cache() {
    let mut driver = write_at_other_cache(SEVERAL[0]);
    driver.read_as("ben").wait_secs(1).buffer(120, 50);
    let ribbons = driver.ui.frame.ribbons.as_ref().expect("ribbons");
    assert!(ribbons.rows.lanes[0].rows.start > ribbons.area.y + 2);
    driver.keys("⇥");
    insta::assert_snapshot!(driver.text(80, 24));
}
