//! The practice problems that come with the program.

use laggard_builtins::PROBLEMS;
use laggard_practice::{Problem, ProblemError, read_problems};
use laggard_preset::migrations::{ProblemHistory, StoredVersion};
use laggard_sim::scenario::Scenario;

/// Returns the problems of a lesson, both its own and the built-in ones that it names.
///
/// # Errors
/// Fails if a problem cannot be read.
pub fn problems_of(scenario: &Scenario) -> Result<Vec<Problem>, ProblemError> {
    problems_in_version(scenario, StoredVersion::current(), ProblemHistory::BUILT_IN)
}

/// Like [`problems_of`], with the built-in problems that `version` had according to `history`.
///
/// # Errors
/// Fails if a problem cannot be read.
pub fn problems_in_version(
    scenario: &Scenario,
    version: StoredVersion,
    history: ProblemHistory,
) -> Result<Vec<Problem>, ProblemError> {
    if scenario.lesson.is_none() {
        return Ok(Vec::new());
    }
    let library: Vec<(&str, &str)> = PROBLEMS
        .iter()
        .map(|&(name, text)| (name, history.text(name, version).unwrap_or(text)))
        .collect();
    read_problems(&scenario.text, &library)
}
