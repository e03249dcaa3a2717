//! Recognises the settings that ask for more caches or indexes than the model has.

use crate::{
    document::{DocumentPath, NodeContent},
    problem::normalized,
    stand_ins,
    suggest::foreign_names::is_same_name,
};

/// The words with which users ask for a cache in each process or region.
const NAMED_CACHES: &str = "caches local_cache near_cache process_cache in_process per_process per_client per_region per_zone";

/// Returns true if the unknown setting `key` at `path` asks for a cache in each process or region.
pub(crate) fn asks_for_named_caches(key: &str, path: &DocumentPath) -> bool {
    let is_in = |section: &str| path.keys().any(|parent| parent == section);
    match normalized(key).as_str() {
        "cache" => is_in("replicas"),
        "per" | "count" | "names" | "local" | "scope" => is_in("cache"),
        word => NAMED_CACHES
            .split(' ')
            .any(|known| is_same_name(word, known)),
    }
}

/// Returns the message and the help for a list or a map at `path` that asks for more caches or
/// indexes than the model has.
pub(crate) fn unmodelled_shape(
    content: &NodeContent,
    path: &DocumentPath,
) -> Option<(&'static str, &'static str)> {
    let keys: Vec<&str> = path.keys().collect();
    match (&keys[..], content) {
        (["index"], NodeContent::List(_)) => Some((
            "a table has at most one index here",
            "write only the one that is read, as in `index: {name: by-date}`",
        )),
        (["cache"], NodeContent::List(_)) => Some((
            "there is only one section `cache`, because a read passes at most one cache",
            stand_ins::NAMED_CACHES,
        )),
        (["cache", "instances"] | ["clients", "cache"], NodeContent::Map(_)) => {
            Some(("all caches have the same settings", stand_ins::NAMED_CACHES))
        }
        _ => None,
    }
}
