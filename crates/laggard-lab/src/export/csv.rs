//! CSV by RFC 4180: a header, then a line for each operation, ended by CR LF; a field with a comma, a quote or a line
//! break stands in quotes. Blanks separate the items of a list, and an unknown value is empty. Times are nanoseconds.

use laggard_run::check::run_history::{RunHistory, RunOperation};
use laggard_sim::{DisplayNames, KeyId, OperationOutcome};

use super::words;

/// The name of a column, and the function that fills it.
type CsvColumn = (&'static str, fn(&RunOperation, &DisplayNames) -> String);

const COLUMNS: [CsvColumn; 23] = [
    ("op", |one, _| one.op.0.to_string()),
    ("client", |one, names| words::client_name(one.client, names)),
    ("key", |one, names| names.key(one.key).to_owned()),
    ("action", |one, _| one.act.verb().to_owned()),
    ("value", |one, _| or_empty(one.act.argument())),
    ("level", |one, _| one.level.to_string()),
    ("required", |one, _| one.required.to_string()),
    ("contacts", |one, names| {
        names.nodes(&one.contacts).join(" ")
    }),
    ("coordinator", |one, names| {
        or_empty(one.coordinator.map(|node| names.node(node)))
    }),
    ("asked", |one, names| names.nodes(&one.asked).join(" ")),
    ("answered", |one, names| {
        names.nodes(&one.answered).join(" ")
    }),
    ("invoked_step", |one, _| one.invoked.at.step.to_string()),
    ("invoked_ns", |one, _| one.invoked.at.at.0.to_string()),
    ("returned_step", |one, _| {
        or_empty(one.returned.map(|returned| returned.at.step))
    }),
    ("returned_ns", |one, _| {
        or_empty(one.returned.map(|returned| returned.at.at.0))
    }),
    ("outcome", |one, _| {
        words::outcome_name(one.outcome()).to_owned()
    }),
    ("answer", |one, _| {
        or_empty(one.answer.as_ref().map(crate::sentences::outcome_name))
    }),
    ("result", |one, _| match &one.answer {
        Some(OperationOutcome::Found(held)) => {
            list(held.versions().iter().map(|version| &version.value))
        }
        _ => String::new(),
    }),
    ("versions", |one, _| {
        list(one.versions().iter().map(|version| version.id))
    }),
    ("write", |one, _| or_empty(one.write())),
    ("context", |one, names| {
        let entry = |(actor, counter): (String, u32)| format!("{actor}:{counter}");
        let entries = |vector| list(words::vector_entries(vector, names).into_iter().map(entry));
        list(
            one.versions()
                .iter()
                .map(|version| format!("{{{}}}", entries(&version.context))),
        )
    }),
    ("stale_versions", |one, _| {
        or_empty(one.staleness.as_ref().map(|staleness| staleness.versions))
    }),
    ("stale_ns", |one, _| {
        or_empty(
            one.staleness
                .as_ref()
                .map(|late| one.invoked.at.at.since(late.since).0),
        )
    }),
];

pub(super) fn text(history: &RunHistory, key: Option<KeyId>, names: &DisplayNames) -> String {
    let mut text = row(&COLUMNS.map(|(name, _)| name.to_owned()));
    for operation in words::operations_on(history, key) {
        text += &row(&COLUMNS.map(|(_, field)| field(operation, names)));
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

fn row(fields: &[String; 23]) -> String {
    fields.each_ref().map(|field| csv_field(field)).join(",") + "\r\n"
}

/// In quotes if RFC 4180 asks for them.
pub fn csv_field(text: &str) -> String {
    let is_plain = !text.contains([',', '"', '\r', '\n']);
    if is_plain {
        text.to_owned()
    } else {
        format!("\"{}\"", text.replace('"', "\"\""))
    }
}
