//! One operation of a run: who asked for what, who answered, and whether the answer was stale.

use laggard_run::check::{
    Anomaly,
    run_history::{OperationStatus, RunOperation},
};
use laggard_sim::{
    DisplayNames, OperationOutcome, WriteId,
    action::{ClusterSettings, KeyOperation},
    protocol::{primary::MongoError, sql::SqlError},
};
use laggard_support::text::pluralize;

use super::{
    client_name,
    outcomes::ending_of,
    short_duration,
    text::{join_or_nothing, shortened},
};

/// Says who requested an operation, where, when and at which level.
pub fn request_text(
    operation: &RunOperation,
    settings: &ClusterSettings,
    names: &DisplayNames,
) -> String {
    let RunOperation {
        client,
        key,
        act,
        level,
        required,
        invoked,
        contacts,
        ..
    } = operation;
    let argument = act
        .argument()
        .map_or_else(String::new, |value| format!(" {}", shortened(&value)));
    let found_no_server = matches!(
        operation.answer,
        Some(
            OperationOutcome::Sql(SqlError::NoServer)
                | OperationOutcome::Mongo(MongoError::NoPrimaryFound)
        )
    );
    let first = match operation.cached {
        Some(_) => "the cache",
        None if found_no_server => "for a server",
        None => contacts.first().map_or("?", |node| names.node(*node)),
    };
    let onward = match contacts.get(1..) {
        Some([]) | None => String::new(),
        Some(onward) => format!("; redirected to {}", names.nodes(onward).join(" ")),
    };
    let client = client_name(names.client(*client));
    let at = invoked.time().to_string();
    let verb = act.verb();
    let key = names.key(*key);
    let level = match settings.program() {
        Some(_) => String::new(),
        None => format!(", level {level} ({required} must answer)"),
    };
    format!("{client} asked {first} at {at} to {verb}{argument}, key {key}{level}{onward}.")
}

/// Says which replicas an operation asked, which of them answered, and how it ended.
pub fn answer_text(
    operation: &RunOperation,
    settings: &ClusterSettings,
    names: &DisplayNames,
) -> String {
    let RunOperation {
        coordinator,
        asked,
        answered,
        returned,
        ..
    } = operation;
    let coordinator = coordinator.map(|node| format!("{} coordinated", names.node(node)));
    let coordinator = coordinator.as_deref().unwrap_or("no coordinator is known");
    let list = |nodes: &[_]| {
        if nodes.is_empty() {
            "none".into()
        } else {
            names.nodes(nodes).join(" ")
        }
    };
    let by = if returned.is_some() {
        "in time"
    } else {
        "so far"
    };
    let ending = ending_of(operation, |node| names.node(node).to_owned(), names);
    let result = ending.map(|ending| ending.with_code().text);
    let result = result.as_deref().unwrap_or("no answer yet");
    let when = returned.map_or_else(String::new, |returned| {
        format!(
            " at {} (after {})",
            returned.time(),
            short_duration(returned.time().since(operation.invoked.time()))
        )
    });
    if settings.program().is_some() {
        return format!("{result}{when}.");
    }
    if operation.cached.is_some() {
        return format!("no replica was asked; {result}{when}.");
    }
    format!(
        "{coordinator}; asked: {}; answered {by}: {}; {result}{when}.",
        list(asked),
        list(answered)
    )
}

/// Says whether a finished operation was stale, fresh, refused or of unknown outcome. `name_of`
/// names a write that it missed.
///
/// Returns `None` if there is nothing to add to [`answer_text`].
pub fn operation_status_text(
    operation: &RunOperation,
    name_of: impl Fn(WriteId) -> String,
) -> Option<String> {
    Some(match operation.status() {
        OperationStatus::Stale(staleness) => {
            let missing = match staleness.missing.as_slice() {
                [] => String::new(),
                some => format!(
                    ": it misses {}",
                    join_or_nothing(some.iter().copied().map(name_of), ", ")
                ),
            };
            let versions = pluralize(staleness.versions, "version");
            let since = staleness.since.to_string();
            format!(
                "STALE by {versions}{missing}; the first missing write was acknowledged at {since}."
            )
        }
        OperationStatus::Fresh => {
            "Fresh: it includes every write that was acknowledged before it began.".into()
        }
        OperationStatus::Refused => "It was refused and had no effect.".into(),
        OperationStatus::Unknown if *operation.act != KeyOperation::Read => {
            "Its outcome is unknown: it may have taken effect.".into()
        }
        OperationStatus::Unknown | OperationStatus::Acknowledged | OperationStatus::Waiting => {
            return None;
        }
    })
}

/// Returns the name of an anomaly, followed by its evidence.
pub fn anomaly_text(anomaly: &Anomaly) -> String {
    let evidence: Vec<&str> = anomaly
        .evidence
        .iter()
        .map(|evidence| &*evidence.text)
        .collect();
    format!(
        "{}: {}.",
        anomaly.name().to_uppercase(),
        evidence.join("; ")
    )
}
