//! Sends each phone its state whenever that has changed.
//!
//! ```text
//!   the class ──────────────────────────────────────────────► every stream computes its state,
//!   the run, or a copy of it ──► announce_run_changes ──────► and sends it if it differs
//! ```

use std::{convert::Infallible, sync::Arc, time::Duration};

use axum::{
    http::HeaderMap,
    response::sse::{Event, KeepAlive, Sse},
};
use futures_util::{Stream, stream};
use laggard_session::class::participants::{ClassState, Participant};
use tokio::{sync::watch, time::sleep};

use super::phone_state::phone_state;
use crate::{
    access::{TOKEN_COOKIE, cookie},
    service::{ClusterService, ServiceState},
};

/// The shortest time between two announcements of a change of the run.
const MIN_INTERVAL: Duration = Duration::from_millis(100);
/// Each open page lengthens that time by this much, because its state has to be computed again.
const INTERVAL_PER_PAGE: Duration = Duration::from_millis(1);

/// A stream without news says this often that it is alive. `SILENCE_MS` in the page must be more
/// than twice as long.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(3);

/// The stream of one open page.
struct PageStream {
    service: Arc<ClusterService>,
    token: Option<String>,
    class: watch::Receiver<Arc<ClassState>>,
    run_changes: watch::Receiver<()>,
    /// The JSON that was sent last.
    sent: String,
    /// The class from which the state was computed last, or `None` before the first state.
    seen: Option<Arc<ClassState>>,
}

/// Sends a phone's state whenever it changes, until the class ends.
pub(crate) async fn follow(
    service: ServiceState,
    headers: HeaderMap,
) -> Sse<impl Stream<Item = Result<Event, Infallible>>> {
    let page = PageStream {
        token: cookie(&headers, TOKEN_COOKIE).map(str::to_owned),
        class: service.class.follow(),
        run_changes: service.run_changes.subscribe(),
        service: service.0,
        sent: String::new(),
        seen: None,
    };
    let states = stream::unfold(page, async |mut page| {
        let event = page.next_state().await?;
        Some((Ok(event), page))
    });
    // A browser shows a script neither a comment nor an event without data.
    let heartbeat = Event::default().event("alive").data("{}");
    let keep_alive = KeepAlive::new().interval(HEARTBEAT_INTERVAL);
    Sse::new(states).keep_alive(keep_alive.event(heartbeat))
}

/// Tells the open pages that the run or one of its copies has changed, until the task is dropped.
pub(crate) async fn announce_run_changes(service: Arc<ClusterService>) {
    let mut snapshots = service.handle.snapshots.clone();
    let mut copied = service.copy_operations.follow();
    loop {
        tokio::select! {
            Ok(()) = snapshots.changed() => {}
            Ok(()) = copied.changed() => {}
            else => return,
        }
        service.run_changes.send_replace(());
        let pages = u32::try_from(service.run_changes.receiver_count()).unwrap_or(u32::MAX);
        sleep(MIN_INTERVAL + INTERVAL_PER_PAGE * pages).await;
    }
}

/// Returns once the class has ended, and every open page has been told so.
pub(crate) async fn wait_for_farewell(service: &ClusterService) {
    // The service holds the sender, so this cannot fail.
    drop(
        service
            .class
            .follow()
            .wait_for(|class| class.has_ended)
            .await,
    );
    service.run_changes.closed().await;
}

impl PageStream {
    /// Waits for a state that differs from the last one. Returns `None` after the end of the class.
    async fn next_state(&mut self) -> Option<Event> {
        loop {
            if let Some(seen) = self.seen.take() {
                self.wait_for_change(&seen).await?;
            }
            let class = Arc::clone(&self.class.borrow_and_update());
            let state = phone_state(&class, self.participant(&class), &self.service);
            let json = serde_json::to_string(&state).ok()?;
            self.seen = Some(class);
            if json != self.sent {
                self.sent = json;
                return Some(Event::default().data(&self.sent));
            }
        }
    }

    /// Waits for a change that may concern this phone. The vote of another phone does not.
    async fn wait_for_change(&mut self, seen: &ClassState) -> Option<()> {
        if seen.has_ended {
            return None;
        }
        loop {
            tokio::select! {
                changed = self.run_changes.changed() => return changed.ok(),
                changed = self.class.changed() => changed.ok()?,
            }
            if self.version(&self.service.class.state()) != self.version(seen) {
                return Some(());
            }
        }
    }

    fn version(&self, class: &ClassState) -> (u64, Option<usize>) {
        let vote = self.participant(class).and_then(|found| found.vote);
        (class.phone_version, vote)
    }

    fn participant<'a>(&self, class: &'a ClassState) -> Option<&'a Participant> {
        class.by_token(self.token.as_ref()?)
    }
}
