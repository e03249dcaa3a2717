//! Follows the events of the cache, in order to name the race behind a stale hit.

use std::{
    collections::{BTreeMap, VecDeque},
    sync::Arc,
};

use laggard_sim::{
    CacheId, KeyId, KeyList, OperationId, RunPosition, Simulation, WriteId,
    cache::{BypassReason, CacheEvent, CacheEventKind, CacheMessageKind, CachePolicy, WriteRule},
    scenario::Scenario,
};

use super::{key_history::KeyHistory, request::OperationRequest};
use crate::check::{CacheRace, CacheStep, CachedRead, Staleness};

/// The number of recent events that are kept for display.
const MAX_STEPS: usize = 256;
/// The number of recent writes, and of recent loads, that are kept for each key.
const MAX_REMEMBERED: usize = 32;

/// What the ledger remembers of the cache.
#[derive(Debug, Clone, Default)]
pub(super) struct CacheHistory {
    steps: VecDeque<CacheStep>,
    keys: BTreeMap<(CacheId, KeyId), KeyCacheHistory>,
}

/// The recent operations on one key, and the origin of its entry in one cache. Times are counts of steps.
#[derive(Debug, Clone, Default)]
struct KeyCacheHistory {
    loads: VecDeque<Load>,
    writes: VecDeque<Write>,
    origin: Option<Origin>,
    /// The step of the last fill or set that the cache stored.
    stored: u64,
    /// The start of the load that was answered last, or whose fill ended last.
    /// Readers that joined that load share its value.
    last_load: Option<u64>,
    /// The last step at which a delete of the watcher found the cache down.
    missed_watcher: Option<u64>,
    /// The last step at which a delete of the watcher reached the cache.
    watcher_deleted: Option<u64>,
}

#[derive(Debug, Clone, Copy)]
struct Load {
    op: OperationId,
    began: u64,
}

#[derive(Debug, Clone, Copy)]
struct Write {
    op: OperationId,
    /// The step at which its client learned of the commit, or stopped waiting for it.
    committed: Option<u64>,
    /// The step at which the invalidation arrived, or the race that its absence causes.
    invalidation: Result<u64, CacheRace>,
}

/// What brought an entry into the cache.
#[derive(Debug, Clone, Copy)]
enum Origin {
    /// A reader, whose load began at this step.
    Fill(u64),
    Set,
    Failover,
}

impl CacheHistory {
    pub(super) fn weight(&self) -> usize {
        let remembered: usize = self
            .keys
            .values()
            .map(|key| key.loads.len() + key.writes.len())
            .sum();
        self.steps.len() + remembered
    }

    /// Returns the latest events, oldest first.
    pub(super) fn steps(&self) -> &VecDeque<CacheStep> {
        &self.steps
    }

    pub(super) fn follow(
        &mut self,
        event: &Arc<CacheEvent>,
        position: RunPosition,
        simulation: &Simulation,
    ) {
        let step = CacheStep {
            position,
            event: Arc::clone(event),
        };
        push_bounded(&mut self.steps, step, MAX_STEPS);
        let Some(key) = event.key else {
            return;
        };
        let history = self.keys.entry((event.cache, key)).or_default();
        if let Some(op) = event.op {
            let policy = simulation.settings().cache.as_deref();
            let invalidates = policy.is_some_and(|policy| policy.on_write != WriteRule::Nothing);
            history.follow(op, &event.kind, position.step, invalidates);
            for other in simulation.scenario().cache_ids() {
                if other != event.cache {
                    let history = self.keys.entry((other, key)).or_default();
                    history.follow_elsewhere(op, &event.kind, position.step, policy);
                }
            }
        } else if matches!(event.kind, CacheEventKind::Restored(_)) {
            history.origin = Some(Origin::Failover);
        } else if matches!(event.kind, CacheEventKind::Unreachable { .. }) {
            history.missed_watcher = Some(position.step);
        } else if matches!(event.kind, CacheEventKind::Deleted { .. }) {
            history.watcher_deleted = Some(position.step);
        }
    }

    /// Follows a write that may have happened, although its client got no acknowledgement.
    pub(super) fn follow_unknown_outcome(
        &mut self,
        request: &OperationRequest,
        at: RunPosition,
        rule: WriteRule,
        scenario: &Scenario,
    ) {
        for cache in scenario.cache_ids() {
            let history = self.keys.entry((cache, request.key)).or_default();
            let write = history.write_mut(request.op);
            write.committed = Some(at.step);
            let is_untold = write.invalidation == Err(CacheRace::LateInvalidation);
            match rule {
                WriteRule::Delete | WriteRule::Set if write.invalidation.is_err() => {
                    write.invalidation = Err(CacheRace::UnknownOutcome);
                }
                // The delete before the commit has gone to only one of the caches.
                WriteRule::DeleteFirst if is_untold && scenario.has_several_caches() => {
                    write.invalidation = Err(CacheRace::UnknownOutcome);
                }
                WriteRule::Nothing => write.invalidation = Err(CacheRace::NoInvalidation),
                // The writer has sent its delete before the commit.
                WriteRule::DeleteFirst | WriteRule::Delete | WriteRule::Set => {}
            }
        }
    }

    /// Judges the answer to `op` if the cache gave it, which is then the latest event.
    pub(super) fn judge(
        &self,
        op: OperationId,
        staleness: Option<&Staleness>,
        keys: &KeyList<KeyHistory>,
    ) -> Option<CachedRead> {
        let event = &self.steps.back()?.event;
        let is_shared = matches!(event.kind, CacheEventKind::SharedLoad(_));
        if event.op != Some(op) || !(is_shared || matches!(event.kind, CacheEventKind::Hit(_))) {
            return None;
        }
        let key = event.key?;
        let missed = staleness.and_then(|staleness| staleness.missing.last());
        Some(CachedRead {
            cache: event.cache,
            race: missed
                .and_then(|missed| self.race(event.cache, &keys[key.index()], *missed, is_shared)),
            is_not_found: event.kind.value()?.shows_nothing(),
        })
    }

    /// Returns the race by which the entry of a key, or a shared load, lacks the write `missed`.
    pub(super) fn race(
        &self,
        cache: CacheId,
        history: &KeyHistory,
        missed: WriteId,
        is_shared: bool,
    ) -> Option<CacheRace> {
        // Every load begins after the initial value was stored, so its replica must have lacked it.
        if history.is_initial(missed) {
            return Some(CacheRace::LaggingReplica);
        }
        let op = history.record(missed)?.op;
        self.keys.get(&(cache, history.key))?.race(op, is_shared)
    }
}

impl KeyCacheHistory {
    fn write_mut(&mut self, op: OperationId) -> &mut Write {
        let index = self.writes.iter().position(|write| write.op == op);
        let index = index.unwrap_or_else(|| {
            let write = Write {
                op,
                committed: None,
                invalidation: Err(CacheRace::LateInvalidation),
            };
            push_bounded(&mut self.writes, write, MAX_REMEMBERED);
            self.writes.len() - 1
        });
        &mut self.writes[index]
    }

    /// Follows an event of the operation `op`.
    fn follow(&mut self, op: OperationId, kind: &CacheEventKind, step: u64, invalidates: bool) {
        use CacheMessageKind::{Broadcast, Fill, Invalidation};
        let is_stored = matches!(kind, CacheEventKind::Stored { .. });
        match (kind, kind.message()) {
            (CacheEventKind::AskedStore { is_read: true, .. }, _) => {
                push_bounded(&mut self.loads, Load { op, began: step }, MAX_REMEMBERED);
            }
            // A load that sends no fill is shared as soon as it is answered.
            (CacheEventKind::Loaded { .. }, _) => {
                let load = self.loads.iter().find(|load| load.op == op);
                self.last_load = load.map(|load| load.began);
            }
            (CacheEventKind::Committed { .. }, _) => {
                let write = self.write_mut(op);
                write.committed = Some(step);
                if !invalidates && write.invalidation.is_err() {
                    write.invalidation = Err(CacheRace::NoInvalidation);
                }
            }
            (CacheEventKind::Bypassed(BypassReason::WriteAround), _) => {
                self.write_mut(op).invalidation = Err(CacheRace::NoInvalidation);
            }
            (CacheEventKind::Faulted { .. }, _) => {}
            (CacheEventKind::Dropped { .. }, Some(Broadcast)) => {
                self.write_mut(op).invalidation = Err(CacheRace::LostBroadcast);
            }
            (CacheEventKind::Dropped { client_left, .. }, Some(Invalidation)) => {
                self.write_mut(op).invalidation = Err(if *client_left {
                    CacheRace::WriterDied
                } else {
                    CacheRace::LostInvalidation
                });
            }
            (CacheEventKind::Unreachable { .. }, Some(Invalidation | Broadcast)) => {
                self.write_mut(op).invalidation = Err(CacheRace::Outage);
            }
            (_, Some(Invalidation | Broadcast)) => {
                self.write_mut(op).invalidation = Ok(step);
                if is_stored {
                    self.origin = Some(Origin::Set);
                    self.stored = step;
                }
            }
            (_, Some(Fill)) => {
                let index = self.loads.iter().position(|load| load.op == op);
                let load = index.and_then(|index| self.loads.remove(index));
                self.last_load = load.map(|load| load.began);
                if is_stored {
                    self.origin = self.last_load.map(Origin::Fill);
                    self.stored = step;
                }
            }
            _ => {}
        }
    }

    /// Follows an event of the operation `op` at another cache.
    fn follow_elsewhere(
        &mut self,
        op: OperationId,
        kind: &CacheEventKind,
        step: u64,
        policy: Option<&CachePolicy>,
    ) {
        let has_broadcast = policy.is_some_and(|policy| policy.broadcast.is_some());
        let invalidates = policy.is_some_and(|policy| policy.on_write != WriteRule::Nothing);
        let race = match kind {
            CacheEventKind::Committed { .. } => {
                self.write_mut(op).committed = Some(step);
                match (invalidates, has_broadcast) {
                    (false, _) => CacheRace::NoInvalidation,
                    (true, false) => CacheRace::OtherCache,
                    (true, true) => CacheRace::LateBroadcast,
                }
            }
            CacheEventKind::Bypassed(BypassReason::WriteAround) => CacheRace::NoInvalidation,
            // A writer broadcasts only after its own invalidation.
            CacheEventKind::Dropped {
                message: CacheMessageKind::Invalidation,
                client_left: true,
            } if has_broadcast
                && self.write_mut(op).invalidation == Err(CacheRace::LateBroadcast) =>
            {
                CacheRace::WriterDied
            }
            _ => return,
        };
        self.write_mut(op).invalidation = Err(race);
    }

    /// Returns the race by which the entry, or a shared load, lacks the write of `op`.
    fn race(&self, op: OperationId, is_shared: bool) -> Option<CacheRace> {
        let write = self.writes.iter().find(|write| write.op == op)?;
        let committed = write.committed?;
        if is_shared {
            return Some(if self.last_load? > committed {
                CacheRace::LaggingReplica
            } else {
                CacheRace::JoinedOldLoad
            });
        }
        match (self.origin?, write.invalidation) {
            (Origin::Fill(began), _) if began > committed => Some(CacheRace::LaggingReplica),
            (_, Err(CacheRace::NoInvalidation | CacheRace::OtherCache))
                if self.missed_watcher > Some(self.stored) =>
            {
                Some(CacheRace::Outage)
            }
            // The watcher has sent the invalidation that the writer did not, and the entry outlived it.
            (Origin::Fill(began), Err(_)) if self.watcher_deleted > Some(began) => {
                Some(CacheRace::SlowFill)
            }
            (Origin::Failover, Err(_)) if self.watcher_deleted > Some(committed) => {
                Some(CacheRace::Failover)
            }
            (_, Err(race)) => Some(race),
            (Origin::Failover, Ok(_)) => Some(CacheRace::Failover),
            // The entry is older than the invalidation, so the cache has refused the writer's set.
            (_, Ok(invalidated)) if self.stored < invalidated => None,
            (Origin::Set, Ok(_)) => Some(CacheRace::TwoWriters),
            (Origin::Fill(began), Ok(invalidated)) if began > invalidated => {
                Some(CacheRace::DeleteBeforeCommit)
            }
            (Origin::Fill(_), Ok(_)) => Some(CacheRace::SlowFill),
        }
    }
}

fn push_bounded<T>(list: &mut VecDeque<T>, item: T, max: usize) {
    if list.len() == max {
        list.pop_front();
    }
    list.push_back(item);
}
