//! The races that leave an old value in a cache, in plain words.

use laggard_run::check::{CacheRace, OutdatedCacheEntry};
use laggard_sim::DisplayNames;

use super::text::versions_text;

/// Describes an entry that differs from the store: both values, the summary of its `cause`, and how
/// long it stays.
pub fn outdated_entry_text(
    entry: &OutdatedCacheEntry,
    cause: &str,
    names: &DisplayNames,
) -> String {
    let key = names.key(entry.key);
    let cached = versions_text(&entry.cached, names);
    let stored = versions_text(&entry.stored, names);
    let end = match entry.expires {
        Some(expires) => format!("It expires at {expires}"),
        None => "It never expires".to_owned(),
    };
    format!("{key}: {cached} in the cache, {stored} in the store, because {cause}. {end}.")
}

/// Explains a race in general, for the details of an explanation.
pub(crate) fn race_rule_text(race: CacheRace) -> String {
    let rule = match race {
        CacheRace::SlowFill => {
            "A reader began its load before the write was committed, and stored the old value after the writer's delete or set."
        }
        CacheRace::DeleteBeforeCommit => {
            "The writer deleted the key first, and a reader loaded the old value before the write was committed."
        }
        CacheRace::TwoWriters => {
            "Their sets reached the cache in the other order than their writes reached the store."
        }
        CacheRace::LaggingReplica => {
            return "A reader began its load after the write was committed, and the store did not return the write yet.".to_owned();
        }
        CacheRace::WriterDied => "It had committed, but its delete or set never reached the cache.",
        CacheRace::Failover => {
            "The cache's replica took over before it had the writer's delete or set."
        }
        CacheRace::JoinedOldLoad => {
            "Under single flight, this reader joined a load that began before the write was committed."
        }
        CacheRace::Outage => {
            "The cache was down when the delete or set came, and kept its old entry."
        }
        CacheRace::LostInvalidation => "The writer's delete or set was dropped.",
        CacheRace::LateInvalidation => {
            "The writer stopped waiting for its delete or set, which had not arrived."
        }
        CacheRace::NoInvalidation => "Writers do not tell the cache about their writes.",
        CacheRace::UnknownOutcome => {
            "The write happened, but its writer got no acknowledgement, and so left the cache alone."
        }
        CacheRace::LostInStore => "The store lost a write after the cache had stored it.",
    };
    format!("The race is \"{}\". {rule}", race.name())
}
