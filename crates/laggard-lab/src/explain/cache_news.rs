//! Decides whether the caption is about the cache, and collects the facts for it.

use laggard_explain::sentences::cache_message_noun;
use laggard_run::check::{Anomaly, CacheStep, run_history::RunOperation};
use laggard_sim::{
    ClientId, KeyId, OperationOutcome, SimTime,
    cache::{CacheEventKind, CacheMessage, WriteRule},
};
use laggard_support::text::clip;

use crate::{
    Snapshot,
    sentences::{CacheNews, CacheOutlook, CacheTopic, News, OldUntil},
};

/// The most columns of a client's name.
const NAME_WIDTH: usize = 12;

impl Snapshot {
    /// Returns the latest event of the cache, if the run has a cache now.
    pub(super) fn latest_cache_event(&self) -> Option<&CacheStep> {
        if !self.has_cache() {
            return None;
        }
        self.run.ledger().cache_steps().next_back()
    }

    /// Returns the news of the cache if it says more than `other`, which is the news of the store
    /// and dates from the step `other_step`.
    pub(super) fn cache_news(&self, other: &News, other_step: u64) -> Option<CacheNews> {
        if !self.has_cache() {
            return None;
        }
        let latest = self.latest_cache_event();
        if let Some(operation) = self.operation_before_cache()
            && latest.is_none_or(|latest| latest.position.step < operation.invoked.position.step)
        {
            let client = Some(operation.client);
            return Some(self.plain_cache_news(CacheTopic::Asking, client, operation.key));
        }
        if matches!(other, News::Converged { .. })
            && let Some(key) = self.key_left_behind(latest)
        {
            return Some(self.plain_cache_news(CacheTopic::LeftBehind, None, key));
        }

        let latest = latest.filter(|latest| latest.position.step >= other_step)?;
        let has_converged_since = self.run.ledger().converged_since > Some(latest.position.time);
        if matches!(other, News::Converged { .. }) && has_converged_since {
            return None;
        }
        let event = &latest.event;
        let is_answer = matches!(
            event.kind,
            CacheEventKind::Hit(_) | CacheEventKind::SharedLoad(_)
        );
        let is_failure = matches!(other, News::Failed { .. }) || other.is_trouble();
        // A stale load and a failure are explained by the store.
        if is_failure && latest.position.step == other_step && !is_answer {
            return None;
        }

        let operation = event.op.and_then(|op| self.operations.operation(op));
        let topic = if is_answer && operation.is_some_and(|read| read.staleness.is_some()) {
            CacheTopic::StaleHit
        } else {
            CacheTopic::Event(event.kind.clone())
        };
        let key = event.key.unwrap_or(self.focus);
        let mut news = self.plain_cache_news(topic, event.client, key);
        if let Some(value) = event.kind.value() {
            news.value = self.held_text(key, value);
        }
        if let Some(node) = event.kind.node() {
            news.replica = self.short_replica_name(node);
        }
        if let Some(message) = event.kind.message() {
            let has_value = match event.kind {
                CacheEventKind::Stored { .. } | CacheEventKind::Refused { .. } => true,
                CacheEventKind::Deleted { .. } => false,
                _ => self.writers_set_cache(),
            };
            news.message = cache_message_noun(message, has_value);
        }
        Some(news)
    }

    /// Returns the news of an anomaly if it is a read that the cache has answered.
    pub(super) fn stale_hit_news(&self, anomaly: &Anomaly) -> Option<CacheNews> {
        let read = self.operations.operation(anomaly.op?)?;
        let (Some(_), Some(OperationOutcome::Found(found))) = (read.cached, &read.answer) else {
            return None;
        };
        read.staleness.as_ref()?;
        Some(CacheNews {
            value: self.held_text(read.key, found),
            ..self.plain_cache_news(CacheTopic::StaleHit, Some(read.client), read.key)
        })
    }

    /// Returns the last operation if its first message is still in flight to the cache.
    fn operation_before_cache(&self) -> Option<&RunOperation> {
        let last = self.operations.operations.last()?;
        let mut messages = self.cache_messages().iter();
        let is_waiting = last.answer.is_none() && messages.any(|it| it.op == Some(last.op));
        is_waiting.then_some(last)
    }

    /// Returns a key whose entry is old, if the replicas have converged after the cache's last
    /// event. The focused key comes first.
    fn key_left_behind(&self, latest: Option<&CacheStep>) -> Option<KeyId> {
        let last_event = latest.map_or(SimTime::ZERO, |latest| latest.position.time);
        if self.run.ledger().converged_since <= Some(last_event) {
            return None;
        }
        if self.is_cache_wrong(self.focus) {
            return Some(self.focus);
        }
        self.outdated_cache_keys().first().copied()
    }

    fn plain_cache_news(
        &self,
        topic: CacheTopic,
        client: Option<ClientId>,
        key: KeyId,
    ) -> CacheNews {
        CacheNews {
            topic,
            client: self.sender_name(client),
            value: String::new(),
            replica: String::new(),
            message: "",
            outlook: self.cache_outlook(key),
        }
    }

    fn sender_name(&self, client: Option<ClientId>) -> Option<String> {
        client.map(|client| clip(&self.client_name(client), NAME_WIDTH, "…"))
    }

    fn cache_outlook(&self, key: KeyId) -> CacheOutlook {
        let now = self.run.position().time;
        let messages = self.cache_messages().iter().filter(|it| it.key == key);
        let arrival = |message: &&CacheMessage| (message.is_held, message.arrives);
        if let Some(next) = messages.min_by_key(arrival) {
            return CacheOutlook::Message {
                client: self.sender_name(next.client),
                message: cache_message_noun(next.kind, next.value.is_some()),
                value: next.value.as_ref().map(|value| self.held_text(key, value)),
                due_in: (!next.is_held).then(|| next.arrives.since(now)),
            };
        }

        let (Some(entry), Some(policy)) = (self.cache_entry(key), &self.view.settings.cache) else {
            return CacheOutlook::Empty;
        };
        if self.is_cache_down() {
            return CacheOutlook::Down;
        }
        let value = self.held_text(key, &entry.value);
        if !self.is_cache_wrong(key) {
            return CacheOutlook::Current(value);
        }
        let simulation = self.run.simulation();
        let is_watcher_behind = policy.watch.is_some_and(|node| {
            let held = simulation.held(node, key);
            self.run.ledger().staleness(key, held, simulation).is_some()
        });
        let until = match entry.expires {
            Some(expires) => OldUntil::Expiry(expires.since(now)),
            None if is_watcher_behind => OldUntil::Watcher,
            None if policy.on_write == WriteRule::Nothing && policy.watch.is_none() => {
                OldUntil::Never
            }
            None => OldUntil::NextWrite,
        };
        CacheOutlook::Old(value, until)
    }
}
