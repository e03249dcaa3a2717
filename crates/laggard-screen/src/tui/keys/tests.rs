//! Each key has one meaning in a layer, each action has one name, and the important actions have
//! hints.

use std::collections::BTreeMap;

use laggard_sim::action::{NodeFault, NodeStatus};
use laggard_term::platform::events::{KeyCode, KeyEvent, KeyEventKind, KeyModifiers};
use laggard_view::sentences::Refusal;
use strum::VariantArray;

use super::*;

fn press(code: KeyCode, modifiers: KeyModifiers) -> KeyEvent {
    KeyEvent::new(code, modifiers)
}

fn main(code: KeyCode, modifiers: KeyModifiers) -> Option<Action> {
    lookup(KeymapLayer::Main, press(code, modifiers))
}

fn character(character: char) -> Option<Action> {
    main(KeyCode::Char(character), KeyModifiers::NONE)
}

/// Returns the names of a chord. A range has one for each of its characters.
fn chord_names(chord: KeyChord) -> Vec<String> {
    match chord {
        KeyChord::Range(first, last) => (first..=last).map(String::from).collect(),
        single => vec![single.to_string()],
    }
}

#[test]
fn no_key_means_two_actions_in_one_layer() {
    let mut bound: BTreeMap<(KeymapLayer, String), &str> = BTreeMap::new();
    for entry in &*TABLE {
        for &layer in KeymapLayer::VARIANTS {
            for key in entry.own_keys_in(layer).flat_map(chord_names) {
                let other = bound.insert((layer, key.clone()), entry.name);
                assert_eq!(other, None, "{key} in {layer:?} also means {}", entry.name);
            }
        }
    }
}

#[test]
fn no_two_actions_share_a_name() {
    let mut names: Vec<&str> = TABLE.iter().map(|entry| entry.name).collect();
    names.sort_unstable();
    let count = names.len();
    names.dedup();
    assert_eq!(names.len(), count);
}

#[test]
fn every_entry_can_be_named_shown_and_pressed() {
    for entry in &*TABLE {
        let kebab = entry
            .name
            .chars()
            .all(|letter| letter.is_ascii_lowercase() || letter == '-');
        assert!(kebab, "{}", entry.name);
        assert!(
            entry.doc.ends_with('.') && !entry.doc.contains('|'),
            "{}",
            entry.doc
        );
        assert!(
            !entry.label.is_empty() && entry.label.chars().count() <= 15,
            "{}",
            entry.label
        );
        assert!(
            !entry.key_names().is_empty()
                && entry.keys.iter().all(|(_, chords)| !chords.is_empty()),
            "{}",
            entry.name
        );
        assert_eq!(named(entry.name), Some(entry.action));
    }
}

#[test]
fn a_capital_is_the_same_with_and_without_shift() {
    for event in [
        press(KeyCode::Char('W'), KeyModifiers::NONE),
        press(KeyCode::Char('W'), KeyModifiers::SHIFT),
        press(KeyCode::Char('w'), KeyModifiers::SHIFT),
    ] {
        assert_eq!(
            lookup(KeymapLayer::Main, event),
            Some(Action::WriteTyped),
            "{event:?}"
        );
    }
    assert_eq!(character('w'), Some(Action::Write));
}

#[test]
fn modifiers_match_exactly() {
    assert_eq!(character('q'), Some(Action::Quit));
    assert_eq!(main(KeyCode::Char('q'), KeyModifiers::CONTROL), None);
    assert_eq!(main(KeyCode::Char('q'), KeyModifiers::ALT), None);
    assert_eq!(
        main(KeyCode::Char('o'), KeyModifiers::CONTROL),
        Some(Action::OpenPreset)
    );
    assert_eq!(
        main(
            KeyCode::Char('o'),
            KeyModifiers::CONTROL | KeyModifiers::ALT
        ),
        None
    );
    assert_eq!(main(KeyCode::Left, KeyModifiers::SHIFT), None);
}

#[test]
fn a_release_means_nothing_and_a_repeat_means_the_key() {
    let mut event = press(KeyCode::Char('w'), KeyModifiers::NONE);
    event.kind = KeyEventKind::Release;
    assert_eq!(lookup(KeymapLayer::Main, event), None);
    assert_eq!(typed_char(event), None);
    event.kind = KeyEventKind::Repeat;
    assert_eq!(lookup(KeymapLayer::Main, event), Some(Action::Write));
}

#[test]
fn plus_and_equals_both_raise_the_latency() {
    assert_eq!(character('='), Some(Action::MoreLatency));
    assert_eq!(
        main(KeyCode::Char('+'), KeyModifiers::SHIFT),
        Some(Action::MoreLatency)
    );
}

#[test]
fn shift_tab_is_not_tab() {
    assert_eq!(
        main(KeyCode::Tab, KeyModifiers::SHIFT),
        Some(Action::PreviousView)
    );
    assert_eq!(
        main(KeyCode::Tab, KeyModifiers::NONE),
        Some(Action::NextView)
    );
}

/// Each alias of a key counts separately, and a range counts as one key.
#[test]
fn at_most_50_keys_are_bound_on_the_main_screen() {
    let chords = TABLE
        .iter()
        .flat_map(|entry| entry.keys_in(KeymapLayer::Main));
    let keys: Vec<String> = chords.map(KeyChord::to_string).collect();
    assert!(keys.len() <= 50, "{} keys: {keys:?}", keys.len());
}

#[test]
fn an_action_without_a_key_is_named_by_its_palette_command() {
    assert_eq!(main_key(Action::Redo), ":redo");
    assert_eq!(
        key_in(KeymapLayer::Question, Action::Redo).as_deref(),
        Some(":redo")
    );
    assert_eq!(key_in(KeymapLayer::Prompt, Action::Redo), None);
    assert_eq!(
        action_of_key(KeymapLayer::Main, ":redo"),
        Some(Action::Redo)
    );
    assert_eq!(action_of_key(KeymapLayer::Main, ":"), Some(Action::Palette));
}

#[test]
fn a_digit_picks_the_replica_of_its_number() {
    assert_eq!(character('1'), Some(Action::Pick(1)));
    assert_eq!(character('9'), Some(Action::Pick(9)));
    assert_eq!(character('0'), None);
}

#[test]
fn letters_are_text_where_text_is_typed() {
    for layer in [KeymapLayer::Prompt, KeymapLayer::Choice, KeymapLayer::Help] {
        for letter in (' '..='~').filter(|letter| !letter.is_control()) {
            let event = press(KeyCode::Char(letter), KeyModifiers::NONE);
            assert_eq!(lookup(layer, event), None, "{letter} in {layer:?}");
            assert_eq!(typed_char(event), Some(letter));
        }
    }
    assert_eq!(
        typed_char(press(KeyCode::Char('u'), KeyModifiers::CONTROL)),
        None
    );
    assert_eq!(
        typed_char(press(KeyCode::Char('é'), KeyModifiers::SHIFT)),
        Some('é')
    );
}

#[test]
fn a_question_takes_its_answers_and_nothing_that_acts_on_the_cluster() {
    let here = |letter| {
        lookup(
            KeymapLayer::Question,
            press(KeyCode::Char(letter), KeyModifiers::NONE),
        )
    };
    assert_eq!(here('a'), Some(Action::Answer(0)));
    assert_eq!(here('e'), Some(Action::Answer(4)));
    assert_eq!(here('q'), Some(Action::Quit));
    assert_eq!(here('1'), Some(Action::Hands(1)));
    for letter in "wrpPxXzZf ".chars() {
        assert_eq!(here(letter), None, "{letter}");
    }
}

#[test]
fn every_layer_can_be_left() {
    for &layer in KeymapLayer::VARIANTS {
        assert_eq!(
            lookup(layer, press(KeyCode::Esc, KeyModifiers::NONE)),
            Some(Action::Close),
            "{layer:?}"
        );
        let quit = press(KeyCode::Char('c'), KeyModifiers::CONTROL);
        assert_eq!(lookup(layer, quit), Some(Action::Quit), "{layer:?}");
    }
}

#[test]
fn keys_are_shown_as_people_write_them() {
    let shown = |action| keys_of(action);
    assert_eq!(shown(Action::Write), "w");
    assert_eq!(shown(Action::Redo), ":redo");
    assert_eq!(shown(Action::Help), "?");
    assert_eq!(shown(Action::Pick(3)), "1-9");
    assert_eq!(shown(Action::PauseOrRun), "Space");
    assert_eq!(shown(Action::Up), "Up");
    assert_eq!(shown(Action::Close), "Esc");
    assert_eq!(shown(Action::PageDown), "PageDown");
    assert_eq!(key_in(KeymapLayer::Main, Action::Quit), Some("q".into()));
    assert_eq!(
        key_in(KeymapLayer::Prompt, Action::Quit),
        Some("Ctrl-C".into())
    );
    assert_eq!(key_in(KeymapLayer::Prompt, Action::Write), None);
}

#[test]
fn the_markdown_table_names_every_action_and_group() {
    let table = markdown_table();
    assert_eq!(table.matches("| **").count(), ActionGroup::VARIANTS.len());
    for entry in TABLE.iter() {
        let has_row = table.contains(&format!("| {} |", entry.name));
        let is_named = table.contains(&format!("`:{}`", entry.name));
        assert!(has_row || is_named, "{}", entry.name);
    }
    assert!(table.contains(
        "| `w` | write | Write the next value at the selected replica, as the selected client. |\n"
    ));
    assert!(table.contains("| `?` | help |"));
    assert!(
        table.lines().all(|line| line.matches('|').count() == 4),
        "{table}"
    );
}

#[test]
fn the_first_hints_are_the_first_minute() {
    let first: Vec<&str> = hints(KeymapLayer::Main)
        .take(4)
        .map(|entry| entry.name)
        .collect();
    assert_eq!(first, ["write", "read", "isolate", "heal"]);
}

fn key_of_fault(fault: NodeFault) -> String {
    let action = match fault {
        NodeFault::Thaw => Action::Restart,
        _ => named(fault.info().name).expect("an action"),
    };
    key_in(KeymapLayer::Main, action).expect("a key or a command")
}

#[test]
fn every_fault_of_a_replica_has_a_key() {
    assert_eq!(
        NodeFault::ALL.map(key_of_fault),
        ["c", ":stop", "C", ":destroy", "z", "C"]
    );
}

#[test]
fn a_refusal_names_the_key_that_brings_the_replica_back() {
    for status in [NodeStatus::Crashed, NodeStatus::Frozen] {
        let fault = status.recovery().expect("the replica is not up");
        let name = "oslo".to_owned();
        let text = Refusal::Unavailable { name, status }.to_string();
        let advice = format!("; {} {}s it", key_of_fault(fault), fault.info().name);
        assert!(text.ends_with(&advice), "{text}");
    }
}
