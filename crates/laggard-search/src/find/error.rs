//! The ways in which a search can fail.

use laggard_preset::problem::quoted;
use thiserror::Error;

const GOAL_EXAMPLES: &str = "\
a goal is the name of an anomaly:
  'stale read', 'lost write', 'lost update', 'split brain', 'unavailable', 'not linearizable',
  'read your writes', 'monotonic reads', 'monotonic writes', 'writes follow reads'
or a condition, as under `expect` in a preset:
  'violated: monotonic_reads', 'stale_reads: {at_least: 2}', 'not: {history: causal}'";

/// Why a search cannot start, or cannot write its result.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum SearchError {
    /// The preset that the search derives from the user's preset is invalid.
    #[error("{message}{}", help_line(help.as_deref()))]
    InvalidPreset {
        /// The first problem of that preset.
        message: String,
        /// How to fix the problem, if that is known.
        help: Option<String>,
    },
    /// The goal cannot be parsed.
    #[error("the goal {} is refused: {problem}\n{GOAL_EXAMPLES}", quoted(goal))]
    InvalidGoal {
        /// The goal as the user wrote it.
        goal: String,
        /// What is wrong with it.
        problem: GoalProblem,
    },
    /// The goal holds in a run in which nothing goes wrong.
    #[error(
        "the goal {} holds even when nothing goes wrong\nhelp: specify what should go wrong, \
         such as 'stale read', or put `not: {{…}}` around the goal",
        quoted(goal)
    )]
    GoalAlreadyHolds {
        /// The goal as the user wrote it.
        goal: String,
    },
    /// The goal is a split brain, but the cluster has no primary.
    #[error(
        "a split brain needs two primaries, but this cluster has none\nhelp: 'lost write' looks \
         for writes that replace each other"
    )]
    NoPrimary,
    /// A run reached the goal, but the preset written from it does not. This is a bug.
    #[error("the search reached the goal, but the run could not be reproduced as a preset")]
    NotReproduced,
    /// The user's program has behaved differently when a run was repeated.
    #[error(
        "the program behaved differently when the search repeated a run\n\
         help: keep all data in self, and take the time from node.now()"
    )]
    IrregularProgram,
}

/// Why the text of a goal cannot be parsed.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum GoalProblem {
    /// The text looks like the name of an anomaly, but no anomaly has that name.
    #[error("no anomaly has this name{}", suggestion_line(suggestion.as_deref()))]
    UnknownName {
        /// A similar name, if there is one.
        suggestion: Option<String>,
    },
    /// The text has a line break or another control character.
    #[error("it must fit on one line")]
    SeveralLines,
    /// A preset with this condition would be invalid.
    #[error("{0}")]
    InvalidCondition(Box<SearchError>),
    /// The text is valid YAML, but holds no condition.
    #[error("it is not a condition")]
    NotACondition,
}

impl SearchError {
    pub(super) fn invalid_preset(error: &impl ToString) -> Self {
        Self::InvalidPreset {
            message: error.to_string(),
            help: None,
        }
    }
}

fn help_line(help: Option<&str>) -> String {
    help.map_or_else(String::new, |help| format!("\nhelp: {help}"))
}

fn suggestion_line(name: Option<&str>) -> String {
    name.map_or_else(String::new, |name| {
        format!("\nhelp: did you mean `{name}`?")
    })
}
