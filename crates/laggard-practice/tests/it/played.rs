//! Plays a scenario, and keeps only what a student sees of it.

use std::sync::Arc;

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{ClientId, KeyId, OperationOutcome, action::KeyOperation, scenario::Scenario};

#[derive(Debug)]
pub(crate) struct Operation {
    pub(crate) client: ClientId,
    pub(crate) key: KeyId,
    pub(crate) is_read: bool,
    /// The value that was written or read, or `None` if the operation did not succeed.
    pub(crate) value: Option<String>,
    /// The number of replicas that the operation waited for, which is its R or W.
    pub(crate) required: i32,
    /// The position of the request among all requests and answers.
    pub(crate) start: u64,
    /// The position of the answer, if there was one.
    pub(crate) end: Option<u64>,
}

impl Operation {
    fn new(operation: &RunOperation) -> Self {
        let value = match (&*operation.act, &operation.answer) {
            (KeyOperation::Write { value, .. }, Some(OperationOutcome::Written(_))) => Some(value),
            (_, Some(OperationOutcome::Found(state))) => {
                state.versions().first().map(|version| &version.value)
            }
            _ => None,
        };
        Self {
            client: operation.client,
            key: operation.key,
            is_read: operation.act.is_read(),
            value: value.map(ToString::to_string),
            required: operation.required.into(),
            start: operation.invoked.order,
            end: operation.returned.map(|point| point.order),
        }
    }

    pub(crate) fn ends_before(&self, other: &Self) -> bool {
        self.end.is_some_and(|end| end < other.start)
    }
}

pub(crate) struct Played {
    /// The operations in the order of their requests.
    pub(crate) operations: Vec<Operation>,
}

impl Played {
    pub(crate) fn new(scenario: &Scenario) -> Self {
        let report = laggard_run::run(&Arc::new(scenario.clone()), scenario.seed);
        assert_eq!(report.failed_steps, 0, "{}", scenario.text);
        let operations = report.timeline.history().operations.iter();
        Self {
            operations: operations.map(Operation::new).collect(),
        }
    }

    pub(crate) fn last_read(&self) -> &Operation {
        self.operations
            .iter()
            .rfind(|operation| operation.is_read)
            .unwrap()
    }

    pub(crate) fn last_write(&self) -> &Operation {
        self.operations
            .iter()
            .rfind(|operation| !operation.is_read)
            .unwrap()
    }

    /// Returns whether the last read misses the last write, which was acknowledged before it began.
    pub(crate) fn is_stale(&self) -> bool {
        let write = self.last_write();
        let read = self.last_read();
        assert!(write.ends_before(read), "{:?}", self.operations);
        write.value.as_ref().unwrap() != read.value.as_ref().unwrap()
    }
}
