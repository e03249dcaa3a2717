//! The words and the queries that the failures of a stage share. The words leave out laggard's
//! version numbers, which a student would take for the program's own.

use std::sync::Arc;

use laggard_run::{Timeline, check::run_history::RunOperation};
use laggard_sim::{
    KeyId, NodeId, WriteId,
    data::{KeyState, Value, Version},
};
use laggard_support::text::join;

use crate::{
    cause::{RunWords, short_value},
    sentences::{in_prose, literal, mid_sentence, possessive, prose_list},
};

/// A sentence names at most this many replicas, and counts the rest.
const MAX_NAMES: usize = 4;

pub(crate) fn value_text(value: &Value) -> String {
    literal(value, &short_value(&value.to_string()))
}

/// Returns `"green" or "red"`. `None` stands for no value.
pub(crate) fn choice_text(values: &[Option<&Value>]) -> String {
    let text = |value: Option<&Value>| value.map_or_else(|| "nothing".to_owned(), value_text);
    join(values.iter().copied().map(text), " or ")
}

/// Returns the one value that a program shows or has returned, or `nothing`.
pub(crate) fn state_text(state: &KeyState) -> String {
    choice_text(&[state.versions().first().map(|version| &version.value)])
}

pub(crate) fn replica_list(run: &Timeline, nodes: &[NodeId]) -> String {
    prose_list(run.simulation().names().nodes(nodes).iter(), MAX_NAMES)
}

/// Returns the client of `operation`, for the start of a sentence.
pub(crate) fn author(run: &Timeline, operation: &RunOperation) -> String {
    RunWords::new(run, operation.key).author(operation)
}

pub(crate) fn contact(run: &Timeline, operation: &RunOperation) -> String {
    in_prose(&RunWords::new(run, operation.key).contact(operation))
}

/// Returns `Ann's write of "green" at oslo`, for the middle of a sentence.
pub(crate) fn write_text(run: &Timeline, version: &Version) -> String {
    let value = value_text(&version.value);
    match writer(run, version.id) {
        Some(write) => format!(
            "{} write of {value} at {}",
            possessive(mid_sentence(&author(run, write))),
            contact(run, write)
        ),
        None => format!("the write of {value}"),
    }
}

/// Returns the operation that made `write`, if the run remembers it.
pub(crate) fn writer(run: &Timeline, write: WriteId) -> Option<&RunOperation> {
    let mut operations = run.history().operations.iter();
    operations.rfind(|operation| operation.write() == Some(write))
}

/// Returns the version that `operation` has written.
pub(crate) fn written(operation: &RunOperation) -> Option<&Arc<Version>> {
    Some(&operation.accepted.as_ref()?.version)
}

/// Returns the latest write of one of the `values` to `key`.
pub(crate) fn latest_write(
    run: &Timeline,
    key: KeyId,
    values: &[Option<&Value>],
) -> Option<Arc<Version>> {
    let mut versions = run.history().operations.iter().filter_map(written);
    versions
        .rfind(|version| version.key == key && values.contains(&Some(&version.value)))
        .cloned()
}
