//! The drawings that a script asks for with `show`, and the lessons that rest on them.

use laggard_sim::{data::CausalOrder, scenario::Drawing};
use laggard_term::theme::{ASCII, ColourDepth, ThemeKind};
use laggard_testkit::{for_draws, runs, sample, scenario};
use laggard_view::drawings::{Exchange, Merge};
use proptest::{collection::vec, sample::select};

use super::{contrast::check_contrast, course::go_on, driver::Driver};
use crate::presets::builtin_presets;

/// Plays a lesson up to the sentence or question that has `words`. Returns the rows above it, in
/// one line.
fn picture_at(driver: &mut Driver, words: &str) -> String {
    let said = loop {
        assert!(driver.snapshot().script.upcoming.is_some(), "{words}");
        let said = go_on(driver, "a").expect("a sentence");
        if said.contains(words) {
            break said;
        }
    };
    let text = driver.text(80, 24);
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    let (picture, _) = text.split_once(&said).expect("the sentence is shown");
    picture.to_owned()
}

/// Checks that the picture has the given texts while each sentence is shown.
fn assert_drawn(lesson: &str, sentences: &[(&str, &[&str])]) {
    let mut driver = Driver::built_in(lesson);
    for (words, texts) in sentences {
        let picture = picture_at(&mut driver, words);
        for text in *texts {
            assert!(picture.contains(text), "{text}\n{}", driver.text(80, 24));
        }
    }
}

#[test]
fn the_pictures_of_the_lessons_can_be_chosen_for_a_run_without_a_script() {
    let yaml = "title: Own\ncluster: {replicas: 3, replication: {leaderless: {replicate: gossip, anti_entropy: {every: 1s}}}}\nnetwork: {latency: 10ms}\ndata: {x: 0}";
    let mut driver = Driver::played(scenario(yaml), "w||||");
    for (name, drawn) in [
        ("Lamport clocks", "(1) write"),
        ("vector clocks", "[1 0 0]"),
        ("version vectors", "writes at"),
        ("latest merge", "merged at"),
        ("gossip rounds", "rounds on average"),
        ("next exchange", "keys, in"),
    ] {
        driver.keys(&format!(":{name}⏎"));
        driver.assert_shows(&[drawn]);
        driver.keys("⎋");
        assert!(!driver.text(80, 24).contains(drawn), "{name}");
    }
}

#[test]
fn a_chosen_picture_can_be_drawn_after_any_keys_at_any_size() {
    let pictures = select(&[
        Drawing::LamportClocks,
        Drawing::VectorClocks,
        Drawing::VersionVectors,
        Drawing::Merge,
        Drawing::Rounds,
        Drawing::Exchange,
    ]);
    let keys = vec(
        select(&[
            "w",
            "2w",
            "r",
            "p",
            "P",
            "c",
            "C",
            "||",
            ",",
            "n|",
            "a",
            "W1 key=k⏎",
            ":add-replica⏎",
        ]),
        0..12,
    );
    let presets = select(builtin_presets().map(|(name, _)| name).collect::<Vec<_>>());
    for_draws(
        runs(10, 134),
        &(presets, pictures, keys, 40..130_u16, 18..40_u16),
        |(preset, picture, keys, width, height)| {
            let mut driver = Driver::built_in(preset);
            for keys in keys {
                driver.keys(keys);
                driver.ui.show_picture(picture);
                check_contrast(&driver.buffer(width, height), driver.ui.theme)
                    .unwrap_or_else(|why| panic!("{why}"));
            }
            Ok(())
        },
    );
}

#[test]
fn a_run_without_a_story_has_the_ring_whenever_some_replica_keeps_no_copy() {
    for replicas in 3..=8 {
        for copies in 1..=replicas.min(6) {
            let yaml = format!(
                "title: Own\ncluster: {{replicas: {replicas}, replication: {{leaderless: {{n: {copies}}}}}}}\ndata: {{key: 0}}"
            );
            let text = Driver::new(scenario(&yaml)).text(80, 24);
            let row = text
                .lines()
                .find(|row| row.starts_with(" key") && row.contains('▲'));
            assert_eq!(
                row.map(|row| row.matches('●').count()),
                (copies < replicas).then_some(copies),
                "{text}"
            );
        }
    }
}

#[test]
fn an_uncommitted_entry_is_named_as_such_and_is_no_conflict() {
    let mut driver = Driver::built_in("lesson-consensus");
    picture_at(&mut driver, "elect a leader for term 2");
    driver.keys("1⏎");
    driver.assert_shows(&["NOT COMMITTED"]);
    driver.keys("2");
    driver.assert_shows(&["fresh"]);
    driver.keys("⇥");
    driver.assert_shows(&["uncommitted"]);
}

#[test]
fn the_lesson_on_clocks_draws_every_number_that_it_names() {
    let lamport: &[&str] = &["(1) write", "(2) receive", "(3) write"];
    assert_drawn(
        "lesson-clocks",
        &[
            ("A Lamport clock", lamport),
            ("lilac has (3)", lamport),
            ("the reverse does not hold", lamport),
            (
                "a count per replica",
                &["[oslo lima tokyo]", "[1 0 0]", "[1 1 0]"],
            ),
            ("[1 2 0]", &["[1 0 0] before", "[0 0 1] concurrent"]),
            ("version vector", &["lilac 1 1 0"]),
            (
                "siblings",
                &[
                    "green 1 0 lower 0 before lilac",
                    "red 0 lower 0 lower 1 higher concurrent with lilac",
                    "2 siblings",
                ],
            ),
            ("these two writes", &["plum 2 1 1 ice 0 0 2"]),
            (
                "Neither",
                &["before plum", "2 higher 1 higher 1 lower concurrent"],
            ),
            (
                "simpler design",
                &["with timestamps", "5.3 s", "5.8 s", "LOST"],
            ),
        ],
    );
}

#[test]
fn the_lesson_on_merging_draws_both_inputs_and_the_result_of_each_merge() {
    assert_drawn(
        "lesson-merging",
        &[
            ("Five", &["had 0 2 2", "sent 3 0 3", "lima has 3 2 5"]),
            ("Still 5", &["had 3 2 5", "sent 3 0 3", "lima has 3 2 5"]),
            ("merge their carts", &["cart, key 2 of 4", "+ pen added"]),
            (
                "A remove",
                &["oslo sent removed not seen", "has removed has it {pen}"],
            ),
            (
                "marker",
                &["had cat v1", "later timestamp", "lima has tombstone v2"],
            ),
            ("is back", &["oslo had nothing", "oslo has hello v1"]),
        ],
    );
}

#[test]
fn the_lesson_on_consensus_draws_a_stale_read_at_a_leader_that_was_replaced() {
    assert_drawn(
        "lesson-consensus",
        &[
            ("in one log", &["log free ●"]),
            ("still acts as", &["term 1", "term 2"]),
            ("must not answer", &["oslo LEADER", "lima LEADER", "STALE"]),
            ("sold twice", &["with no consensus", "LOST", "lost writes"]),
        ],
    );
}

#[test]
fn the_commit_point_is_drawn_in_logs_and_on_cards_with_and_without_colours() {
    let mut pictures = Vec::new();
    for words in ["cannot commit", "still acts as"] {
        let mut driver = Driver::built_in("lesson-consensus");
        picture_at(&mut driver, words);
        pictures.push(driver.text(80, 24));
        driver.theme(ThemeKind::Dark, ColourDepth::None);
        driver.glyphs(&ASCII);
        pictures.push(driver.text(80, 24));
    }
    insta::assert_snapshot!(pictures.join("\n\n"));
}

#[test]
fn each_question_of_the_lesson_on_histories_draws_only_its_own_history() {
    assert_drawn(
        "lesson-histories",
        &[
            ("A history lists", &["At first, x = 0."]),
            ("In one history", &["At first, y = 0."]),
            ("In another one", &["At first, p = 0, q = 0."]),
            (
                "the last history",
                &["At first, post = none, reply = none."],
            ),
        ],
    );
}

#[test]
fn the_lesson_on_histories_draws_the_orders_and_the_anomaly_that_it_speaks_of() {
    assert_drawn(
        "lesson-histories",
        &[
            ("not linearizable", &["order: Ben R y=0, Ann W y=1"]),
            (
                "not sequential",
                &[
                    "Ann sees: W p=1, R q=0, W q=1",
                    "Ben sees: W q=1, R p=0, W p=1",
                ],
            ),
            ("not even causal", &["OUT OF ORDER"]),
            (
                "PRAM",
                &["Cleo sees: W reply=how sad, R reply=how sad, R post=none, W post="],
            ),
        ],
    );
}

#[test]
fn the_lesson_on_read_replicas_draws_the_log_that_it_introduces() {
    assert_drawn("lesson-read-replicas", &[("in its log", &["log cow"])]);
}

#[test]
fn the_lesson_on_replicas_marks_the_message_that_it_calls_dropped() {
    assert_drawn("lesson-replicas", &[("is dropped", &["×"])]);
}

#[test]
fn the_lesson_on_gossip_quotes_the_figures_of_its_run() {
    assert_drawn(
        "lesson-gossip",
        &[
            ("Only 1 of 64", &["rain v2: 1 ", "fog v1: 63"]),
            ("three rounds reach 15", &[" 15 ", "round 0 1 2 3"]),
            (
                "2.6 rounds on average, and 16 need 6.4",
                &[" 2.6", " 6.4", "64 ?"],
            ),
            ("2.6, 6.4, 9.6 and 12.1", &["8 9 10 ", " 9.6", " 12.1"]),
            ("reached 63", &["snow v3: 63", "1 down"]),
            ("All 64", &["snow v3: 64"]),
            ("all 32 keys", &["0 hashes and 32 of 32 keys"]),
            ("11 hashes and 1 key", &["11 hashes and 1 of 32 keys"]),
            ("1 hash", &["1 hash and 0 of 32 keys"]),
        ],
    );
}

#[test]
fn clocks_merge_at_each_arrival_and_a_lamport_clock_rises_along_every_path() {
    let mut driver = Driver::built_in("lesson-clocks");
    picture_at(&mut driver, "siblings");
    let snapshot = driver.snapshot();
    let events = snapshot.clocked_events().expect("a short run");
    let last = events.last().expect("an event");
    // Tokyo has written red and received green, and now receives lilac from Lima's second event.
    let counts: Vec<u32> = snapshot
        .node_ids()
        .map(|node| last.vector.get(node))
        .collect();
    assert_eq!(counts, [1, 2, 3]);
    assert_eq!(last.lamport, 4);
    for one in &events {
        for other in &events {
            if one.relation(other) == CausalOrder::Before {
                assert!(one.lamport < other.lamport && one.row < other.row);
            }
        }
    }
}

#[test]
fn a_merge_is_drawn_in_the_instant_in_which_it_happens() {
    let mut driver = Driver::built_in("lesson-merging");
    for words in ["Five", "A remove", "marker", "is back"] {
        picture_at(&mut driver, words);
        let snapshot = driver.snapshot();
        let merge = Merge::latest(&snapshot).expect("a merge");
        assert_eq!(merge.position.time, snapshot.view.position.time, "{words}");
    }
}

#[test]
fn two_keys_that_differ_at_the_root_take_two_paths_through_the_tree() {
    let preset = "
title: Trees
cluster: {replicas: 2, replication: {leaderless: {n: 2, write: one, replicate: gossip, anti_entropy: {style: push, digest: merkle}}}}
data: {k0: 0, k1: 0, k2: 0, k3: 0, k4: 0, k5: 0, k6: 0, k7: 0}
script: [write: {key: k0, value: 1}, write: {key: k7, value: 1}, {say: Two keys differ., show: exchange}]
";
    let scenario = scenario(preset);
    let mut driver = Driver::new(scenario);
    go_on(&mut driver, "a");
    let exchange = Exchange::next(&driver.snapshot()).expect("an exchange");
    assert_eq!((exchange.hashes, exchange.keys.len()), (1 + 2 + 4 + 4, 2));
    driver.assert_shows(&["× = · · · · = ×"]);
}

#[test]
fn each_drawing_fits_the_smallest_and_the_largest_screens_or_gives_way() {
    for lesson in sample(["lesson-clocks", "lesson-merging", "lesson-gossip"], 1) {
        let mut driver = Driver::built_in(lesson);
        while driver.snapshot().script.upcoming.is_some() {
            go_on(&mut driver, "a");
            for (width, height) in [(60, 18), (40, 28), (120, 36)] {
                let text = driver.text(width, height);
                assert!(text.contains("help"), "{text}");
            }
        }
    }
}

/// Returns the screen at the first sentence or question of a script.
fn screen_after(script: &str) -> String {
    let preset = format!(
        "title: A list
cluster: {{replicas: [oslo, lima, rome]}}
network: {{latency: 1s}}
clients: [{{name: ann, at: oslo}}, {{name: ben, at: lima}}]
data: {{x: egg}}
script: [{script}]"
    );
    let scenario = scenario(&preset);
    let mut driver = Driver::new(scenario);
    go_on(&mut driver, "a");
    driver.text(80, 24)
}

#[test]
fn a_question_does_not_stand_under_a_failure_from_before_the_last_change() {
    for (change, is_shown) in [("pause: 1ms", true), ("set: {read: quorum}", false)] {
        let text = screen_after(&format!(
            "crash: oslo, read: {{by: ann, key: x}}, {change}, \
             {{predict: And Ben, choices: {{a: egg, b: tea}}}}, {{read: {{by: ben, key: x}}, answer: a}}"
        ));
        assert_eq!(text.contains("REFUSED"), is_shown, "{text}");
    }
}
