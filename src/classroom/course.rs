//! A course as a whole: the names and rules of its lessons, and the check that no lesson uses a term of the glossary that a later
//! lesson introduces.

use std::{path::Path, sync::Arc};

use laggard_preset::terms::TERMS;
use laggard_sim::scenario::{Scenario, ScriptStep};

use crate::presets::{LESSON_PREFIX, find_preset};

/// The name of a lesson for people: `quorum` for the preset `lesson-quorum`, `seat` for the file `class/seat.yaml`.
pub fn lesson_name(preset: &str) -> &str {
    let stem = Path::new(preset)
        .file_stem()
        .and_then(|stem| stem.to_str())
        .unwrap_or(preset);
    stem.strip_prefix(LESSON_PREFIX).unwrap_or(stem)
}

/// The name and the rule of each lesson. A preset that is no lesson, or cannot be read any more, is left out.
pub fn rules(course: &[String]) -> Vec<(String, String)> {
    let rule = |preset: &String| {
        Some((
            lesson_name(preset).to_owned(),
            find_preset(preset).ok()?.lesson?.rule.clone(),
        ))
    };
    // Standard input cannot be read twice.
    course
        .iter()
        .filter(|preset| *preset != "-")
        .filter_map(rule)
        .collect()
}

/// All sentences and questions of a lesson, with its rule.
pub fn sentences(lesson: &Scenario) -> Vec<&str> {
    let script = lesson.script.iter().filter_map(ScriptStep::prompt);
    let page = lesson
        .lesson
        .iter()
        .flat_map(|lesson| [Some(&*lesson.rule), lesson.beyond.as_deref()]);
    script.chain(page.flatten()).collect()
}

/// A line for each lesson and each term that it uses too early, with the first such sentence.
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
