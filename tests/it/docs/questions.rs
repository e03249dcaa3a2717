//! `docs/questions.md`: each answer stands in the lesson that it names.

use std::{collections::BTreeSet, fs};

use laggard::classroom::course::sentences;

use super::root;

/// All that a lesson tells.
fn told(lesson: &str) -> String {
    let scenario = laggard::presets::find(&format!("lesson-{lesson}"))
        .unwrap_or_else(|why| panic!("{lesson}: {why}"));
    sentences(&scenario).join("\n")
}

#[test]
fn each_question_is_answered_by_a_sentence_of_the_course() {
    let text = fs::read_to_string(root().join("docs/questions.md")).expect("the document");
    let quotes: Vec<&str> = text
        .lines()
        .filter_map(|line| line.trim().strip_prefix("> "))
        .collect();
    let mut lessons = BTreeSet::new();
    for quote in &quotes {
        let (sentence, lesson) = quote.rsplit_once(" (lesson ").expect("a lesson");
        let lesson = lesson.trim_end_matches(')');
        assert!(
            told(lesson).contains(sentence),
            "lesson {lesson} does not say: {sentence}"
        );
        lessons.insert(lesson);
    }
    let asked = (1..100)
        .take_while(|number| text.contains(&format!("\n{number}. ")))
        .count();
    assert_eq!(
        (quotes.len(), lessons.len()),
        (asked, laggard::presets::lesson_names().count()),
        "one sentence each, from every lesson"
    );
}
