//! Accepts connections. A client cannot slow down the others by being slow, by opening many
//! connections or by sending an endless body.
//!
//! ```text
//!   accept ──► a permit, or "too many" ──► requests, one after the other ──► close
//! ```

use std::{collections::BTreeMap, future::poll_fn, net::IpAddr, sync::Arc, time::Duration};

use axum::{
    Router,
    body::{Bytes, HttpBody as _},
    extract::{DefaultBodyLimit, FromRequest as _, Request},
    http::{StatusCode, header},
    middleware::Next,
    response::{IntoResponse as _, Response},
};
use hyper::{
    body::Incoming,
    server::conn::http1,
    service::{Service as _, service_fn},
};
use hyper_util::{
    rt::{TokioIo, TokioTimer},
    service::TowerToHyperService,
};
use laggard_support::encoding::decode;
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _, copy, sink},
    net::{TcpListener, TcpStream},
    sync::Semaphore,
    time::{MissedTickBehavior, interval, sleep, timeout},
};
use tracing::{debug, warn};

use crate::{
    origin::is_forwarded,
    peer_limits::PeerLimits,
    problem::HttpError,
    resource::{MAX_BODY, body_error},
    sockets,
};

/// The limit for all connections. It is twice what 1,000 phones need for a page and an event
/// stream.
const MAX_CONNECTIONS: u64 = 4_000;
/// The limit for connections that are accepted only to be told that there are too many.
const MAX_REJECTED: usize = 64;
/// The number of file descriptors that are left for the rest of the program.
const RESERVED_FILES: u64 = 128;
/// The time that a client has to send the head of its next request.
const IDLE_TIMEOUT: Duration = Duration::from_secs(20);
/// A connection is closed if data stays unacknowledged for this long, as when a phone sleeps.
const TCP_TIMEOUT_MS: u32 = 30_000;
const BODY_TIMEOUT: Duration = Duration::from_secs(10);
/// The maximum size of a request head and of each buffer, in bytes.
const MAX_BUFFER: usize = 16 * 1_024;
/// A client that is still sending may miss the last response if the server closes at once. So the
/// server keeps reading for this long.
const LINGER_TIME: Duration = Duration::from_secs(2);
/// The number of bytes that the server reads at most during [`LINGER_TIME`].
const LINGER_BYTES: u64 = 16 * 1_024 * 1_024;

/// Marks a request that a program on the server's own machine has sent.
#[derive(Debug, Clone, Copy)]
pub(crate) struct OwnMachine;

/// Serves until the task is dropped. Puts [`PeerLimits`] into the extensions of each request.
pub(crate) async fn accept(listener: TcpListener, routes: Router) {
    let permits = Arc::new(Semaphore::new(max_connections()));
    let rejection_permits = Arc::new(Semaphore::new(MAX_REJECTED));
    let mut peers: BTreeMap<IpAddr, Arc<PeerLimits>> = BTreeMap::new();
    let mut every_second = interval(Duration::from_secs(1));
    every_second.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        let accepted = tokio::select! {
            accepted = listener.accept() => accepted,
            _ = every_second.tick(), if !peers.is_empty() => {
                peers.retain(|_, peer| peer.tick());
                continue;
            }
        };
        let (stream, address) = match accepted {
            Ok(connection) => connection,
            Err(error) => {
                // The client has already disconnected, or the system is out of file descriptors.
                warn!(%error, "connection failed");
                sleep(Duration::from_millis(50)).await;
                continue;
            }
        };

        let ip = address.ip().to_canonical();
        let peer = Arc::clone(
            peers
                .entry(ip)
                .or_insert_with(|| Arc::new(PeerLimits::new(ip))),
        );
        let permit = peer
            .connect()
            .zip(Arc::clone(&permits).try_acquire_owned().ok());
        if let Some(permit) = permit {
            debug!(peer = %address, "connection accepted");
            let routes = routes.clone();
            tokio::spawn(async move {
                serve_connection(stream, peer, Some(routes)).await;
                drop(permit);
            });
            continue;
        }

        warn!(peer = %address, "connection refused because too many are open");
        if let Ok(permit) = Arc::clone(&rejection_permits).try_acquire_owned() {
            tokio::spawn(async move {
                serve_connection(stream, peer, None).await;
                drop(permit);
            });
        }
    }
}

/// Returns [`MAX_CONNECTIONS`], or less if the system allows fewer open files.
fn max_connections() -> usize {
    let files = sockets::raise_file_limit(MAX_CONNECTIONS + RESERVED_FILES);
    usize::try_from(files.saturating_sub(RESERVED_FILES))
        .unwrap_or(usize::MAX)
        .max(MAX_REJECTED)
}

/// Serves the requests of one connection. Without `routes`, it only responds that there are too
/// many connections.
async fn serve_connection(stream: TcpStream, peer: Arc<PeerLimits>, routes: Option<Router>) {
    drop(stream.set_nodelay(true));
    sockets::set_tcp_user_timeout(&stream, TCP_TIMEOUT_MS);
    let idle = if routes.is_some() {
        IDLE_TIMEOUT
    } else {
        LINGER_TIME
    };

    let is_local = stream
        .local_addr()
        .is_ok_and(|local| local.ip().to_canonical() == peer.ip);
    let routes = routes.map(TowerToHyperService::new);
    let handler = service_fn(|mut request: Request<Incoming>| {
        request.extensions_mut().insert(Arc::clone(&peer));
        if is_local && !is_forwarded(request.headers()) {
            request.extensions_mut().insert(OwnMachine);
        }
        let response = routes.as_ref().map(|routes| routes.call(request));
        Box::pin(async {
            match response {
                Some(response) => response.await,
                None => Ok(too_many_connections()),
            }
        })
    });

    let mut connection = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(idle)
        .max_buf_size(MAX_BUFFER)
        .serve_connection(TokioIo::new(stream), handler);
    // An error concerns only this client.
    drop(poll_fn(|context| connection.poll_without_shutdown(context)).await);

    let mut stream = connection.into_parts().io.into_inner();
    let linger = async {
        stream.shutdown().await?;
        copy(&mut stream.take(LINGER_BYTES), &mut sink()).await
    };
    drop(timeout(LINGER_TIME, linger).await);
}

fn too_many_connections() -> Response {
    let detail = "There are too many connections, in total or from your address.";
    let problem = HttpError::temporary(detail, "Close other pages and programs.");
    ([(header::CONNECTION, "close")], problem).into_response()
}

/// Reads and decodes the whole body before the handler runs.
pub(crate) async fn read_body(request: Request, next: Next) -> Response {
    let (head, body) = request.into_parts();
    // Reject an announced body that is too long before the client sends it.
    if body.size_hint().lower() > MAX_BODY as u64 {
        return body_error(StatusCode::PAYLOAD_TOO_LARGE).into_response();
    }
    let mut request = Request::new(body);
    DefaultBodyLimit::max(MAX_BODY).apply(&mut request);
    match timeout(BODY_TIMEOUT, Bytes::from_request(request, &())).await {
        Ok(Ok(body)) => match decode(&body) {
            Ok(body) => {
                next.run(Request::from_parts(head, body.into_owned().into()))
                    .await
            }
            Err(_) => HttpError::bad_request("The body is not UTF-8 text.", "Send it as UTF-8.")
                .into_response(),
        },
        Ok(Err(error)) => body_error(error.status()).into_response(),
        Err(_) => {
            let detail = format!(
                "The body did not arrive within {} seconds.",
                BODY_TIMEOUT.as_secs()
            );
            HttpError::new(
                StatusCode::REQUEST_TIMEOUT,
                detail,
                "Send the body right after the headers.",
            )
            .into_response()
        }
    }
}

#[cfg(test)]
mod tests {
    use std::{convert::Infallible, iter};

    use axum::{body::Body, middleware::from_fn, routing::put};

    use super::*;

    /// Returns the status of the response to a request with this body.
    async fn status(body: Body) -> u16 {
        let routes = Router::new()
            .route("/", put(async |body: Bytes| body))
            .layer(from_fn(read_body));
        let request = Request::put("/").body(body).expect("a request");
        TowerToHyperService::new(routes)
            .call(request)
            .await
            .expect("an answer")
            .status()
            .as_u16()
    }

    #[tokio::test(start_paused = true)]
    async fn a_body_that_is_too_long_or_too_slow_is_rejected() {
        let chunks = iter::repeat_with(|| Ok::<_, Infallible>("x"));
        assert_eq!(status("blue".into()).await, 200);
        assert_eq!(status(vec![b'x'; MAX_BODY].into()).await, 200);
        assert_eq!(status(vec![b'x'; MAX_BODY + 1].into()).await, 413);
        assert_eq!(
            status(Body::from_stream(futures_util::stream::iter(chunks))).await,
            413,
            "it has no end"
        );
        let never = futures_util::stream::pending::<Result<Bytes, Infallible>>();
        assert_eq!(status(Body::from_stream(never)).await, 408);
    }
}
