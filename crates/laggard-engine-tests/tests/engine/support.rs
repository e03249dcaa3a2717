//! Helpers that tests of several subjects share.

use std::sync::Arc;

use laggard_run::{Timeline, check::run_history::RunOperation};
use laggard_sim::{
    OperationOutcome,
    action::{CausalContext, KeyOperation},
    data::Value,
    scenario::Scenario,
};
use proptest::test_runner::TestCaseError;

/// Returns an ordinary write of `value`, on top of the versions that its client has last seen.
pub(crate) fn write_action(value: Value) -> KeyOperation {
    KeyOperation::Write {
        value,
        context: CausalContext::Last,
        stamp: None,
        ttl: None,
    }
}

/// Adds the name of the broken law to a failure of a test that checks several laws on one run.
pub(crate) fn naming_law(name: &str, error: &TestCaseError) -> TestCaseError {
    TestCaseError::fail(format!("The law that {name} is broken. {error}"))
}

/// Plays a preset as `laggard run` does, whether or not its checks hold.
pub(crate) fn play_to_end(preset: Scenario) -> Timeline {
    let seed = preset.seed;
    laggard_run::run(&Arc::new(preset), seed).timeline
}

pub(crate) fn has_succeeded(operation: &RunOperation) -> bool {
    let answer = operation.answer.as_ref();
    answer.is_some_and(OperationOutcome::is_ok)
}
