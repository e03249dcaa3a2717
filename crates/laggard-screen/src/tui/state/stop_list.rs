//! The list of conditions at which the clock can stop.

use laggard_run::{check::AnomalyKind, script::AwaitedEvent};
use laggard_session::SessionRequest;
use laggard_sim::action::Condition;
use laggard_view::Snapshot;

use super::{
    ListChoice, ListEntry, Selection,
    list_entry::StopCondition::{self, Anomaly, Event, State},
};

fn entry(condition: StopCondition, label: &str, text: impl Into<String>) -> ListEntry {
    ListEntry::new(ListChoice::Until(Some(condition)), label, text)
}

/// Returns the request that runs until `condition` holds. With `None`, anomalies no longer stop the
/// clock.
pub(crate) fn stop_request(condition: Option<StopCondition>) -> SessionRequest {
    match condition {
        Some(State(state)) => SessionRequest::RunThrough(state),
        Some(Event(event)) => SessionRequest::RunTo(event),
        Some(Anomaly(kind)) => SessionRequest::SetBreakpoint(kind),
        None => SessionRequest::ClearBreakpoint,
    }
}

/// Returns the conditions that `run until` takes.
pub(crate) fn stop_entries(selection: &Selection, snapshot: &Snapshot) -> Vec<ListEntry> {
    let name = selection.replica_name(snapshot);
    let is_fresh = Event(AwaitedEvent::Fresh(selection.replica, snapshot.focus.key));
    let mut entries = vec![
        entry(
            State(Condition::Converged { within: None }),
            "converged",
            "all replicas agree",
        ),
        entry(
            State(Condition::Settled),
            "settled",
            "nothing in flight changes data any more",
        ),
        entry(
            is_fresh,
            "fresh",
            format!("{name} has the newest acknowledged write"),
        ),
    ];
    let events = [
        AwaitedEvent::Acknowledged,
        AwaitedEvent::MessageDropped,
        AwaitedEvent::Failed,
    ];
    entries.extend(events.map(|event| entry(Event(event), "until", event.to_string())));
    // The entry that keeps anomalies from stopping the clock is no condition.
    entries.extend(anomaly_stop_entries().filter(|entry| entry.choice != ListChoice::Until(None)));
    entries
}

pub(crate) fn anomaly_stop_entries() -> impl Iterator<Item = ListEntry> {
    let kinds = AnomalyKind::ALL
        .into_iter()
        .map(|kind| entry(Anomaly(Some(kind)), "until", kind.name()));
    kinds.chain([
        entry(Anomaly(None), "until", "anything goes wrong"),
        ListEntry::new(
            ListChoice::Until(None),
            "no stop",
            "let the clock run through every anomaly",
        ),
    ])
}
