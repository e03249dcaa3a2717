//! An exam on paper: several versions of the same practice problems, and their answer key.
//!
//! The sheets must never have a seed or a problem's title, because either can give an answer away.

use std::sync::Arc;

use laggard_practice::{Problem, ProblemError, Question, fingerprint, letter};
use laggard_sim::{RandomPurpose, Seed, scenario::Lesson};
use laggard_support::text::join;

use super::{markup::Markup, quiz::draw_at_question};
use crate::print::{description::describe, illustration::Illustrator};

/// The seed of a case has few digits, because it is typed from paper.
const CASE_SEEDS: u64 = 1_000_000;
/// How often a case is drawn again if the previous version has the same one.
const MAX_REDRAWS: usize = 4;

/// One problem of an exam.
#[derive(Debug)]
pub struct ExamProblem {
    pub(crate) title: String,
    /// The case of each version.
    pub(crate) cases: Vec<ExamCase>,
}

#[derive(Debug)]
pub struct ExamCase {
    pub question: Question,
    /// The seed from which [`Problem::question`] makes this case.
    pub seed: Seed,
    /// The picture on the sheet, as markup.
    picture: String,
}

impl ExamProblem {
    /// Draws a case for each version. `place` keeps the problems of one exam independent. A version
    /// does not depend on how many follow it, so more can be printed later.
    pub fn draw(
        problem: &Problem,
        place: u64,
        versions: usize,
        seed: Seed,
    ) -> Result<Self, ProblemError> {
        let mut random = seed.stream(RandomPurpose::Prediction, [place, 0]);
        let mut draw = || {
            let seed = Seed(random.bits() % CASE_SEEDS);
            problem.question(seed).map(|question| ExamCase {
                question,
                seed,
                picture: String::new(),
            })
        };
        let mut cases: Vec<ExamCase> = Vec::new();
        for _ in 0..versions {
            let mut case = draw()?;
            for _ in 0..MAX_REDRAWS {
                if cases.last().is_some_and(|last| last.looks_like(&case)) {
                    case = draw()?;
                }
            }
            cases.push(case);
        }
        let title = problem.title.clone();
        Ok(Self { title, cases })
    }

    /// Adds the pictures. Their cards have outlines and no colours, so that they can be photocopied.
    pub fn illustrate(&mut self, lesson: Option<&Arc<Lesson>>, markup: Markup) {
        for case in &mut self.cases {
            let picture = draw_at_question(&case.question, lesson, |snapshot| {
                let cells = Illustrator::plain().picture(snapshot);
                markup.picture(&cells, &describe(snapshot))
            });
            case.picture = picture.unwrap_or_default();
        }
    }
}

impl ExamCase {
    fn looks_like(&self, other: &Self) -> bool {
        self.question.scenario.text == other.question.scenario.text
    }
}

/// An exam with at least one problem.
#[derive(Debug)]
pub struct Exam {
    pub title: String,
    pub seed: Seed,
    pub problems: Vec<ExamProblem>,
}

impl Exam {
    /// Returns the sheets for the students.
    pub fn sheets(&self, markup: Markup) -> String {
        let sheet = |version| {
            let name = markup.paragraph(&format!("Name: {}", ".".repeat(60)));
            let task = markup.paragraph("Tick one answer for each problem.");
            let mut text = self.heading(version, "", &(name + &task), markup);
            for (number, case) in (1..).zip(self.cases(version)) {
                let choices = case.question.choices.iter().enumerate();
                let choices = choices.map(|(index, choice)| (letter(index), &*choice.text));
                text += &markup.together(
                    markup.heading(&format!("Problem {number}"))
                        + &markup.lines(&case.question.text)
                        + &case.picture
                        + &markup.choices(choices),
                );
            }
            text
        };
        let sheets: Vec<String> = (0..self.versions()).map(sheet).collect();
        markup.document(&self.title, &sheets)
    }

    /// Returns the answers to all versions. `command` returns the command that plays a case of the
    /// problem with this index.
    pub fn key(&self, markup: Markup, command: impl Fn(usize, &ExamCase) -> String) -> String {
        let origin = format!(
            "laggard {} wrote this exam with the seed {}. Each command plays the run behind its answer.",
            env!("CARGO_PKG_VERSION"),
            self.seed.0
        );
        let sheet = |version| {
            let letters = (1..)
                .zip(self.cases(version))
                .map(|(number, case)| format!("{number}{}", letter(case.question.answer)));
            let summary = markup.quotation(&join(letters, " ")) + &markup.paragraph(&origin);
            let mut text = self.heading(version, ": answers", &summary, markup);
            for (index, problem) in self.problems.iter().enumerate() {
                let case = &problem.cases[version];
                let Question {
                    choices, answer, ..
                } = &case.question;
                let right = &choices[*answer];
                text += &markup.together(
                    markup.heading(&format!("Problem {}. {}", index + 1, problem.title))
                        + &markup.labelled(&format!("{}: {}", letter(*answer), right.text), "")
                        + &markup.lines(&right.feedback().join(" "))
                        + &markup.commands(&[command(index, case)]),
                );
            }
            text
        };
        let sheets: Vec<String> = (0..self.versions()).map(sheet).collect();
        markup.document(&format!("{}: answers", self.title), &sheets)
    }

    fn versions(&self) -> usize {
        self.problems[0].cases.len()
    }

    fn cases(&self, version: usize) -> impl Iterator<Item = &ExamCase> {
        let problems = self.problems.iter();
        problems.map(move |problem| &problem.cases[version])
    }

    /// Returns the beginning of a version. Its code is a hash of the questions, so a key for another
    /// seed or for an edited file has another code.
    fn heading(&self, version: usize, suffix: &str, below: &str, markup: Markup) -> String {
        let questions = self.cases(version).map(|case| &case.question);
        let code = fingerprint(Seed(0), questions) & 0xffff;
        let name = format!("Version {}, code {code:04X}", version + 1);
        let title = markup.title(&format!("{}{suffix}", self.title));
        markup.page_footer(version, &name)
            + &markup.together(title + &markup.labelled(&name, "") + below)
    }
}
