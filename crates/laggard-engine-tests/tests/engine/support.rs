//! Helpers that tests of several subjects share.

use laggard_sim::{
    action::{CausalContext, KeyOperation},
    data::Value,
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
