//! Admits participants and sessions, and ends them when
//! [`SlotLimits`](crate::slot_limits::SlotLimits) says so. Each of them occupies one *slot*,
//! which is room for a client in the cluster.

use std::{sync::Arc, time::Duration};

use axum::{
    Extension,
    body::{Body, HttpBody as _},
    extract::Request,
    http::{HeaderValue, StatusCode},
    middleware::Next,
    response::Response,
};
use futures_util::StreamExt as _;
use laggard_session::{
    ClockMode,
    class::participants::{HttpSession, JoinError, SessionSlot, SlotKind, active_client_names},
};
use laggard_view::CallError;
use tokio::{sync::MutexGuard, time::sleep};

use crate::{
    access::{StudentAddress, TOKEN_COOKIE, cookie, random_token},
    answer::SESSION,
    phone_identity::find_participant,
    problem::{HttpError, HttpResult},
    service::{ClusterService, ServiceState},
    slot_limits::{BusyGuard, ClusterRoom, REFILL_SECS, SlotRefusal},
};

/// A request begins a session by sending this word in the header [`SESSION`].
const NEW_SESSION: &str = "new";

/// Adds a participant if a slot is available, and returns the participant's name.
pub(crate) async fn join(
    service: &ClusterService,
    address: StudentAddress,
    name: &str,
    token: &str,
) -> HttpResult<Arc<str>> {
    let _turn = make_room(service, address, SlotKind::Participant).await?;
    let name = service.class.join(address.ip, name, token)?;
    service.slot_limits().begin(token);
    Ok(name)
}

/// Middleware that marks a participant's slot as busy during a request, or while the event stream
/// of the participant's page is open.
pub(crate) async fn track_participant(
    service: ServiceState,
    request: Request,
    next: Next,
) -> Response {
    let token = cookie(request.headers(), TOKEN_COOKIE);
    let token = token.filter(|token| service.class.state().by_token(token).is_some());
    let guard = token.map(|token| service.slot_limits().visit(token));
    let response = next.run(request).await;
    if guard.is_none() || response.body().size_hint().exact().is_some() {
        return response;
    }
    // The closure owns the guard, so the guard is dropped with the stream.
    response
        .map(|body| Body::from_stream(body.into_data_stream().inspect(move |_| _ = guard.as_ref())))
}

/// Middleware that puts the [`HttpSession`] of a request into its extensions, and the session's
/// secret into the response.
pub(crate) async fn attach_session(
    service: ServiceState,
    Extension(address): Extension<StudentAddress>,
    mut request: Request,
    next: Next,
) -> HttpResult {
    let header = request
        .headers()
        .get(SESSION)
        .map(|header| header.to_str().unwrap_or_default().to_owned());
    // A phone always acts as its participant, so its session header is ignored.
    let (Some(header), None) = (header, find_participant(&service.class, request.headers())?)
    else {
        return Ok(next.run(request).await);
    };

    if service.snapshot().playhead.is_in_past() {
        return Err(CallError::InPast.into());
    }
    let (session, _guard) = if header.eq_ignore_ascii_case(NEW_SESSION) {
        begin_session(&service, address).await?
    } else {
        resume_session(&service, &header).await?
    };

    request.extensions_mut().insert(session.clone());
    let mut response = next.run(request).await;
    if header.eq_ignore_ascii_case(NEW_SESSION) && !service.has_client(&session.name).await? {
        // The request never reached the cluster.
        service.class.end_session(&session.name);
    } else if let Ok(secret) = HeaderValue::from_str(&session.secret) {
        response.headers_mut().insert(SESSION, secret);
    }
    Ok(response)
}

/// Ends the slots that nobody uses, until the task is dropped.
pub(crate) async fn expire_slots(service: Arc<ClusterService>) {
    loop {
        sleep(Duration::from_secs(REFILL_SECS)).await;
        let _turn = service.admission_lock.lock().await;
        let class = service.class.state();
        let expired = service.slot_limits().advance(&class);
        // With `--when-asked`, responses must not depend on the wall clock. A client also cannot
        // leave while the playhead is in the past.
        if service.clock_mode == ClockMode::WallClock && !service.snapshot().playhead.is_in_past() {
            for slot in expired {
                end_slot(&service, slot).await;
            }
        }
    }
}

async fn begin_session(
    service: &ClusterService,
    address: StudentAddress,
) -> HttpResult<(HttpSession, BusyGuard)> {
    let secret = random_token()?;
    let _turn = make_room(service, address, SlotKind::Session).await?;
    let names = service.handle.inspect(active_client_names).await?;
    let session = service.class.begin_session(address.ip, &secret, &names);
    Ok((session, service.slot_limits().begin(&secret)))
}

async fn resume_session(
    service: &ClusterService,
    secret: &str,
) -> HttpResult<(HttpSession, BusyGuard)> {
    let session = service.class.state().session(secret).cloned();
    if let Some(session) = session
        && service.has_client(&session.name).await?
    {
        return Ok((session, service.slot_limits().visit(secret)));
    }
    Err(HttpError::new(
        StatusCode::CONFLICT,
        "No session has that secret: it never began, it has ended, or an undo removed it.",
        "Start a new session with Laggard-Session: new.",
    ))
}

/// Frees a slot, if necessary by ending another client's slot. The free slot is reserved as long
/// as the caller holds the returned guard.
async fn make_room(
    service: &ClusterService,
    address: StudentAddress,
    kind: SlotKind,
) -> HttpResult<MutexGuard<'_, ()>> {
    let turn = service.admission_lock.lock().await;
    let names = service.handle.inspect(active_client_names).await?;
    let class = service.class.state();
    let room = if class.is_full(&names) {
        ClusterRoom::Full
    } else {
        ClusterRoom::Free
    };

    let displaced = service
        .slot_limits()
        .make_room(&class, address.ip, kind, room)?;
    if let Some(slot) = displaced {
        end_slot(service, slot).await;
    }
    Ok(turn)
}

async fn end_slot(service: &ClusterService, slot: SessionSlot<'_>) {
    match slot.kind {
        SlotKind::Participant => {
            let Some(participant) = service.class.state().by_token(slot.secret).cloned() else {
                return;
            };
            service.class.leave(slot.secret);
            service.remove_client(&participant).await;
        }
        SlotKind::Session => {
            service.class.end_session(slot.name);
            if let Ok(Some(client)) = service.find_client(slot.name).await {
                service
                    .dismiss(client, slot.address, SlotKind::Session)
                    .await;
            }
        }
    }
}

impl From<JoinError> for HttpError {
    fn from(error: JoinError) -> Self {
        match error {
            JoinError::NoName => Self::bad_request(
                "That is not a valid name.",
                "Use at least one letter, as in ada.",
            ),
            JoinError::Taken(free) => {
                let detail = "Another participant has that name, or one that looks like it.";
                Self::new(StatusCode::CONFLICT, detail, format!("{free} is free."))
            }
            JoinError::Full => SlotRefusal::ClassFull.into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use axum::{Router, middleware::from_fn_with_state, routing::get};
    use hyper::service::Service as _;
    use hyper_util::service::TowerToHyperService;
    use laggard_session::{AutoPause, SessionOptions, spawn};
    use laggard_testkit::built_in;
    use laggard_view::ClockState;

    use super::*;
    use crate::routes;

    #[tokio::test(start_paused = true)]
    async fn an_idle_session_ends_with_its_client_and_an_open_page_keeps_its_slot() {
        let scenario = built_in("user-profile");
        let seed = scenario.seed;
        let auto_pause = AutoPause::Never;
        let (handle, _task) = spawn(
            scenario.into(),
            SessionOptions {
                seed,
                auto_pause,
                clock: ClockState::Running,
            },
        );

        let service = Arc::new(ClusterService::new(
            handle,
            ClockMode::WallClock,
            Arc::default(),
        ));
        tokio::spawn(expire_slots(Arc::clone(&service)));
        let routes = Router::new()
            .route(
                "/kv/{key}",
                get(routes::get).layer(from_fn_with_state(Arc::clone(&service), attach_session)),
            )
            .route(
                "/class",
                get(async || {
                    Body::from_stream(
                        futures_util::stream::pending::<Result<String, axum::Error>>(),
                    )
                }),
            )
            .layer(from_fn_with_state(Arc::clone(&service), track_participant))
            .with_state(Arc::clone(&service));
        let routes = TowerToHyperService::new(routes);

        let address = StudentAddress {
            ip: Some([10, 0, 0, 1].into()),
        };
        let ask = async |path: &str, name: &str, value: &str| {
            let request = Request::get(path)
                .header(name, value)
                .extension(address)
                .body(Body::empty());
            routes
                .call(request.expect("a request"))
                .await
                .expect("an answer")
        };
        let slots_after = async |hours: u64| {
            sleep(Duration::from_secs(hours * 3_600)).await;
            service
                .class
                .state()
                .slots()
                .map(|slot| slot.name.to_owned())
                .collect::<Vec<_>>()
        };

        for name in ["ada", "ben"] {
            join(&service, address, name, name).await.expect("a slot");
        }
        let page = ask("/class", "cookie", "laggard=ada").await;
        ask("/kv/user123.profile", "laggard-session", "new").await;
        assert_eq!(slots_after(0).await, ["session1", "@ada", "@ben"]);
        assert_eq!(slots_after(1).await, ["@ada", "@ben"]);
        assert!(!service.has_client("session1").await.expect("an answer"));
        assert_eq!(slots_after(3).await, ["@ada"]);
        drop(page);
        assert!(slots_after(4).await.is_empty());
    }
}
