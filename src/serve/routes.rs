//! GET, PUT, PATCH and DELETE of a key: one or two operations of a client.

use std::sync::Arc;

use axum::{
    body::Bytes,
    extract::State,
    http::{HeaderMap, StatusCode, header},
    response::{IntoResponse, Response},
};

use super::{
    context::{self, CONTEXT},
    problem::{HttpError, HttpResult},
    resource::Resource,
    service::{ClusterService, CompletedOperation, RequestContext},
};
use crate::{
    action::{CausalContext, KeyOperation, WritePrecondition},
    base::{NodeId, WriteId},
    data::{Value, Version},
    lab::CallError,
    sim::CommandError,
};

pub(super) async fn get(
    State(service): State<Arc<ClusterService>>,
    resource: Resource,
    request: RequestContext,
    request_headers: HeaderMap,
) -> HttpResult {
    let CompletedOperation { operation, headers, .. } =
        service.run_operation(&request, &resource.key, KeyOperation::Read).await?;
    // A 404 has the headers, too: the empty answer may be a stale one.
    let response = resource.to_response(operation.versions()).unwrap_or_else(HttpError::into_response);
    if response.status() == StatusCode::OK && is_not_modified(&request_headers, &headers) {
        return Ok((StatusCode::NOT_MODIFIED, headers).into_response());
    }
    Ok((headers, response).into_response())
}

/// True if `If-None-Match` names the version that was read.
fn is_not_modified(request_headers: &HeaderMap, response_headers: &HeaderMap) -> bool {
    let tags =
        request_headers.get(header::IF_NONE_MATCH).and_then(|tags| tags.to_str().ok()).unwrap_or_default();
    let found = response_headers.get(header::ETAG).and_then(|tag| tag.to_str().ok());
    tags.split(',').map(str::trim).any(|tag| tag == "*" || Some(tag.trim_start_matches("W/")) == found)
}

pub(super) async fn put(
    State(service): State<Arc<ClusterService>>,
    resource: Resource,
    request: RequestContext,
    headers: HeaderMap,
    body: Bytes,
) -> HttpResult {
    let value = resource.parse_value(&body)?;
    let context = write_context(&headers, &service, &resource, &request).await?;
    write(&service, &resource, &request, value, context).await
}

pub(super) async fn delete(
    State(service): State<Arc<ClusterService>>,
    resource: Resource,
    request: RequestContext,
    headers: HeaderMap,
) -> HttpResult {
    let context = write_context(&headers, &service, &resource, &request).await?;
    write(&service, &resource, &request, Value::Tombstone, context).await
}

/// Counters and sets change at the replica. An object is read, merged, and written at the same replica. Without `If-Match`,
/// another client may write in between.
pub(super) async fn patch(
    State(service): State<Arc<ClusterService>>,
    resource: Resource,
    request: RequestContext,
    headers: HeaderMap,
    patch: Bytes,
) -> HttpResult {
    if headers.contains_key(CONTEXT) {
        let advice = "Leave out Laggard-Context, or send the whole value with PUT.";
        return Err(HttpError::bad_request("A PATCH takes no context.", advice));
    }
    if let Some(update) = resource.parse_update(&patch)? {
        if headers.contains_key(header::IF_MATCH) || headers.contains_key(header::IF_NONE_MATCH) {
            let advice = "Leave out If-Match and If-None-Match.";
            return Err(HttpError::bad_request("A change of a counter or a set takes no condition.", advice));
        }
        let action = KeyOperation::Update(update);
        return Ok(write_response(service.run_operation(&request, &resource.key, action).await?));
    }
    let precondition = parse_precondition(&headers, &resource, &service).await?;
    let (held, at) = match precondition {
        None => read_versions(&service, &resource, &request).await?,
        Some(WritePrecondition::Version(expected)) => {
            let read = request.clone().at_leader(&service.snapshot().view);
            let (held, at) = read_versions(&service, &resource, &read).await?;
            // The patch must merge into the named version. The leader judges again when it writes.
            if !held.iter().map(|version| version.id).eq([expected]) {
                return Err(version_mismatch(expected));
            }
            (held, at)
        }
        Some(_) => (Vec::new(), None),
    };
    let request = if at.is_some() { request.with_replica(at) } else { request };
    let value = Resource::apply_patch(&held, &patch)?;
    let context = precondition.map_or(CausalContext::Last, CausalContext::Conditional);
    write(&service, &resource, &request, value, context).await
}

/// The versions that a read returns, and the replica that it asked. Neither for a key that does not exist.
async fn read_versions(
    service: &ClusterService,
    resource: &Resource,
    request: &RequestContext,
) -> HttpResult<(Vec<Arc<Version>>, Option<NodeId>)> {
    match service.run_operation(request, &resource.key, KeyOperation::Read).await {
        Ok(CompletedOperation { operation, .. }) => {
            Ok((operation.versions().to_vec(), operation.contacts.last().copied()))
        }
        Err(problem) if problem.is_not_found() => Ok((Vec::new(), None)),
        Err(problem) => Err(problem),
    }
}

async fn write(
    service: &ClusterService,
    resource: &Resource,
    request: &RequestContext,
    value: Value,
    context: CausalContext,
) -> HttpResult {
    let action = KeyOperation::Write { value, context, stamp: None };
    Ok(write_response(service.run_operation(request, &resource.key, action).await?))
}

fn write_response(done: CompletedOperation) -> Response {
    (done.headers, "OK\n").into_response()
}

/// The condition of a write, or else its causal context.
async fn write_context(
    headers: &HeaderMap,
    service: &ClusterService,
    resource: &Resource,
    request: &RequestContext,
) -> HttpResult<CausalContext> {
    if let Some(precondition) = parse_precondition(headers, resource, service).await? {
        return Ok(CausalContext::Conditional(precondition));
    }
    let Some(text) = headers.get(CONTEXT) else { return Ok(request.causal_context()) };
    // An older snapshot may lack writes that the client has seen.
    context::parse_context(text, &resource.key, &*service.fresh_snapshot().await)
}

/// The condition in `If-Match` or `If-None-Match`. An error if no leader can judge it.
async fn parse_precondition(
    headers: &HeaderMap,
    resource: &Resource,
    service: &ClusterService,
) -> HttpResult<Option<WritePrecondition>> {
    let lines = |name| headers.get_all(name).iter().collect::<Vec<_>>();
    let precondition = match (&*lines(header::IF_NONE_MATCH), &*lines(header::IF_MATCH)) {
        ([], []) => return Ok(None),
        ([any], []) if *any == "*" => WritePrecondition::Absent,
        ([], [tag]) => {
            let name = tag.to_str().ok().and_then(|tag| tag.strip_prefix("\"w")?.strip_suffix('"'));
            let write = name.and_then(|number| number.parse().ok()).map(WriteId);
            let advice = "Send the ETag of an answer as it stands, with its quotes: If-Match: \"w3\"";
            let write = write.ok_or_else(|| HttpError::bad_request("That names no version.", advice))?;
            WritePrecondition::Version(write)
        }
        _ => {
            return Err(HttpError::bad_request(
                "A write takes one condition: that nothing is there, or that a certain version is.",
                "Send If-None-Match: * or If-Match: ETAG.",
            ));
        }
    };
    if !service.snapshot().view.settings.protocol.has_conditional_writes() {
        return Err(CallError::from(CommandError::NoConditionalWrites).into());
    }
    match precondition {
        // The write would create the key before the leader refuses it.
        WritePrecondition::Version(expected) if !service.has_key(&resource.key).await => {
            Err(version_mismatch(expected))
        }
        _ => Ok(Some(precondition)),
    }
}

fn version_mismatch(expected: WriteId) -> HttpError {
    let detail = format!("The replica that was asked does not hold {expected}. Nothing was written.");
    HttpError::new(StatusCode::PRECONDITION_FAILED, detail, "Read it again, and send its ETag with If-Match.")
}
