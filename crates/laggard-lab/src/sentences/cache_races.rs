//! The races that leave an old value in a cache, in plain words.

use laggard_run::check::CacheRace;

use super::{
    text::capitalize,
    write_words::{mid_sentence, possessive},
};

/// The names that the sentence about a race needs.
#[derive(Debug, Clone, Copy)]
pub struct RaceWords<'a> {
    /// The client whose step decided the race.
    pub client: &'a str,
    /// The replica from which that client loaded the value.
    pub replica: &'a str,
}

/// Names a race, and says what decided it.
pub fn race_text(race: CacheRace, words: &RaceWords<'_>) -> String {
    let client = mid_sentence(words.client);
    let owner = possessive(words.client);
    let owner = mid_sentence(&owner);
    let what = match race {
        CacheRace::SlowFill => {
            format!("{owner} old value reached the cache after the invalidation")
        }
        CacheRace::DeleteBeforeCommit => format!("{client} loaded between the two, and stored it"),
        CacheRace::TwoWriters => format!("{owner} older set reached the cache last"),
        CacheRace::LaggingReplica => format!("{client} stored what {} still had", words.replica),
        CacheRace::WriterDied => format!("{client} left before the invalidation arrived"),
        CacheRace::Failover => "the cache's replica had missed the invalidation".to_owned(),
        CacheRace::JoinedOldLoad => format!("{client} loaded the value that other readers share"),
        CacheRace::LostInvalidation => format!("{owner} message never reached the cache"),
        CacheRace::LateInvalidation => format!("{owner} message to the cache stayed in flight"),
        CacheRace::NoInvalidation => format!("{client} left the cache as it was"),
    };
    format!("{}: {what}.", capitalize(race.name()))
}

/// Explains a race in general, for the details of an explanation.
pub fn race_rule_text(race: CacheRace) -> String {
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
            "A reader began its load after the write was committed, at a replica that did not have the write yet."
        }
        CacheRace::WriterDied => "It had committed, but its delete or set never reached the cache.",
        CacheRace::Failover => {
            "The cache's replica took over before it had the writer's delete or set."
        }
        CacheRace::JoinedOldLoad => {
            "Under single flight, this reader joined a load that began before the write was committed."
        }
        CacheRace::LostInvalidation => "The writer's delete or set was dropped.",
        CacheRace::LateInvalidation => {
            "The writer stopped waiting for its delete or set, which had not arrived."
        }
        CacheRace::NoInvalidation => "Writers do not tell the cache about their writes.",
    };
    format!("The race is \"{}\". {rule}", race.name())
}
