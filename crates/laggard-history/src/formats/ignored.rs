//! Collects the parts of a file that no verdict uses, so that the report can name them.

use std::collections::BTreeMap;

use super::{place::quoted, recording::IgnoredPart};
use crate::history::{HistoryOutcome, HistoryValue, RecordedOperation};

/// Has the first part of each kind, because a part often repeats in every event.
#[derive(Debug, Default)]
pub(super) struct IgnoredParts(BTreeMap<String, IgnoredPart>);

impl IgnoredParts {
    /// Adds the part that `what` describes, unless there is one of this `kind`.
    pub(super) fn add(&mut self, kind: &str, line: usize, what: impl FnOnce() -> String) {
        if !self.0.contains_key(kind) {
            let what = what();
            self.0.insert(kind.to_owned(), IgnoredPart { what, line });
        }
    }

    pub(super) fn add_field(&mut self, name: &str, line: usize) {
        let what = format!("the field {}", quoted(name));
        self.add(&what.clone(), line, || what);
    }

    /// Returns all parts in the order of the file, with the values that `operations` have to spare.
    pub(super) fn finish(mut self, operations: &[RecordedOperation]) -> Vec<IgnoredPart> {
        for operation in operations.iter().filter(|one| has_two_values(one)) {
            let lines = operation.lines;
            if operation.is_read() {
                self.add("argument", lines.invoked, || {
                    format!("the argument {} of a read", quoted(&operation.argument))
                });
            } else {
                self.add("result", lines.returned.unwrap_or(lines.invoked), || {
                    let function = quoted(&operation.function);
                    format!("the result {} of {function}", quoted(&operation.result))
                });
            }
        }
        let mut parts: Vec<IgnoredPart> = self.0.into_values().collect();
        parts.sort_by_key(|part| part.line);
        parts
    }
}

/// True if the argument and the result say different things. A model uses only one of them.
fn has_two_values(operation: &RecordedOperation) -> bool {
    let RecordedOperation {
        argument, result, ..
    } = operation;
    operation.outcome == HistoryOutcome::Ok
        && argument != result
        && *argument != HistoryValue::Nil
        && !argument.is_key_without_value()
        && (operation.is_read() || *result != HistoryValue::Nil)
}
