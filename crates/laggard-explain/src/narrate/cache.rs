//! The sentences about a cache.

use laggard_sim::{
    Phrase,
    cache::{BypassReason, CacheEvent, CacheEventKind as Kind, CacheMessageKind, FillRule},
    data::KeyState,
    phrase,
};
use laggard_support::text::capitalize;

use super::words::{Actor, FactWords};
use crate::{
    cached_read::load_sources,
    sentences::{cache_event_noun, tampering_predicate},
};

impl FactWords<'_> {
    #[expect(clippy::too_many_lines, reason = "one arm for each kind of event")]
    pub(super) fn cache_sentence(&self, event: &CacheEvent) -> Phrase {
        let client = match (event.op, event.client) {
            (Some(op), Some(client)) => self.client_in(op, client),
            (None, Some(client)) => self.client(client),
            (_, None) => Actor::unnamed("The watcher"),
        };
        let key = self.key(event.key);
        let cache = self.names.cache(event.cache);
        let subject = capitalize(&cache);
        let found = |value: &KeyState| self.state(event.key, value);
        let entry = |value: &KeyState| {
            if value.shows_nothing() {
                phrase!["\"not found\" for ", key]
            } else {
                found(value)
            }
        };
        let message_did = |kind: &CacheMessageKind, predicate: &str| -> Phrase {
            let whose = client.opening_possessive();
            // The other predicates name the cache themselves.
            let is_in_flight = matches!(event.kind, Kind::Dropped { .. } | Kind::Faulted { .. });
            let target = match self.names.cache_name(event.cache) {
                Some(_) if is_in_flight && !kind.is_for_store() => format!(" to {cache}"),
                _ => String::new(),
            };
            format!(
                "{whose} {} of {key}{target} {predicate}",
                cache_event_noun(*kind)
            )
            .into()
        };
        let missed = |then: &str| client.did(format!("did not find {key} in {cache}{then}"));
        match &event.kind {
            Kind::Hit(value) => client.did(phrase!["got ", entry(value), format!(" from {cache}")]),
            Kind::Miss { has_lease: false } => missed(""),
            Kind::Miss { has_lease: true } => missed(" and got a lease"),
            Kind::AwaitsLease => missed(" and waited for another reader's lease"),
            Kind::JoinedLoad => missed(" and waited for another reader's load"),
            Kind::Bypassed(reason) => client.did(bypass_predicate(*reason, &cache, key)),
            Kind::GaveUp => client.did(format!(
                "stopped waiting for {cache} and went on to the store"
            )),
            Kind::SharedLoad(value) => {
                client.did(phrase!["got ", found(value), " from another reader's load"])
            }
            Kind::AskedStore { is_read, .. } => {
                let verb = if *is_read { "read" } else { "write" };
                client.did(format!("asked the store to {verb} {key}"))
            }
            Kind::Loaded { node, value } => {
                let sources = event.op.map(|op| load_sources(self.timeline, op));
                let preposition = if sources == Some(vec![*node]) {
                    " from "
                } else {
                    " through "
                };
                client.did(phrase![
                    "loaded ",
                    found(value),
                    preposition,
                    self.replica(*node)
                ])
            }
            Kind::Committed { node, value } => {
                let write = match value.all_versions().first() {
                    Some(version) => self.version(version),
                    None => phrase!["a write of ", key],
                };
                client.did(phrase!["committed ", write, " at ", self.replica(*node)])
            }
            Kind::Stored { value, .. } => {
                client.did(phrase!["stored ", entry(value), format!(" in {cache}")])
            }
            Kind::Refused { value, rule, .. } => {
                let why = refusal_reason(*rule);
                phrase![
                    format!("{subject} refused "),
                    entry(value),
                    format!(" from {} because {why}", client.name)
                ]
            }
            Kind::Deleted {
                message,
                value,
                had_lease,
            } => {
                let effect = effect_of_delete(value.as_ref().map(entry), *had_lease);
                message_did(message, &format!("reached {cache}")).then(effect)
            }
            Kind::Dropped {
                message,
                client_left: true,
            } => message_did(
                message,
                &format!("was lost because {} had left", client.name),
            ),
            Kind::Dropped { message, .. } => message_did(message, "was dropped"),
            Kind::Faulted { message, fault } => message_did(message, &tampering_predicate(*fault)),
            Kind::Unreachable { message } => {
                message_did(message, &format!("failed because {cache} was down"))
            }
            Kind::Expired(value) => match self.names.cache_name(event.cache) {
                Some(_) => phrase!["The entry ", entry(value), format!(" expired in {cache}")],
                None => phrase!["The cache entry ", entry(value), " expired"],
            },
            Kind::Evicted(value) => phrase![format!("{subject} evicted "), entry(value)],
            Kind::WentDown => format!("{subject} went down").into(),
            Kind::CameBack { is_flushed: true } => format!("{subject} came back empty").into(),
            Kind::CameBack { .. } => format!("{subject} came back with its entries").into(),
            Kind::FailedOver => "The cache failed over to its replica".into(),
            Kind::Restored(Some(value)) => phrase!["The cache's replica still held ", entry(value)],
            Kind::Restored(None) => phrase!["The cache's replica had no entry for ", key],
        }
    }
}

fn bypass_predicate(reason: BypassReason, cache: &str, key: &str) -> String {
    match reason {
        BypassReason::Token => {
            format!("bypassed {cache}, whose entry for {key} was too old for the session")
        }
        BypassReason::StrongRead => format!("bypassed {cache} with a strong read of {key}"),
        BypassReason::WriteAround => format!("told no cache about that write of {key}"),
    }
}

fn refusal_reason(rule: FillRule) -> &'static str {
    match rule {
        FillRule::Lease => "the lease was no longer valid",
        FillRule::IfNewer => "its own version was at least as new",
        FillRule::IfAbsent | FillRule::Always => "it already had an entry",
    }
}

fn effect_of_delete(entry: Option<Phrase>, had_lease: bool) -> Phrase {
    match entry {
        Some(entry) => phrase![" and removed ", entry],
        None if had_lease => " and ended a reader's lease".into(),
        None => " and found nothing".into(),
    }
}
