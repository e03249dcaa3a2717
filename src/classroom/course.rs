//! The names and rules of a course's lessons. Also checks that no lesson uses a term of the
//! glossary before the course has introduced it.

use std::{path::Path, sync::Arc};

use laggard_preset::terms::TERMS;
use laggard_sim::scenario::{Scenario, ScriptStep};

use crate::presets::{LESSON_PREFIX, find_preset};

/// Returns the short name of a lesson: `quorum` for the preset `lesson-quorum`, and `seat` for the
/// file `class/seat.yaml`.
pub fn lesson_name(preset: &str) -> &str {
    let stem = Path::new(preset)
        .file_stem()
        .and_then(|stem| stem.to_str())
        .unwrap_or(preset);
    stem.strip_prefix(LESSON_PREFIX).unwrap_or(stem)
}

/// Returns the name and the rule of each lesson. Presets that are not lessons, or that can no
/// longer be read, are left out.
pub fn rules(course: &[String]) -> Vec<(String, String)> {
    let mut rules = Vec::new();
    for preset in course {
        // Standard input cannot be read twice.
        if preset != "-"
            && let Ok(scenario) = find_preset(preset)
            && let Some(lesson) = scenario.lesson
        {
            rules.push((lesson_name(preset).to_owned(), lesson.rule.clone()));
        }
    }
    rules
}

/// Returns how many minutes the lessons take together.
pub fn minutes(lessons: &[String]) -> u32 {
    let minutes_of = |preset: &String| Some(find_preset(preset).ok()?.lesson?.minutes);
    lessons.iter().filter_map(minutes_of).sum()
}

/// Returns all sentences and questions of a lesson, and then its rule.
pub fn sentences(lesson: &Scenario) -> Vec<&str> {
    let mut sentences: Vec<&str> = lesson
        .script
        .iter()
        .filter_map(ScriptStep::prompt)
        .collect();
    if let Some(summary) = &lesson.lesson {
        sentences.push(&summary.rule);
        sentences.extend(summary.beyond.as_deref());
    }
    sentences
}

/// Returns a message for each term that a lesson uses too early. The message quotes the first
/// sentence with that term.
pub fn unintroduced_terms(course: &[Arc<Scenario>]) -> Vec<String> {
    let mut found = Vec::new();
    for term in TERMS.iter() {
        let introduces = |lesson: &Arc<Scenario>| {
            lesson
                .lesson
                .as_ref()
                .is_some_and(|lesson| lesson.terms.iter().any(|name| name == term.name))
        };
        let Some(introduced_in) = course.iter().position(introduces) else {
            continue;
        };
        for lesson in &course[..introduced_in] {
            if let Some(sentence) = sentences(lesson).into_iter().find(|text| term.is_in(text)) {
                let later = &course[introduced_in].title;
                let why = format!(
                    "it uses \"{}\" before {later} introduces that term",
                    term.name
                );
                found.push(format!("{}: {why}: {sentence}", lesson.title));
            }
        }
    }
    found
}
