//! Prompts, lists, the mouse and questions to the class.

use laggard_term::platform::events::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use laggard_testkit::sample;
use laggard_view::sentences::Refusal;
use rand::{RngExt as _, seq::IndexedRandom as _};

use super::{
    driver::{Driver, favourite_colour},
    pictures::{crowded, lesson},
};
use crate::tui::{
    keys::{Action, KeymapLayer},
    state::{ListChoice, ListKind, Overlay, Prompt, PromptKind, View},
};

/// Returns the text of the open prompt and the position of its cursor, as `text|position`.
fn typed(driver: &Driver) -> String {
    match &driver.ui.overlay {
        Overlay::Prompt(prompt) => format!("{}|{}", prompt.text(), prompt.input.cursor()),
        _ => String::new(),
    }
}

fn mouse(kind: MouseEventKind, column: u16, row: u16) -> MouseEvent {
    MouseEvent {
        kind,
        column,
        row,
        modifiers: KeyModifiers::NONE,
    }
}

fn click(driver: &mut Driver, column: u16, row: u16) {
    driver.mouse(MouseEventKind::Down(MouseButton::Left), column, row);
}

#[test]
fn a_typed_line_is_edited_where_the_cursor_stands() {
    let mut driver = Driver::after(3, "Wgren");
    driver.act(KeymapLayer::Prompt, Action::Left);
    driver.keys("e");
    assert_eq!(typed(&driver), "green|4");
    driver.act(KeymapLayer::Prompt, Action::ToFirst);
    driver.act(KeymapLayer::Prompt, Action::EraseForward);
    assert_eq!(typed(&driver), "reen|0");
    driver.act(KeymapLayer::Prompt, Action::ToLast);
    driver.act(KeymapLayer::Prompt, Action::EraseBack);
    assert_eq!(typed(&driver), "ree|3");
    driver.act(KeymapLayer::Prompt, Action::EraseAll);
    assert_eq!(typed(&driver), "|0");
}

#[test]
fn a_typed_line_is_edited_word_by_word() {
    let mut driver = Driver::after(3, "Wdark olive green");
    driver.act(KeymapLayer::Prompt, Action::WordLeft);
    assert_eq!(typed(&driver), "dark olive green|11");
    driver.act(KeymapLayer::Prompt, Action::EraseWord);
    assert_eq!(typed(&driver), "dark green|5");
    driver.act(KeymapLayer::Prompt, Action::ToFirst);
    driver.act(KeymapLayer::Prompt, Action::WordRight);
    assert_eq!(typed(&driver), "dark green|5");
}

#[test]
fn tab_completes_the_word_before_the_cursor_and_then_goes_on_to_the_next() {
    let mut driver = Driver::new(crowded());
    driver.keys("Wred b⇥");
    assert_eq!(typed(&driver), "red by=|7");
    driver.keys("⇥");
    assert_eq!(typed(&driver), "red by=alice|12");
    driver.keys("⇥");
    assert_eq!(typed(&driver), "red by=bob|10");
    driver.keys(" level=q⇥ at=l⇥⏎");
    assert_eq!(driver.ui.layer(), KeymapLayer::Main, "{}", driver.status());
}

#[test]
fn pasted_control_characters_and_new_lines_are_left_out() {
    let mut driver = Driver::after(3, "W");
    let snapshot = driver.snapshot();
    driver.ui.type_text("gr\u{1b}[31mee\r\nn\u{7}\t", &snapshot);
    assert_eq!(typed(&driver), "gr[31meen|9");
    driver.keys("⎋?");
    driver.ui.type_text("part\r\n", &snapshot);
    let Overlay::Choice(ListKind::Help, list) = &driver.ui.overlay else {
        panic!("help is up")
    };
    assert_eq!(list.filter(), "part");
}

#[test]
fn help_is_searched_by_typing_and_runs_what_is_chosen() {
    let mut driver = Driver::after(3, "?freeze the selected⏎");
    assert_eq!(driver.ui.layer(), KeymapLayer::Main);
    assert_eq!(
        driver.snapshot().view.replicas[0].status,
        laggard_sim::NodeStatus::Frozen
    );
    driver.keys("?no such thing⏎");
    assert_eq!(
        driver.ui.layer(),
        KeymapLayer::Help,
        "nothing to run keeps the list"
    );
    assert_eq!(driver.refusal(), Some(&Refusal::NoMatch));
}

#[test]
fn the_palette_finds_every_action_by_its_exact_name() {
    for entry in sample(
        crate::tui::keys::TABLE
            .iter()
            .filter(|entry| entry.is_in_palette()),
        1,
    ) {
        let mut driver = Driver::after(3, ":");
        let snapshot = driver.snapshot();
        driver.ui.type_text(entry.name, &snapshot);
        let list = driver
            .ui
            .overlay
            .list_of(ListKind::Palette)
            .expect("the palette is open");
        assert!(
            matches!(list.selected_choice(), ListChoice::Action(action) | ListChoice::Unavailable(action) if action == entry.action),
            "{}",
            entry.name
        );
    }
}

#[test]
fn the_arrows_reach_a_link_whose_end_has_no_digit() {
    let driver = Driver::after(12, "l◄x");
    let partition = driver.snapshot().view.partitions[0].shape.clone();
    assert_eq!(
        partition,
        laggard_sim::net::PartitionShape::Link(laggard_sim::NodeId(0), laggard_sim::NodeId(11))
    );
}

#[test]
fn a_click_picks_a_card_or_runs_a_hint_and_the_wheel_scrolls() {
    let mut driver = Driver::after(3, "w||");
    driver.text(80, 24);
    let card = driver.ui.frame.cards[2];
    click(&mut driver, card.x + 3, card.y + 1);
    assert_eq!(driver.ui.selection.replica.index(), 2);
    let (place, action) = driver
        .ui
        .frame
        .hints
        .iter()
        .find(|(_, action)| *action == Action::Isolate)
        .copied()
        .expect("p");
    click(&mut driver, place.x, place.y);
    assert_eq!(
        (action, driver.snapshot().view.partitions.len()),
        (Action::Isolate, 1)
    );
    let snapshot = driver.snapshot();
    assert!(
        driver
            .ui
            .on_mouse(mouse(MouseEventKind::Moved, card.x, card.y), &snapshot)
            .is_empty()
    );
}

#[test]
fn a_click_under_a_list_picks_no_card() {
    let mut driver = Driver::comparable(3, "V");
    driver.text(80, 24);
    let card = driver.ui.frame.cards[1];
    click(&mut driver, card.x + 1, card.y + 1);
    assert_eq!(driver.ui.selection.replica.index(), 0);
}

#[test]
fn a_question_counts_hands_and_goes_on_with_the_script() {
    let mut driver = Driver::new(lesson());
    driver.keys("nn");
    assert_eq!(driver.ui.layer(), KeymapLayer::Question);
    driver.keys("+");
    assert_eq!(driver.refusal(), Some(&Refusal::NoAnswerMarked));
    driver.keys("sb+++-a+");
    let text = driver.text(80, 24);
    assert!(
        text.contains("► a") && text.contains("▄ 1  ") && text.contains("▄ 2  "),
        "{text}"
    );
    driver.keys("?⎋");
    assert_eq!(
        driver.ui.layer(),
        KeymapLayer::Question,
        "help over a question goes back to it"
    );
    driver.keys("⏎");
    assert_eq!(driver.ui.layer(), KeymapLayer::Main);
    assert_eq!(driver.status(), "the class said: a 1, b 2");
    assert_eq!(driver.text(80, 24).matches("It returns blue.").count(), 1);
}

#[test]
fn escape_leads_back_to_the_cluster() {
    for keys in ["?", "W", "V", "l", "e", "⏎", "⇥", "⇥⇥", "e?", "⇥W"] {
        let mut driver = Driver::new(favourite_colour(3));
        driver.keys(keys);
        driver.keys("⎋⎋⎋");
        assert_eq!(
            (driver.ui.layer(), driver.ui.view),
            (KeymapLayer::Main, View::Replicas),
            "{keys:?}"
        );
    }
}

#[test]
fn the_guarantees_and_the_retries_are_in_view_together_on_the_projector() {
    let mut driver = Driver::after(3, "");
    driver.open_setting("read your writes");
    let text = driver.text(80, 24);
    for rule in [
        "Read your writes",
        "Writes follow reads",
        "Session mechanism",
        "redirect",
        "Retries",
        "retry_with_key",
    ] {
        assert!(text.contains(rule), "{rule}\n{text}");
    }
}

#[test]
fn the_wheel_over_an_open_list_moves_its_bar_and_not_the_events_below() {
    for keys in ["w|||⇥⇥?", "w|||⇥⇥:"] {
        let mut driver = Driver::after(3, keys);
        let bar = |driver: &Driver| match &driver.ui.overlay {
            Overlay::Choice(_, list) => list.selected,
            other => panic!("a list is up, not {other:?}"),
        };
        let before = bar(&driver);
        let row = |driver: &Driver| {
            let snapshot = driver.snapshot();
            driver
                .ui
                .views
                .events
                .table
                .selected(&laggard_widgets::events::RunRows::of(
                    &snapshot,
                    &driver.ui.views.events.table,
                ))
        };
        let scroll = row(&driver);
        let snapshot = driver.snapshot();
        assert!(
            driver
                .ui
                .on_mouse(mouse(MouseEventKind::ScrollDown, 40, 10), &snapshot)
                .is_empty()
        );
        assert!(bar(&driver) > before && row(&driver) == scroll, "{keys}");
        // The way down may have skipped a heading, so the way back can take two steps.
        for _ in 0..2 {
            driver
                .ui
                .on_mouse(mouse(MouseEventKind::ScrollUp, 40, 10), &snapshot);
        }
        assert_eq!(bar(&driver), before, "{keys}");
    }
}

#[test]
fn the_palette_lists_no_presets_before_a_search() {
    let mut driver = Driver::after(3, ":");
    let list = driver.ui.overlay.list_of(ListKind::Palette).expect("open");
    let is_preset =
        |entry: &crate::tui::state::ListEntry| matches!(entry.choice, ListChoice::Preset(_));
    assert!(!list.entries.iter().any(is_preset));
}

#[test]
fn every_preset_is_listed_with_its_whole_title_and_description() {
    let mut driver = Driver::after(3, ":open-preset⏎");
    let list = driver.ui.overlay.list_of(ListKind::Preset).expect("open");
    let entries = list.entries.clone().into_iter().enumerate();
    let presets = entries.filter(|(_, entry)| !entry.is_heading());
    for (index, entry) in sample(presets, 5) {
        driver
            .ui
            .overlay
            .list_of(ListKind::Preset)
            .expect("open")
            .selected = index;
        for (width, height) in [(80, 24), (40, 28)] {
            let text = driver.text(width, height);
            let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
            for part in entry.paragraphs().iter().chain([&entry.text]) {
                assert!(words.contains(part.as_str()), "no {part:?} in\n{text}");
            }
            // The picture below the rule marks a waiting client with an ellipsis.
            let mut list = text.lines().take_while(|row| !row.starts_with(" ─"));
            assert!(width < 80 || !list.any(|row| row.contains('…')), "{text}");
        }
    }
}

#[test]
fn the_list_of_presets_says_why_it_has_opened() {
    let mut driver = Driver::after(3, "");
    driver.ui = std::mem::take(&mut driver.ui).with_preset_list("no preset is called `nonsense`");
    driver.settle();
    driver.assert_shows(&[
        "Presets: Enter replaces",
        "× no preset is called `nonsense`",
    ]);
}

#[test]
fn every_prompt_refuses_an_unknown_or_repeated_field_wherever_it_stands() {
    let driver = Driver::after(3, "");
    let snapshot = driver.snapshot();
    let mut rng = laggard_testkit::rng();
    for (kind, line) in [
        (PromptKind::Write, "dark green at=lon"),
        (PromptKind::Read, "at=lon"),
    ] {
        let accepts = |line: String| {
            Prompt::new(kind, line)
                .commands(&driver.ui.selection, &snapshot)
                .is_ok()
        };
        assert!(accepts(line.into()), "{line}");
        let (_, last) = line.rsplit_once(' ').unwrap_or(("", line));
        assert!(!accepts(format!("{line} {last}")), "{line}");
        for _ in 0..50 {
            let name: String = (0..rng.random_range(1..6))
                .map(|_| rng.random_range('a'..='z'))
                .collect();
            let field = format!("{name}=blue");
            let mut words: Vec<&str> = line.split(' ').collect();
            words.insert(rng.random_range(0..=words.len()), &field);
            assert!(
                kind.settings().contains(&&*name) || !accepts(words.join(" ")),
                "{words:?}"
            );
        }
    }
    assert_eq!(Driver::after(1, "Wvalue=a=b⏎").values(), ["a=b"]);
}

#[test]
fn a_conditional_write_takes_effect_exactly_if_the_primary_holds_the_old_value() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys("Wgreen if=blue⏎");
    assert!(driver.refusal().is_some() && driver.snapshot().run().log().is_empty());

    let preset = "{title: T, cluster: {replication: {primary: {}}}, data: {color: blue}}";
    let mut driver = Driver::new(laggard_testkit::scenario(preset));
    let mut rng = laggard_testkit::rng();
    let mut held = vec!["blue"];
    for _ in 0..20 {
        let new = *["blue", "green", "red"].choose(&mut rng).expect("a value");
        let old = *held.choose(&mut rng).expect("a value");
        if held.last() == Some(&old) {
            held.push(new);
        }
        let commands = driver.snapshot().playhead.commands.total;
        driver.keys(&format!("W{new} if={old}⏎|"));
        assert_eq!(driver.snapshot().playhead.commands.total, commands + 1);
        assert_eq!(held.last(), Some(&&*driver.values()[0]));
    }
    driver.keys("r|Wplum if=last⏎|Wlilac if=absent⏎|");
    assert_eq!(driver.values()[0], "plum");
}
