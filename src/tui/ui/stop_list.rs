//! What the clock may run until, and what a lane under the timeline may show.

use crate::{
    action::Condition,
    check::AnomalyKind,
    lab::{
        AwaitedEvent, LaboratoryRequest, Snapshot,
        TrackedCondition::{self, Anomaly, Event, State},
    },
};

use super::{ListChoice, ListEntry, Selection};

fn entry(condition: TrackedCondition, label: &str, text: impl Into<String>) -> ListEntry {
    ListEntry::new(ListChoice::Until(Some(condition)), label, text)
}

/// Runs until the condition of an entry holds. Without one, anomalies no longer stop the clock.
pub(crate) fn stop_request(condition: Option<TrackedCondition>) -> LaboratoryRequest {
    match condition {
        Some(State(state)) => LaboratoryRequest::RunThrough(state),
        Some(Event(event)) => LaboratoryRequest::RunTo(event),
        Some(Anomaly(kind)) => LaboratoryRequest::SetBreakpoint(kind),
        None => LaboratoryRequest::ClearBreakpoint,
    }
}

pub(crate) fn stop_entries(selection: &Selection, snapshot: &Snapshot) -> Vec<ListEntry> {
    let name = selection.replica_name(snapshot);
    let is_fresh = Event(AwaitedEvent::Fresh(selection.replica, snapshot.focus));
    let holds = format!("{name}, or another replica, holds a value to be typed");
    let mut entries = vec![
        entry(
            State(Condition::Converged { within: None }),
            "converged",
            "all replicas agree",
        ),
        entry(
            State(Condition::Settled),
            "settled",
            "nothing on its way changes data any more",
        ),
        entry(
            is_fresh,
            "fresh",
            format!("{name} has the newest acknowledged write"),
        ),
        ListEntry::new(ListChoice::UntilTyped, "holds", holds),
    ];
    let events = [
        AwaitedEvent::Acknowledged,
        AwaitedEvent::MessageDropped,
        AwaitedEvent::Failed,
    ];
    entries.extend(events.map(|event| entry(Event(event), "until", event.to_string())));
    entries.extend(anomaly_stop_entries());
    entries
}

/// The same conditions for the lane under the timeline. If there is a lane, the first entry removes it.
pub(crate) fn track_entries(selection: &Selection, snapshot: &Snapshot) -> Vec<ListEntry> {
    let mut entries = stop_entries(selection, snapshot);
    entries.retain(|entry| entry.choice != ListChoice::Until(None));
    entries
        .iter_mut()
        .filter(|entry| entry.label == "until")
        .for_each(|entry| entry.label = "when".into());
    if snapshot.condition_lane.is_some() {
        entries.insert(
            0,
            ListEntry::new(ListChoice::Until(None), "off", "remove the lane"),
        );
    }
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
