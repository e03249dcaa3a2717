//! Converts the outcome of an operation into response headers, or into an error with a status.

use std::time::Duration;

use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use laggard_explain::sentences::{OutcomeText, outcome_text, unknown_outcome_advice};
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{CommandError, OperationOutcome, action::OperationKind};
use laggard_support::text::pluralize;
use laggard_view::{NAME_PREFIX, Snapshot, sentences::CallError};
use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};

use crate::{
    context::{self, CONTEXT},
    etag,
    problem::{HttpError, HttpResult},
};

const REPLICA: HeaderName = HeaderName::from_static("laggard-replica");
const CLIENT: HeaderName = HeaderName::from_static("laggard-client");
const VERSION: HeaderName = HeaderName::from_static("laggard-version");
pub(crate) const STALE: HeaderName = HeaderName::from_static("laggard-stale");
pub(crate) const STALE_FOR: HeaderName = HeaderName::from_static("laggard-stale-for");
const TOOK: HeaderName = HeaderName::from_static("laggard-took");
/// The header that carries the secret of a session, in requests and in responses.
pub(crate) const SESSION: HeaderName = HeaderName::from_static("laggard-session");

/// Returns the response headers of a successful operation of `client`, or the error of a failed one.
pub(crate) fn headers(
    operation: &RunOperation,
    client: &str,
    snapshot: &Snapshot,
) -> Result<HeaderMap, HttpError> {
    check_success(operation, snapshot)?;
    let mut headers = HeaderMap::new();
    let mut add_header = |name: HeaderName, text: &str| {
        headers.insert(name, HeaderValue::from_str(text).expect("visible ASCII"));
    };

    add_header(REPLICA, &header_name(&replica_name(operation, snapshot)));
    add_header(CLIENT, &header_name(client));
    let versions = operation.versions();
    if !versions.is_empty() {
        add_header(VERSION, &etag::ids(versions));
        add_header(header::ETAG, &etag::etag(versions));
    }
    if let Some(context) = context::context_header(operation, snapshot) {
        add_header(CONTEXT, &context);
    }
    // Participants have to guess whether a read was stale, so they do not get these headers.
    if !client.starts_with(NAME_PREFIX)
        && let Some(staleness) = &operation.staleness
    {
        add_header(STALE, &pluralize(staleness.versions, "version"));
        add_header(
            STALE_FOR,
            &operation.invoked.time().since(staleness.since).to_string(),
        );
    }
    if let Some(returned) = operation.returned {
        add_header(
            TOOK,
            &returned.time().since(operation.invoked.time()).to_string(),
        );
    }
    Ok(headers)
}

/// Like [`headers`], for an operation in a copy of the run. The client and the versions are
/// omitted, because a later request cannot refer to them.
pub(crate) fn copy_headers(
    operation: &RunOperation,
    snapshot: &Snapshot,
) -> Result<HeaderMap, HttpError> {
    let all = headers(operation, "", snapshot)?;
    let with_value = |name: HeaderName| all.get(&name).cloned().map(|value| (name, value));
    Ok([REPLICA, TOOK].into_iter().filter_map(with_value).collect())
}

/// Percent-encodes what a header would lose of a name.
fn header_name(name: &str) -> String {
    const UNSAFE: &AsciiSet = &CONTROLS.add(b'%');
    // A header loses the spaces at its ends.
    let set = if name.trim() == name {
        UNSAFE
    } else {
        const { &UNSAFE.add(b' ') }
    };
    utf8_percent_encode(name, set).to_string()
}

/// Returns the name of the replica that answered, or else of the one that the client contacted last.
pub(crate) fn replica_name(operation: &RunOperation, snapshot: &Snapshot) -> String {
    if let Some(hit) = operation.cached {
        return snapshot.cache_label(hit.cache);
    }
    // The snapshot's view would be built for this, which reads every key.
    let replicas = snapshot.run().simulation().replicas();
    let replica = operation
        .source
        .or(operation.contacts.last().copied())
        .and_then(|node| replicas.get(node.index()));
    replica.map_or_else(String::new, |replica| replica.name.to_string())
}

/// Fails with the error of an operation that has failed.
pub(crate) fn check_success(operation: &RunOperation, snapshot: &Snapshot) -> HttpResult<()> {
    match &operation.answer {
        Some(outcome) if !outcome.is_ok() => Err(operation_error(operation, outcome, snapshot)),
        _ => Ok(()),
    }
}

/// Returns the label, the reason and the advice for the `outcome` of an operation.
pub(crate) fn describe_outcome(
    operation: &RunOperation,
    outcome: &OperationOutcome,
    snapshot: &Snapshot,
) -> OutcomeText {
    let contact = operation
        .contacts
        .last()
        .and_then(|node| snapshot.view.replicas.get(node.index()));
    let replica = match contact {
        Some(replica) if replica.status.queues_messages() => {
            format!("{}, which is {},", replica.name, replica.status.name())
        }
        Some(replica) => replica.name.to_string(),
        None => String::new(),
    };
    outcome_text(
        outcome,
        &replica,
        operation.act.kind(),
        &snapshot.view.names,
    )
}

/// Returns an error that says why an operation failed and what may help.
fn operation_error(
    operation: &RunOperation,
    outcome: &OperationOutcome,
    snapshot: &Snapshot,
) -> HttpError {
    let OutcomeText { reason, advice, .. } = describe_outcome(operation, outcome, snapshot);
    if !outcome.is_refusal() {
        return HttpError::new(StatusCode::GATEWAY_TIMEOUT, format!("{reason}."), advice);
    }
    let detail = format!("{reason}. Nothing was done.");
    let status = match outcome {
        OperationOutcome::ConditionFailed { .. } => StatusCode::PRECONDITION_FAILED,
        OperationOutcome::StrongReadOfIndex => StatusCode::BAD_REQUEST,
        OperationOutcome::NotFound => StatusCode::NOT_FOUND,
        OperationOutcome::RevisionConflict => StatusCode::CONFLICT,
        _ => return HttpError::temporary(detail, advice),
    };
    HttpError::new(status, detail, advice)
}

/// Returns the error for a request that has exceeded the timeout which its client chose.
pub(crate) fn timeout_error(after: Duration, operation: OperationKind) -> HttpError {
    let detail = format!(
        "No answer came within {} s, so the request stopped waiting.",
        after.as_secs()
    );
    let advice = unknown_outcome_advice(operation);
    HttpError::new(StatusCode::GATEWAY_TIMEOUT, detail, advice)
}

impl From<CallError> for HttpError {
    fn from(error: CallError) -> Self {
        let status = match &error {
            CallError::InPast
            | CallError::ClockPaused
            | CallError::Replaying
            | CallError::AccessChanged
            | CallError::Closed => {
                return Self::temporary(error.to_string(), error.advice());
            }
            CallError::PausedDuringCall
            | CallError::FloodedDuringCall(_)
            | CallError::Forgotten
            | CallError::NoAnswer => StatusCode::GATEWAY_TIMEOUT,
            // No `Retry-After` is sent, because waiting does not end a flood.
            CallError::Flooded(_) => StatusCode::SERVICE_UNAVAILABLE,
            CallError::InvalidText => StatusCode::BAD_REQUEST,
            CallError::DiskFull(_) => StatusCode::INSUFFICIENT_STORAGE,
            CallError::NotKept => StatusCode::INTERNAL_SERVER_ERROR,
            CallError::Reverted => StatusCode::CONFLICT,
            CallError::Refused(refused) => match refused {
                CommandError::NoSuchKey => StatusCode::NOT_FOUND,
                CommandError::TooManyKeys(_)
                | CommandError::TooManyClients
                | CommandError::TooManyJoined => StatusCode::INSUFFICIENT_STORAGE,
                CommandError::NoConditionalWrites => StatusCode::NOT_IMPLEMENTED,
                CommandError::NotWritable(_) | CommandError::UnsupportedUpdate(_) => {
                    StatusCode::CONFLICT
                }
                _ => StatusCode::BAD_REQUEST,
            },
        };
        Self::new(status, error.to_string(), error.advice())
    }
}
