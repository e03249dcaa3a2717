//! `GET /events` streams the event log as server-sent events.
//!
//! The name of an event is its category, and its id is the step number. After a lost connection the
//! browser sends the last id, and receives the events that it missed.

use std::{convert::Infallible, time::Duration};

use axum::{
    body::{Body, Bytes},
    http::{HeaderMap, header},
    response::{IntoResponse as _, Response},
};
use futures_util::{StreamExt as _, stream};
use tokio::time::timeout;

use crate::{
    event_batches::{EventCursor, EventText, events_since},
    service::ServiceState,
};

/// An empty comment keeps a silent connection open.
const KEEP_ALIVE: &[u8] = b":\n\n";
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(15);

pub(crate) async fn events(service: ServiceState, headers: HeaderMap) -> Response {
    let snapshot = service.handle.fresh_snapshot().await;
    let batches = service.events.subscribe();
    let last = headers
        .get("last-event-id")
        .and_then(|id| id.to_str().ok()?.parse().ok());
    let start = EventCursor {
        step: last.unwrap_or(snapshot.view.position.step),
        generation: snapshot.run().generation(),
    };
    let EventText {
        text: missed,
        until: cursor,
    } = events_since(&snapshot, start);

    let later = stream::unfold((batches, cursor), |(mut batches, mut cursor)| async move {
        loop {
            match timeout(KEEP_ALIVE_INTERVAL, batches.changed()).await {
                Err(_) => return Some((Bytes::from_static(KEEP_ALIVE), (batches, cursor))),
                Ok(Err(_)) => return None,
                Ok(Ok(())) => {}
            }
            let batch = batches.borrow_and_update().clone();
            let Some(snapshot) = &batch.snapshot else {
                continue;
            };
            let EventText { text, until } = if batch.since == cursor {
                EventText {
                    text: batch.text,
                    until: batch.until,
                }
            } else {
                events_since(snapshot, cursor)
            };
            cursor = until;
            if !text.is_empty() {
                return Some((text, (batches, cursor)));
            }
        }
    });

    let first = if missed.is_empty() {
        Bytes::from_static(KEEP_ALIVE)
    } else {
        missed
    };
    let all = stream::iter([first]).chain(later).map(Ok::<_, Infallible>);
    let headers = [(header::CONTENT_TYPE, "text/event-stream")];
    (headers, Body::from_stream(all)).into_response()
}
