//! The picture holds still while captions and notices change below it, and a blank row separates them.

use laggard_run::script::LessonPrompt;
use laggard_sim::scenario::Drawing;
use laggard_testkit::{sample, scenario};
use ratatui::{
    buffer::{Buffer, Cell},
    layout::Rect,
};

use super::driver::{Driver, rows};
use crate::{
    presets::builtin_presets,
    tui::{
        frame::{lab_stage, question::QuestionWidget},
        state::LastFrame,
    },
};

/// A lower screen has no blank row above its text.
const MIN_HEIGHT_FOR_BLANKS: u16 = 23;
/// More key presses than any script needs.
const MAX_PRESSES: usize = 200;

fn without_blanks(text: &str) -> String {
    text.split_whitespace().collect()
}

pub(super) fn is_blank_row(buffer: &Buffer, y: u16) -> bool {
    (0..buffer.area.width).all(|x| buffer[(x, y)] == Cell::EMPTY)
}

/// Returns true if the dim last row of a brief diagram stands in the place of the blank row.
fn has_row_of_diagram(frame: &LastFrame) -> bool {
    let mut brief = frame.diagram.iter().flat_map(|layout| &layout.brief);
    brief.any(|brief| brief.footer.is_some())
}

/// Checks that the row above the text is blank, on a screen that has blank rows.
pub(super) fn check_blank_row(driver: &mut Driver, width: u16, height: u16) {
    let buffer = driver.buffer(width, height);
    if let Some(text) = driver.ui.frame.footer_text
        && height >= MIN_HEIGHT_FOR_BLANKS
        && !has_row_of_diagram(&driver.ui.frame)
        // What the picture had no room for matters more than the blank row.
        && (driver.ui.frame.told.is_none() || driver.ui.frame.story.is_some())
    {
        assert!(
            is_blank_row(&buffer, text.y - 1),
            "{}",
            rows(&buffer).join("\n")
        );
    }
}

/// The places of the cards, and everything that they may depend on.
struct Seating {
    cards: Vec<Rect>,
    reason: String,
}

impl Seating {
    fn of(driver: &Driver) -> Self {
        let snapshot = driver.snapshot();
        let cards = driver.ui.frame.cards.clone();
        let replicas = snapshot.view.replicas.iter();
        let members: Vec<_> = replicas.map(|replica| replica.membership).collect();
        let walls: Vec<_> = snapshot.view.walls().map(|wall| &wall.shape).collect();
        // Another tab, a comparison, or a drawing in place of the cards counts as an opened panel.
        let has_cards = cards.iter().any(|card| !card.is_empty());
        let panels = (driver.ui.view, snapshot.comparison.is_some(), has_cards);
        // The bars of operations take the rows that they need from the cards.
        let has_bars = snapshot.drawing() == Drawing::Operations;
        let bars = has_bars.then_some(snapshot.operations.revision);
        let reason = format!("{members:?} {walls:?} {panels:?} {bars:?}");
        Self { cards, reason }
    }
}

/// Returns the area of the tab, together with any cards above it.
fn body_area(driver: &Driver) -> Rect {
    let (tab, _) = driver.ui.frame.views[0];
    let cards = driver.ui.frame.cards.iter().filter(|card| !card.is_empty());
    cards.fold(tab, |area, card| area.union(*card))
}

/// Plays the script with `n`. At each step, checks that the body and the cards have kept their
/// places except for a question, and that the whole sentence or question is on the screen. Returns
/// the height of the body below which a sentence stands.
fn play_through(name: &str, mut driver: Driver, width: u16, height: u16) -> u16 {
    driver.buffer(width, height);
    let opening = body_area(&driver);
    let mut first = None;
    let mut previous: Option<Seating> = None;
    for _ in 0..MAX_PRESSES {
        let script = driver.snapshot().script.clone();
        if script.next == script.steps && !driver.ui.question.is_open() {
            return first.unwrap_or(opening).height;
        }
        driver.keys("n");
        driver.wait_for_script();

        let text = driver.text(width, height);
        check_blank_row(&mut driver, width, height);
        if QuestionWidget::of(&driver.ui, &driver.snapshot()).is_none() {
            let area = body_area(&driver);
            let body = first.get_or_insert(area);
            assert_eq!(area.bottom(), body.bottom(), "{name}\n{text}");
            let seating = Seating::of(&driver);
            let is_still = |previous: Seating| {
                seating.reason != previous.reason || seating.cards == previous.cards
            };
            assert!(
                previous.is_none_or(is_still),
                "{name}: a card has moved\n{text}"
            );
            previous = Some(seating);
        }
        let Some(said) = driver.snapshot().script.said.clone() else {
            continue;
        };
        // The result of a stage of the lab takes the place of its last sentence.
        let mut expected = vec![match lab_stage::ending(&driver.ui, &driver.snapshot()) {
            Some(ending) => ending.to_string(),
            None => said.text().to_owned(),
        }];
        if let LessonPrompt::Question { choices, .. } = said {
            expected.extend(
                choices
                    .iter()
                    .map(|it| format!("{} {}", it.letter, it.text)),
            );
        }
        for part in expected {
            let is_shown = without_blanks(&text).contains(&without_blanks(&part));
            assert!(is_shown, "{name}: no {part:?} in\n{text}");
        }
    }
    panic!("the script of {name} does not end");
}

#[test]
fn the_picture_has_sixteen_rows_at_every_sentence_of_every_preset() {
    for (name, _) in sample(builtin_presets(), 12) {
        assert_eq!(
            play_through(name, Driver::built_in(name), 80, 24),
            16,
            "{name}"
        );
    }
}

#[test]
fn the_picture_holds_still_on_small_screens() {
    for (name, _) in sample(builtin_presets(), 31) {
        play_through(name, Driver::built_in(name), 40, 28);
        play_through(name, Driver::built_in(name), 60, 18);
    }
}

#[test]
fn a_long_text_lowers_the_picture_for_the_whole_preset() {
    let long = "This sentence is one of many. ".repeat(18);
    let preset = format!(
        "title: Long
cluster: {{replicas: [oslo, lima]}}
data: {{x: 0}}
script:
  - say: Short.
  - say: {long}
  - say: Short again.
"
    );
    let scenario = scenario(&preset);
    assert!(play_through("long", Driver::new(scenario), 80, 24) < 16);
}

#[test]
fn a_question_of_five_lines_with_five_long_choices_is_shown_whole() {
    let question = "This sentence is one of many. ".repeat(12);
    let long = "is a choice that is long enough to need a row of its own";
    let preset = format!(
        "title: Long
data: {{x: 0}}
script:
  - predict: {question}
    choices: {{a: A {long}, b: B {long}, c: C {long}, d: D {long}, e: 0}}
  - {{read: {{key: x}}, answer: e}}
"
    );
    let scenario = scenario(&preset);
    assert!(play_through("long", Driver::new(scenario), 80, 24) >= 10);
}

#[test]
fn only_a_refusal_takes_the_row_below_the_caption() {
    for (keys, row, start) in [
        ("+", 20, " The latency is now "),
        ("w|,w", 21, " A new branch"),
        ("P", 22, " × "),
    ] {
        let mut driver = Driver::after(3, keys);
        let rows = rows(&driver.buffer(80, 24));
        let text = rows.join("\n");
        assert!(rows[row].starts_with(start), "{text}");
        assert_eq!(rows[22].is_empty(), row != 22, "{text}");
        assert_eq!(driver.ui.frame.views[0].0.height, 16, "{text}");
    }
}
