//! Names and short descriptions that the export formats share.

use std::fmt::Write as _;

use laggard_explain::sentences::{CommandWords, partition_name, partition_text};
use laggard_history::HistoryOutcome;
use laggard_run::check::run_history::{FaultKind, RunHistory, RunOperation};
use laggard_sim::{ClientId, DisplayNames, KeyId, action::Command, data::VersionVector};
use laggard_support::text::is_unsafe_to_show;

/// Returns a unique name for a client. The second client called `ann` is `ann#2`.
pub(crate) fn client_name(client: ClientId, names: &DisplayNames) -> String {
    let name = names.client(client);
    match (0..client.index())
        .filter(|earlier| names.client(ClientId::at(*earlier)) == name)
        .count()
    {
        0 => name.to_owned(),
        earlier => format!("{name}#{}", earlier + 1),
    }
}

/// Returns the name and the counter of each actor in `vector`.
pub(crate) fn vector_entries(vector: &VersionVector, names: &DisplayNames) -> Vec<(String, u32)> {
    vector
        .entries()
        .map(|(actor, counter)| (names.actor(actor), counter))
        .collect()
}

/// All operations, or those on one key.
pub(crate) fn operations_on(
    history: &RunHistory,
    key: Option<KeyId>,
) -> impl Iterator<Item = &RunOperation> {
    history
        .operations
        .iter()
        .filter(move |operation| key.is_none_or(|key| key == operation.key))
}

pub(crate) fn outcome_name(outcome: HistoryOutcome) -> &'static str {
    match outcome {
        HistoryOutcome::Ok => "ok",
        HistoryOutcome::Fail => "fail",
        HistoryOutcome::Unknown => "unknown",
    }
}

/// Returns the name of a fault and a description of what it affected.
pub(crate) fn describe_fault(kind: &FaultKind, names: &DisplayNames) -> (&'static str, String) {
    match kind {
        FaultKind::Partition {
            id,
            name,
            shape,
            has_unnamed_side,
        } => (
            "partition",
            partition_text(*id, name.as_deref(), shape, *has_unnamed_side, names),
        ),
        FaultKind::Healed { id, .. } => ("heal", partition_name(*id)),
        FaultKind::Node { node, fault, .. } => (fault.info().name, names.node(*node).to_owned()),
        FaultKind::Membership { node, event } => (event.name(), names.node(*node).to_owned()),
        FaultKind::Turned(command) => {
            let kind = if matches!(**command, Command::Skew { .. }) {
                "skew"
            } else {
                "set"
            };
            (kind, CommandWords::of(command, names).sentence.text)
        }
    }
}

/// One line of printable text: control characters are escaped.
pub(crate) fn one_line(text: &str) -> String {
    let mut line = String::with_capacity(text.len());
    for c in text.chars() {
        if is_unsafe_to_show(c) {
            let _ = write!(line, "{}", c.escape_unicode());
        } else {
            line.push(c);
        }
    }
    line
}
