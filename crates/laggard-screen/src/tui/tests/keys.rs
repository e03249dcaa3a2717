//! Plays the scenes from the table of keys, and tests the keys that one row of that table cannot
//! cover.

use std::{collections::BTreeSet, mem};

use laggard_sim::action::{NodeStatus, SessionGuarantee};
use laggard_term::platform::events::{KeyCode, KeyEvent, KeyModifiers};
use laggard_testkit::scenario;
use laggard_view::sentences::Refusal;
use ratatui::{buffer::Buffer, layout::Rect};

use super::{
    driver::{Driver, favourite_colour},
    key_scenes::{
        Binding, ENDINGS, Effect, Opens, Row, Scene, has_line, keys_of, pressed_bindings, scenes,
    },
    pictures::{crowded, monitored},
};
use crate::tui::{
    frame::draw::present,
    keys::{self, KeyChord, KeymapLayer, TABLE, lookup},
    state::{Effect as UiEffect, Toggle},
};

/// Defines one test for each scene.
macro_rules! test_each_scene {
    ($($name:ident,)*) => {
        $(
            #[test]
            fn $name() {
                let scene = scenes().find(|scene| scene.name == stringify!($name));
                play(scene.expect("a scene with the name of the test"));
            }
        )*

        #[test]
        fn every_scene_has_a_test() {
            let names: Vec<&str> = scenes().map(|scene| scene.name).collect();
            assert_eq!(names, [$(stringify!($name)),*], "update `test_each_scene!`");
        }
    };
}

test_each_scene!(
    keys_that_write_and_read,
    keys_that_break_and_mend,
    keys_that_change_the_members,
    keys_of_time,
    keys_that_pick_a_replica,
    the_key_of_a_failover,
    keys_that_turn_the_view,
    keys_of_the_program,
    keys_of_the_table_of_operations,
    keys_of_the_timeline,
    keys_of_the_settings,
    keys_of_messages_in_flight,
    keys_of_the_palette,
    the_palette_and_help_find_by_every_word_in_any_order,
    keys_of_a_typed_line,
    keys_of_lists,
    keys_of_help,
    keys_of_a_question,
    keys_of_the_clipboard,
    keys_of_a_remote,
    the_key_of_a_remote_at_a_question,
);

fn play(scene: &Scene) {
    let mut driver = open(scene.opens);
    let scene_name = scene.name;
    for row in scene.rows {
        match *row {
            Row::Lead(keys, effect) => {
                let what = format!("{scene_name}: {keys:?}");
                check_effect(&mut driver, &what, keys, effect);
            }
            Row::Press(
                Binding {
                    layer,
                    action,
                    chord,
                },
                effect,
            ) => {
                let what = format!("{scene_name}: {action} ({chord} in {layer:?})");
                assert_eq!(action_name(&driver, chord), Some(action), "{what}");
                check_effect(&mut driver, &what, &keys_of(chord), effect);
            }
        }
    }
}

fn open(opens: Opens) -> Driver {
    match opens {
        Opens::Preset(text) => {
            let scenario = scenario(text);
            let mut driver = Driver::new(scenario);
            driver.ui.preset = Some("preset.yaml".into());
            driver
        }
        Opens::Remote(text) => {
            let mut driver = open(Opens::Preset(text));
            driver.ui.options.remote = Toggle::On;
            driver
        }
        Opens::BuiltIn(name) => Driver::built_in(name),
    }
}

/// Returns the name of the action that `chord` runs in the current layer.
fn action_name(driver: &Driver, chord: &str) -> Option<&'static str> {
    let action = if let Some(action) = chord.strip_prefix(':').and_then(keys::named) {
        action
    } else {
        let key = keys_of(chord).chars().next()?;
        lookup(driver.ui.layer(), key_event(key))?
    };
    Some(keys::entry(action)?.name)
}

/// Returns the event for one character of a string of keys in the table.
fn key_event(key: char) -> KeyEvent {
    let with_control = |code| KeyEvent::new(code, KeyModifiers::CONTROL);
    let code = match key {
        '\u{1}'..='\u{1a}' => {
            let letter = char::from(u8::try_from(key).expect("ASCII") | 0x60);
            return with_control(KeyCode::Char(letter));
        }
        '⇐' => return with_control(KeyCode::Left),
        '⇒' => return with_control(KeyCode::Right),
        '⏎' => KeyCode::Enter,
        '⎋' => KeyCode::Esc,
        '⇥' => KeyCode::Tab,
        '⇤' => KeyCode::BackTab,
        '⌫' => KeyCode::Backspace,
        '⌦' => KeyCode::Delete,
        '↑' => KeyCode::Up,
        '↓' => KeyCode::Down,
        '→' => KeyCode::Right,
        '←' => KeyCode::Left,
        '⇱' => KeyCode::Home,
        '⇲' => KeyCode::End,
        '⇞' => KeyCode::PageUp,
        '⇟' => KeyCode::PageDown,
        '①' => KeyCode::F(1),
        other => KeyCode::Char(other),
    };
    KeyEvent::new(code, KeyModifiers::NONE)
}

fn press_all(driver: &mut Driver, keys: &str) {
    for key in keys.chars() {
        driver.press(key_event(key));
    }
}

/// Lets up to 20 s pass, until `holds` is true for the text of the screen.
#[track_caller]
fn wait(driver: &mut Driver, what: &str, holds: impl Fn(&str) -> bool) {
    for _ in 0..200 {
        if holds(&driver.text(80, 24)) {
            return;
        }
        driver.wait(100);
    }
    panic!("{what}: {}\n{}", driver.status(), driver.text(80, 24));
}

fn cursor_column(driver: &mut Driver) -> i32 {
    let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 24));
    let snapshot = driver.snapshot();
    present(&mut driver.ui, &snapshot, &mut buffer).map_or(0, |cursor| i32::from(cursor.x))
}

/// Waits until `effect` is absent, presses `keys`, and waits for `effect`.
fn check_effect(driver: &mut Driver, what: &str, keys: &str, effect: Effect) {
    match effect {
        Effect::Shows(words) => wait(driver, what, |text| !has_line(text, words)),
        Effect::Hides(words) => wait(driver, what, |text| has_line(text, words)),
        Effect::Redraws | Effect::Copies | Effect::Moves(_) => {}
    }
    let column_before = cursor_column(driver);
    press_all(driver, keys);

    let mut needs_event_loop = false;
    for requested in mem::take(&mut driver.effects) {
        match (requested, effect) {
            (UiEffect::OpenPreset(name), _) => *driver = Driver::built_in(&name),
            (UiEffect::Repaint, Effect::Redraws) | (UiEffect::Copy { .. }, Effect::Copies) => {
                return;
            }
            _ => needs_event_loop = true,
        }
    }
    // The tests in `live` and those of the real program check what the event loop does.
    if needs_event_loop {
        return;
    }

    match effect {
        Effect::Shows(words) => wait(driver, what, |text| has_line(text, words)),
        Effect::Hides(words) => wait(driver, what, |text| !has_line(text, words)),
        Effect::Moves(columns) => {
            assert_eq!(cursor_column(driver) - column_before, columns, "{what}");
        }
        Effect::Redraws | Effect::Copies => panic!("{what}: {}", driver.status()),
    }
}

/// Returns the names that the table of keys uses for a chord. A range has one for each character.
fn chord_names(chord: KeyChord) -> Vec<String> {
    match chord {
        KeyChord::Range(first, last) => (first..=last).map(String::from).collect(),
        KeyChord::Key(KeyCode::Delete) => vec!["Delete".into()],
        single => vec![single.to_string()],
    }
}

#[test]
fn every_chord_of_the_key_table_has_a_row() {
    let mut bound = BTreeSet::new();
    for entry in &*TABLE {
        if let Some(command) = entry.palette_command() {
            bound.insert((KeymapLayer::Main, entry.name, command));
        }
        for (layers, chords) in entry.keys {
            for chord in chords.iter().copied().flat_map(chord_names) {
                for layer in *layers {
                    bound.insert((*layer, entry.name, chord.clone()));
                }
            }
        }
    }

    let mut pressed = BTreeSet::new();
    for Binding {
        layer,
        action,
        chord,
    } in pressed_bindings()
    {
        pressed.insert((layer, action, chord.to_owned()));
    }

    let missing: Vec<_> = bound.difference(&pressed).collect();
    assert!(
        missing.is_empty(),
        "no scene in `key_scenes` presses (layer, action, key): {missing:#?}"
    );
    let unknown: Vec<_> = pressed.difference(&bound).collect();
    assert!(
        unknown.is_empty(),
        "the key table does not bind (layer, action, key): {unknown:#?}"
    );
}

#[test]
fn every_layer_can_quit_and_suspend() {
    for ending in &ENDINGS {
        for Binding {
            layer,
            action,
            chord,
        } in ending.bindings()
        {
            let mut driver = open(ending.opens);
            press_all(&mut driver, ending.keys);
            assert_eq!(driver.ui.layer(), layer);
            let text = driver.text(80, 24);
            assert!(text.contains(ending.text), "{text}");

            press_all(&mut driver, &keys_of(chord));
            let last = driver.effects.pop();
            let is_requested = matches!(
                (action, &last),
                ("quit", Some(UiEffect::Quit)) | ("suspend", Some(UiEffect::Suspend))
            );
            assert!(is_requested, "{chord} in {layer:?}: {last:?}");
        }
    }
}

/// Returns the values that a replica holds of the shown key, joined by `+`.
fn value(driver: &Driver, index: usize) -> String {
    let snapshot = driver.snapshot();
    let held = &snapshot.view.replicas[index].held[snapshot.focus.key.index()];
    held.versions()
        .iter()
        .map(|version| version.value.to_string())
        .collect::<Vec<_>>()
        .join("+")
}

#[test]
fn a_message_is_dropped_or_delivered_by_hand_and_that_can_be_undone() {
    let mut driver = Driver::after(3, "w|d");
    assert!(!driver.snapshot().clock.is_running(), "the clock stands");
    driver.keys("/ams→lon⏎drop⏎|");
    assert_eq!(
        (&*value(&driver, 1), &*value(&driver, 2)),
        ("blue", "green")
    );
    let mut driver = Driver::after(3, "w|d/ams→nyc⏎deliver⏎");
    driver.wait(10);
    assert_eq!(
        (&*value(&driver, 1), &*value(&driver, 2)),
        ("blue", "green")
    );
    driver.keys("u||");
    assert_eq!(
        value(&driver, 2),
        "green",
        "undone, it comes in its own time"
    );
}

#[test]
fn a_session_is_promised_what_its_list_says_and_keys_can_follow_its_route() {
    let mut driver = Driver::new(crowded());
    driver.keys("i:read your writes⏎");
    assert_eq!(
        driver.snapshot().view.clients[1].policy.guarantees,
        [SessionGuarantee::ReadYourWrites]
    );
    driver.keys("⎋");
    driver.open_setting("requests go to");
    driver.keys("►⎋w");
    assert_eq!(driver.ui.selection.replica.index(), 0);
    assert_eq!(
        value(&driver, 3),
        "green",
        "written beside bob, not at the picked replica"
    );
}

#[test]
fn copy_takes_what_is_selected() {
    for (keys, what, text) in [
        ("2:copy⏎", "the line of lon", "2 lon"),
        ("w|2re:copy⏎", "the explanation of lon", "lon is STALE"),
        ("w|⏎:copy⏎", "all about ams", "green"),
        ("w||⇥⇥:copy⏎", "the chosen event", "green"),
        ("w|⇥⇥:copy⏎", "the chosen operation", "green"),
        (
            "?Cut the picked link\u{19}",
            "the chosen line",
            "Cut the picked link",
        ),
    ] {
        let mut driver = Driver::after(3, keys.trim_end_matches('\u{19}'));
        if keys.ends_with('\u{19}') {
            driver.press(key_event('\u{19}'));
        }
        match driver.effects.pop() {
            Some(UiEffect::Copy {
                what: said,
                text: copied,
            }) => {
                assert!(
                    said == what && copied.contains(text),
                    "{keys:?}: {said}: {copied}"
                );
            }
            other => panic!("{keys:?} copies, not {other:?}: {}", driver.status()),
        }
    }
}

#[test]
fn a_key_that_does_nothing_here_says_why() {
    let unavailable = |name: &str, status| Refusal::Unavailable {
        name: name.into(),
        status,
    };
    let not_in_status = |name: &str, needed| Refusal::NotInStatus {
        name: name.into(),
        needed,
    };
    for (keys, why) in [
        ("P", Refusal::NoPartition),
        ("C", not_in_status("ams", NodeStatus::Crashed)),
        ("cz", unavailable("ams", NodeStatus::Crashed)),
        ("l1", Refusal::LinkToItself),
        (":promote⏎", Refusal::NoPrimary),
        ("cf", unavailable("ams", NodeStatus::Crashed)),
        ("zf", unavailable("ams", NodeStatus::Frozen)),
        (
            "9",
            Refusal::NoSuchReplica {
                count: 3,
                number: 9,
            },
        ),
        (":branches⏎", Refusal::NoBranches),
        ("l++++++++", Refusal::LinkLatencyLimit("128 s".into())),
    ] {
        assert_eq!(Driver::after(3, keys).refusal(), Some(&why), "{keys:?}");
    }
    assert!(Driver::after(3, "u").status().contains("nothing"));
    let mut primary = Driver::new(monitored());
    for (keys, why) in [
        (":promote⏎", Refusal::AlreadyPrimary("ams".into())),
        ("f", Refusal::NoRepair("primary")),
        ("2c:promote⏎", unavailable("lon", NodeStatus::Crashed)),
        ("Cz:promote⏎", unavailable("lon", NodeStatus::Frozen)),
    ] {
        primary.keys(keys);
        assert_eq!(primary.refusal(), Some(&why), "{keys:?}");
    }
    let mut alone = Driver::new(favourite_colour(1));
    for key in ["p", "f", "x"] {
        alone.keys(key);
        assert_eq!(alone.refusal(), Some(&Refusal::SingleReplica), "{key:?}");
    }
}
