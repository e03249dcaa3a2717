//! The captions for events at the cache: what has happened, and what readers get from now on.

use std::iter;

use laggard_explain::sentences::{
    cache_message_noun, mid_sentence, possessive, short_duration, tampering_predicate,
};
use laggard_run::check::{Anomaly, CacheStep, run_history::RunOperation};
use laggard_sim::{
    CacheId, ClientId, KeyId, OperationOutcome, SimTime,
    cache::{
        BypassReason, CacheEvent, CacheEventKind, CacheMessage, CacheMessageKind, FillRule,
        WriteRule,
    },
    data::KeyState,
};
use laggard_support::text::{capitalize, clip};

use super::{Caption, CaptionKind, Captions, words::first_fitting};

/// A longer name of a client is clipped.
const NAME_WIDTH: usize = 12;

/// The columns for the name of a cache, and those in a sentence that would otherwise be too long.
const CACHE_NAME_WIDTHS: [usize; 2] = [20, 6];

/// The words for one cache.
pub(super) struct CacheWords {
    /// `the cache` or `cache web2`.
    pub(super) name: String,
    /// `The cache` or `Cache web2`.
    subject: String,
    /// ` to cache web2`, or nothing if there is one cache or too little room.
    destination: String,
    is_only_cache: bool,
}

impl CacheWords {
    fn is_down(&self) -> String {
        let reads = if self.is_only_cache {
            "reads"
        } else {
            "its reads"
        };
        format!("{} is down, so {reads} go to the store.", self.subject)
    }

    /// Returns the words that say where a message of this kind goes.
    fn destination_of(&self, kind: CacheMessageKind) -> &str {
        if kind.is_for_store() {
            ""
        } else {
            &self.destination
        }
    }
}

impl Captions<'_> {
    /// Returns `sentence` with the fullest words for `cache` that let it fit a row.
    pub(super) fn naming_cache(
        &self,
        cache: CacheId,
        sentence: impl Fn(&CacheWords) -> String,
    ) -> String {
        let own_name = self.snapshot.cache_name(cache);
        let [long, short] = CACHE_NAME_WIDTHS.map(|width| {
            let name = match self.snapshot.short_cache_name(cache, width) {
                Some(name) => format!("cache {name}"),
                None => "the cache".to_owned(),
            };
            let has_destination = own_name.is_some() && width == CACHE_NAME_WIDTHS[0];
            sentence(&CacheWords {
                subject: capitalize(&name),
                destination: if has_destination {
                    format!(" to {name}")
                } else {
                    String::new()
                },
                is_only_cache: own_name.is_none(),
                name,
            })
        });
        first_fitting(long, short)
    }

    /// Returns the latest event of the cache, if the run has a cache now.
    pub(super) fn latest_cache_event(&self) -> Option<&CacheStep> {
        if !self.snapshot.has_cache() {
            return None;
        }
        self.snapshot.run.ledger().cache_steps().next_back()
    }

    /// Returns the caption of the cache if it says more than the caption of the store, which is of
    /// the kind `store_kind` and dates from the step `store_step`.
    pub(super) fn cache_caption(
        &self,
        store_kind: CaptionKind,
        store_step: u64,
    ) -> Option<Caption> {
        if !self.snapshot.has_cache() {
            return None;
        }
        let latest = self.latest_cache_event();
        // An operation that is still in flight to the cache has no cache event yet.
        if let Some((operation, cache)) = self.operation_in_flight_to_cache()
            && operation.invoked.position.step >= store_step
            && self
                .snapshot
                .operations
                .faults
                .last()
                .is_none_or(|fault| fault.position < operation.invoked)
            && latest.is_none_or(|latest| latest.position.step < operation.invoked.position.step)
        {
            let client = self.cache_client_name(operation.client);
            return Some(Caption::new(
                CaptionKind::Cache(operation.key),
                self.naming_cache(cache, |words| {
                    format!("{client} went to {} first.", words.name)
                }),
                self.cache_outlook(cache, operation.key),
            ));
        }
        // Convergence is the newest event, but it would mislead while the cache is still stale.
        let last_time = latest.map_or(SimTime::ZERO, |latest| latest.position.time);
        if store_kind == CaptionKind::Converged
            && self.snapshot.run.ledger().converged_since > Some(last_time)
        {
            return self.stale_entry_caption();
        }

        let latest = latest.filter(|latest| latest.position.step >= store_step)?;
        // If the store has failed or answered with a stale value in the same step, its caption
        // gives the reason. That does not apply to a read that the cache has answered.
        let has_store_problem = matches!(
            store_kind,
            CaptionKind::Failed(_) | CaptionKind::MessageLost(_)
        ) || store_kind.is_trouble();
        let event = &latest.event;
        if let CacheEventKind::Hit(value) | CacheEventKind::SharedLoad(value) = &event.kind {
            let read = event
                .op
                .and_then(|op| self.snapshot.operations.operation(op));
            if let Some(read) = read.filter(|read| read.staleness.is_some()) {
                return Some(self.stale_hit_caption(read, event.cache, value));
            }
        } else if has_store_problem && latest.position.step == store_step {
            return None;
        }
        let key = event.key.unwrap_or(self.snapshot.focus.key);
        let answered = event
            .op
            .and_then(|op| self.snapshot.operations.operation(op))
            .filter(|read| {
                read.returned
                    .is_some_and(|it| it.position == latest.position)
            });
        let reason = answered.and_then(|read| self.old_value_text(read));
        Some(Caption::new(
            CaptionKind::Cache(key),
            self.naming_cache(event.cache, |words| {
                self.cache_event_text(event, key, words)
            }),
            reason.unwrap_or_else(|| self.cache_outlook(event.cache, key)),
        ))
    }

    /// Returns the caption of an anomaly if it is a read that the cache has answered.
    pub(super) fn cache_anomaly_caption(&self, anomaly: &Anomaly) -> Option<Caption> {
        let read = self.operation_of(anomaly)?;
        let Some(OperationOutcome::Found(found)) = &read.answer else {
            return None;
        };
        match read.cached {
            Some(hit) if read.staleness.is_some() => {
                Some(self.stale_hit_caption(read, hit.cache, found))
            }
            _ => None,
        }
    }

    fn stale_hit_caption(&self, read: &RunOperation, cache: CacheId, found: &KeyState) -> Caption {
        let client = self.cache_client_name(read.client);
        let value = self.run_words().held_text(read.key, found);
        let incident = self.snapshot.incident_of(read);
        let breach = incident.and_then(|incident| incident.kind.breach_text());
        let lead = self.naming_cache(cache, |words| {
            let lead = format!("{client} read {value} from {}.", words.name);
            let stale = format!("{lead} That was stale.");
            match &breach {
                Some(breach) => first_fitting(format!("{lead} {breach}"), stale),
                None => stale,
            }
        });
        Caption::new(
            CaptionKind::StaleCacheHit {
                read: read.op,
                key: read.key,
            },
            lead,
            self.cache_outlook(cache, read.key),
        )
    }

    /// Returns the caption for a stale entry. The focused key and the shown cache come first.
    fn stale_entry_caption(&self) -> Option<Caption> {
        let snapshot = self.snapshot;
        let focus = snapshot.focus.key;
        let mut caches = iter::once(snapshot.latest_cache()).chain(snapshot.drawn_caches());
        let (cache, key) = match caches.find(|cache| snapshot.is_cache_wrong(*cache, focus)) {
            Some(cache) => (cache, focus),
            None => *snapshot.outdated_cache_entries().first()?,
        };
        Some(Caption::new(
            CaptionKind::StaleCacheEntry(key),
            self.naming_cache(cache, |words| {
                format!("The replicas agree, but {} differs.", words.name)
            }),
            self.cache_outlook(cache, key),
        ))
    }

    /// Returns the last operation and its cache, if its first message is still in flight there.
    fn operation_in_flight_to_cache(&self) -> Option<(&RunOperation, CacheId)> {
        let last = self.snapshot.operations.operations.last()?;
        let mut messages = self.snapshot.view.cache_messages().iter();
        let message = messages.find(|message| message.op == Some(last.op))?;
        last.answer.is_none().then_some((last, message.cache))
    }

    fn cache_event_text(&self, event: &CacheEvent, key: KeyId, words: &CacheWords) -> String {
        let CacheWords {
            name: cache,
            subject,
            ..
        } = words;
        let client = event
            .client
            .map_or_else(String::new, |client| self.cache_client_name(client));
        let whose = self.sender_possessive(event.client);
        let value = event
            .kind
            .value()
            .map_or_else(String::new, |value| self.run_words().held_text(key, value));
        let replica = event
            .kind
            .node()
            .map_or_else(String::new, |node| self.short_replica_name(node));
        match &event.kind {
            CacheEventKind::Hit(_) => format!("{client} read {value} from {cache}."),
            CacheEventKind::Miss { has_lease: false } => format!("{whose} read missed {cache}."),
            CacheEventKind::Miss { has_lease: true } => {
                format!("{whose} read missed {cache}, and got a lease.")
            }
            CacheEventKind::Bypassed(BypassReason::Token) => {
                let whose = mid_sentence(&whose);
                format!("The cached value is too old for {whose} session token.")
            }
            CacheEventKind::Bypassed(BypassReason::StrongRead) => {
                format!(
                    "{subject} passes {} strong read on to the table.",
                    mid_sentence(&whose)
                )
            }
            CacheEventKind::Bypassed(BypassReason::WriteAround) => {
                format!("{whose} write went straight to the store, and told no cache.")
            }
            CacheEventKind::GaveUp => format!("{client} stopped waiting for {cache}."),
            CacheEventKind::AwaitsLease => {
                format!("{whose} read waits, because another reader has the lease.")
            }
            CacheEventKind::JoinedLoad => {
                format!("{whose} read waits for another reader's load.")
            }
            CacheEventKind::SharedLoad(_) => {
                format!("{client} read {value}, which another reader had loaded.")
            }
            CacheEventKind::AskedStore { is_read, .. } => {
                let noun = if *is_read { "load" } else { "commit" };
                format!("{whose} {noun} at {replica} waits for an answer.")
            }
            CacheEventKind::Loaded { .. } => format!("{client} loaded {value} from {replica}."),
            CacheEventKind::Committed { .. } => format!("{client} committed {value} at {replica}."),
            CacheEventKind::Expired(_) if words.is_only_cache => {
                format!("The cached {value} has expired.")
            }
            CacheEventKind::Expired(_) => format!("The {value} in {cache} has expired."),
            CacheEventKind::Evicted(_) => format!("{subject} has evicted {value}."),
            CacheEventKind::WentDown => words.is_down(),
            CacheEventKind::CameBack { is_flushed: true } => {
                format!("{subject} is back, but it is empty.")
            }
            CacheEventKind::CameBack { .. } => format!("{subject} is back with its entries."),
            CacheEventKind::FailedOver => "The cache's own replica has taken over.".to_owned(),
            CacheEventKind::Restored(_) => {
                "The cache's own replica has taken over, but lacks a change.".to_owned()
            }
            CacheEventKind::Stored { .. }
            | CacheEventKind::Refused { .. }
            | CacheEventKind::Deleted { .. }
            | CacheEventKind::Dropped { .. }
            | CacheEventKind::Faulted { .. }
            | CacheEventKind::Unreachable { .. } => {
                let message = format!("{whose} {}", self.cache_event_noun(&event.kind));
                message_event_text(&event.kind, &message, &value, words)
            }
        }
    }

    /// Returns the word for the message that an event is about. It is empty if there is none.
    fn cache_event_noun(&self, event: &CacheEventKind) -> &'static str {
        let has_value = match event {
            CacheEventKind::Stored { .. } | CacheEventKind::Refused { .. } => true,
            CacheEventKind::Deleted { .. } => false,
            _ => self.snapshot.writers_set_cache(),
        };
        event
            .message()
            .map_or("", |message| cache_message_noun(message, has_value))
    }

    /// Says what happens next to `key` at `cache`, or what its readers get. If all is well there,
    /// it says that of another cache, to which a message is in flight or whose entry is wrong.
    fn cache_outlook(&self, cache: CacheId, key: KeyId) -> String {
        let snapshot = self.snapshot;
        let next_message = |cache: CacheId| {
            let messages = snapshot.view.cache_messages().iter();
            messages
                .filter(|message| message.key == key && message.cache == cache)
                .min_by_key(|message| (message.is_held, message.arrives))
        };
        let has_news = |cache: &CacheId| {
            next_message(*cache).is_some() || snapshot.is_cache_wrong(*cache, key)
        };
        let others = snapshot.drawn_caches().filter(|other| *other != cache);
        let cache = iter::once(cache)
            .chain(others)
            .find(has_news)
            .unwrap_or(cache);
        match next_message(cache) {
            Some(next) => self.stale_fill_text(key).unwrap_or_else(|| {
                self.naming_cache(cache, |words| self.cache_message_text(next, words))
            }),
            None => self.naming_cache(cache, |words| self.cache_entry_text(cache, key, words)),
        }
    }

    /// Says what the readers of `key` get from `cache`, and for how long.
    fn cache_entry_text(&self, cache: CacheId, key: KeyId, words: &CacheWords) -> String {
        let subject = &words.subject;
        let (Some(entry), Some(policy)) = (
            self.snapshot.view.cache_entry(cache, key),
            &self.snapshot.view.settings.cache,
        ) else {
            return format!("{subject} has no entry.");
        };
        if self.snapshot.view.is_cache_down(cache) {
            return words.is_down();
        }
        let is_used_by_all = words.is_only_cache && !self.has_passed_cache(key);
        let value = self.run_words().held_text(key, &entry.value);
        if !self.snapshot.is_cache_wrong(cache, key) {
            return if is_used_by_all {
                format!("Reads get {value} without asking the store.")
            } else {
                format!("{subject} serves {value} without asking the store.")
            };
        }

        let simulation = self.snapshot.run.simulation();
        let is_watcher_behind = policy.watch.is_some_and(|node| {
            let held = simulation.held(node, key);
            self.snapshot
                .run
                .ledger()
                .staleness(key, held, simulation)
                .is_some()
        });
        let until = match entry.expires {
            Some(expires) => {
                let time_left = expires.since(self.snapshot.run.position().time);
                format!("for up to {}", short_duration(time_left))
            }
            None if is_watcher_behind => "until the watcher deletes it".to_owned(),
            None if policy.on_write == WriteRule::Nothing && policy.watch.is_none() => {
                "until it is evicted".to_owned()
            }
            None if is_used_by_all => "until the next write, or an eviction".to_owned(),
            None => "as long as it keeps the entry".to_owned(),
        };
        if entry.value.shows_nothing() {
            return format!("{subject} answers \"not found\" {until}.");
        }
        // A store that has lost its data is behind its cache.
        let mut owners = simulation.owners(key);
        let has_newer = self.snapshot.cache_staleness(cache, key).is_some()
            || owners.any(|node| simulation.held(node, key).newest() > entry.value.newest());
        let article = if has_newer { "the old " } else { "" };
        let serves = format!("{subject} serves {article}{value}");
        first_fitting(format!("{serves} {until}."), format!("{serves}."))
    }

    /// Returns true if a recent write or strong read of `key` has left the cache alone.
    fn has_passed_cache(&self, key: KeyId) -> bool {
        use BypassReason::{StrongRead, WriteAround};
        let mut steps = self.snapshot.cache_events(key);
        steps.any(|step| {
            matches!(
                step.event.kind,
                CacheEventKind::Bypassed(StrongRead | WriteAround)
            )
        })
    }

    /// Says that an old value of `key` is in flight to the cache. Returns `None` if the fill may
    /// be refused or deleted.
    pub(super) fn stale_fill_text(&self, key: KeyId) -> Option<String> {
        let policy = self.snapshot.view.settings.cache.as_ref()?;
        let mut messages = self
            .snapshot
            .view
            .cache_messages()
            .iter()
            .filter(|message| message.key == key);
        // A second message for the key could replace or delete the filled value.
        let (Some(fill), None) = (messages.next(), messages.next()) else {
            return None;
        };
        let mut recent = self.recent_operations();
        // Any other fill rule may refuse the value. A watcher, or an operation that has yet to end,
        // may delete it.
        let will_stay = fill.kind == CacheMessageKind::Fill
            && !fill.is_held
            && policy.fill == FillRule::Always
            && policy.watch.is_none()
            && !self.snapshot.view.is_cache_down(fill.cache)
            && recent.all(|other| other.answer.is_some() || Some(other.op) == fill.op);
        if !will_stay {
            return None;
        }
        let value = fill.value.as_ref()?;
        let is_fresh = self
            .snapshot
            .run
            .ledger()
            .staleness(key, value, self.snapshot.run.simulation())
            .is_none();
        if is_fresh {
            return None;
        }
        let subject = if value.shows_nothing() {
            "\"Not found\"".to_owned()
        } else {
            format!("The old {}", self.run_words().held_text(key, value))
        };
        let how_long = match policy.ttl {
            Some(ttl) => format!(" for up to {}", short_duration(ttl)),
            None => String::new(),
        };
        Some(self.naming_cache(fill.cache, |words| {
            format!(
                "{subject} is filling {}, and will stay there{how_long}.",
                words.name
            )
        }))
    }

    fn cache_message_text(&self, message: &CacheMessage, words: &CacheWords) -> String {
        let whose = self.sender_possessive(message.client);
        let noun = cache_message_noun(message.kind, message.value.is_some());
        let subject = match &message.value {
            Some(value) => {
                let value = self.run_words().held_text(message.key, value);
                format!("{whose} {noun} of {value}")
            }
            None => format!("{whose} {noun}"),
        };
        let to = words.destination_of(message.kind);
        if message.is_held {
            return format!("{subject}{to} waits until it is delivered.");
        }
        if self.snapshot.view.is_cache_down(message.cache) && !message.kind.is_for_store() {
            return format!("{subject} will fail, because {} is down.", words.name);
        }
        let time_left = message.arrives.since(self.snapshot.run.position().time);
        format!("{subject}{to} arrives in {}.", short_duration(time_left))
    }

    fn cache_client_name(&self, client: ClientId) -> String {
        clip(&self.snapshot.client_name(client), NAME_WIDTH, "…")
    }

    /// Returns a word such as `Ben's`. A message without a client comes from the watcher.
    fn sender_possessive(&self, client: Option<ClientId>) -> String {
        match client {
            Some(client) => possessive(&self.cache_client_name(client)),
            None => "The watcher's".to_owned(),
        }
    }
}

/// Says what has become of `message`, such as `Ann's delete`. `value` is that of the event.
fn message_event_text(
    event: &CacheEventKind,
    message: &str,
    value: &str,
    words: &CacheWords,
) -> String {
    let cache = &words.name;
    let to = event
        .message()
        .map_or("", |kind| words.destination_of(kind));
    match event {
        CacheEventKind::Stored { .. } => format!("{message} put {value} into {cache}."),
        CacheEventKind::Refused { rule, .. } => {
            format!(
                "{message} of {value}{to} was refused, because {}.",
                refusal_reason(*rule)
            )
        }
        CacheEventKind::Deleted { value: Some(_), .. } => {
            format!("{message} removed {value} from {cache}.")
        }
        CacheEventKind::Deleted {
            had_lease: true, ..
        } => format!("{message}{to} revoked a reader's lease."),
        CacheEventKind::Deleted { .. } => format!("{message} found nothing in {cache}."),
        CacheEventKind::Dropped {
            client_left: true, ..
        } => format!("{message}{to} is lost, because its sender has left."),
        CacheEventKind::Dropped { .. } => format!("{message}{to} was dropped."),
        CacheEventKind::Faulted { fault, .. } => {
            format!("{message}{to} {}.", tampering_predicate(*fault))
        }
        _ => format!("{message} failed, because {cache} is down."),
    }
}

fn refusal_reason(rule: FillRule) -> &'static str {
    match rule {
        FillRule::Lease => "it has no lease",
        FillRule::IfNewer => "it is not newer than the entry",
        FillRule::IfAbsent | FillRule::Always => "the key has an entry",
    }
}
