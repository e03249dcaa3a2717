//! The search understands everyday words. The phrases are data in `phrases.yaml`, beside this file.

use std::{collections::BTreeMap, fs};

use laggard_term::platform::events::KeyCode;
use laggard_testkit::{built_in, repository, sample};
use serde::Deserialize;

use super::driver::Driver;
use crate::tui::{
    keys::{self, Action, KeymapLayer},
    phrases::WISHES,
    state::{ListChoice, ListKind, Overlay},
};

/// The phrases that are typed after some keys, between semicolons, by the row that they select.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Scene {
    preset: String,
    keys: String,
    selects: BTreeMap<String, String>,
}

/// Types `phrase` into the open palette, and returns its [`selected_row`].
fn selected_by(phrase: &str, driver: &mut Driver) -> String {
    driver.act(KeymapLayer::Choice, Action::EraseAll);
    driver.paste(phrase);
    selected_row(phrase, driver)
}

/// Returns the label of the row that the typed `phrase` selects, with "!" before one that is refused.
fn selected_row(phrase: &str, driver: &Driver) -> String {
    let Overlay::Choice(ListKind::Palette, list) = &driver.ui.overlay else {
        panic!("the palette is open");
    };
    let Some(entry) = list.filtered().get(list.selected).copied() else {
        return "nothing".into();
    };
    match entry.choice {
        ListChoice::Heading => "nothing".into(),
        ListChoice::Refused(_) if entry.label == phrase => "refused".into(),
        ListChoice::Refused(_) | ListChoice::Unavailable(_) => format!("!{}", entry.label),
        ListChoice::Term(_) => format!("term {}", entry.label),
        ListChoice::View(_) | ListChoice::Theme(_) => format!("{} {}", entry.label, entry.text),
        _ if entry.label == "settings" && entry.text.starts_with("Enter") => entry.text.clone(),
        _ => entry.label.clone(),
    }
}

#[test]
fn each_phrase_selects_its_row() {
    let text =
        fs::read_to_string(repository().join("crates/laggard-screen/src/tui/tests/phrases.yaml"));
    let scenes: Vec<Scene> = serde_yaml::from_str(&text.expect("the phrases")).expect("scenes");
    let mut wrong = Vec::new();
    for scene in scenes {
        let mut driver = Driver::played(built_in(&scene.preset), &(scene.keys + ":"));
        for (row, phrases) in sample(&scene.selects, 1) {
            for phrase in phrases.split(';').map(str::trim) {
                let selected = selected_by(phrase, &mut driver);
                if selected != *row {
                    wrong.push(format!("{phrase} => {selected}, and not {row}"));
                }
            }
        }
        // Other tests type a search at once, so this one must see the beginnings of its words.
        for phrase in sample(
            scene
                .selects
                .values()
                .filter_map(|all| all.split(';').next()),
            20,
        ) {
            let at_once = selected_by(phrase, &mut driver);
            driver.act(KeymapLayer::Choice, Action::EraseAll);
            for letter in phrase.chars() {
                driver.code(KeyCode::Char(letter));
            }
            assert_eq!(selected_row(phrase, &driver), at_once, "{phrase}");
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn each_meaning_of_a_wish_is_an_action_or_selects_a_row_of_its_own() {
    let mut driver = Driver::played(built_in("favorite-color"), ":");
    let names = WISHES.iter().flat_map(|rule| &rule.means);
    // A leaderless cluster has no log.
    let is_own_row = |name: &&&str| !["term", "wait", "conflict rule log order"].contains(name);
    for name in names
        .filter(is_own_row)
        .filter(|it| keys::named(it).is_none())
    {
        let selected = selected_by(name, &mut driver);
        assert!(
            selected.contains(name) || name.ends_with(&selected),
            "{name} => {selected}"
        );
    }
}
