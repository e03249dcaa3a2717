//! The mistakes that the author of a problem can make.

use laggard_preset::{
    DocumentErrors,
    document::{DocumentPath, PathSegment},
    problem::quoted,
};

/// A mistake in a problem, with the line of the lesson on which the wrong setting stands.
#[derive(Debug, thiserror::Error)]
#[error("line {line}: {mistake}")]
pub struct ProblemError {
    pub(crate) line: usize,
    pub(crate) mistake: Mistake,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum Mistake {
    /// A mistake in the value at `path`, which is relative to the value that was being read.
    #[error("{mistake}")]
    Within {
        path: DocumentPath,
        mistake: Box<Self>,
    },
    #[error("{0}\nhelp: docs/problems.md lists the settings of a problem")]
    Unreadable(String),
    #[error("there is no built-in lesson {}\nhelp: {help}", quoted(.name))]
    UnknownLesson { name: String, help: String },
    #[error(
        "a problem needs exactly one form\nhelp: give one of `outcome`, `possible`, `least`, `which` and `chance`"
    )]
    NoSingleForm,
    #[error(
        "this form of problem needs a `test`\nhelp: write `test: {{that: CONDITION, holds: SENTENCE, fails: SENTENCE}}`"
    )]
    MissingTest,
    #[error(
        "`outcome` simulates a single run\nhelp: remove `search` and `test`, or use `possible`"
    )]
    OutcomeWithSearch,
    #[error("only a problem with `outcome` can measure its run\nhelp: remove `measure`")]
    MeasureWithSearch,
    #[error(
        "the picture at the question would show one of the choices\nhelp: use `$setting` only under `then`, or add `shown: VALUE` with a value that is not a choice"
    )]
    DrawnChoice,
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
    #[error("the problem has more than {limit} {what}\nhelp: use fewer variables or shorter lists")]
    TooLarge { what: &'static str, limit: usize },
    #[error(
        "the run has no {0} to measure\nhelp: check the name, and the steps before this moment"
    )]
    NothingToMeasure(String),
    #[error("the preset of this problem has a mistake\n{0}")]
    InvalidPreset(DocumentErrors),
    #[error("the run fails at `{step}`: {why}")]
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

impl Mistake {
    /// Places this mistake in the value at `path`.
    pub(crate) fn at(self, mut path: DocumentPath) -> Self {
        let mistake = match self {
            Self::Within {
                path: inner,
                mistake,
            } => {
                path.0.extend(inner.0);
                mistake
            }
            other => Box::new(other),
        };
        Self::Within { path, mistake }
    }

    /// Places this mistake in a setting. Dots separate nested settings, as in `test.holds`.
    pub(crate) fn within(self, setting: &str) -> Self {
        self.at(setting_path(setting))
    }
}

/// Returns the path of a setting such as `test.holds`.
pub(crate) fn setting_path(setting: &str) -> DocumentPath {
    let keys = setting.split('.').map(|key| PathSegment::Key(key.into()));
    DocumentPath(keys.collect())
}

/// Records in which setting the mistake of a result was made.
pub(crate) trait Within {
    fn within(self, setting: &str) -> Self;
}

impl<T> Within for Result<T, Mistake> {
    fn within(self, setting: &str) -> Self {
        self.map_err(|mistake| mistake.within(setting))
    }
}
