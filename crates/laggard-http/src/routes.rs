//! The handlers for GET, PUT, PATCH and DELETE of a key. Each performs one or two client
//! operations.

use std::sync::Arc;

use axum::{
    body::Bytes,
    extract::FromRequestParts,
    http::{HeaderMap, StatusCode, header, request::Parts},
    response::{IntoResponse, Response},
};
use laggard_sim::{
    CommandError, KeyId, NodeId, Simulation, WriteId,
    action::{CausalContext, KeyOperation, WritePrecondition},
    data::{KeyState, Value, Version},
};
use laggard_view::CallError;

use crate::{
    context::{self, CONTEXT},
    etag::WantedVersion,
    problem::{HttpError, HttpResult},
    resource::Resource,
    service::{ClusterService, CompletedOperation, RequestContext},
};

/// A request for a key, with everything that its handler needs.
pub(crate) struct KeyRequest {
    service: Arc<ClusterService>,
    resource: Resource,
    context: RequestContext,
    headers: HeaderMap,
}

impl FromRequestParts<Arc<ClusterService>> for KeyRequest {
    type Rejection = HttpError;

    async fn from_request_parts(
        parts: &mut Parts,
        service: &Arc<ClusterService>,
    ) -> HttpResult<Self> {
        let resource = Resource::of(parts).await?;
        let context = service.request_context(parts).await?;
        Ok(Self {
            service: Arc::clone(service),
            resource,
            context,
            headers: parts.headers.clone(),
        })
    }
}

pub(crate) async fn get(request: KeyRequest) -> HttpResult {
    let CompletedOperation {
        operation, headers, ..
    } = request.run(KeyOperation::Read).await?;
    // A 404 gets the headers too, because the absence of a value may be stale.
    let response = request
        .resource
        .to_response(operation.versions())
        .unwrap_or_else(HttpError::into_response);
    if response.status() == StatusCode::OK && is_not_modified(&request.headers, &headers) {
        return Ok((StatusCode::NOT_MODIFIED, headers).into_response());
    }
    Ok((headers, response).into_response())
}

/// True if `If-None-Match` names the version that was read.
fn is_not_modified(request_headers: &HeaderMap, response_headers: &HeaderMap) -> bool {
    let tags = request_headers
        .get(header::IF_NONE_MATCH)
        .and_then(|tags| tags.to_str().ok())
        .unwrap_or_default();
    let found = response_headers
        .get(header::ETAG)
        .and_then(|tag| tag.to_str().ok());
    tags.split(',')
        .map(str::trim)
        .any(|tag| tag == "*" || Some(tag.trim_start_matches("W/")) == found)
}

pub(crate) async fn put(request: KeyRequest, body: Bytes) -> HttpResult {
    let value = request.resource.parse_value(&body)?;
    request.write(value, request.write_context().await?).await
}

pub(crate) async fn delete(request: KeyRequest) -> HttpResult {
    request
        .write(Value::Tombstone, request.write_context().await?)
        .await
}

/// Updates a counter or a set at the replica. An object is instead read, merged and written back to
/// the same replica, so without `If-Match` another client may write in between.
pub(crate) async fn patch(mut request: KeyRequest, patch: Bytes) -> HttpResult {
    let headers = &request.headers;
    if headers.contains_key(CONTEXT) {
        let advice = "Leave out Laggard-Context, or send the whole value with PUT.";
        return Err(HttpError::bad_request("A PATCH takes no context.", advice));
    }

    if let Some(update) = request.resource.parse_update(&patch)? {
        if headers.contains_key(header::IF_MATCH) || headers.contains_key(header::IF_NONE_MATCH) {
            let advice = "Leave out If-Match and If-None-Match.";
            return Err(HttpError::bad_request(
                "An update of a counter or a set cannot have a condition.",
                advice,
            ));
        }
        return request
            .run(KeyOperation::Update(update))
            .await
            .map(write_response);
    }

    let precondition = request.precondition().await?;
    let (held, at) = match precondition {
        None => request.read_versions(&request.context).await?,
        Some(WritePrecondition::Version(expected)) => {
            let read = request
                .context
                .clone()
                .at_leader(&request.service.snapshot().view);
            let (held, at) = request.read_versions(&read).await?;
            // The patch must be merged into the expected version. The leader checks the version
            // again when it writes.
            if !held.iter().map(|version| version.id).eq([expected]) {
                return Err(request.version_mismatch(expected));
            }
            (held, at)
        }
        Some(_) => (Vec::new(), None),
    };

    request.context.at = at.or(request.context.at);
    let value = Resource::apply_patch(&held, &patch)?;
    let context = precondition.map_or(CausalContext::Last, CausalContext::Conditional);
    request.write(value, context).await
}

impl KeyRequest {
    async fn run(&self, action: KeyOperation) -> HttpResult<CompletedOperation> {
        self.service
            .run_operation(&self.context, &self.resource.key, action)
            .await
    }

    async fn write(&self, value: Value, context: CausalContext) -> HttpResult {
        self.run(KeyOperation::Write {
            value,
            context,
            stamp: None,
            ttl: self.context.ttl,
        })
        .await
        .map(write_response)
    }

    /// Reads the key, and returns its versions and the replica that was asked. Both are empty for a
    /// key that does not exist.
    async fn read_versions(
        &self,
        read: &RequestContext,
    ) -> HttpResult<(Vec<Arc<Version>>, Option<NodeId>)> {
        match self
            .service
            .run_operation(read, &self.resource.key, KeyOperation::Read)
            .await
        {
            Ok(CompletedOperation { operation, .. }) => Ok((
                operation.versions().to_vec(),
                operation.contacts.last().copied(),
            )),
            Err(problem) if problem.is_not_found() => Ok((Vec::new(), None)),
            Err(problem) => Err(problem),
        }
    }

    /// Returns the precondition of a write if it has one, and otherwise its causal context.
    async fn write_context(&self) -> HttpResult<CausalContext> {
        if let Some(precondition) = self.precondition().await? {
            return Ok(CausalContext::Conditional(precondition));
        }
        let Some(text) = self.headers.get(CONTEXT) else {
            return Ok(self.context.causal_context());
        };
        let held = self.service.key_states(&self.resource.key).await?;
        context::parse_context(text, &held.unwrap_or_default(), &self.service.snapshot())
    }

    /// Parses the condition in `If-Match` or `If-None-Match`. Fails if the protocol has no
    /// conditional writes.
    async fn precondition(&self) -> HttpResult<Option<WritePrecondition>> {
        let lines = |name| self.headers.get_all(name).iter().collect::<Vec<_>>();
        let wanted = match (&*lines(header::IF_NONE_MATCH), &*lines(header::IF_MATCH)) {
            ([], []) => return Ok(None),
            ([any], []) if *any == "*" => None,
            ([], [tag]) => {
                let wanted = tag.to_str().ok().and_then(WantedVersion::parse);
                let advice = "Send the ETag exactly as you received it, with its quotes.";
                Some(wanted.ok_or_else(|| {
                    HttpError::bad_request("That ETag does not identify a version.", advice)
                })?)
            }
            _ => {
                let detail = "A write takes only one condition: that the key is empty, or that it holds a given version.";
                return Err(HttpError::bad_request(
                    detail,
                    "Send If-None-Match: * or If-Match: ETAG.",
                ));
            }
        };
        let snapshot = self.service.snapshot();
        let simulation = snapshot.run().simulation();
        let key = self.key_id(simulation);
        if !simulation.settings().has_conditional_writes(key) {
            return Err(CallError::from(CommandError::NoConditionalWrites).into());
        }

        let Some(wanted) = wanted else {
            return Ok(Some(WritePrecondition::Absent));
        };
        // Refuse a missing key here, because otherwise the write would create the key before the
        // leader refuses the write.
        let Some(held) = self.service.key_states(&self.resource.key).await? else {
            return Err(self.version_mismatch(wanted.write));
        };
        // The leader compares only the id, which another value may have had before an undo.
        if held
            .iter()
            .flat_map(KeyState::versions)
            .any(|version| wanted.is_contradicted_by(version))
        {
            return Err(self.version_mismatch(wanted.write));
        }
        Ok(Some(WritePrecondition::Version(wanted.write)))
    }

    /// Returns the id of the key, or the id that a new key would get.
    fn key_id(&self, simulation: &Simulation) -> KeyId {
        let known = simulation.key_named(&self.resource.key);
        known.unwrap_or_else(|| KeyId::next_free(simulation.keys()))
    }

    fn version_mismatch(&self, expected: WriteId) -> HttpError {
        let snapshot = self.service.snapshot();
        let simulation = snapshot.run().simulation();
        let conflicts = simulation
            .settings()
            .conflict_resolution(self.key_id(simulation));
        let status = if conflicts.keeps_revisions() {
            StatusCode::CONFLICT
        } else {
            StatusCode::PRECONDITION_FAILED
        };
        let detail =
            format!("The contacted replica does not hold {expected}. Nothing was written.");
        HttpError::new(
            status,
            detail,
            "Read it again, and send its ETag with If-Match.",
        )
    }
}

fn write_response(done: CompletedOperation) -> Response {
    (done.headers, "OK\n").into_response()
}
