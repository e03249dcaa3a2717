//! Writes CSV as in RFC 4180: a header, then one line for each operation, each ended by CR LF.
//! Spaces separate the items of a list, an unknown value is empty, and times are in nanoseconds.

use laggard_run::check::run_history::{RunHistory, RunOperation};
use laggard_sim::{DisplayNames, KeyId, OperationOutcome};
use laggard_support::text::csv_row;

use super::words;

/// The name of a column, and the function that fills it.
type CsvColumn = (&'static str, fn(&RunOperation, &DisplayNames) -> String);

const COLUMNS: [CsvColumn; 23] = [
    ("op", |operation, _| operation.op.0.to_string()),
    ("client", |operation, names| {
        words::client_name(operation.client, names)
    }),
    ("key", |operation, names| {
        names.key(operation.key).to_owned()
    }),
    ("action", |operation, _| operation.act.verb().to_owned()),
    ("value", |operation, _| or_empty(operation.act.argument())),
    ("level", |operation, _| operation.level.to_string()),
    ("required", |operation, _| operation.required.to_string()),
    ("contacts", |operation, names| {
        if operation.cached.is_some() {
            return "cache".to_owned();
        }
        names.nodes(&operation.contacts).join(" ")
    }),
    ("coordinator", |operation, names| {
        or_empty(operation.coordinator.map(|node| names.node(node)))
    }),
    ("asked", |operation, names| {
        names.nodes(&operation.asked).join(" ")
    }),
    ("answered", |operation, names| {
        names.nodes(&operation.answered).join(" ")
    }),
    ("invoked_step", |operation, _| {
        operation.invoked.position.step.to_string()
    }),
    ("invoked_ns", |operation, _| {
        operation.invoked.time().as_nanos().to_string()
    }),
    ("returned_step", |operation, _| {
        or_empty(operation.returned.map(|returned| returned.position.step))
    }),
    ("returned_ns", |operation, _| {
        or_empty(
            operation
                .returned
                .map(|returned| returned.time().as_nanos()),
        )
    }),
    ("outcome", |operation, _| {
        words::outcome_name(operation.outcome()).to_owned()
    }),
    ("answer", |operation, _| {
        or_empty(
            operation
                .answer
                .as_ref()
                .map(laggard_explain::sentences::outcome_name),
        )
    }),
    ("result", |operation, _| match &operation.answer {
        Some(OperationOutcome::Found(held)) => {
            list(held.versions().iter().map(|version| &version.value))
        }
        _ => String::new(),
    }),
    ("versions", |operation, _| {
        list(operation.versions().iter().map(|version| version.id))
    }),
    ("write", |operation, _| or_empty(operation.write())),
    ("context", |operation, names| {
        let entry = |(actor, counter): (String, u32)| format!("{actor}:{counter}");
        let entries = |vector| list(words::vector_entries(vector, names).into_iter().map(entry));
        list(
            operation
                .versions()
                .iter()
                .map(|version| format!("{{{}}}", entries(&version.context))),
        )
    }),
    ("stale_versions", |operation, _| {
        or_empty(
            operation
                .staleness
                .as_ref()
                .map(|staleness| staleness.versions),
        )
    }),
    ("stale_ns", |operation, _| {
        or_empty(
            operation
                .staleness
                .as_ref()
                .map(|late| operation.invoked.time().since(late.since).0),
        )
    }),
];

pub(crate) fn text(history: &RunHistory, key: Option<KeyId>, names: &DisplayNames) -> String {
    let mut text = csv_row(COLUMNS.map(|(name, _)| name));
    for operation in words::operations_on(history, key) {
        text += &csv_row(COLUMNS.map(|(_, field)| field(operation, names)));
    }
    text
}

fn or_empty(known: Option<impl ToString>) -> String {
    known.map_or_else(String::new, |known| known.to_string())
}

fn list(items: impl Iterator<Item: ToString>) -> String {
    items
        .map(|item| item.to_string())
        .collect::<Vec<_>>()
        .join(" ")
}
