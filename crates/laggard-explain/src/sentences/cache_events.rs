//! The words for the messages of a cache.

use laggard_sim::cache::CacheMessageKind;

/// Returns the noun for a message of the cache.
pub(crate) fn cache_message_text(message: CacheMessageKind) -> &'static str {
    match message {
        CacheMessageKind::SecondDelete => "second delete",
        CacheMessageKind::WatcherDelete => "delete",
        other => other.name(),
    }
}

/// Returns the word for a message of the cache. An invalidation that has a value is a set.
pub fn cache_message_noun(kind: CacheMessageKind, has_value: bool) -> &'static str {
    match kind {
        CacheMessageKind::Lookup => "lookup",
        CacheMessageKind::Load => "load",
        CacheMessageKind::Fill => "fill",
        CacheMessageKind::Commit => "commit",
        CacheMessageKind::Broadcast => "broadcast",
        CacheMessageKind::Invalidation if has_value => "set",
        CacheMessageKind::Invalidation | CacheMessageKind::WatcherDelete => "delete",
        CacheMessageKind::SecondDelete => "second delete",
    }
}

/// Returns the noun for a message of the cache in an event.
pub(crate) fn cache_event_noun(kind: CacheMessageKind) -> &'static str {
    match kind {
        CacheMessageKind::Lookup => "lookup",
        CacheMessageKind::Load => "load",
        CacheMessageKind::Fill => "cache fill",
        CacheMessageKind::Commit => "commit",
        CacheMessageKind::Invalidation | CacheMessageKind::WatcherDelete => "invalidation",
        CacheMessageKind::SecondDelete => "second invalidation",
        CacheMessageKind::Broadcast => "broadcast",
    }
}
