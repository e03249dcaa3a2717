//! The endpoints for phones: the page itself, join and leave, read and write, and vote. The
//! page with the speaker's notes is here too.

use axum::{
    Extension,
    body::Bytes,
    http::{HeaderMap, StatusCode, header, request::Parts},
    response::{IntoResponse as _, Response},
};
use laggard_session::class::speaker_notes::speaker_notes;
use laggard_sim::action::{KeyOperation, OperationKind};
use laggard_support::text::escape_xml;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Map, Value as Json};

use super::phone_state::listed_json;
use crate::{
    access::{StudentAddress, TOKEN_COOKIE, phone_token, random_token},
    admission, answer,
    class_guard::phone_access,
    copy_operations::ListedOperation,
    offers::WriteTarget,
    phone_identity::{find_participant, require_participant},
    problem::{HttpError, HttpResult},
    resource::{json_error_text, json_response},
    service::{ClusterService, ServiceState},
};

/// The page for phones, which loads no other files.
const PAGE: &str = include_str!("phone.html");

/// The head of the page with the speaker's notes. It has no script, and reloads every two seconds.
const NOTES_HEAD: &str = "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\">\
    <meta name=\"viewport\" content=\"width=device-width\"><meta http-equiv=\"refresh\" content=\"2\">\
    <style>body{font:1.3em/1.4 system-ui;margin:1em;color-scheme:light dark}h1{font-size:1em}dt{opacity:.6;font-size:.7em}\
    dd{margin:0 0 .8em}</style>";

/// The maximum length of a value that a phone writes, in characters.
const MAX_VALUE_LENGTH: usize = 60;

/// Serves the page for phones. A fresh nonce lets the browser run only the page's own script and
/// style.
pub(crate) async fn page() -> HttpResult {
    let nonce = random_token()?;
    let policy = format!(
        "default-src 'none'; script-src 'nonce-{nonce}'; style-src 'nonce-{nonce}'; connect-src 'self'; \
         img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
    );
    Ok(html_response(&policy, PAGE.replace("NONCE", &nonce)))
}

/// Serves the speaker's notes, which need the admin code.
pub(crate) async fn notes(service: ServiceState) -> Response {
    let snapshot = service.snapshot();
    let title = escape_xml(&snapshot.scenario.title);
    let rows = speaker_notes(&snapshot.scenario, snapshot.script.next);
    let rows: Vec<String> = rows
        .iter()
        .map(|(label, text)| format!("<dt>{label}<dd>{}", escape_xml(text)))
        .collect();
    let policy = "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'";
    let rows = rows.concat();
    html_response(
        policy,
        format!("{NOTES_HEAD}<title>{title}</title><h1>{title}</h1><dl>{rows}</dl>\n"),
    )
}

fn html_response(content_security_policy: &str, page: String) -> Response {
    let headers = [
        (header::CONTENT_TYPE, "text/html; charset=utf-8"),
        (header::CONTENT_SECURITY_POLICY, content_security_policy),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        // The URL contains the access code, which must not leak to other sites.
        (header::REFERRER_POLICY, "no-referrer"),
    ];
    (headers, page).into_response()
}

#[derive(Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(crate) struct JoinRequest {
    /// The participant's name.
    #[cfg_attr(feature = "schema", schemars(length(min = 1)))]
    name: String,
}

#[derive(Serialize)]
struct JoinResponse<'a> {
    /// The name under which the participant has joined.
    name: &'a str,
}

/// Adds a participant. A phone that has joined already keeps its name.
pub(crate) async fn join(
    service: ServiceState,
    Extension(address): Extension<StudentAddress>,
    headers: HeaderMap,
    body: Bytes,
) -> HttpResult {
    let JoinRequest { name } = parse_body(&body, r#"{"name": "ada"}"#)?;
    if let Ok(Some(participant)) = find_participant(&service.class, &headers) {
        return Ok(json_response(&JoinResponse {
            name: &participant.name,
        }));
    }

    let token = phone_token(&headers)?;
    let name = admission::join(&service, address, &name, &token).await?;
    let cookie =
        format!("{TOKEN_COOKIE}={token}; Path=/; Max-Age=86400; HttpOnly; SameSite=Strict");
    Ok((
        [(header::SET_COOKIE, cookie)],
        json_response(&JoinResponse { name: &name }),
    )
        .into_response())
}

/// Removes the participant and its client, which frees the name and the slot. The phone keeps
/// its cookie, so that it cannot get a second place beside one that a journal still holds.
pub(crate) async fn leave(service: ServiceState, headers: HeaderMap) -> HttpResult {
    let participant = require_participant(&service.class, &headers)?;
    service.class.leave(&participant.token);
    service.remove_client(&participant).await;
    Ok("OK\n".into_response())
}

#[derive(Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(crate) struct VoteRequest {
    /// Index of the chosen answer.
    choice: usize,
    /// The `round` of the question, as `GET /class` gives it. With it, a vote that arrives late does
    /// not count for a later question.
    round: Option<u64>,
}

#[derive(Serialize)]
struct VoteResponse {
    /// The index of the answer for which the vote was counted.
    choice: usize,
}

/// Counts a vote, and confirms it once the journal has it.
pub(crate) async fn vote(service: ServiceState, headers: HeaderMap, body: Bytes) -> HttpResult {
    let VoteRequest { choice, round } = parse_body(&body, r#"{"choice": 0}"#)?;
    let participant = require_participant(&service.class, &headers)?;
    let round = round.unwrap_or_else(|| service.class.state().round);
    if !service.class.vote_in(round, &participant.token, choice) {
        return Err(HttpError::new(
            StatusCode::CONFLICT,
            "That vote is over, or it has no such answer.",
            "Wait for the next question.",
        ));
    }
    // A full disk must not stop the class, so the vote counts in any case.
    if !service.handle.append_journal().await {
        return Err(HttpError::new(
            StatusCode::INSUFFICIENT_STORAGE,
            "The vote is counted, but the journal cannot keep it, so a crash would lose it.",
            "Send it again later.",
        ));
    }
    Ok(json_response(&VoteResponse { choice }))
}

#[derive(Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(crate) struct OperationRequest {
    /// The value to write; without it the request reads.
    #[cfg_attr(feature = "schema", schemars(length(min = 1, max = MAX_VALUE_LENGTH)))]
    write: Option<String>,
    /// Whether the request is for the participant's own key. While a script plays, every write goes
    /// to that key.
    #[serde(default)]
    own: bool,
}

/// Reads or writes the key on the screen, or the participant's own.
pub(crate) async fn read_or_write(service: ServiceState, parts: Parts, body: Bytes) -> HttpResult {
    let request: OperationRequest = parse_body(&body, r#"{"write": "green"}, or {} to read"#)?;
    let kind = match request.write {
        Some(_) => OperationKind::Write,
        None => OperationKind::Read,
    };
    let response = perform(&service, &parts, request).await;
    response.map_err(|error| with_advice_for_page(error, kind))
}

/// Replaces advice about parameters, headers and keys of the screen, which the page does not have.
fn with_advice_for_page(error: HttpError, kind: OperationKind) -> HttpError {
    let advice = match error.status {
        StatusCode::NOT_FOUND => "Write a value first.",
        StatusCode::CONFLICT => "Read, and then try again.",
        StatusCode::GATEWAY_TIMEOUT | StatusCode::INTERNAL_SERVER_ERROR
            if kind == OperationKind::Write =>
        {
            "The write may have happened. Read to find out."
        }
        status if status.is_server_error() => "Watch the screen, and try again later.",
        _ => return error,
    };
    error.with_advice(advice)
}

async fn perform(service: &ClusterService, parts: &Parts, request: OperationRequest) -> HttpResult {
    let OperationRequest { write, own } = request;
    let request = service.request_context(parts).await?;
    let participant = require_participant(&service.class, &parts.headers)?;

    let snapshot = service.snapshot();
    let class = service.class.state();
    let must_write_own_key = write.is_some() && !phone_access(&class, &snapshot).joins_run();
    let is_own_key = own || must_write_own_key;
    let shown = snapshot.key_or_focus(&class.screen.key);
    let target = if is_own_key {
        WriteTarget::OwnKey
    } else {
        WriteTarget::RunKey(shown)
    };
    let action = match write.as_deref().map(str::trim) {
        None => KeyOperation::Read,
        Some(text) => target.parse(check_value(text)?, &snapshot)?,
    };
    let key = if is_own_key {
        &*participant.name
    } else {
        snapshot.view.key_name(shown)
    };

    let done = service.attempt_operation(&request, key, action).await?;
    let snapshot = service.snapshot();
    let at = if is_own_key {
        snapshot.view.position.time
    } else {
        done.operation.invoked.time()
    };
    let listed = ListedOperation {
        operation: done.operation,
        is_own_key,
        at,
        run_version: class.run_version,
    };
    let json = listed_json(&listed, &snapshot, None);
    let verdict = answer::check_success(&listed.operation, &snapshot);
    if done.is_from_copy {
        service
            .copy_operations
            .add(participant.number, listed, &class);
    }
    verdict.map(|()| json_response(&json))
}

fn check_value(text: &str) -> Result<&str, HttpError> {
    if text.is_empty()
        || text.chars().count() > MAX_VALUE_LENGTH
        || text.chars().any(char::is_control)
    {
        let advice = format!("Write a word, or a few: at most {MAX_VALUE_LENGTH} characters.");
        return Err(HttpError::bad_request("That is not a valid value.", advice));
    }
    Ok(text)
}

fn parse_body<T: DeserializeOwned>(body: &[u8], example: &str) -> Result<T, HttpError> {
    // Serde would accept a list in place of an object.
    let object = serde_json::from_slice::<Map<String, Json>>(body);
    object
        .and_then(|object| serde_json::from_value(object.into()))
        .map_err(|error| {
            let detail = format!("The request cannot be parsed{}.", json_error_text(&error));
            HttpError::bad_request(detail, format!("Send {example}."))
        })
}
