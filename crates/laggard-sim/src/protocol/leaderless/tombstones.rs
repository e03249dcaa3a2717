//! Tombstones, and the data that a crash takes.
//!
//! A replica may purge a tombstone `gc_grace` after its stamp, by the replica's own clock (Cassandra's
//! manual, "Tombstones"). A replica that missed the delete for longer still has the old value. Then no
//! tombstone is left to say that it is deleted, and anti-entropy spreads it again: the value resurrects. A
//! repair within the grace prevents that.
//!
//! Only a tombstone alone in its slot is purged: among siblings it still decides something. Lamport stamps
//! are no times, so under them tombstones stay for ever.
//!
//! With a journal all data outlives a crash: each write is on disk before it is acknowledged. Cassandra by
//! default syncs the disk only every 10 s (`commitlog_sync: periodic`). If the machine goes down, and not
//! just the process, the writes since the last sync are lost. Then an acknowledgement speaks of memory only,
//! and overlapping quorums promise nothing (`docs/rules.md#quorum-overlap`).
//!
//! ```text
//!   synced ── w1 ── w2 ── crash      the synced state is left; w1, w2 and the
//!      └────────────────────┘        hints that came meanwhile are lost here
//! ```
//!
//! A replica that has lost writes continues under a new actor, as on a new disk, so that no dot names two
//! writes.

use super::{
    EventKind, LeaderlessReplica, ReplicaContext, Timer, primary::DiscardReason,
    replica::SyncedState,
};
use crate::{
    action::{ClusterSettings, Durability},
    base::{LocalTime, WriteId},
    data::{ClockKind, KeyState},
};

/// True if `held` is a single tombstone older than the grace by this clock.
pub(super) fn is_purgeable(held: &KeyState, clock: LocalTime, settings: &ClusterSettings) -> bool {
    let rules = settings.protocol.tombstones();
    let (Some(rules), KeyState::One(version)) = (rules, held) else {
        return false;
    };
    let grace = i64::try_from(rules.gc_grace.0).unwrap_or(i64::MAX);
    settings.clocks != ClockKind::Lamport
        && version.value.is_tombstone()
        && version.stamp.time.saturating_add(grace) <= clock.0
}

/// Purges every tombstone that is old enough.
pub(super) fn compact(ctx: &mut ReplicaContext) {
    schedule_compaction(ctx);
    let purgeable =
        |(_, held): &(_, &KeyState)| is_purgeable(held, ctx.inputs.clock, ctx.inputs.settings);
    let keys: Vec<_> = ctx
        .store
        .contents()
        .filter(purgeable)
        .map(|(key, _)| key)
        .collect();
    for key in keys {
        if let Some(write) = ctx.store.held(key).newest() {
            ctx.store.purge(key);
            ctx.report(EventKind::Purged {
                node: ctx.me,
                key,
                write,
            });
        }
    }
}

/// Sets the timer of the next compaction, if the rules have one.
pub(super) fn schedule_compaction(ctx: &mut ReplicaContext) {
    if let Some(rules) = ctx.inputs.settings.protocol.tombstones() {
        ctx.set_timer(Timer::Compact, rules.compact_every);
    }
}

impl LeaderlessReplica {
    /// Syncs the disk and sets the timer for the next time, unless a journal makes that needless.
    pub(super) fn sync_to_disk(&mut self, ctx: &mut ReplicaContext) {
        if let Durability::Snapshot { every } = ctx.inputs.settings.protocol.durability() {
            self.synced = Some(Box::new(SyncedState {
                store: ctx.store.clone(),
                hints: self.hints.clone(),
            }));
            ctx.set_timer(Timer::SyncDisk, every);
        }
    }

    /// After a crash: returns to the last synced state, and reports the writes that are lost.
    pub(super) fn restore_from_disk(&mut self, ctx: &mut ReplicaContext) {
        let Some(synced) = self.synced.as_deref() else {
            return;
        };
        let before = std::mem::replace(ctx.store, synced.store.clone());
        self.hints = synced.hints.clone();
        ctx.store.adopt_counters(&before);
        let mut has_lost_data = false;
        for (key, held) in before.contents() {
            let now = ctx.store.held(key);
            let content = now.digest();
            let instead = now.newest();
            if content == held.digest() {
                continue;
            }
            has_lost_data = true;
            let is_kept = |id| now.all_versions().iter().any(|version| version.id == id);
            let mut lost: Vec<WriteId> = held
                .all_versions()
                .iter()
                .map(|version| version.id)
                .filter(|id| !is_kept(*id))
                .collect();
            if lost.is_empty() {
                // No version is gone, yet the state differs: reports the newest one as a sign of that.
                lost.extend(held.newest().or(instead));
            }
            for write in lost {
                let why = DiscardReason::Crashed;
                ctx.report(EventKind::Discarded {
                    node: ctx.me,
                    key,
                    write,
                    why,
                    content,
                    instead,
                });
            }
        }
        if has_lost_data {
            ctx.store.start_actor_epoch();
        }
    }
}
