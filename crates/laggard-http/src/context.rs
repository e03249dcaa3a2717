//! The header `laggard-context`, a version vector of the writes that a response reflects.
//!
//! A write that sends the header back overwrites exactly those versions. Any client can therefore
//! resolve a conflict, and a late write causes a conflict instead of a lost update.

use std::collections::BTreeMap;

use axum::http::{HeaderName, HeaderValue, StatusCode};
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    ActorId,
    action::CausalContext,
    data::{KeyState, VersionVector},
};
use laggard_view::Snapshot;
use serde_json::Value as Json;

use crate::problem::{HttpError, HttpResult};

/// The name of the header. Its value is a version vector such as `{"oslo": 2, "lima": 1}`.
pub(crate) const CONTEXT: HeaderName = HeaderName::from_static("laggard-context");

/// Returns the header value for a response, or `None` if the operation involved no write.
pub(crate) fn context_header(operation: &RunOperation, snapshot: &Snapshot) -> Option<String> {
    let mut vector = VersionVector::EMPTY;
    for version in operation.versions() {
        vector.join(&version.history());
    }
    let names = snapshot.run().simulation().names();
    let entries: BTreeMap<String, u32> = vector
        .entries()
        .map(|(actor, count)| (names.actor(actor), count))
        .collect();
    (!entries.is_empty()).then(|| to_ascii(&Json::from_iter(entries).to_string()))
}

/// Escapes the characters of a JSON text that a header cannot hold.
fn to_ascii(json: &str) -> String {
    let escape = |unit| match u8::try_from(unit) {
        Ok(byte @ b' '..=b'~') => char::from(byte).to_string(),
        _ => format!("\\u{unit:04x}"),
    };
    json.encode_utf16().map(escape).collect()
}

/// Parses the context header of a write request. The states of the key that are `held` by the
/// replicas must have every write that the header names, because a context from before an undo
/// would overwrite writes that are still to come.
pub(crate) fn parse_context(
    text: &HeaderValue,
    held: &[KeyState],
    snapshot: &Snapshot,
) -> HttpResult<CausalContext> {
    let advice = "Send the header exactly as you received it, or leave it out.";
    let entries =
        serde_json::from_slice::<BTreeMap<String, u32>>(text.as_bytes()).map_err(|error| {
            HttpError::bad_request(format!("That is not a valid context: {error}."), advice)
        })?;

    let mut known = VersionVector::EMPTY;
    for state in held {
        known.join(&state.history());
    }

    let names = snapshot.run().simulation().names();
    let actors: BTreeMap<String, ActorId> = known
        .entries()
        .map(|(actor, _)| (names.actor(actor), actor))
        .collect();
    let entry = |(name, count): (String, u32)| Some((*actors.get(&name)?, count));
    let vector = entries
        .into_iter()
        .map(entry)
        .collect::<Option<Vec<_>>>()
        .map(VersionVector::from_entries);
    vector
        .filter(|vector| known.includes(vector))
        .map(CausalContext::Vector)
        .ok_or_else(|| {
            let detail =
                "No response had that context. It belongs to another key, or an undo removed its \
                 writes.";
            let advice = "Read the value again, and send the context that comes with it.";
            HttpError::new(StatusCode::CONFLICT, detail, advice)
        })
}
