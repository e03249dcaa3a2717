//! Formats new events once for all listeners of `GET /events`.

use std::{sync::Arc, time::Duration};

use axum::body::Bytes;
use laggard_explain::EventLine;
use laggard_export::json_line;
use laggard_sim::{RunPosition, SimTime};
use laggard_view::{MAX_EVENTS, Snapshot};
use serde::Serialize;
use tokio::{sync::watch, time::sleep};

/// The point up to which a listener has received the events.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct EventCursor {
    pub(crate) step: u64,
    /// The generation of the timeline, which changes when its past does.
    pub(crate) generation: u64,
}

/// The newest events. Most listeners have read up to `since`, so they receive `text` unchanged.
#[derive(Debug, Clone, Default)]
pub(crate) struct EventBatch {
    pub(crate) since: EventCursor,
    pub(crate) until: EventCursor,
    pub(crate) text: Bytes,
    /// The snapshot from which listeners with another cursor format their own text.
    pub(crate) snapshot: Option<Arc<Snapshot>>,
}

/// Events in the format of the stream, oldest first.
pub(crate) struct EventText {
    pub(crate) text: Bytes,
    /// The cursor of a listener that has received them.
    pub(crate) until: EventCursor,
}

const BATCH_INTERVAL: Duration = Duration::from_millis(100);

/// Publishes batches while there are listeners, until the session ends.
pub(crate) async fn publish_events(
    mut snapshots: watch::Receiver<Arc<Snapshot>>,
    events: watch::Sender<EventBatch>,
) {
    while snapshots.changed().await.is_ok() {
        if events.receiver_count() > 0 {
            let snapshot = Arc::clone(&snapshots.borrow_and_update());
            let since = events.borrow().until;
            let EventText { text, until } = events_since(&snapshot, since);
            events.send_replace(EventBatch {
                since,
                until,
                text,
                snapshot: Some(snapshot),
            });
        }
        sleep(BATCH_INTERVAL).await;
    }
}

/// Formats the events after `cursor`.
pub(crate) fn events_since(snapshot: &Snapshot, cursor: EventCursor) -> EventText {
    let EventCursor { step, generation } = cursor;
    let now = snapshot.run().position();
    let mut text = String::new();
    let mut since = step;
    if now.step < step || snapshot.run().generation() != generation {
        let sentence =
            "the run moved to another moment, or its past has changed; fetch the state again";
        text += &format_event("rewind", now, sentence);
        since = step.min(now.step);
    }

    let new: Vec<&EventLine> = snapshot
        .recent
        .events
        .iter()
        .take_while(|line| line.position.step > since)
        .map(AsRef::as_ref)
        .collect();
    if new.len() == MAX_EVENTS {
        text += &format_event("missed", now, "more may have happened than is remembered");
    }
    for line in new.iter().rev() {
        let category = serde_json::to_value(line.category).unwrap_or_default();
        text += &format_event(
            category.as_str().unwrap_or_default(),
            line.position,
            &line.text,
        );
    }

    let until = EventCursor {
        step: now.step,
        generation: snapshot.run().generation(),
    };
    EventText {
        text: text.into(),
        until,
    }
}

/// The `data` of a server-sent event.
#[derive(Serialize)]
struct EventData<'a> {
    /// The virtual time of the event, in seconds.
    at_s: f64,
    /// The event, in the words of the event list.
    text: &'a str,
}

/// Returns one server-sent event, with the empty line that ends it.
fn format_event(name: &str, at: RunPosition, text: &str) -> String {
    let data_line = json_line(&EventData {
        at_s: at.time.since(SimTime::ZERO).as_secs_f64(),
        text,
    });
    format!("event: {name}\nid: {}\ndata: {data_line}\n", at.step)
}
