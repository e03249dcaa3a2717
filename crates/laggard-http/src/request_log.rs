//! Emits one `tracing` event for each request.
//!
//! The event never has the query, a header or the body, because these carry access codes, cookies
//! and the secrets of sessions.

use std::{borrow::Cow, sync::Arc};

use axum::{Extension, extract::Request, middleware::Next, response::Response};

use super::peer_limits::PeerLimits;

/// The number of characters of a path that the log shows.
const MAX_PATH_LENGTH: usize = 100;

/// Logs the request when the head of its response is ready.
pub(super) async fn log_request(
    Extension(peer): Extension<Arc<PeerLimits>>,
    request: Request,
    next: Next,
) -> Response {
    let method = request.method().clone();
    let uri = request.uri().clone();
    let response = next.run(request).await;
    tracing::info!(
        peer = %peer.ip,
        %method,
        path = %loggable_path(uri.path()),
        status = response.status().as_u16(),
        "request answered"
    );
    response
}

/// Returns `path` up to its first unusual character, with `...` in place of the rest.
///
/// A mistyped address such as `/state&code=GREEN7` has an access code in its path.
fn loggable_path(path: &str) -> Cow<'_, str> {
    let plain_length = path
        .bytes()
        .take(MAX_PATH_LENGTH)
        .take_while(|byte| byte.is_ascii_alphanumeric() || b"/._-".contains(byte))
        .count();
    if plain_length == path.len() {
        path.into()
    } else {
        format!("{}...", &path[..plain_length]).into()
    }
}
