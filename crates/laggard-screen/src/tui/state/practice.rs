//! A round through the practice problems of a lesson, and what a journal keeps of it.

use std::sync::Arc;

use laggard_practice::{Problem, ProblemError, Question};
use laggard_sim::{RandomPurpose, Seed, scenario::Scenario};
use serde::{Deserialize, Serialize};

use crate::presets::problems_of;

/// How often a question is drawn again if the last round had the same one.
const MAX_REDRAWS: usize = 8;

/// One round through the problems of a lesson.
#[derive(Debug)]
pub(crate) struct Practice {
    /// The lesson to which the screen returns after the last problem.
    pub(crate) lesson: Arc<Scenario>,
    pub(crate) problems: Vec<Problem>,
    /// The seed from which the questions are drawn.
    seed: Seed,
    /// The questions so far. The last one is on the screen.
    pub(crate) questions: Vec<Question>,
    /// For each answered question, whether its first answer was right.
    pub(crate) results: Vec<bool>,
    /// True while the screen shows the run after an answer.
    pub(crate) is_answered: bool,
}

/// What a journal keeps of a [`Practice`]. Its questions are drawn again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SavedPractice {
    /// The whole text of the lesson, because its file may change.
    lesson: Arc<str>,
    lesson_seed: u64,
    /// The number of questions so far.
    questions: usize,
    results: Vec<bool>,
    is_answered: bool,
}

/// What the summary page knows about the problems of its lesson.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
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

impl Practice {
    /// Returns a round that has no question yet.
    pub(crate) fn new(lesson: Arc<Scenario>, problems: Vec<Problem>, seed: Seed) -> Self {
        Self {
            lesson,
            problems,
            seed,
            questions: Vec::new(),
            results: Vec::new(),
            is_answered: false,
        }
    }

    /// Draws a question from the next problem. Returns `None` after the last problem.
    pub(crate) fn draw(&self, record: &PracticeRecord) -> Option<Result<Question, ProblemError>> {
        let problem = self.problems.get(self.questions.len())?;
        let round = [record.rounds, 0];
        let mut random = self.seed.stream(RandomPurpose::Prediction, round);
        let mut question = problem.question(Seed(random.bits()));
        for _ in 0..MAX_REDRAWS {
            let is_repeat = question
                .as_ref()
                .is_ok_and(|drawn| record.asked.contains(&drawn.scenario.text));
            if !is_repeat {
                break;
            }
            question = problem.question(Seed(random.bits()));
        }
        Some(question)
    }

    /// Returns true if `scenario` is the run that belongs to this point of the round.
    pub(crate) fn is_at(&self, scenario: &Scenario) -> bool {
        let Some(question) = self.questions.last() else {
            return false;
        };
        if self.is_answered {
            let mut choices = question.choices.iter();
            choices.any(|choice| choice.evidence.text == scenario.text)
        } else {
            question.scenario.text == scenario.text
        }
    }

    pub(crate) fn to_saved(&self) -> SavedPractice {
        SavedPractice {
            lesson: Arc::clone(&self.lesson.text),
            lesson_seed: self.lesson.seed.0,
            questions: self.questions.len(),
            results: self.results.clone(),
            is_answered: self.is_answered,
        }
    }
}

impl SavedPractice {
    /// Draws the questions of the round again. Returns `None` if the lesson no longer yields them.
    pub(crate) fn restore(&self, seed: Seed, record: &PracticeRecord) -> Option<Practice> {
        let lesson = Scenario {
            seed: Seed(self.lesson_seed),
            ..laggard_preset::parse("the lesson", self.lesson.as_bytes()).ok()?
        };
        let problems = problems_of(&lesson).ok()?;
        let mut practice = Practice {
            results: self.results.clone(),
            is_answered: self.is_answered,
            ..Practice::new(Arc::new(lesson), problems, seed)
        };
        for _ in 0..self.questions {
            let question = practice.draw(record)?.ok()?;
            practice.questions.push(question);
        }
        Some(practice)
    }
}
