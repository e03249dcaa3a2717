//! The law that no picture on a worksheet shows what an earlier question asks for.

use laggard_screen::{course::parts::Part, presets::lesson_names};
use laggard_sim::scenario::{Scenario, StepAction};
use laggard_testkit::built_in;
use laggard_view::StepFocus;
use regex_lite::Regex;

use super::printed;

/// Returns the name of the key that each question is about.
fn asked_keys(lesson: &Scenario) -> Vec<String> {
    let steps = lesson.script.iter().enumerate();
    steps
        .filter(|(_, step)| matches!(step.action, StepAction::Predict { .. }))
        .map(|(step, _)| StepFocus::of(lesson, step).key.unwrap_or(lesson.focus))
        .map(|key| lesson.keys[key.index()].to_string())
        .collect()
}

/// Returns the numbers of the questions whose key is in a later picture of `sheet`. The description
/// of a picture names its key, and a ring or a history names further keys in its text.
fn questions_given_away(lesson: &Scenario, sheet: &str) -> Vec<usize> {
    let figure = Regex::new("(?s)<figure.*?</figure>").expect("a pattern");
    let words = Regex::new(r#"aria-label="([^"]*)"|>([^<]+)<"#).expect("a pattern");
    let mut given_away = Vec::new();
    for (number, key) in (1..).zip(asked_keys(lesson)) {
        let label = format!("<b>Question {number}.</b>");
        let (_, rest) = sheet.split_once(&label).expect("each question");
        let (_, later) = rest.split_once("</div>").expect("the end of the question");
        let figures = figure.find_iter(later);
        let mut texts = figures.flat_map(|figure| words.find_iter(figure.as_str()));
        let name = Regex::new(&format!(r"\b{key}\b")).expect("a pattern");
        if texts.any(|text| name.is_match(text.as_str())) {
            given_away.push(number);
        }
    }
    given_away
}

#[test]
#[ignore = "needs time"]
fn no_picture_on_a_worksheet_shows_what_an_earlier_question_asks_for() {
    let only_on_slides = Regex::new("(?s)<aside.*?</aside>").expect("a pattern");
    let mut checked = 0;
    for part in Part::all() {
        let file = printed(&format!("handout {} --format html", part.name()));
        for (name, slides) in part.lessons.iter().zip(file.split("<section>").skip(1)) {
            let lesson = built_in(name);
            let paper = only_on_slides.replace_all(slides, "");
            assert_eq!(questions_given_away(&lesson, &paper), [0; 0], "{name}");
            // The planted bug is a sheet that has all the pictures of the slides.
            if ["lesson-merging", "lesson-clocks", "lesson-ring"].contains(&name.as_str()) {
                assert!(questions_given_away(&lesson, slides).contains(&1), "{name}");
            }
            checked += 1;
        }
    }
    assert_eq!(checked, lesson_names().count());
}

#[test]
fn a_later_question_keeps_its_picture_if_it_is_about_another_key_or_another_history() {
    for (lesson, pictures) in [("quorum", 2), ("histories", 3), ("merging", 3)] {
        let sheet = printed(&format!("handout {lesson}"));
        assert_eq!(sheet.matches("```text").count(), pictures, "{sheet}");
    }
}
