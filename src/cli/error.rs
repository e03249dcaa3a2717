//! The error that ends a command, and the one place that formats it for the user.
//!
//! Each command has error types of its own, whose messages have no prefix. `?` converts them, and
//! the errors of the libraries, to [`CliError`].

use std::{
    env,
    error::Error,
    fmt,
    io::{self, IsTerminal as _},
};

use laggard_preset::problem::{DocumentError, DocumentErrors, RenderStyle};
use laggard_run::Outcome;

/// The exit status for refused input or arguments.
pub(super) const EXIT_REFUSED: u8 = 2;

/// Returns the exit status of a command that has checked a run or a history.
pub(super) fn exit_code(outcome: Outcome) -> u8 {
    match outcome {
        Outcome::Holds => 0,
        Outcome::Violated => 1,
        Outcome::Unknown => 3,
    }
}

/// The result of a command, which is its exit status unless `T` says otherwise.
pub(super) type CliResult<T = u8> = Result<T, CliError>;

/// An option that applies only to text is given together with another format.
#[derive(Debug, thiserror::Error)]
#[error("JSON cannot be combined with {0}\nhelp: leave that option out, or use --format text")]
pub(super) struct OnlyForText(pub(super) &'static str);

/// The reason why a command did not run.
///
/// It does not implement [`Error`], because that would conflict with its `From` implementation.
#[derive(Debug)]
pub(super) enum CliError {
    /// The arguments or the input were refused.
    Refused(Box<dyn Error>),
    /// A YAML document is invalid. The report shows each mistake in its source, under a heading.
    Document {
        report: String,
        /// The mistakes in the order of their positions. There is at least one.
        mistakes: Vec<DocumentError>,
    },
    /// The screen cannot use the terminal.
    Terminal(Box<dyn Error>),
}

impl CliError {
    pub(super) fn new(error: impl Into<Box<dyn Error>>) -> Self {
        Self::Refused(error.into())
    }

    pub(super) fn terminal(error: impl Error + 'static) -> Self {
        Self::Terminal(Box::new(error))
    }

    pub(super) fn document(errors: &DocumentErrors) -> Self {
        Self::document_with_report(errors, render(errors))
    }

    /// Like [`Self::document`], with a last line of advice.
    pub(super) fn document_with_advice(errors: &DocumentErrors, advice: &str) -> Self {
        Self::document_with_report(errors, format!("{}\n{advice}", render(errors).trim_end()))
    }

    /// Like [`Self::document`], with a report that the caller has rendered.
    fn document_with_report(errors: &DocumentErrors, report: String) -> Self {
        Self::Document {
            report,
            mistakes: errors.list().to_vec(),
        }
    }

    /// Returns what is wrong, without a prefix and without an excerpt of a document.
    pub(super) fn message(&self) -> String {
        match self {
            Self::Refused(error) | Self::Terminal(error) => error.to_string(),
            Self::Document { mistakes, .. } => mistakes[0].message.clone(),
        }
    }
}

impl<E: Error + 'static> From<E> for CliError {
    fn from(error: E) -> Self {
        Self::new(error)
    }
}

impl fmt::Display for CliError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Refused(error) => write!(f, "error: {error}"),
            Self::Document { report, .. } => f.write_str(report),
            Self::Terminal(error) => write!(f, "laggard: {error}"),
        }
    }
}

/// Renders the errors, in colour if standard error is a terminal and `NO_COLOR` is not set.
fn render(errors: &DocumentErrors) -> String {
    let allows_colour = env::var_os("NO_COLOR").is_none_or(|value| value.is_empty());
    if io::stderr().is_terminal() && allows_colour {
        errors.render(RenderStyle::Styled)
    } else {
        errors.render(RenderStyle::Plain)
    }
}
