//! The events and the settings of a cache, as lines of the event list.

use laggard_sim::{
    DisplayNames, NodeId, Phrase, SimDuration,
    action::MessageFault,
    cache::{CacheChange, CacheEvent, CacheEventKind, CacheMessageKind, FillRule, LoadSource},
    data::KeyState,
    phrase,
};

use super::{
    is_second_person, possessive,
    text::{Detail, state_text},
};

/// Returns the noun for a message of the cache.
pub(crate) fn cache_message_text(message: CacheMessageKind) -> &'static str {
    match message {
        CacheMessageKind::SecondDelete => "second delete",
        CacheMessageKind::WatcherDelete => "delete",
        other => other.name(),
    }
}

/// Describes an event of the cache.
pub fn cache_event_text(event: &CacheEvent, names: &DisplayNames) -> String {
    cache_line_text(event, Detail::Full, names).text
}

/// Describes an event of the cache in the given detail.
#[expect(clippy::too_many_lines, reason = "one arm for each event")]
pub(super) fn cache_line_text(event: &CacheEvent, detail: Detail, names: &DisplayNames) -> Phrase {
    let client = event
        .client
        .map_or("the watcher", |client| names.client(client));
    let key = event.key.map_or("", |key| names.key(key));
    let shown = |value: &KeyState| state_text(value, detail, names);
    let subject = match event.client {
        Some(_) => Phrase::client(&detail.subject(client)),
        None => client.into(),
    };
    let owner = possessive(client);
    let (goes, waits, has) = if is_second_person(client) {
        ("go", "wait", "have")
    } else {
        ("goes", "waits", "has")
    };
    let whose = |message: &CacheMessageKind| format!("{owner} {}", cache_message_text(*message));
    let opening = |message: &CacheMessageKind| {
        format!(
            "{} {}",
            possessive(&subject.text),
            cache_message_text(*message)
        )
    };
    match &event.kind {
        CacheEventKind::Hit(value) => phrase![subject, " found ", shown(value), " in the cache"],
        CacheEventKind::Miss { has_lease: false } => {
            subject.then(format!(" missed {key} in the cache"))
        }
        CacheEventKind::Miss { has_lease: true } => {
            subject.then(format!(" missed {key} in the cache, and got a lease"))
        }
        CacheEventKind::Bypassed => {
            format!("the cached {key} is too old for {owner} session: the read goes to the store")
                .into()
        }
        CacheEventKind::GaveUp => subject.then(format!(
            " stopped waiting for the cache, and {goes} on to the store"
        )),
        CacheEventKind::AwaitsLease => subject.then(format!(
            " missed {key} in the cache, and {waits} for another reader's lease"
        )),
        CacheEventKind::JoinedLoad => subject.then(format!(
            " missed {key} in the cache, and {waits} for another reader's load"
        )),
        CacheEventKind::SharedLoad(value) => {
            phrase![
                subject,
                " got ",
                shown(value),
                " from another reader's load"
            ]
        }
        CacheEventKind::AskedStore { node, is_read } => {
            let verb = if *is_read { "read" } else { "write" };
            subject.then(format!(" asked {} to {verb} {key}", names.node(*node)))
        }
        CacheEventKind::Loaded { node, value } => {
            phrase![subject, " loaded ", shown(value), " at ", names.node(*node)]
        }
        CacheEventKind::Committed { node, .. } => {
            subject.then(format!(" committed {key} at {}", names.node(*node)))
        }
        CacheEventKind::Stored { message, value } => match message {
            CacheMessageKind::Fill => phrase![subject, " filled the cache with ", shown(value)],
            _ => phrase![subject, " set the cache to ", shown(value)],
        },
        CacheEventKind::Refused { value, rule, .. } => {
            let why = match rule {
                FillRule::Lease => "the lease is gone",
                FillRule::IfNewer => "its own version is not older",
                FillRule::IfAbsent | FillRule::Always => "it has an entry already",
            };
            phrase![
                "the cache refused ",
                shown(value),
                " from ",
                client,
                ": ",
                why
            ]
        }
        CacheEventKind::Deleted {
            message,
            value,
            had_lease,
        } => {
            let again = if *message == CacheMessageKind::SecondDelete {
                " again"
            } else {
                ""
            };
            let removed = match value {
                Some(value) => phrase!["it held ", shown(value)],
                None if *had_lease => "that ended a reader's lease".into(),
                None => "it had no entry".into(),
            };
            phrase![
                subject.then(format!(" deleted {key} from the cache{again}: ")),
                removed
            ]
        }
        CacheEventKind::Dropped {
            message,
            client_left: true,
        } => format!(
            "{} of {key} will never arrive: {client} {has} left",
            whose(message)
        )
        .into(),
        CacheEventKind::Dropped { message, .. } => {
            format!("the user dropped {} of {key}", whose(message)).into()
        }
        CacheEventKind::Faulted { message, fault } => {
            let message = format!("{} of {key}", whose(message));
            match fault {
                MessageFault::Hold => format!("the user holds {message}").into(),
                MessageFault::Delay(span) => format!("the user delayed {message} by {span}").into(),
                _ => format!("the user delivered {message}").into(),
            }
        }
        CacheEventKind::Expired(value) if value.is_empty() => {
            format!("the empty entry of {key} expired in the cache").into()
        }
        CacheEventKind::Evicted(value) if value.is_empty() => {
            format!("the cache evicted the empty entry of {key}").into()
        }
        CacheEventKind::Expired(value) => phrase![shown(value), " expired in the cache"],
        CacheEventKind::Evicted(value) => phrase!["the cache evicted ", shown(value)],
        CacheEventKind::WentDown => "the cache went down".into(),
        CacheEventKind::CameBack { is_flushed: true } => "the cache came back empty".into(),
        CacheEventKind::CameBack { .. } => "the cache came back with its entries".into(),
        CacheEventKind::Unreachable { message } => {
            format!("{} of {key} failed: the cache is down", opening(message)).into()
        }
        CacheEventKind::FailedOver => "the cache failed over to its replica".into(),
        CacheEventKind::Restored(Some(value)) => {
            phrase!["the cache's replica still holds ", shown(value)]
        }
        CacheEventKind::Restored(None) => {
            format!("the cache's replica has no entry of {key}").into()
        }
    }
}

/// Describes the settings that `change` gives the cache. `name` returns the name of a replica.
pub(super) fn cache_change_text<'a>(
    change: Option<&CacheChange>,
    name: impl Fn(NodeId) -> &'a str,
) -> String {
    let Some(change) = change else {
        return "cache off".to_owned();
    };
    // A change of the whole strategy names only what it turns on.
    let is_whole = change.on_write.is_some() && change.fill.is_some();
    let switch = |what: &str, value: Option<String>| match value {
        Some(value) => Some(format!("{what} {value}")),
        None if is_whole => None,
        None => Some(format!("{what} off")),
    };
    let timer =
        |what: &str, span: Option<SimDuration>| switch(what, span.map(|span| span.to_string()));
    let parts = [
        change
            .on_write
            .map(|rule| format!("on write {}", rule.name().replace('_', " "))),
        change
            .fill
            .map(|rule| format!("fill {}", rule.name().replace('_', " "))),
        change.ttl.and_then(|ttl| timer("TTL", ttl)),
        change
            .delete_again_after
            .and_then(|after| timer("second delete", after)),
        change
            .single_flight
            .and_then(|is_on| switch("single flight", is_on.then(|| "on".to_owned()))),
        change.keep_not_found.map(|is_kept| {
            let verb = if is_kept { "is kept" } else { "is not kept" };
            format!("\"not found\" {verb}")
        }),
        change
            .flush_on_restart
            .and_then(|is_on| switch("flush on restart", is_on.then(|| "on".to_owned()))),
        change.load_from.map(|source| match source {
            LoadSource::Route => "loads follow the client's route".to_owned(),
            LoadSource::Primary => "loads at the primary".to_owned(),
            LoadSource::Replica(node) => format!("loads at {}", name(node)),
        }),
        change
            .primary_after_write
            .and_then(|window| timer("primary after a write", window)),
        change
            .watch
            .and_then(|node| switch("watcher", node.map(|node| format!("at {}", name(node))))),
        change
            .capacity
            .and_then(|entries| switch("capacity", entries.map(|count| count.to_string()))),
        change
            .latency
            .as_ref()
            .map(|latency| format!("latency {latency}")),
        change.pause.as_ref().map(|pause| format!("pause {pause}")),
        change.replica_lag.map(|lag| format!("replica lag {lag}")),
    ];
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    if parts.is_empty() {
        "cache on".to_owned()
    } else {
        format!("cache: {}", parts.join(", "))
    }
}

/// Returns the word for a message of the cache. An invalidation that has a value is a set.
pub fn cache_message_noun(kind: CacheMessageKind, has_value: bool) -> &'static str {
    match kind {
        CacheMessageKind::Lookup => "lookup",
        CacheMessageKind::Load => "load",
        CacheMessageKind::Fill => "fill",
        CacheMessageKind::Commit => "commit",
        CacheMessageKind::Invalidation if has_value => "set",
        CacheMessageKind::Invalidation | CacheMessageKind::WatcherDelete => "delete",
        CacheMessageKind::SecondDelete => "second delete",
    }
}
