//! Notes the messages of caches. They have no fact for their sending, so the messages in flight are
//! compared before and after a step.

use laggard_explain::sentences::cache_message_noun;
use laggard_sim::{
    CacheId, EventKind, OperationId,
    cache::{BypassReason, CacheEvent, CacheEventKind, CacheMessage, CacheMessageKind},
};

use super::{Recorder, Step};
use crate::diagram::{
    Selection,
    model::{Actor, ActorState, Content, Fate, Label, Presence, Sign, Values},
};

#[derive(Debug, Default)]
pub(super) struct CacheFlights {
    /// The messages in flight, each with its id if it is drawn.
    open: Vec<(CacheMessage, Option<u64>)>,
    /// The messages that have ended in this step.
    ended: Vec<(CacheMessageKind, CacheId, Option<OperationId>)>,
}

impl Recorder {
    /// Returns the state of each cache that is switched on, or has been.
    pub(super) fn cache_states(&self) -> Vec<(Actor, ActorState)> {
        let simulation = self.simulation();
        let is_on = simulation.settings().cache.is_some();
        let state = |cache| {
            let content = |&key| match simulation.cached(cache, key) {
                Some(held) => Content::of(key, held),
                None => Content {
                    key,
                    values: Values::Absent,
                },
            };
            let presence = match simulation.is_cache_down(cache) {
                _ if !is_on => Presence::Absent,
                true => Presence::Down,
                false => Presence::Up,
            };
            let state = ActorState {
                contents: self.keys.iter().map(content).collect(),
                presence,
                ..ActorState::default()
            };
            (Actor::Cache(cache), state)
        };
        let caches = simulation.scenario().cache_ids();
        caches
            .filter(|cache| is_on || self.state.actors.contains_key(&Actor::Cache(*cache)))
            .map(state)
            .collect()
    }

    /// Ends the messages that are no longer in flight. Returns those that are new.
    pub(super) fn record_cache_arrivals(&mut self, step: Step<'_>) -> Vec<CacheMessage> {
        let is_unused =
            self.simulation().settings().cache.is_none() && self.cache_flights.open.is_empty();
        if is_unused || self.selection == Selection::Copies {
            return Vec::new();
        }
        let mut present = self.simulation().cache_view().unwrap_or_default().messages;
        present.retain(|message| self.shows(message.key));
        for (message, id) in std::mem::take(&mut self.cache_flights.open) {
            if let Some(index) = present.iter().position(|other| is_same(other, &message)) {
                let fate = if present.remove(index).is_held {
                    Fate::Held
                } else {
                    Fate::InFlight
                };
                id.inspect(|id| self.set_fate(*id, fate));
                self.cache_flights.open.push((message, id));
            } else {
                self.cache_flights
                    .ended
                    .push((message.kind, message.cache, message.op));
                self.end_cache_message(&message, id, step);
            }
        }
        present
    }

    fn end_cache_message(&mut self, message: &CacheMessage, id: Option<u64>, step: Step<'_>) {
        let events = || {
            cache_events(step)
                .filter(|event| (event.cache, event.op) == (message.cache, message.op))
        };
        let is_lost = events().any(|event| match event.kind {
            CacheEventKind::Dropped { message: kind, .. }
            | CacheEventKind::Unreachable { message: kind } => kind == message.kind,
            _ => false,
        });
        let store = events().find_map(|event| match event.kind {
            CacheEventKind::AskedStore { node, .. } => Some(node),
            _ => None,
        });
        let Some(id) = id else {
            return;
        };
        if is_lost {
            self.end_message(id, Fate::Lost);
            return;
        }
        // The replica of the store is chosen only when the request arrives.
        let receiver = if let Some(node) = store
            && message.kind.is_for_store()
        {
            self.change_message(id, |message| message.to = Actor::Replica(node));
            Actor::Replica(node)
        } else {
            Actor::Cache(message.cache)
        };
        if let Some((node, request)) =
            store.zip(message.op.and_then(|op| self.requests.get_mut(op)))
        {
            request.node = node;
        }
        let mut signs = self.take_changes(receiver);
        let note = events().find_map(|event| match event.kind {
            CacheEventKind::Refused { .. } => Some("refused"),
            CacheEventKind::Deleted {
                had_lease: true, ..
            } => Some("ends the lease"),
            CacheEventKind::AwaitsLease | CacheEventKind::JoinedLoad => Some("waits for a fill"),
            _ => None,
        });
        signs.extend(note.map(|note| (receiver, Sign::note(note))));
        let op = match message.kind {
            CacheMessageKind::Lookup | CacheMessageKind::Commit => message.op,
            _ => None,
        };
        let level = op.and_then(|op| self.requests.get_mut(op)?.level.take());
        signs.extend(level.map(|level| (receiver, level)));
        let row = self.end_message(id, Fate::Arrived);
        row.signs = signs;
        row.request = op;
    }

    /// Draws what a cache, or the store behind it, answers.
    pub(super) fn record_cache_answers(&mut self, step: Step<'_>) {
        for event in cache_events(step) {
            let (Some(op), Some(key)) = (event.op, event.key) else {
                continue;
            };
            let cache = Actor::Cache(event.cache);
            let (from, label, is_final) = match &event.kind {
                CacheEventKind::Hit(value) | CacheEventKind::SharedLoad(value) => (
                    cache,
                    Label::new("hit", Some(Content::of(key, value))),
                    true,
                ),
                CacheEventKind::Miss { has_lease: true } => {
                    let mut label = Label::new("miss, lease", None);
                    label.kinds.push("miss".into());
                    (cache, label, false)
                }
                CacheEventKind::Miss { has_lease: false } => {
                    (cache, Label::new("miss", None), false)
                }
                CacheEventKind::Bypassed(BypassReason::Token) => {
                    (cache, Label::new("too old", None), false)
                }
                CacheEventKind::Loaded { node, value } => (
                    Actor::Replica(*node),
                    Label::value(Content::of(key, value)),
                    true,
                ),
                CacheEventKind::Committed { node, .. } => {
                    (Actor::Replica(*node), Label::new("OK", None), true)
                }
                _ => continue,
            };
            self.answer_client(op, from, label, is_final);
        }
    }

    fn answer_client(&mut self, op: OperationId, from: Actor, label: Label, is_final: bool) {
        let Some(client) = self
            .requests
            .get(op)
            .map(|request| Actor::Client(request.client))
        else {
            return;
        };
        let id = self.add_instant(from, client, label, Fate::Arrived).id;
        if is_final && let Some(request) = self.requests.get_mut(op) {
            request.answer = Some(id);
        }
    }

    /// Draws the new `messages`, and those that a waiting fault has dropped as they were sent.
    pub(super) fn record_cache_sendings(&mut self, messages: Vec<CacheMessage>, step: Step<'_>) {
        for event in cache_events(step) {
            if let (CacheEventKind::Dropped { message: kind, .. }, Some(key), Some(client)) =
                (&event.kind, event.key, event.client)
                && self.shows(key)
                && self.selection != Selection::Copies
                && !self
                    .cache_flights
                    .ended
                    .contains(&(*kind, event.cache, event.op))
            {
                let to = match event.op.and_then(|op| self.requests.get(op)) {
                    Some(request) if kind.is_for_store() => Actor::Replica(request.node),
                    _ => Actor::Cache(event.cache),
                };
                let label = Label::new(cache_message_noun(*kind, false), None);
                self.add_instant(Actor::Client(client), to, label, Fate::Lost);
            }
        }
        self.cache_flights.ended.clear();
        for message in messages {
            let id = self.draw_cache_message(&message);
            self.cache_flights.open.push((message, id));
        }
    }

    fn draw_cache_message(&mut self, message: &CacheMessage) -> Option<u64> {
        let request = message.op.and_then(|op| self.requests.get(op));
        let watched = self.simulation().settings().cache.as_ref()?.watch;
        let from = message
            .client
            .map(Actor::Client)
            .or(watched.map(Actor::Replica))?;
        let to = match request {
            Some(request) if message.kind.is_for_store() => Actor::Replica(request.node),
            _ => Actor::Cache(message.cache),
        };
        let label = match (message.kind, request) {
            (
                CacheMessageKind::Lookup | CacheMessageKind::Load | CacheMessageKind::Commit,
                Some(request),
            ) => request.label.clone(),
            (kind, _) => {
                let content = message
                    .value
                    .as_ref()
                    .map(|value| Content::of(message.key, value));
                Label {
                    key: Some(message.key),
                    ..Label::new(cache_message_noun(kind, content.is_some()), content)
                }
            }
        };
        let sending = self.new_row();
        let id = self.add_message(sending, from, to, label);
        if message.is_held {
            self.set_fate(id, Fate::Held);
        }
        Some(id)
    }
}

fn cache_events(step: Step<'_>) -> impl Iterator<Item = &CacheEvent> {
    step.facts.iter().filter_map(|fact| match &fact.kind {
        EventKind::Cache(event) => Some(&**event),
        _ => None,
    })
}

/// Returns true for the same message, even if it has been delayed or held since.
fn is_same(one: &CacheMessage, other: &CacheMessage) -> bool {
    let identity = |message: &CacheMessage| {
        (
            message.kind,
            message.cache,
            message.op,
            message.key,
            message.sent,
        )
    };
    identity(one) == identity(other)
}
