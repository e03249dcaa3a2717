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
