//! The control address, with which tests let the replica catch up and name what they are doing.

use std::sync::Arc;

use axum::{
    Router,
    extract::{Path, Query, Request, State},
    http::StatusCode,
    middleware::{self, Next},
    response::{IntoResponse as _, Response},
    routing::post,
};
use serde::Deserialize;
use tokio::net::TcpListener;

use super::{handling::PositionQuestions, session::Shared};
use crate::{error::ServerError, report::Warning};

const MAX_MARK_LENGTH: usize = 300;
const USAGE: &str = "laggard accepts POST $LAGGARD_URL/catch-up, /step and /mark/NAME\n";

/// Answers requests until the runtime ends.
pub(crate) async fn serve(listener: TcpListener, shared: Arc<Shared>) {
    let router = Router::new()
        .route("/{secret}/catch-up", post(catch_up))
        .route("/{secret}/step", post(step))
        .route("/{secret}/mark/{*name}", post(mark))
        .method_not_allowed_fallback(async || (StatusCode::METHOD_NOT_ALLOWED, USAGE))
        .fallback(async || (StatusCode::NOT_FOUND, USAGE))
        .layer(middleware::from_fn_with_state(
            Arc::clone(&shared),
            check_secret,
        ))
        .with_state(shared);
    if let Err(error) = axum::serve(listener, router).await {
        tracing::error!(%error, "the control address has stopped");
    }
}

async fn check_secret(State(shared): State<Arc<Shared>>, request: Request, next: Next) -> Response {
    let secret = request.uri().path().split('/').nth(1).unwrap_or_default();
    if shared.control_secret.matches(secret.as_bytes()) {
        next.run(request).await
    } else {
        let text = "the address lacks the secret: use the whole of LAGGARD_URL\n";
        (StatusCode::FORBIDDEN, text).into_response()
    }
}

async fn catch_up(State(shared): State<Arc<Shared>>) -> Response {
    shared.observer().attempts.forget_all();
    shared.observer().questions = PositionQuestions::default();
    match shared.replication.catch_up().await {
        Ok(()) => StatusCode::NO_CONTENT.into_response(),
        Err(error) => failure(&shared, &error),
    }
}

async fn step(State(shared): State<Arc<Shared>>) -> Response {
    shared.observer().attempts.forget_all();
    match shared.replication.step().await {
        Ok(Some(_)) => StatusCode::NO_CONTENT.into_response(),
        Ok(None) => (StatusCode::CONFLICT, "no commit is held\n").into_response(),
        Err(error) => failure(&shared, &error),
    }
}

#[derive(Debug, Deserialize)]
struct MarkPath {
    name: String,
}

#[derive(Debug, Deserialize)]
struct MarkQuery {
    /// The `application_name` of the connections that the mark is for. Without it, it is for all.
    #[serde(default)]
    worker: String,
}

async fn mark(
    State(shared): State<Arc<Shared>>,
    Path(path): Path<MarkPath>,
    Query(query): Query<MarkQuery>,
) -> StatusCode {
    let name: String = path.name.chars().take(MAX_MARK_LENGTH).collect();
    let mut observer = shared.observer();
    observer.set_mark(&query.worker, &name);
    if observer.has_parallel_workers() && shared.options.lag.is_none() {
        shared.findings().warn(Warning::ParallelWorkers);
    }
    StatusCode::NO_CONTENT
}

fn failure(shared: &Shared, error: &ServerError) -> Response {
    shared.findings().note_failure(error);
    (StatusCode::SERVICE_UNAVAILABLE, format!("{error}\n")).into_response()
}
