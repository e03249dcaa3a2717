//! Digits choose where, and `i` chooses who. Nobody acts on both sides of a partition.

use std::collections::BTreeMap;

use laggard_sim::{ClientId, NodeId, action::Command};
use laggard_term::platform::events::{MouseButton, MouseEventKind};
use laggard_testkit::{proptest_config, runs};
use proptest::{collection::vec, prelude::*, sample::select};

use super::{
    driver::Driver,
    editing::{FIVE, after, caption, operations},
};

/// Presets, each with the keys that prepare it.
const CLUSTERS: &[(&str, &str)] = &[
    ("favorite-color", ""),
    ("favorite-color", FIVE),
    ("favorite-color", ":primary⏎⎋"),
    ("comments", ""),
    ("redis-failover", ""),
    ("postgres-saved-profile", ""),
];

/// Keys that open something and close it again.
const LOOKS: &[&str] = &[
    "e⎋",
    "e⎋",
    "ee⎋",
    "⏎⎋",
    "K▼⎋",
    "?⎋",
    "d⎋",
    "W⎋",
    "l►⎋",
    "⇥⇥⇥⇥",
];

fn open(preset: &str, keys: &str) -> Driver {
    let mut driver = Driver::built_in(preset);
    driver.keys(keys);
    driver
}

#[test]
fn who_acts_after_these_keys() {
    for (keys, expected) in [
        ("1w3w", "Ann 1, Ann 3"),
        ("3ir2r3r", "Ben 3, Ben 2, Ben 3"),
        ("ririri", "Ann 1, Ben 1, Ann 1"),
        ("iiriri", "Cleo 1, Ann 1"),
        ("iiir", "Ann 1"),
        ("iiwuw", "Cleo 1"),
        ("2pw1w3w2wP1w", "Ann 2, Ben 1, Ben 3, Ann 2, Ann 1"),
        ("w2repw1w", "Ann 1, Ann 2, Ann 2, Ben 1"),
        ("2pwiw1w", "Ann 2, Ben 2, Cleo 1"),
        ("2pwu1w", "Ann 1"),
        ("1pw2p3w", "Ann 1, Ben 3"),
        (" 1pwPp3w", "Ann 1, Ann 3"),
        ("2pwWred at=tokyo⏎", "Ann 2, Ben 3"),
        ("2pw1Wred by=ann⏎", "Ann 2, Ann 1"),
    ] {
        assert_eq!(operations(&after(keys)).join(", "), expected, "{keys}");
    }
}

#[test]
fn the_caption_names_a_stand_in_and_offers_a_second_writer() {
    let captions = [
        "2pw1",
        "2pw1w",
        "2pw1w|||·",
        "2pw1w||||Pg||||||||||||",
        "1w3w",
        "1w3w||||",
        "1w||||3w",
        "1w3wi",
        "ii",
    ]
    .map(|keys| format!("{keys}\n    {}", caption(&after(keys))));
    insta::assert_snapshot!(captions.join("\n"));
}

#[test]
fn what_a_client_did_on_another_side_is_in_the_past() {
    let mut driver = after("w2rep");
    driver.assert_shows(&["Ann wrote green at oslo, read blue", "► Ann read"]);
    assert_eq!(driver.ui.frame.clients.len(), 1);
    assert!(!after("2p").text(80, 24).contains("Ben"));
}

#[test]
fn a_panel_that_has_stopped_the_clock_starts_it_again() {
    for panel in ["e", "d", "⇥⏎"] {
        assert!(
            !after(&format!("w{panel}")).snapshot().clock.is_running(),
            "{panel}"
        );
        assert!(
            after(&format!("w{panel}⎋")).snapshot().clock.is_running(),
            "{panel}"
        );
        assert!(
            !after(&format!("w {panel}⎋")).snapshot().clock.is_running(),
            "{panel}"
        );
    }
}

#[test]
fn a_click_on_a_name_chooses_that_client() {
    for (keys, width) in [("", 80), ("", 50), ("⇥m", 80)] {
        let mut driver = after(&format!("3iwi1{keys}"));
        let screen = driver.text(width, 30);
        let mut rows = (0..).zip(screen.lines());
        let found = rows.find_map(|(y, row)| Some((y, row.split_once("Ben")?.0)));
        let (y, before) = found.expect("his name");
        let x = u16::try_from(before.chars().count()).expect("a column");
        driver.mouse(MouseEventKind::Down(MouseButton::Left), x, y);
        driver.keys("r");
        assert_eq!(operations(&driver), ["Ben 3", "Ben 1"], "{screen}");
    }
}

proptest! {
    #![proptest_config(proptest_config(runs(4, 50)))]

    #[test]
    fn neither_the_way_to_a_replica_nor_a_look_changes_the_run(
        (preset, setup) in select(CLUSTERS),
        turns in vec(("[1-5◄►▲▼]{0,4}", "[1-3]", select(LOOKS), "w|w|r|r|p|p|P|i|a|\\|"), 4..12),
    ) {
        let mut direct = open(preset, setup);
        let mut wandering = open(preset, setup);
        let replicas = direct.snapshot().view.replicas.len();
        for (detour, digit, look, command) in turns {
            let digit = digit.parse::<usize>()?.min(replicas);
            direct.keys(&format!("{digit}{command}·"));
            wandering.text(80, 24);
            wandering.keys(&format!("{detour}{digit}{look}{command}·"));
            let one = direct.snapshot();
let other = wandering.snapshot();
            prop_assert_eq!(one.run().log(), other.run().log());
            prop_assert_eq!(one.view.position, other.view.position);
        }
    }
}

proptest! {
    #![proptest_config(proptest_config(runs(12, 170)))]

    #[test]
    fn the_chosen_client_acts_unless_it_has_acted_on_another_side(
        (preset, setup) in select(CLUSTERS),
        keys in "([1-5]?(p|w|w|r|r)|[1-5]w|i|[P|]){8,24}",
    ) {
        let mut driver = open(preset, setup);
        let mut places: BTreeMap<ClientId, NodeId> = BTreeMap::new();
        let chosen_in = |driver: &Driver| {
            let snapshot = driver.snapshot();
            driver.ui.selection.client_at(None, &snapshot).id(&snapshot)
        };
        let mut chosen = chosen_in(&driver);
        for key in keys.chars() {
            let before = driver.snapshot();
            let marked = driver.ui.selection.acting_client(&before).expect("a client");
            driver.keys(&key.to_string());
            let after = driver.snapshot();
            if key == 'i' {
                chosen = chosen_in(&driver);
            }
            let has_joined = after.view.clients.len() > before.view.clients.len();
            let given = after.run().log()[before.playhead.commands.total..].last();
            if let Some(Command::Submit(operation)) = given.map(|logged| &logged.command) {
                prop_assert_eq!((operation.client, operation.node), (marked.id, Some(marked.node)));
                let is_elsewhere = |client| {
                    places.get(&client).is_some_and(|place| before.view.has_wall(*place, marked.node))
                };
                prop_assert!(!is_elsewhere(operation.client));
                prop_assert_eq!(operation.client != chosen, is_elsewhere(chosen));
                if has_joined && operation.client != chosen {
                    let mut others = before.view.active_clients();
                    prop_assert!(others.all(|(client, _)| is_elsewhere(client)));
                }
                places.insert(operation.client, marked.node);
            } else {
                prop_assert!(!has_joined);
            }
            if after.view.walls().next().is_none() {
                places.clear();
            }
        }
    }
}
