//! Runs the cache (see [`crate::cache`]).
//!
//! An operation that waits for the cache is kept here and not among the open operations, so the
//! store knows nothing of it. It becomes an open operation when its load or its commit arrives.
//!
//! ```text
//! state     the cache, its messages and the operations that wait for it
//! entries   what the cache holds
//! eviction  how entries go without a client: expiry, eviction and failover
//! messages  messages in flight, and their faults
//! outage    a cache that is down for a while
//! reads     lookup, load and fill
//! writes    invalidations, broadcasts and the watcher
//! ```

mod entries;
mod eviction;
mod messages;
mod outage;
mod reads;
pub(in crate::sim) mod state;
mod writes;

use std::sync::Arc;

use self::state::{
    Cache, CacheState, CacheTimer, CachedOperation, Caller, Phase, SentMessage, Slot, Wait,
};
use super::state::{OpenOperation, OperationSource};
use crate::{
    action::{ClientOperation, KeyOperation, SharedOperation},
    base::{CacheId, ClientId, KeyId, NodeId, OperationId, SimTime},
    cache::{
        CacheChange, CacheCommand, CacheContents, CacheEntry, CacheEvent, CacheEventKind,
        CacheMessageKind, CachePolicy, CacheUse, CacheView, WriteRule,
    },
    data::KeyState,
    protocol::{EventKind, OperationOutcome},
    sim::{Simulation, simulation::ScheduledEvent},
};

/// Questions about the cache.
impl Simulation {
    /// Returns the caches as plain data, or `None` if the run has no cache now.
    pub fn cache_view(&self) -> Option<CacheView> {
        self.settings.cache.as_ref()?;
        let state = self.cache.as_ref()?;
        let contents = |cache: &Cache| {
            let leases = cache.leases.iter();
            CacheContents {
                is_down: cache.is_down,
                entries: cache.entries.view(),
                leases: leases.map(|(key, holder)| (*key, holder.client)).collect(),
            }
        };
        let messages = state.messages.values();
        Some(CacheView {
            caches: state.caches.iter().map(contents).collect(),
            messages: messages.map(|sent| sent.message.clone()).collect(),
        })
    }

    fn find_cache(&self, cache: CacheId) -> Option<&Cache> {
        self.cache.as_ref()?.caches.get(cache.index())
    }

    /// Returns the value that `cache` holds for `key`, if any.
    pub fn cached(&self, cache: CacheId, key: KeyId) -> Option<&KeyState> {
        Some(&self.find_cache(cache)?.entries.get(key)?.value)
    }

    /// Returns the entries of each cache in turn, in the order of their keys.
    pub fn cache_entries(&self) -> impl Iterator<Item = (CacheId, KeyId, &CacheEntry)> {
        let caches = self.cache.iter().flat_map(|state| &state.caches);
        caches.enumerate().flat_map(|(index, cache)| {
            let entries = cache.entries.iter();
            entries.map(move |(key, entry)| (CacheId::at(index), key, entry))
        })
    }

    /// Returns the cache that `request` goes through, or `None` if it goes around all of them.
    pub fn cache_of(&self, request: &ClientOperation) -> Option<CacheId> {
        let client = self.clients.get(request.client.index());
        let own = client.map(|client| client.policy.cache);
        self.used_cache(request.cache.or(own).unwrap_or_default())
    }

    /// Returns the cache of `op`, if that operation has begun there and has not ended.
    pub fn awaited_cache(&self, op: OperationId) -> Option<CacheId> {
        Some(self.cache.as_ref()?.operations.get(&op)?.caller.slot.cache)
    }

    fn used_cache(&self, used: CacheUse) -> Option<CacheId> {
        match used {
            CacheUse::Through(cache) => Some(self.scenario.existing_cache(cache)),
            CacheUse::Around => None,
        }
    }

    /// Returns true if an open operation, or a message that is in flight or on hold, may still
    /// change an entry of `key`, or if the watcher is about to see the key change. A lookup cannot
    /// change the entry, because it will hit it.
    pub fn may_change_cache_entry(&self, key: KeyId) -> bool {
        let mut messages = self.cache.iter().flat_map(|cache| cache.messages.values());
        let may_change = |sent: &SentMessage| {
            sent.message.key == key && sent.message.kind != CacheMessageKind::Lookup
        };
        messages.any(may_change)
            || self.open.iter().any(|(_, open)| open.key == key)
            || self.has_forwarded_write(key)
            || self.is_watcher_behind(key)
    }

    /// Returns true if the replica that the watcher follows has yet to receive a change of `key` on
    /// which the key's replicas agree. That is their value if the watched replica is about to
    /// become one of them, or the delete of a key that has expired at a primary.
    fn is_watcher_behind(&self, key: KeyId) -> bool {
        let Some(watched) = self.settings.cache.as_ref().and_then(|policy| policy.watch) else {
            return false;
        };
        if !self.is_owner(watched, key) {
            let has_new_data = |owner| self.would_store(watched, key, self.held(owner, key));
            return self.stores(watched, key) && self.owners(key).any(has_new_data);
        }
        let held = self.held(watched, key);
        let has_deadline = held
            .versions()
            .iter()
            .any(|version| version.expires.is_some());
        let sends_delete = |primary| {
            let is_connected = primary == watched || self.can_reach(primary, watched);
            is_connected && self.shown(primary, key).shows_nothing()
        };
        has_deadline && !held.shows_nothing() && self.primaries().any(sends_delete)
    }

    /// Returns true if a forwarded write of `key` is in flight, on hold or at a frozen replica. Its
    /// receiver executes it even if the client has given up.
    fn has_forwarded_write(&self, key: KeyId) -> bool {
        let in_flight = self.arrivals().map(|(_, message)| message);
        let queued = self.nodes.iter().flat_map(|node| &node.inbox);
        in_flight
            .chain(self.held_messages())
            .chain(queued)
            .filter(|message| !message.lost)
            .filter_map(|message| message.body.forwarded_request())
            .any(|request| request.key == key && !request.is_read())
    }

    /// Returns the client and the source of each operation that waits for the cache.
    pub(in crate::sim) fn cache_waiters(
        &self,
    ) -> impl Iterator<Item = (ClientId, OperationSource)> {
        self.cache
            .iter()
            .flat_map(|cache| cache.operations.values())
            .filter(|operation| !operation.is_at_store())
            .map(|operation| (operation.caller.client, operation.caller.source))
    }

    /// Returns true if a write waits for the cache, or a read that may lead to a read repair. It goes
    /// on to the store when its client gives up.
    pub(in crate::sim) fn has_change_before_store(&self) -> bool {
        let may_repair =
            || self.settings.leaderless().is_some() && self.connected_replicas_differ();
        let mut operations = self
            .cache
            .iter()
            .flat_map(|cache| cache.operations.values());
        operations.any(|operation| match &operation.phase {
            Phase::BeforeStore {
                request,
                wait: Wait::Cache,
                ..
            } => request.action != KeyOperation::Read || may_repair(),
            Phase::BeforeStore { .. } | Phase::AtStore { .. } | Phase::Committed(_) => false,
        })
    }

    /// Returns true if a message of the cache will arrive without a command.
    pub(in crate::sim) fn has_cache_traffic(&self) -> bool {
        self.cache
            .as_ref()
            .is_some_and(|cache| cache.messages.values().any(|sent| !sent.message.is_held))
    }
}

impl Simulation {
    fn cache_mut(&mut self) -> &mut CacheState {
        self.cache
            .get_or_insert_with(|| Box::new(CacheState::empty(&self.scenario)))
    }

    fn cache_at(&mut self, cache: CacheId) -> &mut Cache {
        &mut self.cache_mut().caches[cache.index()]
    }

    /// Returns the caches that a command affects which names `cache`, or names none.
    fn named_caches(&self, cache: Option<CacheId>) -> Vec<CacheId> {
        match cache {
            Some(cache) => vec![self.scenario.existing_cache(cache)],
            None => self.scenario.cache_ids().collect(),
        }
    }

    fn cache_policy(&mut self) -> Arc<CachePolicy> {
        Arc::clone(&self.cache_mut().policy)
    }

    fn record_cache(&mut self, slot: Slot, caller: Option<Caller>, kind: CacheEventKind) {
        self.record(EventKind::Cache(Arc::new(CacheEvent {
            cache: slot.cache,
            key: Some(slot.key),
            op: caller.map(|caller| caller.op),
            client: caller.map(|caller| caller.client),
            kind,
        })));
    }

    fn record_whole_cache(&mut self, cache: CacheId, kind: CacheEventKind) {
        self.record(EventKind::Cache(Arc::new(CacheEvent {
            cache,
            key: None,
            op: None,
            client: None,
            kind,
        })));
    }

    fn record_step(&mut self, caller: Caller, kind: CacheEventKind) {
        self.record_cache(caller.slot, Some(caller), kind);
    }

    fn set_cache_timer(&mut self, at: SimTime, timer: CacheTimer) {
        self.queue.push(at, ScheduledEvent::Cache(timer));
    }

    /// Changes the settings of the cache, or turns it off. A cache that was off starts empty.
    pub(in crate::sim) fn set_cache(&mut self, change: Option<&CacheChange>) {
        let was_on = self.settings.cache.is_some();
        self.settings.set_cache(change);
        if !was_on || change.is_none() {
            self.clear_caches();
        }
        if let Some(policy) = self.settings.cache.clone() {
            self.cache_mut().policy = policy;
            for cache in self.scenario.cache_ids() {
                self.evict_excess(cache);
            }
        }
    }

    pub(in crate::sim) fn apply_cache_command(&mut self, command: CacheCommand) {
        match command {
            CacheCommand::Fault(fault) => self.apply_cache_fault(fault),
            CacheCommand::Evict(key, named) => {
                for cache in self.named_caches(named) {
                    self.evict(Slot { cache, key });
                }
            }
            CacheCommand::FailOver => self.fail_over_cache(CacheId(0)),
            CacheCommand::Stop(named) => {
                for cache in self.named_caches(named) {
                    self.stop_cache(cache);
                }
            }
            CacheCommand::Restart(named) => {
                for cache in self.named_caches(named) {
                    self.restart_cache(cache);
                }
            }
        }
    }

    #[inline(never)]
    pub(in crate::sim) fn on_cache_timer(&mut self, timer: CacheTimer) {
        match timer {
            CacheTimer::Arrival(number) => self.on_cache_arrival(number),
            CacheTimer::Expiry(slot) => self.expire(slot),
            CacheTimer::Deadline(op) => self.on_cache_deadline(op),
            CacheTimer::LeasePatience(op) => self.on_lease_patience(op),
        }
    }

    /// Starts an operation whose first step is at the cache, or whose commit a fault awaits. Returns
    /// false, and does nothing, if the operation goes straight to the store.
    #[inline(never)]
    pub(super) fn submit_to_cache(
        &mut self,
        request: &ClientOperation,
        source: OperationSource,
        seed_key: u64,
    ) -> bool {
        let Some(cache) = self.cache_of(request) else {
            return false;
        };
        let action = SharedOperation::from(request.action.clone());
        let (first_message, wait) = if action.is_read() {
            (CacheMessageKind::Lookup, Wait::Cache)
        } else if self.cache_policy().on_write == WriteRule::DeleteFirst {
            (CacheMessageKind::Invalidation, Wait::Cache)
        } else if self.has_fault_for_commit(request, cache) {
            (CacheMessageKind::Commit, Wait::Store { fills: false })
        } else {
            return false;
        };
        let caller = Caller {
            op: self.take_operation_id(),
            client: request.client,
            slot: Slot {
                cache,
                key: request.key,
            },
            source,
            seed_key,
        };

        // The replica is chosen only when the operation reaches the store.
        let state = &self.clients[request.client.index()];
        let node = request.node.unwrap_or(state.node);
        let level = request
            .level
            .unwrap_or_else(|| state.level(request.action.kind(), &self.settings));
        let count = self.block_for(level, node).count;
        let required = self.settings.protocol.required(count, request, node);
        self.record(EventKind::Asked {
            op: caller.op,
            client: caller.client,
            node,
            key: request.key,
            level,
            required,
            by_workload: source.is_workload(),
            action,
        });

        let phase = Phase::BeforeStore {
            request: request.clone(),
            required,
            wait,
        };
        self.await_cache(caller, phase);
        self.send_cache_message(caller, first_message, None);
        true
    }

    /// Lets an operation wait for the cache, for at most the timeout of its client.
    fn await_cache(&mut self, caller: Caller, phase: Phase) {
        let timeout = self.clients[caller.client.index()].timeout;
        let usual = match &phase {
            Phase::BeforeStore { request, .. } => self.settings.timeout_of(request.action.kind()),
            Phase::AtStore { .. } | Phase::Committed(_) => self.settings.timeout,
        };
        let deadline = self.now + timeout.unwrap_or(usual);
        let operation = CachedOperation {
            caller,
            phase,
            deadline,
        };
        self.cache_mut().operations.insert(caller.op, operation);
        self.set_cache_timer(deadline, CacheTimer::Deadline(caller.op));
    }

    fn wait_of(&mut self, op: OperationId) -> Option<Wait> {
        self.cache_mut().operations.get(&op)?.wait()
    }

    fn set_wait(&mut self, op: OperationId, next: Wait) {
        if let Some(operation) = self.cache_mut().operations.get_mut(&op)
            && let Phase::BeforeStore { wait, .. } = &mut operation.phase
        {
            *wait = next;
        }
    }

    /// Hands an operation to the store, because its load or its commit has arrived.
    fn reach_store(&mut self, caller: Caller) {
        let Some(operation) = self.cache_mut().operations.get_mut(&caller.op) else {
            return;
        };
        let Phase::BeforeStore {
            request,
            wait: Wait::Store { fills },
            ..
        } = &operation.phase
        else {
            return;
        };
        let mut request = request.clone();
        operation.phase = Phase::AtStore { fills: *fills };
        let beside = request.node;
        self.aim_load(&mut request, caller.slot);
        self.submit_to_store(
            &request,
            beside,
            caller.source,
            caller.seed_key,
            Some(caller.op),
        );
    }

    /// Records the replica that the routing has chosen for a load or a commit.
    #[inline(never)]
    pub(super) fn record_store_contact(&mut self, op: OperationId, node: NodeId, is_read: bool) {
        if let Some(operation) = self.cache_mut().operations.get(&op) {
            let caller = operation.caller;
            self.record_step(caller, CacheEventKind::AskedStore { node, is_read });
        }
    }

    /// Continues an operation that the store has answered.
    #[inline(never)]
    pub(super) fn after_store(
        &mut self,
        op: OperationId,
        open: &OpenOperation,
        outcome: OperationOutcome,
    ) {
        if !outcome.is_ok() {
            return self.end_cached_operation(op, outcome);
        }
        let cache = self.used_cache(open.cache).unwrap_or_default();
        let caller = Caller {
            op,
            client: open.client,
            slot: Slot {
                cache,
                key: open.key,
            },
            source: open.source,
            seed_key: open.seed_key,
        };
        if let OperationOutcome::Found(value) = outcome {
            self.after_load(caller, open.node, &value);
        } else {
            self.after_commit(caller, open, outcome);
        }
    }

    /// Answers an operation that will send no fill, and lets the readers go on that wait for it.
    #[inline(never)]
    pub(super) fn end_cached_operation(&mut self, op: OperationId, outcome: OperationOutcome) {
        let operation = self.cache_mut().operations.remove(&op);
        self.record(EventKind::Answered { op, outcome });
        if let Some(operation) = operation {
            self.end_load(operation.caller, None);
        }
    }

    fn on_cache_deadline(&mut self, op: OperationId) {
        let now = self.now;
        let operations = &self.cache_mut().operations;
        let Some(operation) = operations
            .get(&op)
            .filter(|operation| operation.deadline <= now)
        else {
            return;
        };
        let caller = operation.caller;
        match operation.phase {
            Phase::BeforeStore {
                required,
                wait: Wait::Store { .. },
                ..
            } => {
                self.discard_requests(op);
                let outcome = OperationOutcome::TimedOut {
                    lost: None,
                    received: 0,
                    required,
                };
                self.end_cached_operation(op, outcome);
            }
            Phase::BeforeStore { ref request, .. } => {
                let message = match request.action {
                    KeyOperation::Read => CacheMessageKind::Load,
                    _ => CacheMessageKind::Commit,
                };
                let phase = operation.phase.clone();
                self.discard_requests(op);
                self.record_step(caller, CacheEventKind::GaveUp);
                self.await_cache(caller, phase);
                self.set_wait(op, Wait::Store { fills: false });
                self.send_cache_message(caller, message, None);
            }
            Phase::AtStore { .. } => {}
            // The write has happened, whatever becomes of its invalidation.
            Phase::Committed(_) => self.after_invalidation(caller),
        }
    }

    /// Ends the work of a client that leaves. A write that the store has acknowledged stays
    /// acknowledged, although its invalidation never arrives.
    pub(super) fn leave_cache(&mut self, client: ClientId) {
        let Some(cache) = &self.cache else {
            return;
        };
        let waiting: Vec<CachedOperation> = cache
            .operations
            .values()
            .filter(|operation| operation.caller.client == client && !operation.is_at_store())
            .cloned()
            .collect();
        // The operations go first, so that none of them takes a further step.
        for operation in &waiting {
            self.cache_mut().operations.remove(&operation.caller.op);
        }
        self.drop_messages_of(client);
        for CachedOperation { caller, phase, .. } in waiting {
            let outcome = match phase {
                Phase::Committed(outcome) => outcome,
                Phase::BeforeStore { .. } | Phase::AtStore { .. } => OperationOutcome::ClientLeft,
            };
            let op = caller.op;
            self.record(EventKind::Answered { op, outcome });
            self.end_load(caller, None);
        }
    }
}
