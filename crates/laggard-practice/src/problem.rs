//! A problem as it is written under `lesson.problems`.

use laggard_preset::{
    DocumentError,
    document::{DocumentPath, DocumentTree},
};
use serde::Deserialize;
use serde_yaml::{Mapping, Value};

use crate::error::{Mistake, ProblemError};

/// The template of a question. [`Problem::question`] makes a case of it.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a problem")]
pub struct Problem {
    /// The name of the problem, which is the same in all its cases.
    pub title: String,
    /// The variables for which the seed picks one value each.
    pub(crate) vary: Mapping,
    /// The variables that the question leaves open. All their combinations are played.
    #[serde(default)]
    pub(crate) search: Mapping,
    /// The sections of a preset. Its script is played before the question.
    pub(crate) preset: Mapping,
    pub(crate) ask: String,
    /// The steps after the question.
    #[serde(default)]
    pub(crate) then: Vec<Value>,
    /// The last sentence, which says how to find the answer without a run.
    pub(crate) rule: Option<String>,
    test: Option<Test>,
    outcome: Option<Value>,
    possible: Option<Possible>,
    least: Option<Least>,
    chance: Option<Chance>,
    /// True if the lesson takes this problem from the library.
    #[serde(skip)]
    pub is_built_in: bool,
    #[serde(skip)]
    line: usize,
}

/// The condition that is judged at the end of each run of a search.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a map under `test`")]
pub(crate) struct Test {
    pub(crate) that: Value,
    /// The sentence about a run in which the condition holds.
    pub(crate) holds: String,
    /// The sentence about any other run.
    pub(crate) fails: String,
    /// What the search varies, in the plural, such as `choices of replicas`.
    pub(crate) cases: Option<String>,
}

/// The choices for a test that holds in all runs, in some, or in none.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a map under `possible`")]
pub(crate) struct Possible {
    pub(crate) always: Option<String>,
    pub(crate) sometimes: String,
    pub(crate) never: Option<String>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a map under `least`")]
pub(crate) struct Least {
    /// The values of the variable `setting`, the cheapest first.
    pub(crate) setting: Value,
    /// The text of the choice for each value.
    pub(crate) choice: String,
    /// The choice that says that no value is enough.
    pub(crate) none: Option<String>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a map under `chance`")]
pub(crate) struct Chance {
    /// The number of independent runs, of which at least one must pass the test.
    pub(crate) tries: Value,
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum Form<'a> {
    Outcome(&'a Value),
    Possible(&'a Possible, &'a Test),
    Least(&'a Least, &'a Test),
    Chance(&'a Chance, &'a Test),
}

impl Problem {
    pub(crate) fn form(&self) -> Result<Form<'_>, Mistake> {
        let test = self.test.as_ref().ok_or(Mistake::MissingTest);
        match (&self.outcome, &self.possible, &self.least, &self.chance) {
            (Some(_), None, None, None) if test.is_ok() || !self.search.is_empty() => {
                Err(Mistake::OutcomeWithSearch)
            }
            (Some(choices), None, None, None) => Ok(Form::Outcome(choices)),
            (None, Some(possible), None, None) => Ok(Form::Possible(possible, test?)),
            (None, None, Some(least), None) => Ok(Form::Least(least, test?)),
            (None, None, None, Some(chance)) => Ok(Form::Chance(chance, test?)),
            _ => Err(Mistake::NoSingleForm),
        }
    }

    pub(crate) fn error(&self, mistake: Mistake) -> ProblemError {
        ProblemError {
            line: self.line,
            mistake,
        }
    }
}

/// Reads the problems from the YAML text of a lesson. `library` has the name and the text of each
/// list of problems that the lesson may refer to.
///
/// # Errors
/// Fails if a problem lacks a setting or has an unknown one, or if a name is not in `library`.
/// Mistakes within templates are found only when a question is made.
pub fn read_problems(lesson: &str, library: &[(&str, &str)]) -> Result<Vec<Problem>, ProblemError> {
    read_list(
        lesson,
        &DocumentPath::root().key("lesson").key("problems"),
        library,
    )
}

fn read_list(
    text: &str,
    list: &DocumentPath,
    library: &[(&str, &str)],
) -> Result<Vec<Problem>, ProblemError> {
    let document =
        DocumentTree::new("the lesson", text.as_bytes()).map_err(|errors| ProblemError {
            line: 1,
            mistake: Mistake::InvalidPreset(errors),
        })?;
    let mut problems = Vec::new();
    for index in 0.. {
        let path = list.index(index);
        let line = document.line(&path);
        let located = |mistake| ProblemError { line, mistake };
        if let Some(name) = document.scalar_text(&path) {
            let text = find_list(name, library).map_err(located)?;
            for problem in read_list(text, &DocumentPath::root(), &[])? {
                problems.push(Problem {
                    is_built_in: true,
                    ..problem
                });
            }
            continue;
        }
        let problem: Option<Problem> = document
            .read_at(&path)
            .map_err(|error| located(Mistake::Unreadable(error.to_string())))?;
        let Some(problem) = problem else {
            break;
        };
        problem.form().map_err(located)?;
        problems.push(Problem { line, ..problem });
    }
    Ok(problems)
}

fn find_list<'a>(name: String, library: &[(&str, &'a str)]) -> Result<&'a str, Mistake> {
    if let Some((_, text)) = library.iter().find(|(known, _)| *known == name) {
        return Ok(text);
    }
    let names = library.iter().map(|(known, _)| *known);
    let help = DocumentError::general("").did_you_mean(&name, names).help;
    let help = help.unwrap_or_else(|| "`laggard lesson --help` names the lessons".into());
    Err(Mistake::UnknownLesson { name, help })
}
