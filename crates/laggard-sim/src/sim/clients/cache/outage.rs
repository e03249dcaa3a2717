//! A cache that is down for a while (`docs/caches.md#an-outage-of-the-cache`).

use super::state::{Caller, Wait};
use crate::{
    base::KeyId,
    cache::{CacheEventKind, CacheMessage, CacheMessageKind},
    sim::Simulation,
};

impl Simulation {
    /// Returns true during an outage of the cache.
    pub fn is_cache_down(&self) -> bool {
        self.cache.as_ref().is_some_and(|cache| cache.is_down)
    }

    /// Begins an outage. The entries stay and go on expiring, but no lease survives.
    pub(super) fn stop_cache(&mut self) {
        if self.is_cache_down() {
            return;
        }
        self.cache_mut().is_down = true;
        self.record_whole_cache(CacheEventKind::WentDown);
        self.end_all_leases();
    }

    pub(super) fn restart_cache(&mut self) {
        if !self.is_cache_down() {
            return;
        }
        let is_flushed = self.cache_policy().flush_on_restart;
        if is_flushed {
            let keys: Vec<KeyId> = self.cache_entries().map(|(key, _)| key).collect();
            for key in keys {
                self.evict(key);
            }
        }
        self.cache_mut().is_down = false;
        self.record_whole_cache(CacheEventKind::CameBack { is_flushed });
    }

    /// Fails a message as a refused connection does, so that its client goes on at once. Nobody
    /// sends the message again.
    pub(super) fn refuse_cache_message(&mut self, message: &CacheMessage, caller: Option<Caller>) {
        let event = CacheEventKind::Unreachable {
            message: message.kind,
        };
        self.record_cache(message.key, caller, event);
        let Some(caller) = caller else {
            return;
        };
        match message.kind {
            CacheMessageKind::Lookup => {
                self.set_wait(caller.op, Wait::Store { fills: false });
                self.send_cache_message(caller, CacheMessageKind::Load, None);
            }
            CacheMessageKind::Fill => self.end_load(caller, message.value.as_ref()),
            CacheMessageKind::Invalidation => self.after_invalidation(caller),
            _ => {}
        }
    }
}
