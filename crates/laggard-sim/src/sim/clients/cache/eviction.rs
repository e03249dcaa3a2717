//! How entries are stored, and how they go without a client: expiry, eviction and failover.

use super::{entries::CacheEntries, state::CacheTimer};
use crate::{
    base::{KeyId, SimTime},
    cache::{CacheEntry, CacheEventKind},
    data::KeyState,
    sim::Simulation,
};

impl Simulation {
    fn change_entry(&mut self, key: KeyId, entry: Option<CacheEntry>) -> Option<KeyState> {
        let now = self.now;
        let cache = self.cache_mut();
        let old = cache
            .entries
            .change(key, entry, now, cache.policy.replica_lag);
        old.map(|entry| entry.value)
    }

    /// Stores `value` with a new TTL. The caller then evicts what no longer fits.
    pub(super) fn store_entry(&mut self, key: KeyId, value: KeyState) {
        let expires = self.cache_policy().ttl.map(|ttl| self.now + ttl);
        if let Some(expires) = expires {
            self.set_cache_timer(expires, CacheTimer::Expiry(key));
        }
        self.change_entry(key, Some(CacheEntry { value, expires }));
    }

    /// Removes the entry of `key`, and returns its value.
    pub(super) fn remove_entry(&mut self, key: KeyId) -> Option<KeyState> {
        self.change_entry(key, None)
    }

    pub(super) fn expire(&mut self, key: KeyId) {
        let now = self.now;
        let entry = self.cache_mut().entries.get(key);
        if entry.is_some_and(|entry| has_expired(entry, now))
            && let Some(value) = self.remove_entry(key)
        {
            self.record_cache(key, None, CacheEventKind::Expired(value));
        }
    }

    pub(super) fn evict(&mut self, key: KeyId) {
        if let Some(value) = self.remove_entry(key) {
            self.record_cache(key, None, CacheEventKind::Evicted(value));
        }
        self.end_lease(key);
    }

    /// Evicts the least recently used entries until the rest fits the capacity.
    pub(super) fn evict_excess(&mut self) {
        let Some(capacity) = self.cache_policy().capacity else {
            return;
        };
        while self.cache_mut().entries.count() > capacity as usize
            && let Some(key) = self.cache_mut().entries.least_recently_used()
        {
            self.evict(key);
        }
    }

    pub(super) fn clear_cache(&mut self) {
        if let Some(cache) = &mut self.cache {
            cache.entries = CacheEntries::default();
            cache.invalidated.clear();
            cache.is_down = false;
            self.end_all_leases();
        }
    }

    /// Replaces the entries by those of the cache's replica. No lease survives, and an outage ends.
    pub(super) fn fail_over_cache(&mut self) {
        self.record_whole_cache(CacheEventKind::FailedOver);
        self.cache_mut().is_down = false;
        let now = self.now;
        for (key, entry) in self.cache_mut().entries.take_replica_state(now) {
            // An entry that is still valid also still has its timer.
            let entry = entry.filter(|entry| !has_expired(entry, now));
            let value = entry.as_ref().map(|entry| entry.value.clone());
            let replaced = self.cache_mut().entries.put(key, entry);
            if replaced.map(|entry| entry.value) != value {
                self.record_cache(key, None, CacheEventKind::Restored(value));
            }
        }
        self.end_all_leases();
        self.evict_excess();
    }
}

fn has_expired(entry: &CacheEntry, now: SimTime) -> bool {
    entry.expires.is_some_and(|expires| expires <= now)
}
