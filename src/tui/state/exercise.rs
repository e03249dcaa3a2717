//! The problems that the student is working on, for practice or as homework.

use std::sync::Arc;

use laggard_practice::{AnswerSheet, Homework, Problem, Question, SheetError};
use laggard_sim::scenario::{Lesson, Scenario};

#[derive(Debug, Default)]
pub(crate) enum Exercise {
    #[default]
    None,
    Practice(Box<Practice>),
    Homework(Box<Assignment>),
}

/// One round through the problems of a lesson.
#[derive(Debug)]
pub(crate) struct Practice {
    /// The lesson to which the screen returns after the last problem.
    pub(crate) lesson: Arc<Scenario>,
    pub(crate) problems: Vec<Problem>,
    /// The questions so far. The last one is on the screen.
    pub(crate) questions: Vec<Question>,
    /// For each answered question, whether its first answer was right.
    pub(crate) results: Vec<bool>,
    /// True while the screen shows the run after an answer.
    pub(crate) is_answered: bool,
}

/// What the summary page knows about the problems of its lesson.
#[derive(Debug, Clone, Default)]
pub(crate) struct PracticeRecord {
    /// The number of problems. It is counted when the page opens.
    pub(crate) problems: usize,
    /// The number of rounds that have ended. Each round has other cases.
    pub(crate) rounds: u64,
    /// The presets of the last round's questions.
    pub(crate) asked: Vec<Arc<str>>,
    /// For each answer of the last round, whether it was right.
    pub(crate) results: Vec<bool>,
}

impl PracticeRecord {
    /// Returns true if Enter on the page begins the lesson's goal, which follows the problems.
    pub(crate) fn offers_goal(&self, lesson: &Scenario) -> bool {
        lesson.goal.is_some() && (self.problems == 0 || self.rounds > 0)
    }
}

/// A homework on the screen.
#[derive(Debug)]
pub(crate) struct Assignment {
    pub(crate) homework: Homework,
    /// One of the lessons that the homework covers, for [`Exercise::as_lesson`].
    pub(crate) lesson: Option<Arc<Lesson>>,
    /// The name of the file to hand in.
    pub(crate) file: String,
    /// The answers as the file had them when it was last read or written.
    pub(crate) saved: Option<Vec<Option<usize>>>,
    /// The index of the question on the screen.
    pub(crate) current: usize,
}

impl Assignment {
    pub(crate) fn is_saved(&self) -> bool {
        self.saved.as_ref() == Some(&self.homework.answers)
    }

    /// Takes the answers from the saved `sheet`, except where the student has changed them since
    /// the last save.
    pub(crate) fn merge(&mut self, sheet: &AnswerSheet) -> Result<(), SheetError> {
        let on_screen = self.homework.answers.clone();
        self.homework.fill_in(sheet)?;
        let before = self.saved.replace(self.homework.answers.clone());
        for (index, answer) in on_screen.into_iter().enumerate() {
            if answer != before.as_ref().and_then(|before| before[index]) {
                self.homework.answers[index] = answer;
            }
        }
        Ok(())
    }

    /// Returns the index of the first question without an answer, or else 0.
    pub(crate) fn first_open(&self) -> usize {
        self.homework
            .answers
            .iter()
            .position(Option::is_none)
            .unwrap_or(0)
    }
}

impl Exercise {
    pub(crate) fn is_active(&self) -> bool {
        !matches!(self, Self::None)
    }

    /// Returns the question on the screen.
    pub(crate) fn question(&self) -> Option<&Question> {
        match self {
            Self::None => None,
            Self::Practice(practice) => practice.questions.last(),
            Self::Homework(assignment) => assignment.homework.questions.get(assignment.current),
        }
    }

    /// Returns the place of the question, such as `problem 2 of 3`.
    pub(crate) fn position(&self) -> Option<String> {
        match self {
            Self::None => None,
            Self::Practice(practice) => Some(format!(
                "problem {} of {}",
                practice.questions.len(),
                practice.problems.len()
            )),
            Self::Homework(assignment) => {
                let answers = &assignment.homework.answers;
                let place = format!("question {} of {}", assignment.current + 1, answers.len());
                let earlier = answers[..assignment.current].iter();
                Some(match earlier.filter(|answer| answer.is_none()).count() {
                    0 => place,
                    skipped => format!("{place}, {skipped} skipped"),
                })
            }
        }
    }

    /// Returns the choice that the student has already made for the question on the screen.
    pub(crate) fn saved_choice(&self) -> Option<u8> {
        let Self::Homework(assignment) = self else {
            return None;
        };
        u8::try_from(assignment.homework.answers[assignment.current]?).ok()
    }

    /// Returns a run of the question as a lesson, which skips long waits and explains its own stale
    /// reads.
    pub(crate) fn as_lesson(&self, scenario: &Scenario) -> Arc<Scenario> {
        let lesson = match self {
            Self::None => None,
            Self::Practice(practice) => practice.lesson.lesson.clone(),
            Self::Homework(assignment) => assignment.lesson.clone(),
        };
        Arc::new(Scenario {
            lesson,
            ..scenario.clone()
        })
    }
}
