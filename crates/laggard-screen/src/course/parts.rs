//! The parts of the built-in course, each of which fits into one sitting, and the course's closing
//! words.

use super::lessons::lesson_name;
use crate::presets::lesson_names;

/// The title and the last lesson of each part but the final one, which has all remaining lessons.
const EARLY_PARTS: [(&str, &str); 2] = [
    ("The basics", "conflicts"),
    ("Models and real systems", "consensus"),
];
const FINAL_PART: &str = "Mechanisms";

/// The title of the page that ends the course.
pub const CLOSING_TITLE: &str = "What eventual consistency promises";

/// The paragraphs of the page that ends the course, each with its heading.
pub const CLOSING: [(&str, &str); 5] = [
    (
        "The promise",
        "If writes stop and every write reaches every replica, by a message or a repair, then all \
         replicas hold the same value.",
    ),
    (
        "Its limits",
        "It does not say when they will agree. Until then, a read may miss your own write or go \
         back in time. The value that they agree on may lack an acknowledged write.",
    ),
    (
        "You can add",
        "Tokens protect a session. Quorums make reads overlap with writes. Counters and sets that \
         merge keep concurrent writes. None of these is a lock.",
    ),
    (
        "Consensus",
        "It is needed where only one can win: one owner of a seat, one primary, a balance that \
         must not fall below zero. A merge comes too late, because both clients already have \
         their OK.",
    ),
    (
        "Its cost",
        "With Paxos or Raft, a majority agrees on the order of writes before any OK. Writes and \
         strong reads need that majority, so a minority cannot serve them.",
    ),
];

/// Consecutive lessons of the built-in course.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Part {
    /// The place of the part in the course, from 1.
    pub number: usize,
    /// What the part is about.
    pub title: &'static str,
    /// The presets of its lessons, in order.
    pub lessons: Vec<String>,
}

impl Part {
    /// Returns all parts, in order.
    pub fn all() -> Vec<Self> {
        let mut parts = Vec::new();
        let mut lessons = lesson_names().peekable();
        while lessons.peek().is_some() {
            let early = EARLY_PARTS.get(parts.len());
            let mut part = Self {
                number: parts.len() + 1,
                title: early.map_or(FINAL_PART, |(title, _)| title),
                lessons: Vec::new(),
            };
            for lesson in lessons.by_ref() {
                let is_last = early.is_some_and(|(_, last)| *last == lesson_name(&lesson));
                part.lessons.push(lesson);
                if is_last {
                    break;
                }
            }
            parts.push(part);
        }
        parts
    }

    /// Returns the part that an argument such as `part2` names.
    pub fn named(argument: &str) -> Option<Self> {
        Self::all().into_iter().find(|part| part.name() == argument)
    }

    /// Returns the part that has `lesson`. Only the built-in course has parts, so this is `None` if
    /// `course` is a teacher's own selection.
    pub fn of(lesson: &str, course: &[String]) -> Option<Self> {
        if !lesson_names().eq(course.iter().map(String::as_str)) {
            return None;
        }
        let mut parts = Self::all().into_iter();
        parts.find(|part| part.lessons.iter().any(|known| known == lesson))
    }

    /// Returns the name of the part on the command line.
    pub fn name(&self) -> String {
        format!("part{}", self.number)
    }

    /// Returns the heading of the part in a list.
    pub fn heading(&self) -> String {
        format!("Part {}: {}", self.number, self.title)
    }

    /// Returns true if the course ends with this part.
    pub fn is_final(&self) -> bool {
        self.number == Self::all().len()
    }
}

#[cfg(test)]
mod tests {
    use laggard_sim::scenario::StepAction;
    use laggard_testkit::built_in;

    use super::*;
    use crate::course::lessons::minutes;

    /// The time to read a sentence or a rule aloud, and to point at the picture.
    const SENTENCE_SECONDS: u32 = 20;
    /// The time to read a question, to think and to vote once.
    const VOTE_SECONDS: u32 = 60;

    #[test]
    fn the_minutes_of_a_lesson_cover_its_sentences_its_votes_and_its_rule() {
        for name in lesson_names() {
            let scenario = built_in(&name);
            let steps = scenario.script.iter().map(|step| match step.action {
                StepAction::Say(_) => SENTENCE_SECONDS,
                StepAction::Predict { .. } => VOTE_SECONDS,
                _ => 0,
            });
            let seconds = steps.sum::<u32>() + SENTENCE_SECONDS;
            let planned = scenario.lesson.as_ref().expect("a lesson").minutes;
            assert!(seconds <= 60 * planned, "{name} takes {seconds} s");
        }
    }

    #[test]
    fn the_first_part_leaves_a_third_of_50_minutes_for_discussion() {
        assert!(minutes(&Part::all()[0].lessons) <= 33);
    }

    #[test]
    fn the_parts_hold_every_lesson_once_and_each_fits_into_45_minutes() {
        let parts = Part::all();
        let lessons = parts.iter().flat_map(|part| part.lessons.clone());
        assert!(lessons.eq(lesson_names()));
        for part in &parts {
            assert!(minutes(&part.lessons) <= 45, "{}", part.heading());
        }
        for (part, (_, last)) in parts.iter().zip(EARLY_PARTS) {
            assert_eq!(lesson_name(part.lessons.last().expect("a lesson")), last);
        }
    }

    #[test]
    fn a_selection_of_lessons_has_no_parts() {
        let course: Vec<String> = lesson_names().collect();
        assert_eq!(Part::of("lesson-cap", &course), Part::named("part2"));
        assert_eq!(Part::of("lesson-cap", &course[1..]), None);
    }
}
