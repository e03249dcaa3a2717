//! Resolves the settings of the cache, and the steps that act on it.

use std::sync::Arc;

use laggard_sim::{
    CacheId, CommandError, NodeId, SimDuration,
    action::{Command, MessageFault, SettingChange},
    cache::{CacheChange, CacheCommand, CacheFault, CacheMessageKind, CacheUse, LoadSource},
    protocol::primary::IndexMisuse,
    scenario::limits::MAX_CACHES,
    units::DurationOrOff,
};

use super::{PresetResolver, resolver::CacheLayout};
use crate::{
    document::PathRef,
    file::{CacheAction, CacheCapacity, CacheConfig, CacheSettings, CacheStep},
    problem::{quoted, suggestion},
};

/// The word for an operation that goes around the cache.
pub(crate) const NO_CACHE: &str = "none";
const NAME_THE_CACHES: &str = "name the caches at the top of the file: `cache: {instances: [web1, web2]}`\n\
     a read or a write with `cache: none` skips the cache";

impl PresetResolver<'_> {
    /// Resolves the section `cache` of a preset, which may be a level of the game.
    pub(super) fn initial_cache(&mut self, config: &CacheConfig, is_level: bool, at: PathRef) {
        if let CacheConfig::On(settings) = config
            && let Some(names) = &settings.instances
        {
            let at = at.key("instances");
            self.declare_caches(names, &at);
            if self.caches.list().len() > 1 && settings.shared != Some(true) {
                self.cache_layout = CacheLayout::Separate;
            }
            if is_level {
                self.add_error(
                    &at,
                    "a level of the game has at most one cache",
                    "remove `instances`",
                );
            }
        }
        if matches!(config, CacheConfig::Off(_)) {
            self.cache_layout = CacheLayout::Off;
        }
        self.apply_cache(config, at);
    }

    fn has_several_caches(&self) -> bool {
        self.cache_layout == CacheLayout::Separate
    }

    fn declare_caches(&mut self, names: &[String], at: PathRef) {
        if names.is_empty() {
            self.add_error(
                at,
                "no cache is named",
                "list two to four names, or remove the list",
            );
        }
        for (index, name) in self.up_to(names, MAX_CACHES, "caches", at) {
            let at = at.index(index);
            self.check_name("cache", name, &at);
            let is_taken = self.caches.find(name).is_some() || self.replicas.find(name).is_some();
            if is_taken || name == NO_CACHE {
                let message = format!("{} has another meaning already", quoted(name));
                self.add_error(&at, message, "give this cache another name");
            }
            self.caches.add(name);
        }
    }

    pub(super) fn cache_names(&self) -> Vec<Arc<str>> {
        if self.has_several_caches() {
            self.caches.list().to_vec()
        } else {
            Vec::new()
        }
    }

    /// Returns the cache called `name`. If there is none, reports an error and returns the first.
    fn cache_id(&mut self, name: &str, at: PathRef) -> CacheId {
        if self.cache_layout == CacheLayout::Off {
            return CacheId(0);
        }
        let Some(index) = self.caches.find(name) else {
            let message = format!("no cache is called {}", quoted(name));
            let help = if self.caches.list().is_empty() {
                None
            } else {
                suggestion(name, self.caches.iter())
            };
            self.add_error(at, message, help.as_deref().unwrap_or(NAME_THE_CACHES));
            return CacheId(0);
        };
        CacheId::at(if self.has_several_caches() { index } else { 0 })
    }

    pub(super) fn cache_use(&mut self, name: &str, at: PathRef) -> CacheUse {
        if self.is_word(name, NO_CACHE) {
            CacheUse::Around
        } else {
            CacheUse::Through(self.cache_id(name, at))
        }
    }

    /// Returns the cache of the condition at `at`, which must name one if there are several.
    pub(super) fn checked_cache(&mut self, name: Option<&str>, at: PathRef) -> CacheId {
        if let Some(name) = name {
            return self.cache_id(name, &at.key("instance"));
        }
        if self.has_several_caches() {
            let help = format!("add `instance: {}`, for example", self.caches.list()[0]);
            self.add_error(
                &at.key("cache"),
                "this condition does not say which cache it means",
                help,
            );
        }
        CacheId(0)
    }

    /// Resolves `cache` in a `set` step, and applies it to the settings.
    pub(super) fn cache(&mut self, config: &CacheConfig, at: PathRef) -> SettingChange {
        if let CacheConfig::On(settings) = config
            && (settings.instances.is_some() || settings.shared.is_some())
        {
            self.add_error(
                at,
                "a step cannot change which caches there are",
                NAME_THE_CACHES,
            );
        }
        self.apply_cache(config, at)
    }

    fn apply_cache(&mut self, config: &CacheConfig, at: PathRef) -> SettingChange {
        let change = match config {
            CacheConfig::Off(_) => None,
            CacheConfig::On(settings) => Some(Box::new(self.cache_change(settings, at))),
        };
        if change.is_some() && self.settings.index().is_some() {
            self.add_misuse(IndexMisuse::Cache, at);
        }
        self.settings.set_cache(change.as_deref());
        self.check_broadcast(at);
        SettingChange::Cache(change)
    }

    fn check_broadcast(&mut self, at: PathRef) {
        let Some(policy) = &self.settings.cache else {
            return;
        };
        if policy.broadcasts_nothing() {
            let help = "write `on_write: delete`, or `broadcast: off`";
            self.add_error(at, CommandError::NothingToBroadcast.to_string(), help);
        } else if policy.broadcast.is_some() && self.caches.list().len() < 2 {
            self.add_error(at, "a broadcast needs several caches", NAME_THE_CACHES);
        }
    }

    fn cache_change(&mut self, settings: &CacheSettings, at: PathRef) -> CacheChange {
        let mut timer = |written: Option<DurationOrOff>, key: &'static str| {
            let DurationOrOff(span) = written?;
            Some(span.map(|span| self.nonzero_span(span, "a time", &at.key(key))))
        };
        let mut change = CacheChange {
            on_write: settings.on_write,
            fill: settings.fill,
            ttl: timer(settings.ttl, "ttl"),
            delete_again_after: timer(settings.delete_again_after, "delete_again_after"),
            primary_after_write: timer(settings.primary_after_write, "primary_after_write"),
            broadcast: timer(settings.broadcast, "broadcast"),
            single_flight: settings.single_flight,
            keep_not_found: settings.keep_not_found,
            flush_on_restart: settings.flush_on_restart,
            ..CacheChange::default()
        };
        if let Some(name) = &settings.load_from {
            change.load_from = Some(self.load_source(name, &at.key("load_from")));
        }
        if let Some(name) = &settings.watch {
            change.watch = Some(self.replica_or_word(name, &["off"], &at.key("watch")));
        }
        if let Some(capacity) = settings.capacity {
            change.capacity = Some(self.capacity(capacity, &at.key("capacity")));
        }
        if let Some(latency) = &settings.latency {
            change.latency = Some(self.delay(latency, &at.key("latency")));
        }
        if let Some(pause) = &settings.pause {
            change.pause = Some(self.delay(pause, &at.key("pause")));
        }
        if let Some(lag) = settings.replica_lag {
            change.replica_lag = Some(self.span(lag, &at.key("replica_lag")));
        }

        if change.needs_primary() && !self.settings.can_read_at_primary() {
            let (key, help) = if change.load_from == Some(LoadSource::Primary) {
                ("load_from", "remove it, or name a replica in `load_from`")
            } else {
                (
                    "primary_after_write",
                    "remove it, or let reads and writes wait for a quorum",
                )
            };
            self.add_error(
                &at.key(key),
                "this cluster has no primary to load from",
                help,
            );
        }
        change
    }

    fn load_source(&mut self, name: &str, at: PathRef) -> LoadSource {
        match self.replica_or_word(name, &["primary", "route"], at) {
            Some(node) => LoadSource::Replica(node),
            None if self.is_word(name, "primary") => LoadSource::Primary,
            None => LoadSource::Route,
        }
    }

    /// Returns the replica called `name`, or `None` if `name` is one of `words`. Any other name is
    /// an error. A word wins over a replica of the same name.
    fn replica_or_word(&mut self, name: &str, words: &[&str], at: PathRef) -> Option<NodeId> {
        if words.iter().any(|word| self.is_word(name, word)) {
            return None;
        }
        let node = self.replicas.find(name).map(NodeId::at);
        if node.is_none() {
            let message = format!("no replica is called {}", quoted(name));
            let valid = self.replicas.iter().chain(words.iter().copied());
            self.report.add_at_value(at, message).help = suggestion(name, valid);
        }
        node
    }

    fn capacity(&mut self, capacity: CacheCapacity, at: PathRef) -> Option<u32> {
        let CacheCapacity::Entries(entries) = capacity else {
            return None;
        };
        if entries == 0 {
            let help = "write 1 or more, or `off` for no limit";
            self.add_error(at, "this cache can hold nothing", help);
        }
        Some(u32::try_from(entries).unwrap_or(u32::MAX))
    }

    pub(super) fn cache_step(&mut self, step: &CacheStep, at: PathRef) -> Command {
        if self.settings.cache.is_none() {
            let help = "add `cache: {}` at the top of the file";
            self.add_error(at, "there is no cache at this step", help);
        }
        self.reject_unused_fields(step, at);
        let key = step.key.as_ref().map(|key| self.key(key, &at.key("key")));
        let cache = step
            .at
            .as_ref()
            .map(|name| self.cache_id(name, &at.key("at")));
        let fault = match step.action {
            CacheAction::Hold => MessageFault::Hold,
            CacheAction::Deliver => MessageFault::Deliver,
            CacheAction::Drop => MessageFault::Drop,
            CacheAction::Delay => {
                let by = step.by.unwrap_or(SimDuration::secs(1));
                MessageFault::Delay(self.nonzero_span(by, "a delay", &at.key("by")))
            }
            CacheAction::Evict => {
                if key.is_none() {
                    self.add_error(at, "this step does not say what to evict", "add `key`");
                }
                return Command::Cache(CacheCommand::Evict(key.unwrap_or_default(), cache));
            }
            CacheAction::FailOver => {
                if self.has_several_caches() {
                    let help = "write `do: stop` and later `do: restart`, each with `at`";
                    self.add_error(at, "only a single cache can fail over", help);
                }
                return Command::Cache(CacheCommand::FailOver);
            }
            CacheAction::Stop => return Command::Cache(CacheCommand::Stop(cache)),
            CacheAction::Restart => return Command::Cache(CacheCommand::Restart(cache)),
        };
        if step.message.is_none() {
            let help = "add `message: fill` or `message: invalidation`, for example";
            self.add_error(at, "this step does not say which message it means", help);
        }
        if step.message == Some(CacheMessageKind::Broadcast) && self.caches.list().is_empty() {
            self.add_error(at, "a broadcast needs several caches", NAME_THE_CACHES);
        }
        let client = step.of.as_ref();
        Command::Cache(CacheCommand::Fault(CacheFault {
            message: step.message.unwrap_or(CacheMessageKind::Fill),
            client: client.map(|name| self.present_client(name, &at.key("of"))),
            key,
            cache,
            fault,
        }))
    }

    fn reject_unused_fields(&mut self, step: &CacheStep, at: PathRef) {
        let is_for_all_keys = matches!(
            step.action,
            CacheAction::FailOver | CacheAction::Stop | CacheAction::Restart
        );
        let has_no_message = is_for_all_keys || step.action == CacheAction::Evict;
        let is_watcher = step.message == Some(CacheMessageKind::WatcherDelete);
        let fields = [
            ("message", step.message.is_some() && has_no_message),
            ("of", step.of.is_some() && (has_no_message || is_watcher)),
            ("key", step.key.is_some() && is_for_all_keys),
            ("by", step.by.is_some() && step.action != CacheAction::Delay),
        ];
        for (field, is_unused) in fields {
            if is_unused {
                let message = format!("`{field}` does not apply to this step");
                let help = "remove it; `of` names the sender of a message, and `by` is the time of a delay";
                self.add_error(&at.key(field), message, help);
            }
        }
    }
}
