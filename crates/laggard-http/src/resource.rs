//! Maps a path to a key, and converts the key's value to and from an HTTP body. A profile is a JSON
//! object, and any other value is text or a number.

use std::sync::Arc;

use axum::{
    extract::{FromRequestParts as _, Path},
    http::{StatusCode, header, request::Parts},
    response::{IntoResponse, Response},
};
use laggard_export::{json_line, value_json};
use laggard_preset::file::Literal;
use laggard_sim::{
    data::{CrdtUpdate, Value, Version},
    scenario::limits::MAX_AMOUNT,
};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value as Json};

use crate::problem::{HttpError, HttpResult};

#[derive(Debug, Clone)]
pub(crate) struct Resource {
    pub(crate) key: String,
    format: ValueFormat,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ValueFormat {
    /// A JSON object, which the cluster stores as text.
    Object,
    /// Text or a number.
    Plain,
}

type JsonObject = Map<String, Json>;

/// Changes a counter or a set.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub(crate) enum PatchOperation {
    /// Adds to a counter.
    Increment(#[cfg_attr(feature = "schema", schemars(range(min = 1, max = MAX_AMOUNT)))] u32),
    /// Subtracts from a counter.
    Decrement(#[cfg_attr(feature = "schema", schemars(range(min = 1, max = MAX_AMOUNT)))] u32),
    /// Adds an element to a set.
    Add(#[cfg_attr(feature = "schema", schemars(with = "crate::openapi::value::Value"))] Literal),
    /// Removes an element from a set: every copy that the replica has seen.
    Remove(
        #[cfg_attr(feature = "schema", schemars(with = "crate::openapi::value::Value"))] Literal,
    ),
}

impl PatchOperation {
    /// Converts the patch. Values that a preset cannot express are rejected, because the session
    /// could not be saved with them.
    fn into_update(self) -> HttpResult<CrdtUpdate> {
        let element = |element| match element {
            Literal::Number(number) => Ok(Value::Number(number)),
            Literal::Text(text) => single_line(&text).map(Value::text),
        };
        match self {
            Self::Increment(by) => checked_amount(by).map(CrdtUpdate::Increment),
            Self::Decrement(by) => checked_amount(by).map(CrdtUpdate::Decrement),
            Self::Add(added) => element(added).map(CrdtUpdate::Add),
            Self::Remove(removed) => element(removed).map(CrdtUpdate::Remove),
        }
    }
}

fn checked_amount(amount: u32) -> HttpResult<u32> {
    if (1..=MAX_AMOUNT).contains(&amount) {
        return Ok(amount);
    }
    let advice = format!("Use an amount from 1 to {MAX_AMOUNT}.");
    Err(HttpError::bad_request(
        "That is not a valid amount for a counter.",
        advice,
    ))
}

/// Refuses an empty text and one with line breaks or other control characters.
fn single_line(text: &str) -> HttpResult<&str> {
    if text.is_empty() || text.chars().any(char::is_control) {
        let advice = "Send a line of text, or a number: curl -X PUT -d jam ...";
        return Err(HttpError::bad_request("That is not a valid value.", advice));
    }
    Ok(text)
}

/// The maximum size of a request body, in bytes.
pub(crate) const MAX_BODY: usize = 4_096;

/// The prefix of the paths of profiles.
const USERS_PATH: &str = "/users/";

impl Resource {
    pub(crate) async fn of(parts: &mut Parts) -> HttpResult<Self> {
        let is_profile = parts.uri.path().starts_with(USERS_PATH);
        let Path(name) = Path::<String>::from_request_parts(parts, &())
            .await
            .map_err(|_| {
                HttpError::bad_request(
                    "That name is not valid text.",
                    "Write it in UTF-8, percent-encoded.",
                )
            })?;
        Ok(if is_profile {
            Self {
                key: format!("{name}.profile"),
                format: ValueFormat::Object,
            }
        } else {
            Self {
                key: name,
                format: ValueFormat::Plain,
            }
        })
    }

    /// Parses the value in the body of a PUT.
    pub(crate) fn parse_value(&self, body: &[u8]) -> HttpResult<Value> {
        match self.format {
            ValueFormat::Object => object_to_value(parse_object(body)?),
            ValueFormat::Plain => {
                let text = str::from_utf8(body).map_or_default(str::trim_end);
                Ok(Value::parse(single_line(text)?))
            }
        }
    }

    /// Parses the update in the body of a PATCH. Returns `None` for an object, which has to be read
    /// before it can be patched.
    pub(crate) fn parse_update(&self, patch: &[u8]) -> HttpResult<Option<CrdtUpdate>> {
        if self.format == ValueFormat::Object {
            return Ok(None);
        }
        let advice = r#"Send {"increment": 1}, decrement, {"add": "jam"} or remove; text and numbers are written with PUT."#;
        let operation = serde_json::from_slice::<PatchOperation>(patch).map_err(|error| {
            let reason = json_error_text(&error);
            HttpError::bad_request(
                format!("That is not an update of a counter or a set{reason}."),
                advice,
            )
        })?;
        operation.into_update().map(Some)
    }

    /// Merges `patch` into the object that a replica holds.
    pub(crate) fn apply_patch(versions: &[Arc<Version>], patch: &[u8]) -> HttpResult<Value> {
        let patch = parse_object(patch)?;
        let mut held = match live_values(versions).as_slice() {
            [] => JsonObject::new(),
            [value] => value_to_object(value)?,
            several => {
                let detail = format!(
                    "This replica holds {} versions that conflict.",
                    several.len()
                );
                let advice = "GET shows them. Resolve the conflict with a PUT by the same client.";
                return Err(HttpError::new(StatusCode::CONFLICT, detail, advice));
            }
        };
        merge(&mut held, patch);
        object_to_value(held)
    }

    /// Returns the response to a GET. If several versions conflict, it lists them all with status
    /// 300.
    pub(crate) fn to_response(&self, versions: &[Arc<Version>]) -> HttpResult {
        let json = |value: &Value| match self.format {
            ValueFormat::Object => value_to_object(value).map(Json::Object),
            ValueFormat::Plain => Ok(value_json(value)),
        };
        match live_values(versions).as_slice() {
            [] => Err(HttpError::new(
                StatusCode::NOT_FOUND,
                "The contacted replica has no value for this key.",
                "The key was never written, was deleted, or has not reached this replica yet. \
                 Try again, or try another replica (?at=NAME).",
            )),
            [Value::Text(text)] if self.format == ValueFormat::Plain => {
                Ok(format!("{text}\n").into_response())
            }
            [value] => Ok(json_response(&json(value)?)),
            several => {
                let all = several
                    .iter()
                    .map(|value| json(value))
                    .collect::<HttpResult<Vec<_>>>()?;
                Ok((StatusCode::MULTIPLE_CHOICES, json_response(&all)).into_response())
            }
        }
    }
}

/// Returns a response with `body` as JSON. It ends with a line feed, which suits a shell.
pub(crate) fn json_response(body: &impl Serialize) -> Response {
    (
        [(header::CONTENT_TYPE, "application/json")],
        json_line(body),
    )
        .into_response()
}

fn live_values(versions: &[Arc<Version>]) -> Vec<&Value> {
    versions
        .iter()
        .map(|version| &version.value)
        .filter(|value| !value.is_tombstone())
        .collect()
}

/// Describes a syntax error, as the end of a sentence. For valid JSON of the wrong shape the text
/// is empty, because serde's message would name Rust types.
pub(crate) fn json_error_text(error: &serde_json::Error) -> String {
    if error.is_data() {
        String::new()
    } else {
        format!(": {error}")
    }
}

fn parse_object(body: &[u8]) -> HttpResult<JsonObject> {
    let object: JsonObject = serde_json::from_slice(body).map_err(|error| {
        let advice = r#"Send one, such as {"favorite_color":"green"}."#;
        HttpError::bad_request(
            format!("That is not a JSON object{}.", json_error_text(&error)),
            advice,
        )
    })?;
    if object.values().any(loses_digits) {
        let detail = "A number of this size would lose digits.";
        return Err(HttpError::bad_request(detail, "Send it as a string."));
    }
    Ok(object)
}

/// Returns true if `json` has a number that was too large to be read as an integer.
fn loses_digits(json: &Json) -> bool {
    match json {
        Json::Number(number) => {
            number.is_f64() && number.as_f64().is_some_and(|number| number.abs() >= 9e18)
        }
        Json::Array(items) => items.iter().any(loses_digits),
        Json::Object(members) => members.values().any(loses_digits),
        Json::Null | Json::Bool(_) | Json::String(_) => false,
    }
}

fn value_to_object(value: &Value) -> HttpResult<JsonObject> {
    let object = if let Value::Text(text) = value {
        serde_json::from_str(text).ok()
    } else {
        None
    };
    object.ok_or_else(|| {
        let detail = "The stored value is not a JSON object.";
        HttpError::new(
            StatusCode::CONFLICT,
            detail,
            "Read it at /kv/, or overwrite it with PUT.",
        )
    })
}

/// Serializes an object. Equal objects give equal texts.
fn object_to_value(object: JsonObject) -> HttpResult<Value> {
    let text = Json::Object(object).to_string();
    if text.len() > MAX_BODY {
        Err(body_too_large())
    } else {
        Ok(Value::text(&text))
    }
}

/// The error for a body that axum could not read.
pub(crate) fn body_error(status: StatusCode) -> HttpError {
    if status == StatusCode::PAYLOAD_TOO_LARGE {
        return body_too_large();
    }
    HttpError::bad_request(
        "The body is not valid text, or it is incomplete.",
        "Send the whole body in UTF-8.",
    )
}

fn body_too_large() -> HttpError {
    let detail = format!("A value can have at most {MAX_BODY} bytes.");
    HttpError::new(
        StatusCode::PAYLOAD_TOO_LARGE,
        detail,
        "Send a shorter value.",
    )
}

/// JSON Merge Patch (RFC 7396): null removes a member, objects merge, anything else replaces the old value.
fn merge(held: &mut JsonObject, patch: JsonObject) {
    for (name, change) in patch {
        match change {
            Json::Null => drop(held.remove(&name)),
            Json::Object(change) => {
                let inner = held.entry(name).or_insert(Json::Null);
                if !inner.is_object() {
                    *inner = JsonObject::new().into();
                }
                if let Json::Object(inner) = inner {
                    merge(inner, change);
                }
            }
            value => drop(held.insert(name, value)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn merged(held: &str, patch: &str) -> String {
        let mut held = parse_object(held.as_bytes()).expect("an object");
        merge(
            &mut held,
            parse_object(patch.as_bytes()).expect("an object"),
        );
        Json::Object(held).to_string()
    }

    /// Tests the cases of RFC 7396, appendix A, in which both the original and the patch are
    /// objects.
    #[test]
    fn a_number_that_would_lose_digits_is_refused() {
        assert!(parse_object(br#"{"a":[{"id":123456789012345678901}]}"#).is_err());
        assert!(parse_object(br#"{"id":18446744073709551615,"price":1.5}"#).is_ok());
    }

    #[test]
    fn a_patch_merges_as_the_standard_says() {
        for (held, patch, result) in [
            (r#"{"a":"b"}"#, r#"{"a":"c"}"#, r#"{"a":"c"}"#),
            (r#"{"a":"b"}"#, r#"{"b":"c"}"#, r#"{"a":"b","b":"c"}"#),
            (r#"{"a":"b"}"#, r#"{"a":null}"#, "{}"),
            (r#"{"a":"b","b":"c"}"#, r#"{"a":null}"#, r#"{"b":"c"}"#),
            (r#"{"a":["b"]}"#, r#"{"a":"c"}"#, r#"{"a":"c"}"#),
            (r#"{"a":"c"}"#, r#"{"a":["b"]}"#, r#"{"a":["b"]}"#),
            (
                r#"{"a":{"b":"c"}}"#,
                r#"{"a":{"b":"d","c":null}}"#,
                r#"{"a":{"b":"d"}}"#,
            ),
            (r#"{"a":[{"b":"c"}]}"#, r#"{"a":[1]}"#, r#"{"a":[1]}"#),
            (r#"{"e":null}"#, r#"{"a":1}"#, r#"{"a":1,"e":null}"#),
            ("{}", r#"{"a":{"bb":{"ccc":null}}}"#, r#"{"a":{"bb":{}}}"#),
        ] {
            assert_eq!(merged(held, patch), result, "{held} with {patch}");
        }
    }
}
