//! The caption for an event at the cache: what has happened, and what readers get from now on.

use laggard_sim::{
    SimDuration,
    action::MessageFault,
    cache::{CacheEventKind, CacheStrategy, FillRule},
};

use laggard_explain::sentences::{mid_sentence, possessive, short_duration};

/// The latest event at the cache.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CacheNews {
    /// What has happened.
    pub topic: CacheTopic,
    /// The name of the client that caused it, or `None` for the watcher.
    pub client: Option<String>,
    /// The value that the event is about.
    pub value: String,
    /// The replica that the event names.
    pub replica: String,
    /// The word for the message that the event is about.
    pub message: &'static str,
    /// The state of the key at the cache.
    pub outlook: CacheOutlook,
}

/// The subject of a [`CacheNews`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CacheTopic {
    /// An operation has sent its first message to the cache.
    Asking,
    /// An event of the cache.
    Event(CacheEventKind),
    /// The cache has answered a read with an old value.
    StaleHit,
    /// The replicas have converged on another value than the cache holds.
    LeftBehind,
}

/// The state of a key at the cache.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CacheOutlook {
    /// A message is in flight, or held back.
    Message {
        /// The name of its sender, or `None` for the watcher.
        client: Option<String>,
        /// The word for the message.
        message: &'static str,
        /// The value that it carries.
        value: Option<String>,
        /// The time until it arrives, or `None` if it is held.
        due_in: Option<SimDuration>,
    },
    /// The cache has no entry.
    Empty,
    /// The cache has an entry, but is down.
    Down,
    /// The entry has this value, and lacks no acknowledged write.
    Current(String),
    /// The entry has this value, which is old.
    Old(String, OldUntil),
}

/// The event that removes an old entry, unless it is evicted first.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OldUntil {
    /// The entry expires after this time.
    Expiry(SimDuration),
    /// The watcher's replica has yet to apply a write.
    Watcher,
    /// The next write invalidates the entry.
    NextWrite,
    /// No write invalidates the entry.
    Never,
}

/// Returns words such as `Ben's fill`.
fn owned(client: Option<&str>, noun: &str) -> String {
    format!("{} {noun}", possessive(client.unwrap_or("The watcher")))
}

impl CacheNews {
    pub(super) fn lead(&self) -> String {
        let client = self.client.as_deref().unwrap_or_default();
        let value = &self.value;
        match &self.topic {
            CacheTopic::Asking => format!("{client} went to the cache first."),
            CacheTopic::Event(event) => self.event_text(event),
            CacheTopic::StaleHit => {
                format!("{client} read {value} from the cache. That was stale.")
            }
            CacheTopic::LeftBehind => "The replicas agree, but the cache differs.".to_owned(),
        }
    }

    fn event_text(&self, event: &CacheEventKind) -> String {
        let Self { value, replica, .. } = self;
        let client = self.client.as_deref().unwrap_or_default();
        let message = owned(self.client.as_deref(), self.message);
        let read = owned(self.client.as_deref(), "read");
        match event {
            CacheEventKind::Hit(_) => format!("{client} read {value} from the cache."),
            CacheEventKind::Miss { has_lease: false } => format!("{read} missed the cache."),
            CacheEventKind::Miss { has_lease: true } => {
                format!("{read} missed the cache, and got a lease.")
            }
            CacheEventKind::Bypassed => {
                let owner = possessive(client);
                let owner = mid_sentence(&owner);
                format!("The cached value is too old for {owner} session token.")
            }
            CacheEventKind::GaveUp => format!("{client} stopped waiting for the cache."),
            CacheEventKind::AwaitsLease => {
                format!("{read} waits, because another reader has the lease.")
            }
            CacheEventKind::JoinedLoad => format!("{read} waits for the load of another reader."),
            CacheEventKind::SharedLoad(_) => {
                format!("{client} read {value}, which another reader had loaded.")
            }
            CacheEventKind::AskedStore { is_read, .. } => {
                let noun = if *is_read { "load" } else { "commit" };
                let request = owned(self.client.as_deref(), noun);
                format!("{request} at {replica} waits for an answer.")
            }
            CacheEventKind::Loaded { .. } => format!("{client} loaded {value} from {replica}."),
            CacheEventKind::Committed { .. } => format!("{client} committed {value} at {replica}."),
            CacheEventKind::Stored { .. } => format!("{message} put {value} into the cache."),
            CacheEventKind::Refused { rule, .. } => {
                let why = match rule {
                    FillRule::Lease => "it has no lease",
                    FillRule::IfNewer => "it is not newer than the entry",
                    FillRule::IfAbsent | FillRule::Always => "the key has an entry",
                };
                format!("{message} of {value} was refused, because {why}.")
            }
            CacheEventKind::Deleted { value: Some(_), .. } => {
                format!("{message} removed {value} from the cache.")
            }
            CacheEventKind::Deleted {
                had_lease: true, ..
            } => format!("{message} ended the lease of a reader."),
            CacheEventKind::Deleted { .. } => format!("{message} found nothing in the cache."),
            CacheEventKind::Dropped {
                client_left: true, ..
            } => format!("{message} is lost, because its sender has left."),
            CacheEventKind::Dropped { .. } => format!("{message} was dropped."),
            CacheEventKind::Faulted { fault, .. } => match fault {
                MessageFault::Hold => format!("{message} was held back."),
                MessageFault::Delay(by) => {
                    format!("{message} was delayed by {}.", short_duration(*by))
                }
                _ => format!("{message} was sent on."),
            },
            CacheEventKind::Expired(_) => format!("The cached {value} has expired."),
            CacheEventKind::Evicted(_) => format!("The cache has evicted {value}."),
            CacheEventKind::WentDown => "The cache is down, so reads go to the store.".to_owned(),
            CacheEventKind::CameBack { is_flushed: true } => {
                "The cache is back, and was emptied.".to_owned()
            }
            CacheEventKind::CameBack { .. } => "The cache is back with its entries.".to_owned(),
            CacheEventKind::Unreachable { .. } => {
                format!("{message} failed, because the cache is down.")
            }
            CacheEventKind::FailedOver => "The cache's own replica has taken over.".to_owned(),
            CacheEventKind::Restored(_) => {
                "The cache's own replica has taken over, and lacks a change.".to_owned()
            }
        }
    }
}

impl CacheOutlook {
    pub(super) fn text(&self) -> String {
        match self {
            Self::Message {
                client,
                message,
                value,
                due_in,
            } => {
                let mut message = owned(client.as_deref(), message);
                if let Some(value) = value {
                    message = format!("{message} of {value}");
                }
                match due_in {
                    Some(time) => format!("{message} arrives in {}.", short_duration(*time)),
                    None => format!("{message} waits until it is delivered."),
                }
            }
            Self::Empty => "The cache has no entry.".to_owned(),
            Self::Down => "The cache is down, so reads go to the store.".to_owned(),
            Self::Current(value) => format!("Reads get {value} without asking the store."),
            Self::Old(value, until) => {
                let until = match until {
                    OldUntil::Expiry(time) => format!("for up to {}", short_duration(*time)),
                    OldUntil::Watcher => "until the watcher deletes it".to_owned(),
                    OldUntil::NextWrite => "until the next write, or an eviction".to_owned(),
                    OldUntil::Never => "until it is evicted".to_owned(),
                };
                format!("The cache serves the old {value} {until}.")
            }
        }
    }
}

/// Returns what a strategy does, as a clause for the settings panel.
pub fn cache_strategy_meaning(strategy: CacheStrategy) -> &'static str {
    match strategy {
        CacheStrategy::DeleteFirst => "a writer deletes the cached value before it commits",
        CacheStrategy::Delete | CacheStrategy::Ttl => {
            "a miss fills the cache, and a writer deletes the entry after its commit"
        }
        CacheStrategy::Set => "a writer stores its value in the cache after its commit",
        CacheStrategy::SetAndFillIfAbsent => {
            "a writer stores its value, and a reader's fill never replaces an entry"
        }
        CacheStrategy::SecondDelete => "a writer deletes the entry, and again 0.5 s later",
        CacheStrategy::SingleFlight => "readers that miss the same key share one load",
        CacheStrategy::Lease => "a fill is refused if a delete has come since its miss",
        CacheStrategy::LeaseAndPrimary => {
            "a fill needs a lease, and loads ask the primary for 0.5 s after a write"
        }
        CacheStrategy::Versioned => "writers and readers replace an entry only by a newer version",
        CacheStrategy::LeaseAndWatcher => {
            "a fill needs a lease, and a watcher deletes the keys that a replica changes"
        }
    }
}
