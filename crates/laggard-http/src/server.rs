//! Maps paths to handlers, and runs the server.

use std::{io, net::TcpListener, sync::Arc};

use axum::{
    Router,
    extract::Request,
    http::{HeaderValue, StatusCode, header},
    middleware::{self, Next},
    response::Response,
    routing::{MethodRouter, get, post},
};
use laggard_session::{ActorHandle, ServerInfo, class::participants::Classroom};
use laggard_sim::action::NodeFault;

use crate::{
    access::{AccessControl, authorize, random_token},
    admission::{attach_session, expire_slots, track_participant},
    cluster,
    connections::{accept, read_body},
    events, history, metrics, openapi,
    phones::{endpoints as phones, updates},
    problem::HttpError,
    request_log::log_request,
    routes,
    service::{ClusterService, ServiceState},
};

/// Returns every path with its handlers. `openapi.yaml` describes them.
pub(crate) fn endpoints() -> impl Iterator<Item = (String, MethodRouter<Arc<ClusterService>>)> {
    let key = || {
        get(routes::get)
            .put(routes::put)
            .delete(routes::delete)
            .patch(routes::patch)
    };

    // Each of these paths performs the script step of the same name.
    let steps = [
        "partition",
        "isolate",
        "heal",
        "drop_request",
        "drop_answer",
        "message",
        "cache",
        "skew",
        "repair",
        "promote",
        "admin",
        "set",
        "leave",
        "add_replica",
        "remove_replica",
        "replace_replica",
        "cleanup",
    ];
    let steps = steps
        .into_iter()
        .chain(NodeFault::ALL.into_iter().map(|fault| fault.info().name));

    let others = [
        ("users/{id}/profile", key()),
        ("kv/{key}", key()),
        ("wait", post(cluster::wait)),
        ("state", get(cluster::state)),
        ("history", get(history::history)),
        ("events", get(events::events)),
        ("metrics", get(metrics::metrics)),
        ("", get(phones::page)),
        ("notes", get(phones::notes)),
        ("join", post(phones::join).delete(phones::leave)),
        ("class", get(updates::follow).post(phones::read_or_write)),
        ("vote", post(phones::vote)),
    ];

    let all = steps
        .map(|step| (step, post(cluster::apply_step)))
        .chain(others);
    all.map(|(path, handlers)| (format!("/{path}"), handlers))
}

/// Serves HTTP on `listener` until the future is dropped, or until the class has
/// [ended](Classroom::end) and the phones have been told so.
///
/// `listener` and `server` come from [`listen`](crate::listen). Operations go to the network actor
/// behind `handle`, and phones join `class`.
///
/// # Errors
///
/// Fails at the start if tokio cannot take over the listener, or if the operating system provides no
/// random numbers.
pub async fn run(
    listener: TcpListener,
    server: Arc<ServerInfo>,
    handle: ActorHandle,
    class: Arc<Classroom>,
) -> io::Result<()> {
    listener.set_nonblocking(true)?;
    let listener = tokio::net::TcpListener::from_std(listener)?;
    let address = listener.local_addr()?;
    tracing::info!(%address, "server listening");

    let service = Arc::new(ClusterService::new(
        handle,
        server.clock,
        Arc::clone(&class),
    ));
    tokio::spawn(expire_slots(Arc::clone(&service)));
    tokio::spawn(updates::announce_run_changes(Arc::clone(&service)));
    let pass = random_token().map_err(|error| io::Error::other(error.detail))?;
    let control = Arc::new(AccessControl {
        server,
        class,
        pass,
    });
    tokio::select! {
        () = accept(listener, router(Arc::clone(&service), control)) => {}
        () = updates::wait_for_farewell(&service) => {}
    }
    Ok(())
}

/// Returns all routes with their middleware. The layer that is added last sees a request first.
fn router(service: Arc<ClusterService>, control: Arc<AccessControl>) -> Router {
    let sessions = middleware::from_fn_with_state(Arc::clone(&service), attach_session);
    let mut router = Router::new();
    for (path, mut handlers) in endpoints() {
        // Only the paths of keys have a parameter.
        if path.contains('{') {
            handlers = handlers.route_layer(sessions.clone());
        }
        router = router.route(&path, handlers);
    }

    router
        .route("/openapi.json", get(openapi::get_document))
        .fallback(async || not_found())
        .method_not_allowed_fallback(async || method_not_allowed())
        .layer(middleware::from_fn_with_state(
            Arc::clone(&service),
            track_participant,
        ))
        .layer(middleware::from_fn_with_state(
            Arc::clone(&service),
            keep_class,
        ))
        .layer(middleware::from_fn(read_body))
        .layer(middleware::from_fn_with_state(control, authorize))
        .layer(middleware::from_fn(log_request))
        .layer(middleware::map_response(forbid_caching))
        .with_state(service)
}

/// A browser's cache would show stale reads that the simulation has not made.
async fn forbid_caching(mut response: Response) -> Response {
    let headers = response.headers_mut();
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    response
}

fn not_found() -> HttpError {
    let advice = "See /openapi.json, or begin with /kv/KEY and /state.";
    HttpError::new(
        StatusCode::NOT_FOUND,
        "This address does not exist.",
        advice,
    )
}

fn method_not_allowed() -> HttpError {
    let advice = "GET reads a value, PUT writes it (curl -X PUT -d ...), POST changes the cluster \
                  (curl -d ...).";
    HttpError::new(
        StatusCode::METHOD_NOT_ALLOWED,
        "This address does not accept that method.",
        advice,
    )
}

/// Middleware that writes a new participant or session to the journal before responding.
async fn keep_class(service: ServiceState, request: Request, next: Next) -> Response {
    let before = service.class.state();
    let response = next.run(request).await;
    if !Arc::ptr_eq(&before, &service.class.state()) {
        service.handle.append_journal().await;
    }
    response
}
