//! Which caches the screen shows, which of them was used last, and what it calls them.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    CacheId,
    action::{ClientOperation, Command, KeyOperation},
    cache::CacheUse,
};

use laggard_support::text::clip;
use unicode_width::UnicodeWidthStr;

use super::MaskedSnapshot;

/// The number of recent commands that are searched for the use of a cache.
const SEARCHED_COMMANDS: usize = 256;
const FIRST: CacheId = CacheId(0);

impl MaskedSnapshot {
    /// Returns true if the run has a cache at this instant.
    pub fn has_cache(&self) -> bool {
        self.run.simulation().settings().cache.is_some()
    }

    /// Returns true if the screen tells several caches apart. A lesson shows only its first cache,
    /// without a name, until something uses another one.
    pub fn shows_several_caches(&self) -> bool {
        self.scenario.has_several_caches()
            && (self.scenario.lesson.is_none() || self.has_used_further_cache())
    }

    fn has_used_further_cache(&self) -> bool {
        let simulation = self.run.simulation();
        let requests = self.recent_requests().chain(self.next_answering_read());
        let requested = requests.filter_map(|request| simulation.cache_of(request));
        let steps = self.run.ledger().cache_steps();
        let messages = self.view.cache_messages().iter();
        requested
            .chain(simulation.cache_entries().map(|(cache, ..)| cache))
            .chain(steps.map(|step| step.event.cache))
            .chain(messages.map(|message| message.cache))
            .any(|cache| cache != FIRST)
    }

    /// Returns the caches that the screen draws while caching is on.
    pub fn drawn_caches(&self) -> impl Iterator<Item = CacheId> + use<> {
        let are_several = self.shows_several_caches();
        let caches = self.scenario.cache_ids();
        caches.filter(move |cache| are_several || *cache == FIRST)
    }

    /// Returns the cache that matters most at this moment. It is that of the read which answers the
    /// current question, or else of the last read of the focused key, or else of its last write.
    /// The workload does not count, because the choice would change too fast to be read.
    pub fn latest_cache(&self) -> CacheId {
        if !self.scenario.has_several_caches() {
            return FIRST;
        }
        let of_key = || {
            self.recent_requests()
                .filter(|request| request.key == self.focus.key)
        };
        self.next_answering_read()
            .into_iter()
            .chain(of_key().filter(|request| request.action == KeyOperation::Read))
            .chain(of_key())
            .find_map(|request| self.run.simulation().cache_of(request))
            .unwrap_or(FIRST)
    }

    /// Returns the requests of the latest commands, the newest first.
    fn recent_requests(&self) -> impl Iterator<Item = &ClientOperation> {
        let recent = self.past_commands().iter().rev().take(SEARCHED_COMMANDS);
        recent.filter_map(|logged| match &logged.command {
            Command::Submit(request) => Some(request),
            _ => None,
        })
    }

    /// Returns the cache that an operation uses, or `None` if it goes around all of them.
    pub(super) fn cache_of_operation(&self, operation: &RunOperation) -> Option<CacheId> {
        if let Some(hit) = operation.cached {
            return Some(hit.cache);
        }
        let logged = self.run.logged_op(operation.op);
        if let Some(Command::Submit(request)) = logged.map(|logged| &logged.command)
            && !operation.by_workload
        {
            return self.run.simulation().cache_of(request);
        }
        match self
            .view
            .clients
            .get(operation.client.index())?
            .policy
            .cache
        {
            CacheUse::Through(cache) => Some(self.scenario.existing_cache(cache)),
            CacheUse::Around => None,
        }
    }

    /// Returns the name of a cache, or `None` if the screen shows no other.
    pub fn cache_name(&self, cache: CacheId) -> Option<&str> {
        let name = self.view.names.cache_name(cache)?;
        (cache != FIRST || self.shows_several_caches()).then_some(name)
    }

    /// Returns [`Self::cache_name`] in at most `width` columns. A longer name loses its middle,
    /// because the names of servers often differ only at their ends.
    pub fn short_cache_name(&self, cache: CacheId, width: usize) -> Option<String> {
        let name = self.cache_name(cache)?;
        if name.width() <= width {
            return Some(name.to_owned());
        }
        let mut endings = name.char_indices().map(|(index, _)| &name[index..]);
        let ending = endings
            .find(|ending| ending.width() <= width / 2)
            .unwrap_or("");
        Some(clip(name, width - ending.width(), "…") + ending)
    }

    /// Returns `cache` or `cache web1`, for a title or a cell of a table.
    pub fn cache_label(&self, cache: CacheId) -> String {
        match self.cache_name(cache) {
            Some(name) => format!("cache {name}"),
            None => "cache".to_owned(),
        }
    }

    /// Returns `the cache` or `cache web1`, for the middle of a sentence.
    pub fn cache_text(&self, cache: CacheId) -> String {
        match self.cache_name(cache) {
            Some(_) => self.cache_label(cache),
            None => "the cache".to_owned(),
        }
    }
}
