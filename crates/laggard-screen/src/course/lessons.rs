//! The names and rules of a course's lessons. Also checks that no lesson uses a term of the
//! glossary before the course has introduced it.

use std::{path::Path, sync::Arc};

use laggard_explain::stage::is_stage;
use laggard_preset::{
    file::Citation,
    terms::{GlossaryTerm, TERMS},
};
use laggard_sim::scenario::{Scenario, ScriptStep};

use crate::presets::{
    DEFAULT_PRESET, LESSON_PREFIX, builtin_scenario, builtin_text, find_preset, lesson_names,
};

/// The screens of so many built-in lessons keep to the terms that the course has taught.
pub(crate) const BEGINNERS_LESSONS: usize = 3;

/// Returns the short name of a lesson: `quorum` for the preset `lesson-quorum`, and `seat` for the
/// file `class/seat.yaml`.
pub fn lesson_name(preset: &str) -> &str {
    let stem = Path::new(preset)
        .file_stem()
        .and_then(|stem| stem.to_str())
        .unwrap_or(preset);
    stem.strip_prefix(LESSON_PREFIX).unwrap_or(stem)
}

/// What to remember from one lesson.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LessonRule {
    /// The short name of the lesson.
    pub name: String,
    pub rule: String,
}

/// Returns the name and the rule of each lesson. Presets that are not lessons, or that can no
/// longer be read, are left out.
pub fn rules(course: &[String]) -> Vec<LessonRule> {
    let mut rules = Vec::new();
    for preset in course {
        // Standard input cannot be read twice.
        if preset != "-"
            && let Ok(scenario) = find_preset(preset)
            && let Some(lesson) = scenario.lesson
        {
            rules.push(LessonRule {
                name: lesson_name(preset).to_owned(),
                rule: lesson.rule.clone(),
            });
        }
    }
    rules
}

/// Returns how many minutes the lessons take together.
pub fn minutes(lessons: &[String]) -> u32 {
    let minutes_of = |preset: &String| Some(find_preset(preset).ok()?.lesson?.minutes);
    lessons.iter().filter_map(minutes_of).sum()
}

/// Returns true if the screen first asks for the script. The first preset, and one that opens on a tab
/// of its own, ask the user to act instead.
pub fn opens_with_script(scenario: &Scenario) -> bool {
    let is_first = builtin_text(DEFAULT_PRESET) == Some(&*scenario.text);
    let asks_to_act = scenario.script.is_empty() || scenario.view.is_some() || is_first;
    !scenario.is_saved_session()
        && (scenario.lesson.is_some() || !(asks_to_act || is_stage(scenario)))
}

/// Returns the text with which such a lesson or preset opens: its `about` in one line, and then its
/// source.
pub fn opening_story(scenario: &Scenario) -> Option<String> {
    let words: Vec<&str> = scenario.about.split_whitespace().collect();
    if words.is_empty() || !opens_with_script(scenario) {
        return None;
    }
    let about = words.join(" ");
    if scenario.lesson.is_some() {
        return Some(about);
    }
    Some(match Citation::all_in(&scenario.text).first() {
        Some(citation) => format!("{about} From {}.", citation.reference()),
        None => about,
    })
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

/// Returns true if `text` uses `term`. A title in a reference, as in `the lesson "Consensus"`, is
/// no use of its words.
fn uses(text: &str, term: &GlossaryTerm) -> bool {
    if let Some((before, rest)) = text.split_once("lesson \"")
        && let Some((_, after)) = rest.split_once('"')
    {
        return term.is_in(before) || uses(after, term);
    }
    term.is_in(text)
}

/// Returns a message for each term that a lesson uses too early. The message quotes the first
/// sentence with that term. A term that no lesson of `course` introduces is taken as known.
pub fn unintroduced_terms(course: &[Arc<Scenario>]) -> Vec<String> {
    // Without a later lesson there is nothing to find, and the glossary need not be parsed.
    if course.len() < 2 {
        return Vec::new();
    }
    let mut found = Vec::new();
    for term in TERMS.iter() {
        let Some(introduced_in) = course.iter().position(|lesson| introduces(lesson, term)) else {
            continue;
        };
        for lesson in &course[..introduced_in] {
            if let Some(sentence) = sentences(lesson).into_iter().find(|text| uses(text, term)) {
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

/// Returns the terms that a student has yet to learn before step `next` of a built-in lesson. There
/// are none after the [`BEGINNERS_LESSONS`], or in any other preset.
pub(crate) fn untaught_terms(current: &Scenario, next: usize) -> Vec<&'static GlossaryTerm> {
    if current.lesson.is_none() {
        return Vec::new();
    }
    let names = lesson_names().take(BEGINNERS_LESSONS);
    let lessons: Vec<_> = names.filter_map(|name| builtin_scenario(&name)).collect();
    let Some(position) = lessons.iter().position(|it| it.lesson == current.lesson) else {
        return Vec::new();
    };
    let earlier = &lessons[..position];
    let said = || {
        current
            .script
            .iter()
            .take(next)
            .filter_map(ScriptStep::prompt)
    };
    let is_taught = |term: &GlossaryTerm| {
        earlier.iter().any(|lesson| introduces(lesson, term))
            || (introduces(current, term) && said().any(|text| uses(text, term)))
    };
    TERMS.iter().filter(|term| !is_taught(term)).collect()
}

fn introduces(scenario: &Scenario, term: &GlossaryTerm) -> bool {
    let lesson = scenario.lesson.as_ref();
    lesson.is_some_and(|lesson| lesson.terms.iter().any(|name| name == term.name))
}

#[cfg(test)]
mod tests {
    use laggard_sim::{Seed, scenario::StepAction};
    use laggard_testkit::{built_in, runs, scenario, seeds};

    use super::*;
    use crate::presets::{builtin_text, lesson_names, problems_of};

    /// Returns the texts of a lesson in their order, each with whether it can introduce a term. Only
    /// a sentence can, because a question and the rule must be understood as they stand.
    fn texts(scenario: &Scenario) -> Vec<(&str, bool)> {
        let mut texts: Vec<(&str, bool)> = Vec::new();
        for step in &scenario.script {
            let is_sentence = matches!(step.action, StepAction::Say(_));
            texts.extend(step.prompt().map(|text| (text, is_sentence)));
            if let StepAction::Predict { choices, .. } = &step.action {
                texts.extend(choices.iter().map(|choice| (&*choice.text, false)));
            }
        }
        let lesson = scenario.lesson.as_ref().expect("a lesson");
        texts.push((lesson.rule.as_str(), false));
        texts.extend(lesson.beyond.as_deref().map(|text| (text, false)));
        texts
    }

    /// Returns the faults of a course that takes no term as known. A term is introduced by the first
    /// sentence that has it, in the lesson that lists it.
    fn term_faults(course: &[Scenario]) -> Vec<String> {
        let mut faults = Vec::new();
        for term in TERMS.iter() {
            for scenario in course {
                let lesson = scenario.lesson.as_ref().expect("a lesson");
                let is_listed = lesson.terms.iter().any(|name| name == term.name);
                let first = texts(scenario)
                    .into_iter()
                    .find(|(text, _)| uses(text, term));
                match first {
                    Some((_, true)) if is_listed => break,
                    Some((text, _)) => faults.push(format!("{} is unexplained: {text}", term.name)),
                    None if is_listed => faults.push(format!("{} is never said", term.name)),
                    None => {}
                }
            }
        }
        faults
    }

    /// Returns the opening lesson, with `new` in place of `old`.
    fn opening_with(old: &str, new: &str) -> Scenario {
        let text = builtin_text("lesson-why").expect("built in");
        assert!(text.contains(old), "{old}");
        scenario(&text.replace(old, new))
    }

    #[test]
    fn the_course_introduces_each_term_before_it_uses_it() {
        let lessons = lesson_names().map(|name| built_in(&name));
        let faults = term_faults(&lessons.collect::<Vec<_>>());
        assert!(faults.is_empty(), "{faults:#?}");
    }

    #[test]
    #[ignore = "needs time"]
    fn problems_use_only_the_terms_of_the_lessons_so_far() {
        let mut unknown: Vec<_> = TERMS.iter().collect();
        let mut faults = Vec::new();
        for name in lesson_names() {
            let scenario = built_in(&name);
            let lesson = scenario.lesson.as_ref().expect("a lesson");
            unknown.retain(|term| lesson.terms.iter().all(|name| name != term.name));
            for problem in problems_of(&scenario).expect("valid") {
                for seed in seeds(runs(1, 4)) {
                    let question = problem.question(Seed(seed)).expect("valid");
                    let mut texts = vec![problem.title.as_str(), question.text.as_str()];
                    for choice in &question.choices {
                        texts.push(&choice.text);
                        texts.extend(sentences(&choice.evidence));
                    }
                    let text = texts.join(" ");
                    let early = unknown.iter().filter(|term| uses(&text, term));
                    faults.extend(early.map(|term| format!("{}: {}", problem.title, term.name)));
                }
            }
        }
        assert!(faults.is_empty(), "{faults:#?}");
    }

    #[test]
    fn a_planted_term_is_found() {
        let early_question = "script:\n  - {predict: Which key?, choices: {a: 10, b: 11}}\n  \
                              - {read: {key: price}, answer: a}\n";
        for (old, new, fault) in [
            ("Two machines", "Two nodes", "node is unexplained"),
            ("b: nothing", "b: a timeout", "timeout is unexplained"),
            ("rule: Data", "rule: A log", "log is unexplained"),
            ("script:\n", early_question, "key is unexplained"),
            ("terms: [", "terms: [quorum, ", "quorum is never said"),
        ] {
            let faults = term_faults(&[opening_with(old, new)]);
            assert_eq!(faults.len(), 1, "{new}: {faults:?}");
            assert!(faults[0].starts_with(fault), "{faults:?}");
        }
    }

    #[test]
    fn a_teacher_may_take_a_term_as_known_unless_a_later_lesson_introduces_it() {
        let mut course = vec![Arc::new(opening_with("Two machines", "Two nodes"))];
        assert!(unintroduced_terms(&course).is_empty());
        course.push(Arc::new(built_in("lesson-cassandra")));
        assert_eq!(unintroduced_terms(&course).len(), 1);
    }
}
