//! The mistakes that the author of a problem can make.

use laggard_preset::{DocumentErrors, problem::quoted};

/// A mistake in a problem, with the line of the lesson on which that problem begins.
#[derive(Debug, thiserror::Error)]
#[error("the problem on line {line}: {mistake}")]
pub struct ProblemError {
    pub(crate) line: usize,
    pub(crate) mistake: Mistake,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum Mistake {
    #[error("{0}\nhelp: docs/problems.md lists the settings of a problem")]
    Unreadable(String),
    #[error("no built-in lesson with problems is called {}\nhelp: {help}", quoted(.name))]
    UnknownLesson { name: String, help: String },
    #[error(
        "it needs exactly one form\nhelp: give one of `outcome`, `possible`, `least` and `chance`"
    )]
    NoSingleForm,
    #[error(
        "its form needs a `test`\nhelp: write `test: {{that: CONDITION, holds: SENTENCE, fails: SENTENCE}}`"
    )]
    MissingTest,
    #[error("`outcome` plays a single run\nhelp: remove `search` and `test`, or use `possible`")]
    OutcomeWithSearch,
    #[error(
        "`${name}` has no value here\nhelp: the variables so far are: {known}; write `$$` for a dollar sign"
    )]
    UnknownVariable { name: String, known: String },
    #[error("expected {expected}, found {}", quoted(.found))]
    WrongKind {
        expected: &'static str,
        found: String,
    },
    #[error("{} cannot be computed\nhelp: use whole numbers, variables, and + - * / with spaces around them, as in `$(2 * n - 1)`", quoted(.0))]
    Arithmetic(String),
    #[error("{} is not a range of values\nhelp: write a list, `{{from: 1, to: 5}}`, `{{pick: 2, of: LIST}}`, `{{first: 2, of: LIST}}`, `{{one: LIST}}`, `{{all: LIST}}` or `{{order: LIST}}`", quoted(.0))]
    UnknownRange(String),
    #[error("it has more than {limit} {what}\nhelp: use fewer variables, or shorter lists")]
    TooLarge { what: &'static str, limit: usize },
    #[error("it makes a preset with a mistake\n{0}")]
    InvalidPreset(DocumentErrors),
    #[error("its run fails at `{step}`: {why}")]
    FailedRun { step: String, why: String },
    #[error(
        "none of {0} cases makes a question\nhelp: a case needs a value for each variable, 2 to 5 different choices, and a right one among them"
    )]
    NoCase(usize),
    #[error("{} is the answer in {count} of {cases} cases, so students can guess it\nhelp: vary something that changes the answer, and check the conditions of the other choices, because a case without a right choice is skipped", quoted(.choice))]
    Guessable {
        choice: String,
        count: usize,
        cases: usize,
    },
}
