//! The part of a snapshot that says what has happened shortly before the playhead.

use std::{collections::BTreeMap, sync::Arc};

use laggard_explain::{EventCategory, EventLine};
use laggard_run::{Timeline, check::run_history::RunOperation};
use laggard_sim::{
    DropReason, EventKind, Fact, KeyId, LazyValue, NodeId, OperationId, OperationOutcome,
    RunPosition, SimDuration, SimTime, WriteId, net::ClientMessage, protocol::MessageKind,
};

use super::{
    MaskedSnapshot,
    arrivals::Arrival,
    cache::SnapshotCache,
    client_messages::{ClientDrop, ConnectionEvent, connection_events},
    events::have_reached_limit,
    mitigation::{Mitigation, recent_mitigations},
    on_demand::on_demand,
    severed::{SeveredCopy, severed_copies},
};
use crate::chart::{Disagreement, KeyChart};

/// A dropped message stays in [`RecentView::dropped_messages`] for this long.
const DROP_VISIBLE_TIME: SimDuration = SimDuration::millis(800);
/// The greatest length of [`RecentView::dropped_messages`].
const MAX_DROPPED_MESSAGES: usize = 64;

/// What has happened shortly before the playhead. Older events are left out.
#[derive(Debug, Clone)]
pub struct RecentView {
    /// The latest events as sentences, newest first.
    pub events: Arc<[Arc<EventLine>]>,
    /// The latest writes that replicas have stored or ignored, newest first.
    pub(crate) arrivals: Arc<[Arrival]>,
    /// See [`MaskedSnapshot::dropped_messages`](super::MaskedSnapshot::dropped_messages).
    pub(crate) dropped_messages: LazyValue<Vec<DroppedMessage>>,
    /// See [`MaskedSnapshot::severed_copies`](super::MaskedSnapshot::severed_copies).
    pub(crate) severed_copies: LazyValue<Vec<SeveredCopy>>,
    /// What has last happened between the client and the replica of each recent operation.
    pub(crate) connection_events: LazyValue<BTreeMap<OperationId, ConnectionEvent>>,
    /// See [`Self::mitigation_of`].
    pub(crate) mitigations: LazyValue<BTreeMap<OperationId, Mitigation>>,
}

/// A message that the network has dropped.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DroppedMessage {
    /// The sender.
    pub from: NodeId,
    /// The intended receiver.
    pub to: NodeId,
    /// The kind of the message.
    pub kind: MessageKind,
    /// The newest write that it carried, if any.
    pub carries: Option<WriteId>,
    /// The time at which it was dropped.
    pub at: SimTime,
    /// The reason why it was dropped.
    pub reason: DropReason,
}

impl RecentView {
    pub(super) fn of(run: &Arc<Timeline>, cache: &mut SnapshotCache) -> Self {
        Self {
            events: cache.events.update(run),
            arrivals: cache.arrivals.update(run),
            dropped_messages: on_demand(run, recent_drops),
            severed_copies: on_demand(run, severed_copies),
            connection_events: on_demand(run, connection_events),
            mitigations: on_demand(run, recent_mitigations),
        }
    }

    /// Returns true if the event lines have reached a limit, so that older ones are left out.
    pub fn has_forgotten_events(&self) -> bool {
        have_reached_limit(&self.events)
    }

    /// Returns when a replica last stored a write of `key`, if that was recently.
    pub fn last_stored_at(&self, key: KeyId) -> Option<RunPosition> {
        Some(self.last_stored(key)?.position)
    }

    pub(crate) fn last_stored(&self, key: KeyId) -> Option<&Arrival> {
        self.arrivals
            .iter()
            .find(|arrival| arrival.key == key && arrival.is_stored)
    }

    /// Returns the dropped message for which the client of `operation` waits, or because of which
    /// its latest attempt has timed out.
    pub fn lost_message(&self, operation: &RunOperation) -> Option<ClientMessage> {
        let attempts = operation.attempts.as_ref();
        let failure = attempts.and_then(|attempts| attempts.paused_after.as_ref());
        match operation.answer.as_ref().or(failure) {
            Some(OperationOutcome::TimedOut { lost, .. }) => *lost,
            Some(_) => None,
            None => self.latest_drop(operation).map(|dropped| dropped.message),
        }
    }

    /// Returns the loss that the latest attempt of `operation` has suffered.
    pub(crate) fn latest_drop(&self, operation: &RunOperation) -> Option<ClientDrop> {
        match self.connection_events.get(&operation.op)? {
            ConnectionEvent::Dropped(dropped) => Some(*dropped),
            ConnectionEvent::SentAgain | ConnectionEvent::ReadBack => None,
        }
    }

    /// Returns true if a write has succeeded because its client found it by reading back.
    pub fn was_read_back(&self, operation: &RunOperation) -> bool {
        operation.attempts.is_some()
            && self.connection_events.get(&operation.op) == Some(&ConnectionEvent::ReadBack)
    }

    /// Returns the mitigation in a recent operation that has succeeded.
    pub fn mitigation_of(&self, operation: &RunOperation) -> Option<&Mitigation> {
        if !operation.has_succeeded() {
            return None;
        }
        self.mitigations.get(&operation.op)
    }
}

impl MaskedSnapshot {
    /// Returns the recent events, the oldest first, without those that would answer a question.
    pub fn shown_events(&self) -> impl Iterator<Item = &EventLine> {
        let hidden = self.hidden_replica();
        let hides_cache = self.hidden_cache().is_some();
        let oldest_first = self.recent.events.iter().rev().map(Arc::as_ref);
        oldest_first.filter(move |event| match event.category {
            EventCategory::WriteDiscarded
            | EventCategory::Anomaly
            | EventCategory::ProgramMessage
            | EventCategory::RepeatedMessage => !self.script.has_question(),
            EventCategory::MessageDropped => hidden.is_none(),
            // An event at a cache has no replica.
            EventCategory::Stored if hides_cache => event.node.is_some(),
            EventCategory::Stored => hidden.is_none() || event.node != hidden,
            _ => true,
        })
    }

    /// Returns the last period in `chart` in which the replicas differed. A question hides it.
    pub fn last_disagreement<'a>(&self, chart: &'a KeyChart) -> Option<&'a Disagreement> {
        if self.script.has_question() {
            return None;
        }
        let now = self.run.position().step;
        let mut periods = chart.disagreements.iter();
        periods.rfind(|period| period.from.is_none_or(|from| from.step <= now))
    }
}

/// Returns when the last mark of a dropped message leaves the screen, or `None` if there is no mark.
/// Periodic anti-entropy gets none.
pub fn end_of_recent_drops(timeline: &Timeline) -> Option<SimTime> {
    let is_periodic = timeline.simulation().settings().anti_entropy.is_periodic();
    let mut drops = recent_drops(timeline).into_iter();
    let last = drops.find(|dropped| !is_periodic || !dropped.kind.is_gossip())?;
    Some(last.at + DROP_VISIBLE_TIME)
}

fn recent_drops(timeline: &Timeline) -> Vec<DroppedMessage> {
    let now = timeline.position().time;
    let recent = timeline
        .fact_log()
        .facts()
        .rev()
        .take_while(|fact| now.since(fact.position.time) < DROP_VISIBLE_TIME);
    recent
        .filter_map(shown_drop)
        .take(MAX_DROPPED_MESSAGES)
        .collect()
}

/// Returns the message that a fact has dropped, unless it is routine and carries no write.
fn shown_drop(fact: &Fact) -> Option<DroppedMessage> {
    match fact.kind {
        EventKind::Dropped {
            from,
            to,
            kind,
            carries,
            reason,
            ref content,
            ..
        } if !kind.is_gossip()
            || carries.is_some()
            || content
                .as_ref()
                .is_some_and(|content| !content.is_repetition) =>
        {
            Some(DroppedMessage {
                from,
                to,
                kind,
                carries,
                at: fact.position.time,
                reason,
            })
        }
        _ => None,
    }
}
