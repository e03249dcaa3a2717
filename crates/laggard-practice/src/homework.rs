//! The questions of one student, the file with the answers, and its score.
//!
//! The file holds no solution and no secret. Grading makes the questions again from the student's
//! name and the teacher's seed.

use std::{fmt, str::FromStr};

use laggard_preset::{
    document::{DocumentPath, DocumentTree},
    file::to_inline_yaml,
    problem::quoted,
};
use laggard_sim::Seed;
use serde::Deserialize;
use unicode_normalization::{UnicodeNormalization as _, char::is_combining_mark};

use crate::{
    error::ProblemError,
    problem::Problem,
    question::{Question, letter, mix},
};

/// The share of right answers that passes, in percent.
pub const PASS_PERCENT: usize = 75;
/// Problems are asked a second time until there are this many questions. If a guess is right one
/// time in three, 4 of 100,000 copied homeworks of this length pass.
const ENOUGH_QUESTIONS: usize = 24;
/// How often a question is drawn again if the homework has it already.
const MAX_REDRAWS: usize = 8;
const MAX_NAME_BYTES: usize = 120;
/// The name in the command that the guide tells teachers to send.
const PLACEHOLDER: &str = "your-name";

/// A student's name in lower case, with a hyphen between its words. `Ann Lee` and `ann_lee` are
/// thus the same student.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct StudentName(String);

impl StudentName {
    /// Returns true if `text`, the name of a file, has all words of this name in any order. Accents
    /// do not count, because course platforms remove them.
    pub fn is_in(&self, text: &str) -> bool {
        let bare =
            |text: &str| -> String { text.nfd().filter(|c| !is_combining_mark(*c)).collect() };
        let text = bare(&normalized(text));
        let name = bare(&self.0);
        let mut words = name.split('-');
        words.all(|word| text.split('-').any(|other| other == word))
    }
}

fn normalized(text: &str) -> String {
    let text: String = text.to_lowercase().nfc().collect();
    let words = text.split(|c: char| !c.is_alphanumeric() && !is_combining_mark(c));
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    words.join("-")
}

impl FromStr for StudentName {
    type Err = SheetError;

    fn from_str(text: &str) -> Result<Self, SheetError> {
        let name = normalized(text);
        if name.is_empty() || name.len() > MAX_NAME_BYTES {
            return Err(SheetError::InvalidName);
        }
        if name == PLACEHOLDER {
            return Err(SheetError::Placeholder);
        }
        Ok(Self(name))
    }
}

impl fmt::Display for StudentName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The reason why a file does not hold the answers to a homework.
#[derive(Debug, thiserror::Error)]
pub enum SheetError {
    /// The file is not YAML, or not a file of answers.
    #[error("the file is damaged, or is no homework: {0}")]
    Damaged(String),
    /// The student's name is empty or too long.
    #[error("a student's name needs a letter or a digit, and at most {MAX_NAME_BYTES} bytes")]
    InvalidName,
    /// The student has copied the teacher's command without filling in a name.
    #[error("write your own name there, as it is on the class list")]
    Placeholder,
    /// The student has used another seed.
    #[error("it was made with --seed {found}, but the seed here is {expected}")]
    OtherSeed {
        /// The seed in the file.
        found: u64,
        /// The seed of the homework.
        expected: u64,
    },
    /// The question with this number differs from that of the homework.
    #[error(
        "question {0} differs; the file was made for other or edited lessons, for another name, or with another version of laggard"
    )]
    OtherQuestion(usize),
    /// The file has too few or too many questions.
    #[error("it has {found} questions instead of {expected}")]
    OtherLength {
        /// The number of questions in the file.
        found: usize,
        /// The number of questions of the homework.
        expected: usize,
    },
    /// An answer is not the letter of a choice.
    #[error("the answer to question {number} is {}, which is not the letter of a choice", quoted(.answer))]
    NoSuchChoice {
        /// The number of the question, from 1.
        number: usize,
        /// The answer in the file.
        answer: String,
    },
}

/// A file that a student has handed in.
#[derive(Debug, Deserialize)]
#[serde(expecting = "`student`, `seed` and `answers`")]
pub struct AnswerSheet {
    student: String,
    seed: u64,
    answers: Vec<WrittenAnswer>,
}

#[derive(Debug, Deserialize)]
#[serde(expecting = "`question` and `answer`")]
struct WrittenAnswer {
    question: String,
    answer: Option<String>,
}

impl AnswerSheet {
    /// Reads the file that [`Homework::to_yaml`] writes.
    ///
    /// # Errors
    /// Fails if `bytes` are not YAML of that form.
    pub fn parse(bytes: &[u8]) -> Result<Self, SheetError> {
        let empty = || SheetError::Damaged("it is empty".into());
        if bytes.trim_ascii().is_empty() {
            return Err(empty());
        }
        let document = DocumentTree::new("the file", bytes).map_err(|errors| {
            let error = &errors.list()[0];
            SheetError::Damaged(match error.range {
                Some(range) => format!("line {}: {}", range.line, error.message),
                None => format!(
                    "{}; {}",
                    error.message,
                    error.help.as_deref().unwrap_or("ask for it again")
                ),
            })
        })?;
        let sheet = document.read_at(&DocumentPath::root());
        let sheet = sheet.map_err(|error| SheetError::Damaged(error.to_string()))?;
        sheet.ok_or_else(empty)
    }

    /// Returns the student whom the file names.
    ///
    /// # Errors
    /// Fails if that name is empty or too long.
    pub fn student(&self) -> Result<StudentName, SheetError> {
        self.student.parse()
    }
}

/// The questions of one student, and the answers so far.
#[derive(Debug, Clone)]
pub struct Homework {
    /// The student.
    pub student: StudentName,
    /// The teacher's seed.
    pub seed: Seed,
    /// A case of each problem, and then a second case of some.
    pub questions: Vec<Question>,
    /// For each question, the index of the student's choice.
    pub answers: Vec<Option<usize>>,
}

/// The result of a homework.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Score {
    /// The number of right answers.
    pub right: usize,
    /// The numbers of the questions with a wrong answer, from 1.
    pub wrong: Vec<usize>,
    /// The numbers of the questions without an answer, from 1.
    pub open: Vec<usize>,
}

impl Score {
    /// Returns the number of questions.
    pub fn total(&self) -> usize {
        self.right + self.wrong.len() + self.open.len()
    }

    /// Returns true if at least [`PASS_PERCENT`] of all questions have the right answer.
    pub fn passes(&self) -> bool {
        100 * self.right >= PASS_PERCENT * self.total()
    }
}

impl Homework {
    /// Makes a student's questions.
    ///
    /// # Errors
    /// Fails if a problem has a mistake.
    pub fn new(
        problems: &[Problem],
        student: StudentName,
        seed: Seed,
    ) -> Result<Self, ProblemError> {
        let count = ENOUGH_QUESTIONS.clamp(problems.len(), 2 * problems.len());
        let mut questions: Vec<Question> = Vec::new();
        for (index, problem) in problems.iter().cycle().take(count).enumerate() {
            let mut case = mix(seed, &format!("{student} {index}"));
            let mut question = problem.question(case)?;
            for _ in 0..MAX_REDRAWS {
                if questions
                    .iter()
                    .any(|earlier| earlier.text == question.text)
                {
                    case = mix(case, "again");
                    question = problem.question(case)?;
                }
            }
            questions.push(question);
        }
        Ok(Self {
            student,
            seed,
            questions,
            answers: vec![None; count],
        })
    }

    /// Takes the answers from a file.
    ///
    /// # Errors
    /// Fails if the file belongs to other questions, or has an answer that is no choice.
    pub fn fill_in(&mut self, sheet: &AnswerSheet) -> Result<(), SheetError> {
        if sheet.seed != self.seed.0 {
            return Err(SheetError::OtherSeed {
                found: sheet.seed,
                expected: self.seed.0,
            });
        }
        let mut answers = Vec::new();
        for (number, (question, written)) in (1..).zip(self.questions.iter().zip(&sheet.answers)) {
            if written.question != question.text {
                return Err(SheetError::OtherQuestion(number));
            }
            let choice = |answer: &String| {
                choice_index(question, answer).ok_or_else(|| SheetError::NoSuchChoice {
                    number,
                    answer: answer.clone(),
                })
            };
            answers.push(written.answer.as_ref().map(choice).transpose()?);
        }
        if sheet.answers.len() != self.questions.len() {
            return Err(SheetError::OtherLength {
                found: sheet.answers.len(),
                expected: self.questions.len(),
            });
        }
        self.answers = answers;
        Ok(())
    }

    /// Returns a number that tells this homework from those with another seed or other questions.
    pub fn fingerprint(&self) -> u64 {
        let seed = self.questions.iter().fold(self.seed, |seed, question| {
            mix(seed, &question.scenario.text)
        });
        seed.0
    }

    /// Compares the answers with those of the simulation.
    pub fn score(&self) -> Score {
        let mut score = Score::default();
        for (number, (question, answer)) in (1..).zip(self.questions.iter().zip(&self.answers)) {
            match answer {
                Some(answer) if *answer == question.answer => score.right += 1,
                Some(_) => score.wrong.push(number),
                None => score.open.push(number),
            }
        }
        score
    }

    /// Returns the file to hand in, with the questions, their choices and the student's answers.
    pub fn to_yaml(&self) -> String {
        let mut lines = vec![
            format!("student: {}", to_inline_yaml(&self.student.0)),
            format!("seed: {}", self.seed.0),
            "answers:".to_owned(),
        ];
        for (number, (question, answer)) in (1..).zip(self.questions.iter().zip(&self.answers)) {
            let choices = question.choices.iter().enumerate();
            let choices: Vec<String> = choices
                .map(|(index, choice)| {
                    format!("{}: {}", letter(index), to_inline_yaml(&choice.text))
                })
                .collect();
            lines.push(format!("  - number: {number}"));
            lines.push(format!("    question: {}", to_inline_yaml(&question.text)));
            lines.push(format!("    choices: {{{}}}", choices.join(", ")));
            lines.push(match answer {
                Some(answer) => format!("    answer: {}", letter(*answer)),
                None => "    answer:".to_owned(),
            });
        }
        lines.join("\n") + "\n"
    }
}

/// Returns the index of the choice whose letter is `answer`, in either case.
fn choice_index(question: &Question, answer: &str) -> Option<usize> {
    let answer = answer.to_lowercase();
    (0..question.choices.len()).find(|index| answer.chars().eq([letter(*index)]))
}
