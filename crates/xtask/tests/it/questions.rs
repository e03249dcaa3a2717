//! Each answer in `docs/questions.md` quotes a sentence of the lesson that it names.

use std::collections::BTreeSet;

use laggard::{classroom::course::sentences, presets};

use crate::support::read;

/// Returns all sentences of a built-in lesson, one on each line.
fn lesson_text(lesson: &str) -> String {
    let scenario = presets::find(&format!("lesson-{lesson}"))
        .unwrap_or_else(|error| panic!("{lesson}: {error}"));
    sentences(&scenario).join("\n")
}

#[test]
fn each_question_is_answered_by_a_sentence_of_the_course() {
    let page = read("docs/questions.md");
    let quotes: Vec<&str> = page
        .lines()
        .filter_map(|line| line.trim().strip_prefix("> "))
        .collect();

    let mut lessons = BTreeSet::new();
    for quote in &quotes {
        let (sentence, lesson) = quote.rsplit_once(" (lesson ").expect("a lesson is named");
        let lesson = lesson.trim_end_matches(')');
        assert!(
            lesson_text(lesson).contains(sentence),
            "lesson {lesson} does not say: {sentence}"
        );
        lessons.insert(lesson);
    }

    let numbers: Vec<u32> = page
        .lines()
        .filter_map(|line| line.split_once(". ")?.0.parse().ok())
        .collect();
    assert!(numbers.is_sorted_by(|a, b| a < b), "{numbers:?}");
    assert_eq!(quotes.len(), numbers.len(), "each question has one quote");
    assert_eq!(
        lessons.len(),
        presets::lesson_names().count(),
        "each lesson is quoted"
    );
}
